"""Checks the DynamoDB API from outside, with the parts in dynamodb_rules.

The clusters `one` and `five` are new, and have that many nodes. The cluster `used` has three nodes and tokens, and has
had deletes, purges, restarts and a replaced node before it is checked.
"""

from dynamodb_rules import copies, indexes, limits, outages, reads, tables, telemetry, writes
from faults.network import Host
from harness.checks import wait_until
from harness.dynamo_cluster import DynamoCluster, deletes, item, puts
from harness.member_changes import begin_adding, wait_for_membership
from harness.node_queries import tombstones_of

NODES = {"one": 1, "five": 5, "used": 3}
SHORT_GRACE = ["--anti-entropy-interval-ms", "1000", "--gc-grace", "8s", "--hint-window", "4s"]


def use(db):
    copies.fill(db, "early")
    deleted = [item(p="ann", r=number) for number in range(1000, 1050)]
    db.write("early", puts(key | item(city="Rome", price=1) for key in deleted))
    db.write("early", deletes(deleted))
    db.create("again", old="B")
    db.call("DeleteTable", "again")
    for node in db.nodes:
        node.kill()
    db.start()
    first, second, third = db.nodes
    new = db.cluster.start_candidate(Host(4))
    begin_adding(second, new, replaced=first)
    db.nodes = [second, third, new]
    new.wait_until_ready()
    wait_for_membership(db.nodes, first, is_member=False)
    first.end()
    wait_until(lambda: all(tombstones_of(node, "early") == 0 for node in db.nodes), "tombstones are purged")
    db.settle()
    copies.expect_complete(db, "early", "after restarts, a replacement and purges")


def run(test):
    for name in test.values.clusters.split(","):
        is_used = name == "used"
        db = DynamoCluster(test, name, NODES[name], has_tokens=is_used, flags=SHORT_GRACE if is_used else ()).start()
        if is_used:
            use(db)
        for module in tables, limits, reads, writes, indexes, telemetry, copies:
            db.check(*module.PARTS)
        if len(db.nodes) > 1:
            db.check(*outages.PARTS)
        db.end()
