"""Counts the bytes between members with few and with many idle tables, and then uses some of these tables."""

import time

from harness.checks import wait_until
from harness.dynamo import key_schema
from harness.campaign_database import CampaignDatabase
from harness.dynamo_values import index, item
from harness.runner import TestRun
from harness.streams import Consumer, stream

FEW_TABLES = 10
SPAN_SECONDS = 10


def create(db: CampaignDatabase, numbers: range) -> list[str]:
    """Creates tables with a stream, an index and a TTL attribute. Returns the ARNs of their streams."""
    options = stream() | {"KeySchema": key_schema("id"), "GlobalSecondaryIndexes": [index("by-city", "city")]}
    arns: list[str] = []
    for number in numbers:
        arns.append(db.create(f"idle-{number}", options, id="S", city="S")["LatestStreamArn"])
        db.set_ttl(f"idle-{number}", True)
    return arns


def idle_bytes(db: CampaignDatabase, tables: int) -> float:
    """Returns the bytes that the members send to each other in one span without requests."""
    def cpu_seconds() -> float:
        return sum(node.cpu_seconds() for node in db.nodes)

    db.settle()
    sent, busy = db.total("hedgehog_peer_sent_bytes_total"), cpu_seconds()
    time.sleep(SPAN_SECONDS)
    milliseconds = (cpu_seconds() - busy) * 1000 / SPAN_SECONDS / len(db.nodes)
    print(f"  with {tables} idle tables, a node uses {milliseconds:.1f} ms of CPU a second", flush=True)
    return db.total("hedgehog_peer_sent_bytes_total") - sent


def use(db: CampaignDatabase, arns: list[str]) -> None:
    """With four members, the leaders of some shards do not hold the items."""
    for number in range(len(arns)):
        db.call("PutItem", f"idle-{number}", Item=item(id=f"k{number}", due=int(time.time()) + 3))
    for number, arn in enumerate(arns):
        events = [record["eventName"] for record in Consumer(db.caller, arn).read(2)]
        db.equal(events, ["INSERT", "REMOVE"], f"the stream of idle-{number} has a new item, and its expiry")


def run(test: TestRun) -> None:
    db, tables = CampaignDatabase(test, "four", count=4).start(), test.values.tables
    arns = create(db, range(FEW_TABLES))
    few = idle_bytes(db, FEW_TABLES)
    create(db, range(FEW_TABLES, tables))
    # New tables cause some work once, so the first span may not count.
    wait_until(lambda: idle_bytes(db, tables) <= 1.5 * few, f"{tables} idle tables cause no more traffic than ten")
    use(db, arns)
