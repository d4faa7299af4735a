"""Consumers keep copies of a table by polls, long polls and events at random nodes, while FAULTS faults happen.

Nodes are killed, frozen and lose their disks, and members join, leave and are replaced. The consumers catch up between
two faults. The test fails if one of them gets a 410, or if its copy differs from the table at the end. Further
consumers sleep from the start or from one of the last faults on; each must get a 410 or an equal copy.
"""

from collections import Counter

from faults.member_faults import FLAGS, MemberFaults
from harness.checks import CheckFailed, wait_until
from harness.cluster import Cluster
from harness.control import exported
from harness.feed import Copy, make_feed
from workloads.feed_clients import TABLE, FeedLoad

LATE_SLEEPERS = 3


def judge(test, name, copy, nodes, may_be_gone=False):
    """The last eventual writes and expiries may still be under way."""
    differing, is_gone = set(), False

    def is_done():
        nonlocal differing, is_gone
        is_gone = not copy.catch_up(nodes, may_be_gone)
        differing = copy.live("version").items() ^ (exported(nodes[0], TABLE, "version") or {}).items()
        return is_gone or not differing and copy.live() == exported(nodes[0], TABLE)

    try:
        wait_until(is_done, "the copy equals the table", 30)
        test.checks.expect(True, f"{name} " + ("gets a 410" if is_gone else f"has all {len(copy.live())} items"))
    except CheckFailed as failure:
        test.checks.expect(False, f"{name}: {failure}; {len(differing)} versions differ: {sorted(differing)[:6]}")


def run(test):
    cluster = Cluster(test.folder, flags=FLAGS)
    load = FeedLoad(list(cluster.nodes), test.values.seed)
    faults = MemberFaults(test, cluster, load)
    cluster.start_all()
    make_feed(load.members, TABLE)
    for client in load.clients:
        client.start()
    load.wait_for_progress()
    kinds = [faults.kill, faults.freeze, faults.lose_disk, faults.replace, *[faults.change_members] * 2]
    sleepers = {}
    for number in range(test.values.faults):
        load.wait_for_consumers()
        if number == 0 or number >= test.values.faults - LATE_SLEEPERS:
            sleepers[number + 1] = Copy(TABLE).catch_up(load.members)
        faults.cause(number, kinds)
    load.stop()
    test.checks.expect(load.refusals["no answer"], f"the clients met the faults: {dict(load.refusals)}")
    for consumer in load.consumers:
        judge(test, f"the consumer by {consumer.read.__name__}", consumer.copy, load.members)
        seen = Counter("expiry" if change.get("expired") else change["op"] for change in consumer.copy.last.values())
        test.checks.expect(len(seen) == 3, f"it has had each kind of change: {dict(seen)}")
    for number, copy in sleepers.items():
        judge(test, f"the consumer that sleeps from fault {number} on", copy, load.members, may_be_gone=True)
