"""A consumer of DynamoDB Streams."""

import time

from harness.checks import CheckFailed, wait_until
from harness.dynamo_values import item
from harness.node_queries import metric


def stream(view="NEW_AND_OLD_IMAGES"):
    """The parameter that enables a stream, or with None disables it."""
    return {"StreamSpecification": {"StreamEnabled": bool(view), **({"StreamViewType": view} if view else {})}}


def children(parent, shards):
    return [shard["ShardId"] for shard in shards if shard.get("ParentShardId") == parent]


def ranges(shards):
    """Returns the first and the last sequence number of each shard by its id. An open shard has None as its last."""
    return {shard["ShardId"]: (shard["SequenceNumberRange"]["StartingSequenceNumber"],
                               shard["SequenceNumberRange"].get("EndingSequenceNumber")) for shard in shards}


def misplaced(records, shards):
    """Returns the shards whose ranges do not begin with their first record, or if closed end with their last."""
    numbers, listed = {}, ranges(shards)
    for record in records:
        numbers.setdefault(record["shard"], []).append(record["dynamodb"]["SequenceNumber"])
    return [shard for shard, own in numbers.items() if listed[shard] not in ((own[0], own[-1]), (own[0], None))]


class Consumer:
    """Follows the chains of shards. `caller` returns the Caller for the next request."""

    def __init__(self, caller, arn, start="TRIM_HORIZON", limit=1000):
        self.caller, self.arn, self.limit, self.records = caller, arn, limit, []
        shards = self.describe()["Shards"]
        if start == "LATEST":
            first = [shard for shard in shards if not children(shard["ShardId"], shards)]
        else:
            listed = {shard["ShardId"] for shard in shards}
            first = [shard for shard in shards if shard.get("ParentShardId") not in listed]
        # The iterator of a shard that was read to its end is None.
        self.iterators = {shard["ShardId"]: self.iterator(shard["ShardId"], start) for shard in first}

    def describe(self, **more):
        return self.caller().call("DescribeStream", StreamArn=self.arn, **more)["StreamDescription"]

    def iterator(self, shard, kind, **more):
        return self.caller().call("GetShardIterator", StreamArn=self.arn, ShardId=shard, ShardIteratorType=kind,
                                  **more)["ShardIterator"]

    def poll(self):
        """Asks each open shard once, and the children of those that end. Returns the new records."""
        before = len(self.records)
        waiting = [shard for shard, iterator in self.iterators.items() if iterator]
        shards = []
        for shard in waiting:
            page = self.caller().call("GetRecords", ShardIterator=self.iterators[shard], Limit=self.limit)
            self.records += [record | {"shard": shard} for record in page["Records"]]
            self.iterators[shard] = page.get("NextShardIterator")
            if self.iterators[shard]:
                continue
            if not children(shard, shards):
                shards = self.describe()["Shards"]
            for child in children(shard, shards):
                self.iterators[child] = self.iterator(child, "TRIM_HORIZON")
                if not page["Records"]:
                    waiting.append(child)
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


def create_stream(cluster, table):
    """Creates a table with the key `id` and a stream, and returns a consumer that asks each node in turn."""
    return Consumer(cluster.caller, cluster.create(table, stream(), id="S")["LatestStreamArn"])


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
