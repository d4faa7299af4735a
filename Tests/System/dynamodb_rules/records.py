"""The records of streams: their sources, views and iterators, and the life of a stream."""

import json
import time

from harness.checks import wait_until
from harness.dynamo_cluster import ALL_TYPES, INVALID, NOT_FOUND, deletes, item, puts, values
from harness.streams import Consumer, replay, stream
from harness.transactions import CANCELLED, update


def create(db, table, view="NEW_AND_OLD_IMAGES", **types):
    return Consumer(db.caller, db.create(table, stream(view), **types or {"id": "S"})["LatestStreamArn"])


def record_sources(db):
    consumer, path = create(db, "sources"), db.folder / "sources.csv"
    db.equal(consumer.describe()["StreamStatus"], "ENABLED", "a stream that is created with its table is complete")
    for _ in range(2):
        db.call("PutItem", "sources", Item=item(id="a", n=1) | {"all": {"M": ALL_TYPES}})
    db.call("UpdateItem", "sources", Key=item(id="a"), UpdateExpression="ADD n :one", **values(one=1))
    db.write("sources", puts([item(id="a", n=3)]))
    db.caller().call("TransactWriteItems", TransactItems=[update("sources", "a", 1)])
    refused = [update("sources", "a", 50), update("sources", "b", 1, ConditionExpression="attribute_exists(n)")]
    db.answers(CANCELLED, "TransactWriteItems", {"TransactItems": refused}, "with a false condition")
    db.command("partiql", "UPDATE sources SET n = n + 1 WHERE id = ?", "a")
    db.command("backup", db.folder / "sources", "--table", "sources")
    db.write("sources", deletes([item(id="a"), item(id="absent")]))
    db.command("restore", db.folder / "sources")
    db.set_ttl("sources", True)
    path.write_text(f"id,n,due\na,6,{int(time.time()) - 5}\n")
    db.command("import", "sources", path, "--types", "n=number")
    records = consumer.read(9)
    db.equal([each["eventName"] + each["dynamodb"].get("NewImage", item(n={"N": ""}))["n"]["N"] for each in records],
             "INSERT1 MODIFY2 MODIFY3 MODIFY4 MODIFY5 REMOVE INSERT5 MODIFY6 REMOVE".split(), "a record for each")
    db.equal(replay(records), ([], []), "each old image is the previous new image")
    db.equal([each.get("userIdentity", {}).get("Type") for each in records], [None] * 8 + ["Service"],
             "only the delete of TTL is marked as such")
    lines = db.command("watch", "sources", "--since", "0", "--no-follow").out.splitlines()
    db.equal(lines[4:6] + lines[8:], ['put\ta\t{"id":{"S":"a"},"n":{"N":"5"}}', "delete\ta", "expire\ta"], "watch")
    db.command("restore", db.folder / "sources", "--table", "sources", "--as", "sources-copy")
    db.equal(db.call("ListStreams", "sources-copy")["Streams"], [], "a restored table has no stream")


def record_views(db):
    key = item(p=b"\0\xff", r=-15)
    old, new = key | item(n=1), key | item(n=2)
    for view, images in {"KEYS_ONLY": [None, None], "NEW_IMAGE": [None, new], "OLD_IMAGE": [old, None]}.items():
        consumer = create(db, view, view, p="B", r="N")
        for each in old, new:
            db.call("PutItem", view, Item=each)
        change = consumer.read(2)[1]["dynamodb"]
        db.equal([change.get(name) for name in ("StreamViewType", "Keys", "OldImage", "NewImage")],
                 [view, key, *images], f"a record of {view}")
        db.call("DeleteTable", view)
        db.answers(NOT_FOUND, "DescribeStream", {"StreamArn": consumer.arn}, "of a deleted table")


