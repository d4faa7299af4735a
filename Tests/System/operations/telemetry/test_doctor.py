"""Causes each failure of the table in docs/operations/disasters.md, and some more.

`hedgehogctl doctor` must name it and its node, and a real Prometheus must show it in the table's metric.
"""

import contextlib
import json
import os
from pathlib import Path

import pytest
from faults.slow_parts import frozen
from faults.wall_clock import library
from harness.browser import Browser
from harness.certificates import Certificates, write_secret
from harness.checks import PATIENCE, wait_until
from harness.control import control, put_all
from harness.findings import is_fault, poll_until, without_machine_speed
from harness.node_queries import metric
from harness.tables import attempt, build_index, call

FLAGS = ["--partitions", "16", "--heartbeat-interval-ms", "300", "--failure-timeout-ms", "3000",
         "--anti-entropy-interval-ms", "1000"]


@pytest.fixture
def watched(fresh_cluster, prometheus, tmp_path):
    """Makes a healthy cluster with items in the table `t`, which `prometheus` scrapes."""
    def make(**options):
        secret = ["--cluster-secret-file", write_secret(tmp_path / "secret", "only-an-example")]
        cluster = fresh_cluster(start=False, base_flags=FLAGS, flags=secret, sampler=None, **options)
        targets = [{"targets": [node.host_port], "labels": {"node_id": node.node_id}} for node in cluster.nodes]
        job = {"job_name": "hedgehogdb", "scrape_interval": "1s", "static_configs": targets}
        prometheus.start(json.dumps({"scrape_configs": [job]}))
        cluster.start().processes.make_table("t")
        put_all(cluster.first, "t", {f"k{number}": {"text": os.urandom(300).hex()} for number in range(500)})
        expect_health(cluster)
        return cluster

    return make


def diagnosis(*options):
    """Returns the findings, or None if no node answers."""
    done = control(None, "doctor", "--json", *options)
    if not done.out:
        return None
    findings = json.loads(done.out)["findings"]
    assert done.code == (1 if any(map(is_fault, findings)) else 0), done
    return findings


def expect_finding(code, node, url, *options):
    def found():
        faults = filter(is_fault, diagnosis("--url", url, *options) or [])
        return {(fault["code"], fault.get("node_id")): fault for fault in faults}.get((code, node and node.node_id))

    finding = poll_until(found, f"doctor finds {code}")
    assert finding["impact"]
    assert finding["advice"]
    return finding


def expect_health(cluster):
    def is_healthy():
        findings = diagnosis("--url", cluster.url)
        print(findings)
        if findings is None:
            return False
        # With JUDGE_TIMES=0, the machine is shared, and findings about its speed may be true.
        return not any(map(is_fault, findings if PATIENCE == 1 else without_machine_speed(findings, None)))

    poll_until(is_healthy, "doctor finds the cluster healthy")


def test_one_node_down_is_found_through_the_next_url(watched, prometheus):
    cluster = watched()
    first, second, _ = cluster.nodes
    first.kill()
    expect_finding("member_down", first, f"{first.url},{second.url}")
    prometheus.wait_for('hedgehog_cluster_node_up{target_node="node-1"} == 0')
    first.start_and_wait()
    expect_health(cluster)


def test_split_is_a_broken_link_and_then_a_lost_quorum(network, watched, prometheus):
    cluster = watched(network=network(3))
    first, second, third = cluster.nodes
    cluster.network.cut_only({(2, 3), (3, 2)})
    expect_finding("link_broken", third, first.url)
    prometheus.wait_for('hedgehog_cluster_node_up{node_id="node-2"} == 0')
    expect_finding("link_broken", third, second.url)
    cluster.network.cut_only({(2, 3), (3, 2), (1, 3), (3, 1)})
    expect_finding("no_quorum", third, third.url)
    cluster.network.cut_only(set())
    expect_health(cluster)


@pytest.mark.xdist_group("doctor_disks")
def test_full_disk_also_shows_in_the_status_and_the_console(small_disk, watched, prometheus, request):
    def move_store(node):
        if node.node_id == "node-2":
            node.store = f"{small_disk.folder}/store"

    cluster = watched(prepare=move_store)
    first, second, _ = cluster.nodes
    filler = Path(small_disk.folder, "filler")
    space = os.statvfs(small_disk.folder)
    filler.write_bytes(bytes(space.f_bavail * space.f_frsize - (1 << 20)))
    expect_finding("writes_refused", second, first.url)
    prometheus.wait_for('hedgehog_storage_writable{node_id="node-2"} == 0')
    put_all(first, "t", {"missed": {}})
    expect_finding("replica_behind", second, first.url)
    prometheus.wait_for('hedgehog_divergence_known{target_node="node-2"} == 0')
    status = control(first, "cluster-status").out
    assert "critical: node-2 refuses writes" in status
    assert " unknown " in status
    browser = Browser(cluster.folder)
    request.addfinalizer(browser.end)
    browser.open(f"{first.url}/console")
    for text in "Critical: node-2 refuses writes", "unknown":
        browser.wait_for_text(text)
    browser.open("about:blank")
    filler.unlink()
    expect_health(cluster)


