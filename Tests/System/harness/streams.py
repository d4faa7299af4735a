"""A consumer of DynamoDB Streams."""

import time

from harness.checks import CheckFailed, wait_until
from harness.dynamo_cluster import item
from harness.node_queries import metric


def stream(view="NEW_AND_OLD_IMAGES"):
    """The parameter that enables a stream, or with None disables it."""
    return {"StreamSpecification": {"StreamEnabled": bool(view), **({"StreamViewType": view} if view else {})}}


class Consumer:
    """`caller` returns the Caller for the next request."""

    def __init__(self, caller, arn, start="TRIM_HORIZON", limit=1000):
        self.caller, self.arn, self.limit, self.records = caller, arn, limit, []
        self.iterators = {shard["ShardId"]: self.iterator(shard["ShardId"], start)
                          for shard in self.describe()["Shards"]}

    def describe(self, **more):
        return self.caller().call("DescribeStream", StreamArn=self.arn, **more)["StreamDescription"]

    def iterator(self, shard, kind, **more):
        return self.caller().call("GetShardIterator", StreamArn=self.arn, ShardId=shard, ShardIteratorType=kind,
                                  **more)["ShardIterator"]

    def poll(self):
        """Asks each open shard once, and returns the new records."""
        before = len(self.records)
        for shard, iterator in self.iterators.items():
            if iterator:
                page = self.caller().call("GetRecords", ShardIterator=iterator, Limit=self.limit)
                self.records += [record | {"shard": shard} for record in page["Records"]]
                self.iterators[shard] = page.get("NextShardIterator")
        return self.records[before:]

    def read_until(self, condition, sentence):
        def holds():
            while self.poll():
                pass
            return condition()

        wait_until(holds, sentence, 90)
        return self.records

    def read(self, count):
        return self.read_until(lambda: len(self.records) >= count, f"the stream has {count} records")


def freeze_with_outbox(caller, others, table):
    """Puts 1, 2 and so on, until freezing the other nodes leaves a change in its outbox. Returns that number."""
    for number in range(1, 200):
        caller.call("PutItem", TableName=table, Item=item(id="a", n=number))
        for node in others:
            node.pause()
        time.sleep(0.2)
        if metric(caller.node, "hedgehog_stream_backlog_items") == 1:
            return number
        for node in others:
            node.resume()
    raise CheckFailed("a change stays in its outbox")


def replay(records):
    """Returns the items to which the records lead, and the records whose old image is not the previous new one."""
    items, breaks = {}, []
    for change in (record["dynamodb"] for record in records):
        key = str(change["Keys"])
        if change.get("OldImage") != items.get(key):
            breaks.append(change)
        items[key] = change.get("NewImage")
    return [each for each in items.values() if each], breaks
