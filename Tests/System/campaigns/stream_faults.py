"""boto3 clients change the items of a table with a stream in all ways, while FAULTS faults happen.

Nodes are killed, frozen, cut off and replaced, and a consumer reads at random nodes. Each write has a mark of its own,
and is sent once. Shards close every few seconds, and a node that is killed gets another period. The test fails unless:

  - each acknowledged write has exactly one record, no refused one has any, and no other has two;
  - each old image is the item's previous new image, and the last new images are the table;
  - no shard that any node has reported as closed is later open, or has another end or a record beyond it;
  - a second consumer, which begins at the end, reads the same records under the same numbers and shards.
"""

import random
import time
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from botocore.exceptions import BotoCoreError, ClientError
from harness import dynamo
from harness.checks import wait_until
from harness.dynamo_values import item, puts, same_items, values
from harness.faulty_cluster import FaultyCluster
from harness.node_queries import metric
from harness.streams import Consumer, misplaced, ranges, replay, stream

TABLE, KEYS, CLIENTS = "watched", [f"key-{number}" for number in range(40)], 5
NO_EFFECT = "ThrottlingException", "ServiceUnavailable", "TransactionCanceledException"
PERIOD = "--stream-shard-period"


class Watched(FaultyCluster):
    def __init__(self, test):
        super().__init__(test, [PERIOD, "6s"])
        # The last sequence number of each shard that was reported as closed, and the reports that contradict one.
        self.endings, self.contradictions = {}, []
        # For each pair of a key and a mark, whether it was written, if that is known. And the pairs that were deleted.
        self.outcomes, self.deleted, self.acknowledged = {}, [], 0
        table = self.sdks[0].create_table(**dynamo.definition(TABLE, id="S"), **stream())["TableDescription"]
        self.consumer = Consumer(lambda: self, table["LatestStreamArn"], limit=100)

    def connect(self):
        super().connect()
        self.readers = [dynamo.client(node, service="dynamodbstreams", connect_timeout=1, read_timeout=2)
                        for node in self.members]

    def kill(self, node):
        node.flags[node.flags.index(PERIOD) + 1] = self.chance.choice(["4s", "10s", "off"])
        super().kill(node)

    def progress(self):
        return self.acknowledged

    def call(self, operation, **parameters):
        """Repeats a request of the consumer until a node answers it."""
        while not self.has_ended:
            sdk = random.choice(self.readers)
            method = next(name for name, api in sdk.meta.method_to_api_mapping.items() if api == operation)
            try:
                return getattr(sdk, method)(**parameters)
            except (BotoCoreError, ClientError) as error:
                if isinstance(error, ClientError) and error.response["Error"]["Code"] not in NO_EFFECT:
                    raise
                time.sleep(0.05)
        raise RuntimeError("the test has ended")

    def consume(self):
        while not self.stopping.wait(0.1):
            self.consumer.poll()

    def list_shards(self):
        shards = self.consumer.describe()["Shards"]
        now = {shard: last for shard, (_, last) in ranges(shards).items()}
        self.contradictions += [shard for shard, last in self.endings.items() if now.get(shard) != last]
        self.endings |= {shard: last for shard, last in now.items() if last}
        return shards

    def keep_listing(self):
        while not self.stopping.wait(1):
            self.list_shards()

    def send(self, kind, keys, mark):
        """Returns the keys that were written."""
        sdk, items = random.choice(self.sdks), [item(id=key, mark=mark) for key in keys]
        if kind == "batch":
            left = sdk.batch_write_item(RequestItems={TABLE: puts(items)})["UnprocessedItems"].get(TABLE, [])
            return set(keys) - {each["PutRequest"]["Item"]["id"]["S"] for each in left}
        if kind == "delete":
            if old := sdk.delete_item(TableName=TABLE, Key=item(id=keys[0]), ReturnValues="ALL_OLD").get("Attributes"):
                self.deleted.append(pair(old))
            return []
        if kind == "transaction":
            sdk.transact_write_items(TransactItems=[{"Put": {"TableName": TABLE, "Item": each}} for each in items])
            return keys
        sdk.update_item(TableName=TABLE, Key=item(id=keys[0]), UpdateExpression="SET mark = :mark ADD n :one",
                        **values(mark=mark, one=1))
        return keys[:1]

    def write(self):
        while not self.stopping.is_set():
            keys, mark = random.sample(KEYS, 2), str(uuid.uuid4())
            try:
                written = self.send(random.choice(["batch", "delete", "transaction", "update", "update"]), keys, mark)
                self.acknowledged += 1
            except (BotoCoreError, ClientError) as error:
                time.sleep(0.05)
                if not isinstance(error, ClientError) or error.response["Error"]["Code"] not in NO_EFFECT:
                    continue
                written = []
            self.outcomes.update({(key, mark): key in written for key in keys})

    def judge(self):
        def is_replayed():
            return same_items(replay(self.consumer.records)[0], self.sdks[0].scan(TableName=TABLE)["Items"])

        wait_until(lambda: not any(metric(node, f"hedgehog_{name}") for node in self.members
                                   for name in ("intents", "stream_backlog_items")), "nothing is left to move", 90)
        records = self.consumer.read_until(is_replayed, "the records lead to the table")
        changes = [record["dynamodb"] for record in records]
        found = Counter(pair(change["NewImage"]) for change in changes if "NewImage" in change)
        wrong = [(write, found[write]) for write, is_written in self.outcomes.items() if found[write] != is_written]
        self.expect(not wrong and max(found.values()) == 1, f"{len(records)} records have each write once {wrong[:3]}")
        removed = {pair(change["OldImage"]) for change in changes if "NewImage" not in change}
        self.expect(removed >= set(self.deleted), f"all {len(self.deleted)} acknowledged deletes have a record")
        breaks = replay(records)[1]
        self.expect(not breaks, f"each old image is the previous new image {breaks[:1]}")
        wrong = misplaced(records, self.list_shards()) + self.contradictions
        self.expect(len(self.endings) >= 8 and not wrong,
                    f"{len(self.endings)} closed shards keep their ends {wrong[:3]}")
        again = Consumer(lambda: self, self.consumer.arn).read(len(records))
        self.expect(numbered(again) == numbered(records), "a second consumer reads the same")


def pair(image):
    return image["id"]["S"], image["mark"]["S"]


def numbered(records):
    return {record["dynamodb"]["SequenceNumber"]: record for record in records}


def run(test):
    watched = Watched(test)
    with ThreadPoolExecutor(CLIENTS + 2) as pool:
        try:
            tasks = [watched.consume, watched.keep_listing, *[watched.write] * CLIENTS]
            clients = [pool.submit(task) for task in tasks]
            watched.cause_faults()
            watched.stopping.set()
            for client in clients:
                client.result(120)
            watched.judge()
        finally:
            watched.stopping.set()
            watched.has_ended = True
