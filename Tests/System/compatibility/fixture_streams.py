"""The stream of the fixtures `N-streams`: its log has records that have expired since, and an outbox has the next."""

from harness.checks import require
from harness.dynamo import Caller, definition
from harness.dynamo_values import item
from harness.streams import Consumer, freeze_with_outbox, stream
from harness.tables import call

TABLE = "streamed"


def fill(node, others):
    """Leaves the other nodes frozen, and returns the number that the last change has written."""
    caller = Caller(node)
    arn = caller.call("CreateTable", **definition(TABLE, id="S"), **stream())["TableDescription"]["LatestStreamArn"]
    caller.call("PutItem", TableName=TABLE, Item=item(id="a", n=0))
    Consumer(lambda: caller, arn).read(1)
    return freeze_with_outbox(caller, others, TABLE)


def check(node, last, has_origins):
    caller = Caller(node)
    arn = caller.call("DescribeTable", TableName=TABLE)["Table"]["LatestStreamArn"]
    change = Consumer(lambda: caller, arn).read(1)[-1]["dynamodb"]
    require([change["OldImage"], change["NewImage"]] == [item(id="a", n=last - 1), item(id="a", n=last)],
            "the change in the outbox reaches its stream")
    # The fixture with origins closes its shards, and a segment without a kept record takes a blank number.
    number = int(change["SequenceNumber"][1:]) // 4
    require(number - last in ((1, 2) if has_origins else (1,)), f"the shard goes on with its numbers, at {number}")
    origin = call(node, "GET", f"{TABLE}/stream/changes?key=a").json()["changes"][0].get("origin", {})
    require(origin.get("client") == ("127.0.0.1" if has_origins else None), "it keeps its origin, if it had one")
