"""The form of answers, the largest legal input, and what is refused."""

import json
import zlib

import pytest
from harness.dynamo import CONTENT_TYPE, definition, encoded, result_of
from harness.dynamo_values import INVALID, deletes, index, item, puts, same_items, values, where

ITEM_BYTES = 400 << 10
UNSERVED = """CreateBackup CreateGlobalTable RestoreTableFromBackup ExportTableToPointInTime ImportTable
    EnableKinesisStreamingDestination PutResourcePolicy getitem""".split()
KEY = item(p="a", r=b"a")
KEYS = [item(p=str(number), r=b"a") for number in range(101)]


def nested(levels):
    return {"L": [nested(levels - 1)]} if levels > 1 else {"N": "1"}


def cases(parameter, named):
    return pytest.mark.parametrize(parameter, named.values(), ids=list(named))


@pytest.fixture
def empty(cluster, name):
    """A table into which no refused request may write."""
    cluster.create(name, p="S", r="B")
    yield name
    assert cluster.items("Scan", name) == []


def test_form_of_answers_is_that_of_dynamodb(cluster, name):
    cluster.create(name, p="S")
    cluster.call("PutItem", name, Item=item(p="a", x="x" * 20000))
    for table in name, f"{name}-missing":
        answer = cluster.caller().attempt("Scan", {"TableName": table}, {"accept-encoding": "gzip"})
        assert answer.header("Content-Type") == CONTENT_TYPE
        assert answer.header("x-amz-crc32") == str(zlib.crc32(answer.body))
        assert answer.header("Content-Encoding") is None
    assert answer.json()["__type"].startswith("com.amazonaws.dynamodb.v20120810#")
    assert answer.json()["message"]
    used = cluster.call("GetItem", name, Key=item(p="a"), ConsistentRead=True, ReturnConsumedCapacity="TOTAL")
    assert used["ConsumedCapacity"]["CapacityUnits"] == 5, "a read takes one unit for each 4 KB"
    endpoints = cluster.caller().attempt("DescribeEndpoints", {}, {"host": "balancer:81"}).json()["Endpoints"]
    assert [each["Address"] for each in endpoints] == ["balancer:81"]


def test_largest_keys_are_cursors_of_pages(cluster, name):
    cluster.create(name, {"GlobalSecondaryIndexes": [index("wide", "g", "h")]}, p="S", r="B", g="B", h="S")
    keys = [item(p="é" * 1024, r=b"\xff" * 1023 + bytes([last])) for last in (0, 1, 254, 255)]
    more = item(g=bytes(2048), h="\0" * 1024)
    for key in keys:
        cluster.call("PutItem", name, Item=key | more, ConditionExpression="attribute_not_exists(p)")
    cluster.call("DeleteItem", name, Key=keys.pop(1))
    items = [key | more for key in keys]
    assert cluster.items("Query", name, Limit=1, **where("p = :p", p="é" * 1024)) == items
    assert cluster.items("Scan", name, Limit=1) == items
    assert same_items(cluster.items("Query", name, IndexName="wide", Limit=1, **where("g = :g", g=more["g"])), items)


def test_largest_items_are_stored_and_cannot_grow(cluster, name):
    cluster.create(name, p="S")
    for value in nested(32), {"L": [{"BOOL": False}] * 204000}, "\1" * (ITEM_BYTES - len("pax")):
        cluster.call("PutItem", name, Item=item(p="a", x=value))
        assert [cluster.get(name, p="a")] == cluster.items("Scan", name) == [item(p="a", x=value)]
    one_byte_more = {"TableName": name, "Key": item(p="a"), "UpdateExpression": "SET y = :y", **values(y="")}
    assert cluster.result("UpdateItem", one_byte_more) == INVALID


def test_largest_items_have_16_mib_for_their_request(cluster):
    assert cluster.result("ListTables", b"{}".ljust(16 << 20)) == "ok"
    caller = cluster.caller()
    answer = caller.send(encoded(caller.headers("ListTables") | {"content-length": (16 << 20) + 1}, b""))
    assert answer.status in (400, 413)
    assert "__type" in answer.json()


@cases("members", {
    "a long partition key": item(p="é" * 1024 + "a"), "a long sort key": item(r=bytes(1025)),
    "an empty key": item(p=""), "a key of another type": item(p=1), "34 levels": item(x=nested(34)),
    "400 KB and a byte": item(x="x" * (ITEM_BYTES - len("parax") + 1)), "an empty set": item(x={"SS": []}),
    "a number twice in a set": item(x={"NS": ["1", "1.0"]}),
    **{text[:9]: item(x={"N": text}) for text in ("1" * 39, "1E126", "1E-131", "1E" + "9" * 30, "NaN")}})
def test_item_past_limits_is_refused(cluster, empty, members):
    assert cluster.result("PutItem", {"TableName": empty, "Item": KEY | members}) == INVALID


@cases("condition", {"4097 bytes": "p <> r".ljust(4097), "4000 parentheses": "(" * 4000,
                     "101 operands of IN": f"NOT p IN ({','.join('r' * 101)})"})
def test_condition_past_limits_is_refused(cluster, empty, condition):
    assert cluster.result("PutItem", {"TableName": empty, "Item": KEY, "ConditionExpression": condition}) == INVALID


def test_batch_or_scan_past_limits_is_refused(cluster, empty):
    for requests in puts(KEYS[:26]), puts([KEY]) + deletes([KEY]), puts([*KEYS[:24], item(x=1)]):
        assert cluster.result("BatchWriteItem", {"RequestItems": {empty: requests}}) == INVALID
    assert cluster.result("BatchGetItem", {"RequestItems": {empty: {"Keys": KEYS}}}) == INVALID
    for body in {"Limit": 0}, {"Segment": 2, "TotalSegments": 2}, {"Segment": 0, "TotalSegments": 1000001}:
        assert cluster.result("Scan", {"TableName": empty, **body}) == INVALID


def test_json_past_limits_is_refused(cluster, empty):
    deep = json.dumps({"TableName": empty, "Item": KEY | {"x": None}}).replace("null", '{"L":[' * 10**5 + "]}" * 10**5)
    for body in b"{", b"[]", b'{"TableName":"\xff"}', deep.encode():
        assert cluster.result("PutItem", body) in (INVALID, "SerializationException")


def test_unserved_operations_are_unknown(cluster):
    for operation in UNSERVED:
        assert cluster.result(operation, {}) == "UnknownOperationException"
    answer = cluster.caller().attempt("", {}, {"x-amz-target": "DynamoDBStreams_20120810.ListTables"})
    assert result_of(answer) == "UnknownOperationException"


def test_unserved_parameters_are_refused_without_effect(cluster, name):
    cluster.create(name, p="S")
    protection = {"TableName": name, "DeletionProtectionEnabled": True}
    for parameter in [{"StreamSpecification": {"StreamEnabled": True, "StreamViewType": "INVENTED"}},
                      {"SSESpecification": {"Enabled": True}}, {"ResourcePolicy": "{}"}, {"Invented": 1},
                      {"ReplicaUpdates": [{"Create": {"RegionName": "eu-west-1"}}]}]:
        assert cluster.result("CreateTable", definition(f"{name}-refused", p="S") | parameter) == INVALID
        assert cluster.result("UpdateTable", protection | parameter) == INVALID
    assert f"{name}-refused" not in cluster.caller().call("ListTables")["TableNames"]
    assert cluster.result("DeleteTable", {"TableName": name}) == "ok"
