"""Answers of nodes that were frozen or down, or have no quorum. The last part leaves the cluster without one."""

import contextlib
import time

from dynamodb_rules.indexes import expire_one
from harness.dynamo import result_of
from harness.dynamo_cluster import INVALID, item, puts, same_items, where


def late_writes(db):
    db.create("late", p="S")
    frozen, other = map(db.caller, db.nodes[:2])
    old, new = item(p="a", n=1), item(p="a", n=2)
    writes = {"PutItem": {"TableName": "late", "Item": old}, "BatchWriteItem": {"RequestItems": {"late": puts([old])}}}
    with contextlib.ExitStack() as stack:
        connections = {name: stack.enter_context(contextlib.closing(frozen.node.connect())) for name in writes}
        frozen.node.pause()
        try:
            for operation, connection in connections.items():
                connection.send(frozen.request(operation, writes[operation]))
            other.call("PutItem", TableName="late", Item=new)
            time.sleep(1.5)
        finally:
            frozen.node.resume()
        for operation, connection in connections.items():
            answer = connection.receive()
            db.expect(result_of(answer) in ("ThrottlingException", "ServiceUnavailable")
                      or answer.json().get("UnprocessedItems"), f"a late {operation} is not applied: {answer.body}")
    db.equal(db.get("late", p="a"), new, "the newer put stays")


def returning_node(db):
    for table in "lasting", "brief", "reshaped":
        db.create(table, p="S")
        db.set_ttl(table, True)
    members, absent = db.nodes, db.nodes[-1]
    due = [item(p=str(number), due=int(time.time()) - 60) for number in range(25)]
    absent.kill()
    db.nodes = members[:-1]
    try:
        db.call("DeleteTable", "reshaped")
        for table in "missed", "reshaped":
            db.create(table, p="N")
        db.set_ttl("lasting", False)
        db.call("UpdateTable", "lasting", DeletionProtectionEnabled=True)
        db.write("lasting", puts(due))
        expire_one(db, "brief")
    finally:
        db.nodes = members
        absent.start_and_wait()
    for operation, body, result in [("PutItem", {"TableName": "missed", "Item": item(p=1)}, "ok"),
                                    ("PutItem", {"TableName": "reshaped", "Item": item(p=1)}, "ok"),
                                    ("DeleteTable", {"TableName": "lasting"}, INVALID)]:
        db.equal(result_of(db.caller(absent).attempt(operation, body)), result,
                 f"the returning node respects the change of {body['TableName']}")
    db.settle()
    expire_one(db, "brief")
    db.expect(same_items(db.items("Scan", "lasting"), due), "it deletes nothing where TTL was disabled meanwhile")


def no_quorum(db):
    db.create("alone", p="S")
    caller, key = db.caller(db.nodes[0]), item(p="a")
    caller.call("PutItem", TableName="alone", Item=key)
    for node in db.nodes[1:]:
        node.kill()
    for operation, body in [("GetItem", {"Key": key, "ConsistentRead": False}), ("Query", where("p = :p", p="a")),
                            ("Scan", {}), ("PutItem", {"Item": key}), ("DescribeTable", {"TableName": "unknown"})]:
        answer = caller.attempt(operation, {"TableName": "alone", **body})
        db.equal((answer.status, result_of(answer)), (503, "ServiceUnavailable"), f"{operation} needs a quorum")


PARTS = [late_writes, returning_node, no_quorum]
