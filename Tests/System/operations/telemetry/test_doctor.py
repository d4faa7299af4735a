"""The failures of the table in docs/operations/disasters.md that need a cluster without clients, and some more.

`hedgehogctl doctor` and the console must name each and its node, and a real Prometheus must show it in the table's
metric. campaigns/doctor_drills.py has the other failures of the table.
"""

import pytest
from drills import clients, disks
from drills.scenes import QUICK_REPAIR, IdleScene
from faults.wall_clock import library
from harness.certificates import Certificates
from harness.checks import wait_until
from harness.database import Database
from harness.findings import is_fault
from harness.node_queries import metric
from harness.tables import build_index, call
from operations.telemetry.advice import wait_for_finding

DRILLS = {
    "test_lost_disk_is_a_recovery": disks.lost_disk,
    "test_overload_is_found_if_more_scans_arrive_than_may_wait": clients.too_many_scans,
    "test_changed_bits_are_damage": disks.changed_bits,
}


@pytest.mark.parametrize("case", DRILLS)
@pytest.mark.xdist_group("doctor_drills")
def test_views(drill_run, case):
    IdleScene(drill_run).run(DRILLS[case])
    assert drill_run.checks.failures == []


def test_old_certificate_and_an_unsafe_setting_are_named(fresh_cluster, tmp_path):
    certificates = Certificates(tmp_path / "tls", ["node-1,127.0.0.1"], {"LD_PRELOAD": library(), "FAKETIME": "-3647d"})
    flags = [*certificates.flags("node-1"), "--sync", "interval"]
    node = fresh_cluster(count=1, start=False, sampler=None, base_flags=flags).first
    node.tls = certificates.context()
    node.start_and_wait()
    database = Database([node], authority=certificates.path("authority.pem"))
    finding = wait_for_finding(database, "certificate_expires")
    assert is_fault(finding)
    assert finding["node_id"] == node.node_id
    assert finding["impact"]
    assert finding["advice"]
    done = database.command("doctor")
    assert done.code == 1
    assert "notice: --sync interval" in done.out


def test_built_index_stays_active_with_two_of_five_members_dead(fresh_cluster):
    cluster = fresh_cluster(count=5, sampler=None, flags=[*QUICK_REPAIR, "--failure-timeout-ms", "3000"])
    cluster.processes.make_table("t")
    build_index(cluster.nodes, "t", "by-n", ["/n"])
    for node in cluster.nodes[3:]:
        node.kill()
    wait_until(lambda: metric(cluster.first, "hedgehog_cluster_node_up") == 2, "the two are missed")
    assert call(cluster.first, "GET", "t/indexes/by-n").json()["state"] == "active"
