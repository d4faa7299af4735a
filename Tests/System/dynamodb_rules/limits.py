"""The form of answers, the largest legal input, and what is refused."""

import json
import zlib

from harness.dynamo import CONTENT_TYPE, definition, encoded, result_of
from harness.dynamo_cluster import INVALID, deletes, index, item, puts, same_items, values, where

ITEM_BYTES = 400 << 10
UNSERVED = """CreateBackup CreateGlobalTable RestoreTableFromBackup ExportTableToPointInTime ImportTable
    EnableKinesisStreamingDestination PutResourcePolicy getitem""".split()
KEY = item(p="a", r=b"a")


def nested(levels):
    return {"L": [nested(levels - 1)]} if levels > 1 else {"N": "1"}


def form_of_answers(db):
    db.create("form", p="S")
    db.call("PutItem", "form", Item=item(p="a", x="x" * 20000))
    for table in "form", "missing":
        answer = db.caller().attempt("Scan", {"TableName": table}, {"accept-encoding": "gzip"})
        db.equal([answer.header(name) for name in ("Content-Type", "x-amz-crc32", "Content-Encoding")],
                 [CONTENT_TYPE, str(zlib.crc32(answer.body)), None], f"a {answer.status} is plain, with its checksum")
    db.expect(answer.json()["__type"].startswith("com.amazonaws.dynamodb.v20120810#") and answer.json()["message"],
              "an error has a type and a message")
    used = db.call("GetItem", "form", Key=item(p="a"), ConsistentRead=True, ReturnConsumedCapacity="TOTAL")
    db.equal(used["ConsumedCapacity"]["CapacityUnits"], 5, "a read takes one unit for each 4 KB")
    endpoints = db.caller().attempt("DescribeEndpoints", {}, {"host": "balancer:81"}).json()["Endpoints"]
    db.equal([each["Address"] for each in endpoints], ["balancer:81"], "the endpoint is the Host of the request")


def largest_keys(db):
    db.create("keys", {"GlobalSecondaryIndexes": [index("wide", "g", "h")]}, p="S", r="B", g="B", h="S")
    keys = [item(p="é" * 1024, r=b"\xff" * 1023 + bytes([last])) for last in (0, 1, 254, 255)]
    more = item(g=bytes(2048), h="\0" * 1024)
    for key in keys:
        db.call("PutItem", "keys", Item=key | more, ConditionExpression="attribute_not_exists(p)")
    db.call("DeleteItem", "keys", Key=keys.pop(1))
    items = [key | more for key in keys]
    db.equal(db.items("Query", "keys", Limit=1, **where("p = :p", p="é" * 1024)), items, "Query pages by largest keys")
    db.equal(db.items("Scan", "keys", Limit=1), items, "so does Scan")
    db.expect(same_items(db.items("Query", "keys", IndexName="wide", Limit=1, **where("g = :g", g=more["g"])), items),
              "so does an index whose own keys are the largest")


def largest_items(db):
    db.create("large", p="S")
    for case, value in [("32 levels", nested(32)), ("3 MB of JSON", {"L": [{"BOOL": False}] * 204000}),
                        ("exactly 400 KB", "\1" * (ITEM_BYTES - len("pax")))]:
        db.call("PutItem", "large", Item=item(p="a", x=value))
        db.expect([db.get("large", p="a")] == db.items("Scan", "large") == [item(p="a", x=value)], f"{case} are stored")
    db.answers(INVALID, "UpdateItem", {"TableName": "large", "Key": item(p="a"), "UpdateExpression": "SET y = :y",
                                       **values(y="")}, "one byte more")
    db.answers("ok", "ListTables", b"{}".ljust(16 << 20), "a body of 16 MiB")
    caller = db.caller()
    answer = caller.send(encoded(caller.headers("ListTables") | {"content-length": (16 << 20) + 1}, b""))
    db.expect(answer.status in (400, 413) and "__type" in answer.json(),
              f"a longer body is refused before it is sent: {result_of(answer)}")


def past_limits(db):
    db.create("limits", p="S", r="B")
    table = {"TableName": "limits"}
    for case, members in {
        "a long partition key": item(p="é" * 1024 + "a"), "a long sort key": item(r=bytes(1025)),
        "an empty key": item(p=""), "a key of another type": item(p=1), "34 levels": item(x=nested(34)),
        "400 KB and a byte": item(x="x" * (ITEM_BYTES - len("parax") + 1)), "an empty set": item(x={"SS": []}),
        "a number twice in a set": item(x={"NS": ["1", "1.0"]}),
        **{text[:9]: item(x={"N": text}) for text in ("1" * 39, "1E126", "1E-131", "1E" + "9" * 30, "NaN")},
    }.items():
        db.answers(INVALID, "PutItem", table | {"Item": KEY | members}, case)
    for case, condition in {"4097 bytes": "p <> r".ljust(4097), "4000 parentheses": "(" * 4000,
                            "101 operands of IN": f"NOT p IN ({','.join('r' * 101)})"}.items():
        db.answers(INVALID, "PutItem", table | {"Item": KEY, "ConditionExpression": condition}, case)
    keys = [item(p=str(number), r=b"a") for number in range(101)]
    for case, requests in {"26 writes": puts(keys[:26]), "a key twice": puts([KEY]) + deletes([KEY]),
                           "the last item without a key": puts([*keys[:24], item(x=1)])}.items():
        db.answers(INVALID, "BatchWriteItem", {"RequestItems": {"limits": requests}}, case)
    db.answers(INVALID, "BatchGetItem", {"RequestItems": {"limits": {"Keys": keys}}}, "101 keys")
    for body in {"Limit": 0}, {"Segment": 2, "TotalSegments": 2}, {"Segment": 0, "TotalSegments": 1000001}:
        db.answers(INVALID, "Scan", table | body, body)
    deep = json.dumps(table | {"Item": KEY | {"x": 0}}).replace("0", '{"L":[' * 100000 + "]}" * 100000)
    for body in b"{", b"[]", b'{"TableName":"\xff"}', deep.encode():
        result = result_of(db.caller().attempt("PutItem", body))
        db.expect(result in (INVALID, "SerializationException"), f"the body {body[:20]} is refused: {result}")
    db.equal(db.items("Scan", "limits"), [], "no refused request has written anything")


def unserved(db):
    for operation in UNSERVED:
        db.answers("UnknownOperationException", operation, {}, "which is not served")
    answer = db.caller().attempt("", {}, {"x-amz-target": "DynamoDBStreams_20120810.ListTables"})
    db.equal(result_of(answer), "UnknownOperationException", "the API of streams has only its own operations")
    db.create("plain", p="S")
    for parameter in [{"StreamSpecification": {"StreamEnabled": True, "StreamViewType": "INVENTED"}},
                      {"SSESpecification": {"Enabled": True}}, {"ResourcePolicy": "{}"}, {"Invented": 1},
                      {"ReplicaUpdates": [{"Create": {"RegionName": "eu-west-1"}}]}]:
        db.answers(INVALID, "CreateTable", definition("refused", p="S") | parameter, parameter)
        db.answers(INVALID, "UpdateTable", {"TableName": "plain", "DeletionProtectionEnabled": True, **parameter},
                   parameter)
    db.expect("refused" not in db.caller().call("ListTables")["TableNames"], "no refused table exists")
    db.answers("ok", "DeleteTable", {"TableName": "plain"}, "after refused updates of its protection")


PARTS = [form_of_answers, largest_keys, largest_items, past_limits, unserved]
