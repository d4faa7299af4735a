"""Writes fail on two full disks but reach the third, which then fills up too. Their items can be read and deleted.
Beside one full disk, members are replaced and a lost disk is recovered; a change that needs room on it names it.

The file systems are mounted in a namespace of this process, so they end with it.
"""

import subprocess
from collections import Counter
from pathlib import Path

import pytest
from campaigns.disk_states import enter_namespace, fill_with
from harness.checks import wait_until
from harness.dynamo import result_of
from harness.dynamo_values import item, puts
from harness.member_changes import begin_adding, wait_for_membership
from harness.node import CONTROL
from harness.node_queries import ask_json, metric
from harness.tables import attempt

KEYS = [f"key-{number:02d}" for number in range(40)]
BATCHED = [f"batched-{number}" for number in range(10)]
FILL = "x" * 1000


@pytest.fixture
def mount(request):
    """Gives a node that is not started yet a disk of 64 MiB."""
    def small_disk(node):
        folder = Path(node.folder) / "disk"
        folder.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "none", folder], check=True)
        request.node.addfinalizer(lambda: subprocess.run(["umount", "--lazy", folder], check=False))
        node.store = str(folder / "store")

    if not enter_namespace():
        pytest.skip("this machine allows no mount namespaces")
    return small_disk


def fill(node):
    with open(Path(node.store).with_name("ballast"), "ab", buffering=0) as file:
        fill_with(file, bytes(1 << 16))
    wait_until(lambda: metric(node, "hedgehog_storage_writable") == 0, f"the disk of {node.node_id} is full")


def results(cluster, node, operation, bodies):
    caller = cluster.caller(node)
    return Counter(result_of(caller.attempt(operation, {"TableName": "typed", **body})) for body in bodies)


def status(node, method, key, body=None):
    return attempt(node, method, f"plain/items/{key}?consistency=strong", body).status


def test_all_disks_full_serve_what_only_one_holds(fresh_cluster, mount):
    cluster = fresh_cluster(prepare=mount)
    cluster.create("typed", id="S")
    cluster.processes.make_table("plain")
    cluster.call("PutItem", "typed", Item=item(id="acknowledged"))
    *others, last = cluster.nodes
    caller = cluster.caller(last)
    for node in others:
        fill(node)
    writes = [{"Item": item(id=key, fill=FILL)} for key in KEYS]
    assert results(cluster, last, "PutItem", writes) == {"InternalServerError": 40}
    assert results(cluster, last, "PutItem", writes[:20]) == {"InternalServerError": 20}, "repetitions fail, too"
    assert Counter(status(last, "PUT", key, {}) for key in KEYS) == {503: 40}
    batches = [{"RequestItems": {"typed": [put]}} for put in puts(item(id=key) for key in BATCHED)]
    assert [result_of(caller.attempt("BatchWriteItem", batch)) for batch in batches] == ["InternalServerError"] * 10
    fill(last)

    keys = [{"Key": item(id=key)} for key in KEYS]
    assert results(cluster, last, "DeleteItem", keys[:5]) == {"ok": 5}
    answers = [caller.attempt("GetItem", {"TableName": "typed", **key}) for key in keys[5:25]]
    assert Counter(map(result_of, answers)) == {"ok": 20}
    # A settle may drop a failed conditional write. Batch writes are plain ones, which stay on their disk.
    plain = [found for key in BATCHED
             if (found := caller.call("GetItem", TableName="typed", Key=item(id=key)).get("Item"))]
    assert plain != []
    # If the two other replicas answer first, a read rightly misses a failed write that no read has returned yet.
    statuses = {key: status(last, "GET", key) for key in KEYS}
    assert set(statuses.values()) - {404} == {200}
    assert {status(node, "GET", key) for node in cluster.nodes for key in KEYS if statuses[key] == 200} == {200}
    # A failed write may take effect or not, but a read that has returned it decides that.
    read = [item(id="acknowledged"), *plain, *(found for answer in answers if (found := answer.json().get("Item")))]
    for node in reversed(cluster.nodes):
        scan = cluster.caller(node).attempt("Scan", {"TableName": "typed"})
        assert result_of(scan) == "ok"
        assert [each for each in read if each not in scan.json()["Items"]] == []
    assert cluster.total("hedgehog_storage_writable") == 0
    assert "ok" not in results(cluster, last, "PutItem", writes[:1])