def record_iterators(db):
    consumer = create(db, "iterated")
    db.write("iterated", puts(item(id=str(number)) for number in range(100)))
    consumer.limit = 7
    shard = consumer.read(100)[0]["shard"]
    numbers = [each["dynamodb"]["SequenceNumber"] for each in consumer.records if each["shard"] == shard]
    db.equal(numbers, sorted(set(numbers), key=int), "sequence numbers rise")
    for kind, first in ("AT", 3), ("AFTER", 4):
        iterator = consumer.iterator(shard, f"{kind}_SEQUENCE_NUMBER", SequenceNumber=numbers[3])
        page = db.caller().call("GetRecords", ShardIterator=iterator, Limit=2)
        db.equal([each["dynamodb"]["SequenceNumber"] for each in page["Records"]], numbers[first:first + 2], kind)
    watch = ["watch", "iterated", "--no-follow", "--keys-only", "--state-file", db.folder / "position"]
    latest, before = Consumer(db.caller, consumer.arn, "LATEST"), db.command(*watch).out
    db.call("PutItem", "iterated", Item=item(id="late"))
    db.equal([each["dynamodb"]["Keys"] for each in latest.read(1)], [item(id="late")], "LATEST")
    db.equal([before, db.command(*watch).out, db.command(*watch).out], ["", "put\tlate\n", ""], "watch resumes")
    page = consumer.describe(Limit=3)
    db.equal(len(consumer.describe(ExclusiveStartShardId=page["LastEvaluatedShardId"])["Shards"]), 1, "pages of shards")
    db.answers("ExpiredIteratorException", "GetRecords", {"ShardIterator": iterator[:-1]}, "with an old iterator")
    db.answers(INVALID, "GetRecords", {"ShardIterator": "a|9|1|1"}, "with an invented iterator")
    for number in "1", str(int(numbers[0]) + 1), str(int(numbers[0]) + 4000), "9" * 40:
        db.answers(INVALID, "GetShardIterator", {"StreamArn": consumer.arn, "ShardId": shard, "SequenceNumber": number,
                                                 "ShardIteratorType": "AT_SEQUENCE_NUMBER"}, f"at {number}")


def records_of_large_items(db):
    consumer = create(db, "weighty")
    for letter in "abcdefgh":
        db.call("PutItem", "weighty", Item=item(id="a", fill=letter * 400_000))
    db.equal(replay(consumer.read(8)), ([db.get("weighty", id="a")], []), "writes wait while their outbox is full")


def records_of_two_streams(db):
    def switch(view):
        return db.call("UpdateTable", "switched", **stream(view))["TableDescription"]

    db.create("switched", id="S")
    db.expect("has no stream" in db.command("watch", "switched").err, "watch names what is missing")
    db.answers(INVALID, "UpdateTable", {"TableName": "switched", **stream(None)}, "that disables no stream")
    first = Consumer(db.caller, switch("NEW_IMAGE")["LatestStreamArn"])
    db.equal(first.describe()["StreamStatus"], "ENABLING", "earlier writes may still be under way")
    db.answers(INVALID, "UpdateTable", {"TableName": "switched", **stream()}, "that enables a second stream")
    db.write("switched", puts([item(id="a", n=1)]))
    watch = ["watch", "switched", "--since", "0", "--no-follow", "--state-file", db.folder / "switched"]
    db.equal(db.command(*watch).code, 0, "watch saves a position in the first stream")
    db.expect("StreamSpecification" not in switch(None), "the stream is disabled")
    db.write("switched", puts([item(id="a", n=2)]))
    second = Consumer(db.caller, switch("OLD_IMAGE")["LatestStreamArn"])
    db.write("switched", puts([item(id="a", n=3)]))
    first.read_until(lambda: not any(first.iterators.values()), "the shards of the first stream end")
    db.equal([[each["dynamodb"].get(name) for name in ("OldImage", "NewImage")]
              for each in first.records + second.read(1)],
             [[None, item(id="a", n=1)], [item(id="a", n=2), None]], "each stream has the changes of its time")
    wait_until(lambda: first.describe()["StreamStatus"] == "DISABLED", "the first stream is disabled")
    db.equal(json.dumps(first.describe()).count("EndingSequenceNumber"), 4, "its shards are closed")
    db.command(*watch)
    done = db.command(*watch)
    db.expect(done.code == 1 and "was disabled" in done.err, f"watch does not go on as if nothing had changed: {done}")
    page = db.call("ListStreams", "switched", Limit=1)
    rest = db.call("ListStreams", "switched", ExclusiveStartStreamArn=page["LastEvaluatedStreamArn"])
    db.equal([each["StreamArn"] for each in page["Streams"] + rest["Streams"]], [first.arn, second.arn],
             "both are listed")


PARTS = record_sources, record_views, record_iterators, records_of_large_items, records_of_two_streams
