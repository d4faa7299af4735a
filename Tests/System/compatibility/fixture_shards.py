"""The stream in the fixtures from release a48aceff on, whose shards have closed and have children.

Records last a day. So `check_same_day` needs nodes whose clocks show the time of the fixture, and `check_expired` needs
clocks that are more than a day later.
"""

from harness.checks import require, wait_until
from harness.dynamo import Caller, definition, result_of
from harness.dynamo_values import item
from harness.node_queries import ask_json
from harness.streams import Consumer, children, misplaced, ranges, stream

TABLE = "sharded"
# Only the nodes that write the fixture have these flags.
FLAGS = ["--stream-shard-period", "3s"]
# The values of one item. Its shard closes after each group.
GROUPS = ((1, 2), (3, 4))
LAST_VALUE = GROUPS[-1][-1]


def put(caller, number):
    caller.call("PutItem", TableName=TABLE, Item=item(id="a", n=number))


def wait_until_closed(consumer, shard):
    wait_until(lambda: ranges(consumer.describe()["Shards"])[shard][1], "a shard closes")


def fill(node):
    """Returns the stream's ARN, its records, and its closed shards, as the program reports them."""
    caller = Caller(node)
    arn = caller.call("CreateTable", **definition(TABLE, id="S"), **stream())["TableDescription"]["LatestStreamArn"]
    consumer = Consumer(lambda: caller, arn)
    for group in GROUPS:
        for number in group:
            put(caller, number)
        wait_until_closed(consumer, consumer.read(group[-1])[-1]["shard"])
    shards = consumer.describe()["Shards"]
    closed = [shard for shard in shards if "EndingSequenceNumber" in shard["SequenceNumberRange"]]
    return {"arn": arn, "records": consumer.records, "closed": closed}


def contains(found, recorded):
    """Whether a JSON value equals the recorded one, except for members that a later release has added."""
    if isinstance(found, dict) and isinstance(recorded, dict):
        return all(name in found and contains(found[name], value) for name, value in recorded.items())
    return found == recorded


def is_next_change(record, last):
    change = record["dynamodb"]
    return ([change["OldImage"], change["NewImage"]] == [item(id="a", n=LAST_VALUE), item(id="a", n=LAST_VALUE + 1)]
            and int(change["SequenceNumber"]) > int(last["dynamodb"]["SequenceNumber"]))


def check_same_day(node, expected):
    caller, recorded = Caller(node), expected["records"]
    consumer = Consumer(lambda: caller, expected["arn"])
    records = consumer.read(LAST_VALUE)
    require([each["dynamodb"]["NewImage"] for each in records]
            == [item(id="a", n=number) for group in GROUPS for number in group]
            and all(map(contains, records, recorded)),
            f"the {len(recorded)} records of the closed shards have their shards, numbers, times and images")
    shards = consumer.describe()["Shards"]
    listed = {shard["ShardId"]: shard for shard in shards}
    require(all(contains(listed.get(shard["ShardId"]), shard) and len(children(shard["ShardId"], shards)) == 1
                for shard in expected["closed"]) and not misplaced(records, shards),
            f"{len(expected['closed'])} closed shards have their ranges, their parents and one child each")
    put(caller, LAST_VALUE + 1)
    added = consumer.read(LAST_VALUE + 1)[-1]
    require(is_next_change(added, recorded[-1]) and added["shard"] not in ranges(expected["closed"]),
            "a new change follows them, and enters no closed shard")
    settings = ask_json(node, "/api/v1/debug/settings")["members"][0]["settings"]
    require(any(contains(each, {"name": "stream-shard-period", "value": "4h", "source": "cluster_record"})
                for each in settings), "the cluster record still lets shards close by default")


def check_expired(node, expected):
    caller, last = Caller(node), expected["records"][-1]
    put(caller, LAST_VALUE + 1)
    consumer = Consumer(lambda: caller, expected["arn"])
    require(is_next_change(consumer.read(1)[0], last), "the stream goes on after the records that have expired")
    require(not set(ranges(expected["closed"])) & set(ranges(consumer.describe()["Shards"])),
            "the shards that have expired are dropped")
    answer = caller.attempt("GetShardIterator", {
        "StreamArn": expected["arn"], "ShardId": last["shard"], "ShardIteratorType": "AT_SEQUENCE_NUMBER",
        "SequenceNumber": last["dynamodb"]["SequenceNumber"]})
    require(result_of(answer) == "TrimmedDataAccessException", "a position in such a shard is reported as trimmed")
