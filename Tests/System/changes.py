"""Checks the changes feed from outside, with the parts in changes_rules.

The clusters `one` and `three` are new, and have that many nodes. The cluster `used` has three nodes and tokens, and has
had deletes, purges, restarts and a replaced node before it is checked.
"""

from changes_rules import access, options, outages, pages, readers, telemetry
from harness.control import delete_all, exported, put_all
from harness.dynamo_cluster import SHORT_GRACE, DynamoCluster
from harness.feed import Copy, make_feed


def use(db):
    sleeper = Copy("early", make_feed(db.nodes, "early"))
    put_all(db.next_node, "early", {f"k{n}": {"n": n} for n in range(100)})
    sleeper.catch_up(db.nodes)
    follower = Copy("early").catch_up(db.nodes)
    delete_all(db.next_node, "early", [f"k{n}" for n in range(50)])
    follower.catch_up(db.nodes)
    db.age("early")
    put_all(db.next_node, "early", {"k0": {"is_back": True}})
    items = exported(db.next_node, "early")
    db.equal(follower.catch_up(db.nodes).live(), items, "a token outlasts restarts, a replacement and purges")
    db.equal(Copy("early").catch_up(db.nodes).live(), items, "a new copy has no purged item")
    db.expect(not sleeper.catch_up(db.nodes, may_be_gone=True) or sleeper.live() == items,
              "a reader gets the deletes whose tombstones are purged, or a 410")


def run(test):
    # A late check needs ten seconds to pass, during which the next cluster is checked.
    former_token, late_checks = None, []
    for name in test.values.clusters.split(","):
        is_used = name == "used"
        db = DynamoCluster(test, name, 1 if name == "one" else 3, is_used, SHORT_GRACE if is_used else ()).start()
        token = make_feed(db.nodes, "first")
        if former_token:
            options.expect_gone(db, "first", former_token, "of another cluster")
        former_token = token
        if is_used:
            use(db)
            db.check(*access.PARTS)
        db.check(*telemetry.PARTS, *pages.PARTS, *options.PARTS, *readers.PARTS, outages.shutdown)
        if not is_used and test.wants("silence" if name == "one" else "lost_members"):
            late_checks.append(readers.silence(db) if name == "one" else outages.lost_members(db))
    for check in late_checks:
        check()
