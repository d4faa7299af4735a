"""The surface of table options, expiry, indexes, the changes feed and the DynamoDB API (from release 70028732 on)."""

from compatibility import fixture_dynamodb
from harness.dynamo import Caller, definition, result_of
from harness.feed import make_feed
from harness.tables import CENTURY_AHEAD, build_index
from compatibility.surface_formats import value_lines

NATIVE_REQUESTS = (
    ("PATCH", "tables/full", {"ttl": 3600, "consistency": "strong"}),
    ("PUT", f"tables/full/items/a?expires_at={CENTURY_AHEAD}", {"n": 1}),
    ("PUT", "tables/full/items/b?ttl=none", {"n": 2}),
    ("POST", "tables/full/items/b/touch?ttl=7200", {}),
    ("POST", "tables/full/items/a/increment", {"pointer": "/n"}, ("Idempotency-Key: once",)),
    ("GET", "tables/full"),
    ("GET", "tables/full/items/a"),
    ("GET", "tables/full/items?fields=/n&versions=true"),
    ("GET", "tables/full/items?count_only=true"),
    ("GET", "tables/full/export"),
    ("GET", "tables/full/indexes"),
    ("GET", "tables/full/indexes/by-n"),
    ("GET", "tables/full/indexes/none"),
    ("POST", "tables/full/indexes/by-n/query", {"limit": 1}),
    ("GET", "tables/full/changes?since=0&include=item"),
    ("GET", "tables/t/changes"),
)
TABLE = {"TableName": "typed"}
KEY = {"p": {"S": "a"}}
CAPACITY = {"ReturnConsumedCapacity": "INDEXES"}
DYNAMO_REQUESTS = (
    ("CreateTable", definition("typed", p="S")),
    ("PutItem", {**TABLE, "Item": KEY, **CAPACITY}),
    ("PutItem", {**TABLE, "Item": KEY, "ConditionExpression": "attribute_not_exists(p)",
                 "ReturnValuesOnConditionCheckFailure": "ALL_OLD"}),
    ("UpdateItem", {**TABLE, "Key": KEY, "UpdateExpression": "SET q = p", "ReturnValues": "ALL_NEW"}),
    ("GetItem", {**TABLE, "Key": KEY, **CAPACITY}),
    ("GetItem", {"TableName": "none", "Key": KEY}),
    ("Query", {**TABLE, "KeyConditionExpression": "p = :p", "ExpressionAttributeValues": {":p": KEY["p"]}}),
    ("BatchWriteItem", {"RequestItems": {"typed": [{"PutRequest": {"Item": {"p": {"S": "b"}}}}]}}),
    ("BatchGetItem", {"RequestItems": {"typed": {"Keys": [KEY]}}}),
    ("Scan", {**TABLE, "Limit": 1}),
    ("DeleteItem", {**TABLE, "Key": KEY, "ReturnValues": "ALL_OLD"}),
    ("UpdateTable", {**TABLE, "DeletionProtectionEnabled": False}),
    ("UpdateTimeToLive", {**TABLE, "TimeToLiveSpecification": {"AttributeName": "due", "Enabled": True}}),
    ("DescribeTimeToLive", TABLE),
    ("TagResource", {"ResourceArn": "typed", "Tags": fixture_dynamodb.TAGS}),
    ("ListTagsOfResource", {"ResourceArn": "typed"}),
    ("UntagResource", {"ResourceArn": "typed", "TagKeys": ["team"]}),
    ("DescribeContinuousBackups", TABLE),
    ("DescribeTable", {"TableName": fixture_dynamodb.TABLE}),
    ("DescribeEndpoints", {}),
    ("DescribeLimits", {}),
    ("ListTables", {"Limit": 1}),
    ("DeleteTable", TABLE),
)


def table_lines(nodes, answer_lines):
    make_feed(nodes, "full")
    build_index(nodes, "full", "by-n", ["/n"])
    for request in NATIVE_REQUESTS:
        yield from answer_lines(nodes[0], *request)
    fixture_dynamodb.fill(nodes)
    fixture_dynamodb.check(nodes[0])
    for operation, body in DYNAMO_REQUESTS:
        answer = Caller(nodes[0]).attempt(operation, body)
        yield from value_lines(f"answer DynamoDB {operation} {result_of(answer)} $", answer.json())
