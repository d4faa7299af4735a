"""Writes fail on two full disks but reach the third, which then fills up too. Their items can be read and deleted.
Beside one full disk, members are replaced and a lost disk is recovered; a change that needs room on it names it.

The file systems are mounted in a namespace of this process, so they end with it.
"""

import subprocess
from collections import Counter
from pathlib import Path

from disk_states import enter_namespace, fill_with
from harness.checks import require, wait_until
from harness.control import control
from harness.dynamo import result_of
from harness.dynamo_cluster import DynamoCluster, item, puts
from harness.member_changes import begin_adding, wait_for_membership
from harness.node import CONTROL
from harness.node_queries import ask_json, metric
from harness.tables import attempt

KEYS = [f"key-{number:02d}" for number in range(40)]
BATCHED = [f"batched-{number}" for number in range(10)]
FILL = "x" * 1000


def mount(test, node):
    folder = Path(node.folder) / "disk"
    folder.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "none", folder], check=True)
    test.at_end(lambda: subprocess.run(["umount", "--lazy", folder], check=False))
    node.store = str(folder / "store")


def fill(node):
    with open(Path(node.store).with_name("ballast"), "ab", buffering=0) as file:
        fill_with(file, bytes(1 << 16))
    wait_until(lambda: metric(node, "hedgehog_storage_writable") == 0, f"the disk of {node.node_id} is full")


def results(db, node, operation, bodies):
    return Counter(result_of(db.caller(node).attempt(operation, {"TableName": "typed", **body})) for body in bodies)


def read_natively(db, holder):
    """If the two other replicas answer first, a read rightly misses a failed write that no read has returned yet."""
    def status(node, key):
        return attempt(node, "GET", f"plain/items/{key}?consistency=strong").status

    statuses = {key: status(holder, key) for key in KEYS}
    db.equal(set(statuses.values()) - {404}, {200}, "also through the native API")
    found = [key for key in KEYS if statuses[key] == 200]
    db.equal({status(node, key) for node in db.nodes for key in found}, {200},
             f"each node then returns these {len(found)} items")


def all_disks_full(test):
    db = DynamoCluster(test, "full")
    for node in db.nodes:
        mount(test, node)
    db.start()
    db.create("typed", id="S")
    db.cluster.make_table("plain")
    db.call("PutItem", "typed", Item=item(id="acknowledged"))
    *others, last = db.nodes
    for node in others:
        fill(node)
    writes = [{"Item": item(id=key, fill=FILL)} for key in KEYS]
    db.equal(results(db, last, "PutItem", writes), {"InternalServerError": 40}, "writes fail on two full disks")
    db.equal(results(db, last, "PutItem", writes[:20]), {"InternalServerError": 20}, "so do their repetitions")
    statuses = Counter(attempt(last, "PUT", f"plain/items/{key}?consistency=strong", {}).status for key in KEYS)
    db.equal(statuses, {503: 40}, "and native writes")
    batches = Counter(result_of(db.caller(last).attempt("BatchWriteItem", {"RequestItems": {"typed": [put]}}))
                      for put in puts(item(id=key) for key in BATCHED))
    db.equal(batches, {"InternalServerError": 10}, "and batch writes")
    fill(last)

    keys = [{"Key": item(id=key)} for key in KEYS]
    db.equal(results(db, last, "DeleteItem", keys[:5]), {"ok": 5}, "items that only one disk holds can be deleted")
    answers = [db.caller(last).attempt("GetItem", {"TableName": "typed", **key}) for key in keys[5:25]]
    db.equal(Counter(map(result_of, answers)), {"ok": 20}, "they can be read")
    # A settle may drop a failed conditional write. Batch writes are plain ones, which stay on their disk.
    plain = [found for key in BATCHED
             if (found := db.caller(last).call("GetItem", TableName="typed", Key=item(id=key)).get("Item"))]
    db.expect(plain, f"reads return {len(plain)} of the items of the failed batches")
    read_natively(db, last)
    scans = [db.caller(node).attempt("Scan", {"TableName": "typed"}) for node in reversed(db.nodes)]
    db.equal([result_of(scan) for scan in scans], ["ok"] * 3, "the table can be scanned through each node")
    # A failed write may take effect or not, but a read that has returned it decides that.
    read = [item(id="acknowledged"), *plain, *(found for answer in answers if (found := answer.json().get("Item")))]
    db.expect(all(each in scan.json().get("Items", []) for scan in scans for each in read),
              f"the scans have the {len(read)} items that were acknowledged or read")
    db.expect(all(metric(node, "hedgehog_storage_writable") == 0 for node in db.nodes), "all disks are still full")
    db.equal(results(db, last, "PutItem", writes[:1]).keys() & {"ok"}, set(), "and refuse writes")