@pytest.fixture
def beside_full_disk(fresh_cluster, mount):
    """Starts three nodes. The disk of the last fills up, and misses puts, edits, a new table and a restore point."""
    def stage(flags=()):
        cluster = fresh_cluster(flags=flags, start=False)
        first, _, full = cluster.nodes
        mount(full)
        cluster.start()
        cluster.create("typed", id="S")
        cluster.processes.make_table("plain")
        fill(full)
        assert {status(first, "PUT", key, {}) for key in KEYS[:20]} == {200}
        assert results(cluster, first, "PutItem", [{"Item": item(id=key)} for key in KEYS[:20]]) == {"ok": 20}
        assert attempt(first, "POST", "", {"name": "fresh"}).status == 201
        assert cluster.command("archive", cluster.folder / "archive", "--once", node=first).code == 0
        return cluster

    return stage


def assert_service(cluster, node):
    assert {status(node, "GET", key) for key in KEYS[:20]} == {200}
    assert attempt(node, "PUT", "fresh/items/later?consistency=strong", {}).status == 200
    assert metric(cluster.processes.node(3), "hedgehog_storage_writable") == 0


@pytest.mark.parametrize("number", [3, 2], ids=["full_member_replaced", "full_member_stays"])
def test_member_is_replaced_beside_a_full_disk(beside_full_disk, number):
    cluster = beside_full_disk()
    old = cluster.processes.node(number)
    new = cluster.start_replacement()
    begin_adding(cluster.first, new, replaced=old)
    wait_for_membership([cluster.first], old, is_member=False)
    new.wait_until_ready()
    assert_service(cluster, new)


def test_other_disk_lost_is_recovered(beside_full_disk):
    # A recovery waits for both timeouts.
    cluster = beside_full_disk(["--operation-timeout-ms", "10000", "--replica-timeout-ms", "5000"])
    first, second, _ = cluster.nodes
    cluster.processes.kill(2)
    cluster.processes.lose_disk(2)
    edits = results(cluster, first, "PutItem", [{"Item": item(id=key)} for key in KEYS[:5]])
    assert "ok" not in edits, "edits fail meanwhile, and leave their fences"
    second.start()
    wait_until(lambda: second.is_ready() and not metric(second, "hedgehog_recovering"), "the lost disk is recovered")
    assert_service(cluster, second)


def waiting_for(node):
    return ask_json(node, "/api/v1/cluster/status")["change"]["waiting_for"]


def test_full_disk_needs_copies_and_is_named(beside_full_disk, request):
    cluster = beside_full_disk()
    first, _, full = cluster.nodes
    cause = f"{full.node_id}: it has to store copies for this change, but the disk is nearly full"
    output = cluster.folder / "output"
    with output.open("w") as file:
        command = subprocess.Popen([CONTROL, "set-replication", "3", "--read-quorum", "1", "--write-quorum", "3",
                                    "--yes", "--wait", "--url", first.url], stdout=file, stderr=file)
    request.addfinalizer(command.kill)
    wait_until(lambda: cause in output.read_text() or command.poll() is not None, "hedgehogctl waits or ends")
    assert cause in output.read_text()
    wait_until(lambda: all(waiting_for(node).startswith(cause) for node in cluster.nodes), "each status names it")
    assert cause in " ".join(cluster.command("doctor", node=first).out.split())
    Path(full.store).with_name("ballast").unlink()
    wait_until(lambda: command.poll() is not None, "the change ends once there is room")
    assert command.returncode == 0
