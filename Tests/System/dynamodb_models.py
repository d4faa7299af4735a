"""The part of the test `dynamodb-clients` that uses PynamoDB."""

from datetime import datetime, timedelta, timezone

from pynamodb import attributes
from pynamodb.connection import Connection
from pynamodb.exceptions import PutError, TransactWriteError
from pynamodb.indexes import AllProjection, GlobalSecondaryIndex, KeysOnlyProjection, LocalSecondaryIndex
from pynamodb.models import Model
from pynamodb.transactions import TransactGet, TransactWrite

from harness.dynamo import DUMMY, REGION
from harness.dynamo_cluster import FALSE_CONDITION

START = datetime(2020, 1, 1, tzinfo=timezone.utc)


class ByPlace(GlobalSecondaryIndex):
    class Meta:
        projection = KeysOnlyProjection()

    place = attributes.UnicodeAttribute(hash_key=True)


class ByWeight(LocalSecondaryIndex):
    class Meta:
        projection = AllProjection()

    animal = attributes.UnicodeAttribute(hash_key=True)
    grams = attributes.NumberAttribute(range_key=True)


def model_for(db):
    class Sighting(Model):
        class Meta:
            table_name, billing_mode, host, region = "sightings", "PAY_PER_REQUEST", db.next_node.url, REGION
            aws_access_key_id, aws_secret_access_key = db.credentials or DUMMY

        animal = attributes.UnicodeAttribute(hash_key=True)
        seen = attributes.UTCDateTimeAttribute(range_key=True)
        place = attributes.UnicodeAttribute(null=True)
        grams = attributes.NumberAttribute()
        notes = attributes.ListAttribute(default=list)
        due = attributes.TTLAttribute(null=True)
        version = attributes.VersionAttribute()
        by_place, by_weight = ByPlace(), ByWeight()

    return Sighting


def refusal_of(sighting):
    try:
        sighting.save()
    except PutError as error:
        return error.cause_response_code
    return None


def transactions(db, model):
    def move():
        with TransactWrite(connection=connection) as transaction:
            transaction.condition_check(model, "ada", START, model.grams.exists())
            transaction.update(model.get("bo", START), [model.grams.add(-100)])
            transaction.save(model("cy", START, grams=100))

    key_id, secret = db.credentials or DUMMY
    connection = Connection(REGION, model.Meta.host, aws_access_key_id=key_id, aws_secret_access_key=secret)
    reasons = None
    move()
    try:
        move()
    except TransactWriteError as error:
        reasons = [reason.code for reason in error.cancellation_reasons if reason]
    db.equal(reasons, ["ConditionalCheckFailed"], "a cancelled transaction has its reasons")
    with TransactGet(connection=connection) as transaction:
        found = [transaction.get(model, name, START) for name in ("bo", "cy")]
    db.equal([each.get().grams for each in found], [402.5, 100], "the first transaction alone has taken effect")


def pynamodb_models(db):
    model = model_for(db)
    model.create_table(wait=True)
    db.equal(db.call("DescribeTimeToLive", "sightings")["TimeToLiveDescription"],
             {"TimeToLiveStatus": "ENABLED", "AttributeName": "due"}, "a model creates its table with TTL")
    days = [START + timedelta(days=number) for number in range(30)]
    with model.batch_write() as batch:
        for number, day in enumerate(days):
            batch.save(model("ada", day, grams=900 - number, place=None if number % 3 else "hedge"))
    db.equal([each.seen for each in model.query("ada", model.seen >= days[20], page_size=4)], days[20:], "it queries")
    db.equal(model.by_place.count("hedge"), 10, "it counts in a sparse global index")
    db.equal([each.grams for each in model.by_weight.query("ada", limit=2, consistent_read=True)], [871, 872],
             "it reads a local index")
    db.equal(sorted(each.seen for each in model.batch_get([("ada", day) for day in days])), days, "it reads a batch")
    db.equal(len(list(model.scan(model.grams > 895, page_size=10, rate_limit=1000))), 5, "it scans with a rate limit")
    current = model("bo", START, grams=500, due=timedelta(days=1))
    current.save()
    stale = model.get("bo", START)
    current.update([model.grams.add(2.5), model.notes.set(model.notes.append(["fed"])), model.due.remove()])
    db.equal((current.grams, current.notes, current.due, current.version), (502.5, ["fed"], None, 2), "it updates")
    db.equal(refusal_of(stale), FALSE_CONDITION, "optimistic locking refuses a stale copy")
    transactions(db, model)
    current.refresh()
    current.delete()
    db.equal(model.count("bo"), 0, "it deletes an item")
    model.delete_table()
    db.expect(not model.exists(), "it deletes its table")
