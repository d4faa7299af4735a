"""Clients change the items of a table with a stream in all ways, and a consumer reads it at random nodes.

Each write has a mark of its own, and is sent once. Shards close every few seconds, and a node that restarts gets
another period. These rules must hold:

  - each acknowledged write has exactly one record, no refused one has any, and no other has two;
  - each old image is the item's previous new image, and the last new images are the table;
  - no shard that any node has reported as closed is later open, or has another end or a record beyond it;
  - a second consumer, which begins at the end, reads the same records under the same numbers and shards.
"""

import itertools
import uuid
from collections import Counter, namedtuple

from harness.dynamo_values import item, puts, same_items, values
from harness.streams import Consumer, misplaced, ranges, replay, stream
from workloads.workload import Goal, Need, Unserved, Workload, insist

TABLE, KEYS, CLIENTS = "watched", [f"key-{number}" for number in range(40)], 5
PERIOD = "--stream-shard-period"
CLOSED_SHARDS = 8

# `outcomes` says for each pair of a key and a mark whether it was written, if that is known, and `deleted` has the
# pairs that were deleted. `listings` has the last sequence number of each shard, for each DescribeStream in turn.
Recorded = namedtuple("Recorded", "outcomes deleted records again items shards listings")


class Stream(Workload):
    promise = "the stream has each change once and in order, and closed shards keep their ends"
    goals = {"batch": Goal(2), "delete": Goal(2), "update": Goal(2), "transaction": Goal(2, Need.TIME),
             "consume": Goal(2, Need.TIME)}
    intolerable = {"clocks-apart": "shards close only while the clocks agree"}
    flags = (PERIOD, "6s")

    def start(self):
        self.outcomes, self.deleted, self.listings = {}, [], []
        self.members.varying_flags[PERIOD] = ["4s", "10s", "off"]
        arn = self.members.create(TABLE, stream(), id="S")["LatestStreamArn"]
        self.consumer = Consumer(lambda: self, arn, limit=100)
        self.spawn(self.consume, 0.1)
        self.spawn(self.list_shards, 1)
        self.spawn(self.write, 0.03, CLIENTS)

    def call(self, operation, **parameters):
        """Sends a request of a consumer."""
        return insist(self.reader.call, operation, **parameters)

    def consume(self, _):
        if not self.consumer.poll():
            raise Unserved

    def list_shards(self, _):
        self.shards = self.consumer.describe()["Shards"]
        self.listings.append({shard: last for shard, (_, last) in ranges(self.shards).items()})

    def send(self, client, kind, keys, mark):
        """Returns the keys that were written."""
        items = [item(id=key, mark=mark) for key in keys]
        if kind == "batch":
            left = client.call("BatchWriteItem", RequestItems={TABLE: puts(items)})["UnprocessedItems"].get(TABLE, [])
            return set(keys) - {each["PutRequest"]["Item"]["id"]["S"] for each in left}
        if kind == "delete":
            answer = client.call("DeleteItem", TableName=TABLE, Key=item(id=keys[0]), ReturnValues="ALL_OLD")
            self.deleted += [pair(answer["Attributes"])] if "Attributes" in answer else []
            return []
        if kind == "transaction":
            actions = [{"Put": {"TableName": TABLE, "Item": each}} for each in items]
            client.call("TransactWriteItems", TransactItems=actions, ClientRequestToken=mark)
            return keys
        client.call("UpdateItem", TableName=TABLE, Key=item(id=keys[0]), UpdateExpression="SET mark = :mark ADD n :one",
                    **values(mark=mark, one=1))
        return keys[:1]

    def write(self, client):
        keys, mark = client.chance.sample(KEYS, 2), str(uuid.uuid4())
        kind = client.chance.choice(["batch", "delete", "transaction", "update", "update"])
        try:
            written = self.send(client, kind, keys, mark)
        except Unserved as failure:
            if not failure.may_apply:
                self.outcomes.update({(key, mark): False for key in keys})
            raise
        self.outcomes.update({(key, mark): key in written for key in keys})
        return kind

    def stop(self):
        self.wait_until(lambda: sum(map(bool, self.listings[-1].values())) >= CLOSED_SHARDS, "shards have closed")
        super().stop()

    def history(self):
        self.wait_until(lambda: not self.members.total("hedgehog_intents")
                        and not self.members.total("hedgehog_stream_backlog_items"), "nothing is left to move")
        items = self.call("Scan", TableName=TABLE)["Items"]
        records = self.consumer.read_until(lambda: same_items(replay(self.consumer.records)[0], items),
                                           "the records lead to the table")
        self.list_shards(None)
        again = Consumer(lambda: self, self.consumer.arn).read(len(records))
        return Recorded(self.outcomes, self.deleted, records, again, items, self.shards, self.listings)

    @staticmethod
    def violations(recorded):
        changes = [record["dynamodb"] for record in recorded.records]
        found = Counter(pair(change["NewImage"]) for change in changes if "NewImage" in change)
        yield from (f"{write} has {found[write]} records" for write in {*found, *recorded.outcomes}
                    if found[write] != recorded.outcomes.get(write, 1))
        removed = {pair(change["OldImage"]) for change in changes if "NewImage" not in change}
        yield from (f"the delete of {write} has no record" for write in recorded.deleted if write not in removed)
        items, breaks = replay(recorded.records)
        yield from (f"the old image is not the previous new one: {change}" for change in breaks)
        if not same_items(items, recorded.items):
            yield "the records do not lead to the table"
        yield from (f"{shard} has a record beyond its range" for shard in misplaced(recorded.records, recorded.shards))
        for earlier, later in itertools.pairwise(recorded.listings):
            yield from (f"{shard} has changed its end" for shard, last in earlier.items()
                        if last and later.get(shard) != last)
        if numbered(recorded.again) != numbered(recorded.records):
            yield "a second consumer reads other records"

    @staticmethod
    def forgeries(recorded):
        def with_records(records):
            return recorded._replace(records=records, again=records)

        records = recorded.records
        written = next(write for write, is_written in recorded.outcomes.items() if is_written)
        yield "a lost record", with_records(records[1:])
        yield "a double record", with_records([records[0], *records])
        yield "a wrong order", with_records(records[::-1])
        yield "a record of a refused write", recorded._replace(outcomes={written: False})
        yield "a delete without a record", recorded._replace(deleted=[(KEYS[0], "unknown")])
        yield "a shard that opens again", recorded._replace(listings=recorded.listings[::-1])
        yield "consumers that differ", recorded._replace(again=records[1:])


def pair(image):
    return image["id"]["S"], image["mark"]["S"]


def numbered(records):
    return {record["dynamodb"]["SequenceNumber"]: record for record in records}