def beside_full_disk(test, name, flags=()):
    """Starts three nodes. The disk of the last fills up, and misses puts, edits, a new table and a restore point."""
    db = DynamoCluster(test, name, flags=flags)
    first, _, full = db.nodes
    mount(test, full)
    db.start()
    db.create("typed", id="S")
    db.cluster.make_table("plain")
    fill(full)
    statuses = {attempt(first, "PUT", f"plain/items/{key}?consistency=strong", {}).status for key in KEYS[:20]}
    require(statuses == {200}, f"two disks take the puts: {statuses}")
    edits = results(db, first, "PutItem", [{"Item": item(id=key)} for key in KEYS[:20]])
    require(edits == {"ok": 20}, f"two disks take the edits: {edits}")
    require(first.ask("POST", "/api/v1/tables", b'{"name":"fresh"}').status == 201, "a table is created")
    point = control(first, "archive", db.folder / "archive", "--once")
    require(point.code == 0, f"a restore point is made: {point}")
    return db


def expect_service(db, node):
    reads = {attempt(node, "GET", f"plain/items/{key}?consistency=strong").status for key in KEYS[:20]}
    db.equal(reads, {200}, "all items are there")
    db.equal(attempt(node, "PUT", "fresh/items/later?consistency=strong", {}).status, 200, "a strong write succeeds")
    db.equal(metric(db.cluster.node(3), "hedgehog_storage_writable"), 0, "the disk is still full")


def replace(db, old):
    new = db.start_replacement()
    begin_adding(db.nodes[0], new, replaced=old)
    wait_for_membership([db.nodes[0]], old, is_member=False)
    new.wait_until_ready()
    expect_service(db, new)
    db.end()


def full_member_replaced(test):
    db = beside_full_disk(test, "replaced")
    replace(db, db.nodes[2])


def full_member_stays(test):
    db = beside_full_disk(test, "stays")
    replace(db, db.nodes[1])


def other_disk_lost(test):
    # A recovery waits for both timeouts.
    db = beside_full_disk(test, "lost", ["--operation-timeout-ms", "10000", "--replica-timeout-ms", "5000"])
    first, second, _ = db.nodes
    db.cluster.kill(2)
    db.cluster.lose_disk(2)
    edits = results(db, first, "PutItem", [{"Item": item(id=key)} for key in KEYS[:5]])
    db.equal(edits["ok"], 0, "edits fail meanwhile, and leave their fences")
    second.start()
    wait_until(lambda: second.is_ready() and not metric(second, "hedgehog_recovering"), "the lost disk is recovered")
    expect_service(db, second)
    db.end()


def waiting_for(node):
    return ask_json(node, "/api/v1/cluster/status")["change"]["waiting_for"]


def full_disk_needs_copies(test):
    db = beside_full_disk(test, "needed")
    first, _, full = db.nodes
    cause = f"{full.node_id}: it has to store copies for this change, but the disk is nearly full"
    output = db.folder / "output"
    with output.open("w") as file:
        command = subprocess.Popen([CONTROL, "set-replication", "3", "--read-quorum", "1", "--write-quorum", "3",
                                    "--yes", "--wait", "--url", first.url], stdout=file, stderr=file)
    test.at_end(command.kill)
    wait_until(lambda: cause in output.read_text(), "hedgehogctl names the full disk while it waits")
    wait_until(lambda: all(waiting_for(node).startswith(cause) for node in db.nodes), "so does the status of each node")
    doctor = control(first, "doctor")
    db.expect(cause in " ".join(doctor.out.split()), "so does doctor")
    Path(full.store).with_name("ballast").unlink()
    wait_until(lambda: command.poll() is not None, "the change ends once there is room")
    db.equal(command.returncode, 0, "with success")
    db.end()


def run(test):
    if not enter_namespace():
        test.say("SKIPPED: mounting file systems in a namespace of its own is not permitted here")
        return
    test.run_cases(full_member_replaced, full_member_stays, other_disk_lost, full_disk_needs_copies, all_disks_full,
                   given=[test])
