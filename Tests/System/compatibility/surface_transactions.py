"""The surface of transactions, streams, statements and the reports for operators (from release d8804d19 on)."""

from harness.dynamo import Caller, definition, result_of
from harness.dynamo_values import item
from harness.streams import Consumer, stream
from harness.transactions import add, get, op, update
from compatibility.surface_formats import value_lines

TABLE = "streamed"
NATIVE_REQUESTS = (
    ("POST", "transactions", {"operations": [add("full", "c", 1), op("put", "full", "d", item={}),
                                             op("get", "full", "a"), op("delete", "full", "b")]},
     ("Idempotency-Key: transfer",)),
    ("POST", "transactions", {"operations": [add("full", "c", 2)]}, ("Idempotency-Key: transfer",)),
    ("POST", "transactions", {"operations": [add("full", "c", 1), op("put", "full", "d", item={}, if_none_match="*")]}),
    ("POST", "transactions", {"operations": []}),
)
# The lists in these answers depend on timing, so only the fields outside them count. OpenAPI describes the others.
REPORTS = [f"{scope}/{name}" for scope in ("cluster", "debug") for name in ("requests", "health", "top")]
FAILING = {"ConditionExpression": "attribute_not_exists(id)", "ReturnValuesOnConditionCheckFailure": "ALL_OLD"}
SELECT = {"Statement": f"SELECT * FROM {TABLE} WHERE id = ?", "Parameters": [{"S": "a"}]}
DYNAMO_REQUESTS = (
    ("TransactWriteItems", {"TransactItems": [update(TABLE, "a", 1)], "ClientRequestToken": "once",
                            "ReturnConsumedCapacity": "TOTAL"}),
    ("TransactWriteItems", {"TransactItems": [update(TABLE, "a", 2)], "ClientRequestToken": "once"}),
    ("TransactWriteItems", {"TransactItems": [update(TABLE, "a", 1, **FAILING), update(TABLE, "b", 1)]}),
    ("TransactGetItems", {"TransactItems": [get(TABLE, "a"), get(TABLE, "none")]}),
    ("ExecuteStatement", SELECT),
    ("BatchExecuteStatement", {"Statements": [SELECT, SELECT | {"Statement": "SELECT * FROM absent WHERE id = ?"}]}),
    ("ExecuteTransaction", {"TransactStatements": [SELECT]}),
    ("DeleteItem", {"TableName": TABLE, "Key": item(id="a")}),
    ("DescribeTable", {"TableName": TABLE}),
    ("ListStreams", {}),
)


def dynamo_lines(caller, operation, body):
    answer = caller.attempt(operation, body)
    return value_lines(f"answer DynamoDB {operation} {result_of(answer)} $", answer.json())


def transaction_lines(node, answer_lines):
    for request in NATIVE_REQUESTS:
        yield from answer_lines(node, *request)
    for target in REPORTS:
        yield from (line for line in answer_lines(node, "GET", target) if "[]" not in line)
    caller = Caller(node)
    arn = caller.call("CreateTable", **definition(TABLE, id="S"), **stream())["TableDescription"]["LatestStreamArn"]
    for operation, body in DYNAMO_REQUESTS:
        yield from dynamo_lines(caller, operation, body)
    consumer = Consumer(lambda: caller, arn)
    shard = consumer.read(2)[0]["shard"]
    start = {"StreamArn": arn, "ShardId": shard, "ShardIteratorType": "TRIM_HORIZON"}
    yield from dynamo_lines(caller, "DescribeStream", {"StreamArn": arn})
    yield from dynamo_lines(caller, "GetShardIterator", start)
    yield from dynamo_lines(caller, "GetRecords", {"ShardIterator": consumer.iterator(shard, "TRIM_HORIZON")})
