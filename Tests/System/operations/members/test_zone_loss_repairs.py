"""A lost zone is replaced or removed in one change, and two members of different zones lose their disks."""

import re
import shutil

from harness.checks import wait_until
from harness.control import exported
from harness.findings import poll_until
from harness.member_changes import wait_for_membership
from operations.members.growth import status
from operations.members.zones import KEPT, beside_transfers, doctor, findings, ids, kill, wait_until_dead, zone, zoned


def test_doctor_names_a_lost_zone_once_and_its_advice_replaces_it(fresh_cluster):
    cluster = zoned(fresh_cluster)
    with beside_transfers(cluster) as bank:
        lost = kill(cluster, zone(cluster, "a"))
        wait_until_dead(cluster, lost)
        bank.wait_for_progress()
        assert doctor(cluster).count("zone a is down") == 1
        assert {each.get("explained_by", {}).get("code") for each in findings(cluster, "member_down")} == {"zone_down"}
        done = cluster.command("remove-node", lost[0].node_id)
        assert done.code == 1
        assert f"`hedgehogctl remove-node {' '.join(ids(lost))} --url " in done.err
        new = [cluster.start_replacement() for _ in lost]
        advice = re.findall(r"`hedgehogctl (add-node [^`]*)`", findings(cluster, "zone_down")[0]["advice"])[0]
        words = advice.replace("NEW-1", new[0].node_id).replace("NEW-2", new[1].node_id).split()
        poll_until(lambda: cluster.command(*words, "--plan").code == 0, "the new nodes are in touch")
        epoch = status(cluster.first)["epoch"]
        assert cluster.command(*words, "--wait").code == 0
        cluster.nodes = cluster.nodes + new
        wait_for_membership(cluster.nodes, lost[0], is_member=False)
        assert [each["id"] for each in status(new[0])["nodes"]] == ids(cluster.nodes)
        assert status(new[0])["epoch"] == epoch + 2, "one change has replaced both members"
        assert findings(cluster, "zone_down") + findings(cluster, "zone_risk") == []
        bank.addresses = list(cluster.nodes)
    assert exported(new[0], "kept") == KEPT


def test_two_lost_disks_in_two_zones_leave_only_their_common_partitions_to_the_operator(fresh_cluster):
    cluster = zoned(fresh_cluster)
    lost = kill(cluster, [zone(cluster, "a")[0], zone(cluster, "b")[0]])
    wait_until_dead(cluster, lost)
    done = cluster.command("remove-node", *ids(lost))
    named = re.search(r"(\d+) of 16 partitions keep fewer than 2 of their 3 replicas \(partitions? (\d+)", done.err)
    assert done.code == 1
    assert named, done.err
    assert "start one of them again" in done.err
    for node in lost:
        shutil.rmtree(node.store)
        node.start()
    lost[0].wait_for_readiness_text("each partition.*on one of them only", "a recovery has done what it can", 180)
    left = status(lost[0])["recovery"]["partitions_left"]
    assert len(left) == int(named[1])
    assert left[0] == int(named[2])
    done = cluster.command("accept-data-loss", lost[0].node_id, node=lost[0])
    assert done.code == 1
    assert f"These are left: {', '.join(map(str, left))}\n" in done.out
    done = cluster.command("accept-data-loss", lost[0].node_id, "--yes", node=lost[0])
    assert done.code == 0
    assert f"In the other {len(left)}," in done.out
    wait_until(lambda: all(node.is_ready() for node in lost), "both nodes vote again", 180)
    assert exported(lost[0], "kept") == KEPT


def test_a_zone_is_removed_without_successors_with_a_warning(fresh_cluster):
    cluster = zoned(fresh_cluster)
    lost = kill(cluster, zone(cluster, "c"))
    wait_until_dead(cluster, lost)
    done = cluster.command("remove-node", *ids(lost), "--wait")
    assert done.code == 0
    assert "use at least 3 zones" in done.err
    wait_for_membership(cluster.nodes, lost[0], is_member=False)
    assert exported(cluster.next_node, "kept") == KEPT
    risk = poll_until(lambda: findings(cluster, "zone_risk"), "doctor finds the risk")[0]
    assert risk["severity"] == "warning"
    assert "no quorum for partitions" in risk["summary"]