@pytest.mark.xdist_group("doctor_disks")
def test_lost_disk_is_a_recovery(watched, prometheus):
    cluster = watched()
    first, second, third = cluster.nodes
    third.kill()
    cluster.processes.lose_disk(3)
    with frozen(second):
        third.start()
        expect_finding("recovering", third, first.url)
        prometheus.wait_for('hedgehog_recovering{node_id="node-3"} == 1')
    expect_health(cluster)


def test_wrong_clock_is_named(watched, prometheus):
    cluster = watched(clocks=True)
    cluster.processes.clock(3).set(300)
    assert "the wall clock of node-3 is" in expect_finding("clock_wrong", None, cluster.url)["summary"]
    prometheus.wait_for('hedgehog_clock_ahead_seconds{node_id="node-3"} > 290')
    cluster.processes.clock(3).set(0)
    expect_health(cluster)


def test_overload_is_found_if_more_scans_arrive_than_may_wait(watched, prometheus):
    first, *others = watched().nodes
    with contextlib.ExitStack() as stack, frozen(*others):
        connections = [stack.enter_context(contextlib.closing(first.connect())) for _ in range(300)]
        with frozen(first):
            for connection in connections:
                connection.send(first.request("GET", "/api/v1/tables/t/items?consistency=strong"))
        for connection in connections:
            connection.receive()
    expect_finding("overloaded", first, first.url)
    prometheus.wait_for("hedgehog_requests_shed_total > 0")


@pytest.mark.xdist_group("doctor_disks")
def test_changed_bits_are_damage(watched, prometheus):
    *others, third = watched().nodes
    third.terminate()
    third.start_and_wait()
    with max(Path(third.store).glob("*.sst"), key=lambda path: path.stat().st_size).open("r+b") as file:
        file.seek(100_000)
        file.write(b"changed bits")
    with frozen(*others):  # They would repair the rows.
        for number in range(0, 500, 2):
            if attempt(third, "GET", f"t/items/k{number}").status == 503:
                break
        expect_finding("data_damaged", third, third.url)
        prometheus.wait_for("hedgehog_storage_damage_found_total > 0")


def test_most_nodes_down_is_a_lost_quorum_and_all_an_error(watched, prometheus):
    first, *others = watched().nodes
    for node in others:
        node.kill()
    attempt(first, "GET", "t/items/k1?consistency=strong")
    assert "Two machines are gone" in expect_finding("no_quorum", first, first.url)["advice"]
    prometheus.wait_for('sum(hedgehog_cluster_node_up{node_id="node-1"}) == 0')
    first.kill()
    done = control(first, "doctor")
    assert done.code == 1
    assert first.host_port in done.err
    prometheus.wait_for("sum(up) == 0")


def test_old_certificate_and_an_unsafe_setting_are_named(fresh_cluster, tmp_path):
    certificates = Certificates(tmp_path / "tls", ["node-1,127.0.0.1"], {"LD_PRELOAD": library(), "FAKETIME": "-3647d"})
    flags = [*certificates.flags("node-1"), "--sync", "interval"]
    node = fresh_cluster(count=1, start=False, sampler=None, base_flags=flags).first
    node.tls = certificates.context()
    node.start_and_wait()
    authority = "--ca-file", certificates.path("authority.pem")
    expect_finding("certificate_expires", node, node.url, *authority)
    assert "notice: --sync interval" in control(node, "doctor", *authority).out


def test_built_index_stays_active_with_two_of_five_members_dead(fresh_cluster):
    cluster = fresh_cluster(count=5, sampler=None, flags=FLAGS)
    cluster.processes.make_table("t")
    build_index(cluster.nodes, "t", "by-n", ["/n"])
    for node in cluster.nodes[3:]:
        node.kill()
    wait_until(lambda: metric(cluster.first, "hedgehog_cluster_node_up") == 2, "the two are missed")
    assert call(cluster.first, "GET", "t/indexes/by-n").json()["state"] == "active"
