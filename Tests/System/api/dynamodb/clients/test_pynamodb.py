"""PynamoDB works with only an endpoint and credentials."""

from datetime import datetime, timedelta, timezone

import pytest
from harness.dynamo import DUMMY, REGION
from harness.dynamo_values import FALSE_CONDITION

START = datetime(2020, 1, 1, tzinfo=timezone.utc)


@pytest.fixture
def model(cluster, name, trusted_authority):
    from pynamodb import attributes, indexes, models

    class ByPlace(indexes.GlobalSecondaryIndex):
        class Meta:
            projection = indexes.KeysOnlyProjection()

        place = attributes.UnicodeAttribute(hash_key=True)

    class ByWeight(indexes.LocalSecondaryIndex):
        class Meta:
            projection = indexes.AllProjection()

        animal = attributes.UnicodeAttribute(hash_key=True)
        grams = attributes.NumberAttribute(range_key=True)

    class Sighting(models.Model):
        class Meta:
            table_name, billing_mode, host, region = name, "PAY_PER_REQUEST", cluster.next_node.url, REGION
            aws_access_key_id, aws_secret_access_key = cluster.credentials or DUMMY

        animal = attributes.UnicodeAttribute(hash_key=True)
        seen = attributes.UTCDateTimeAttribute(range_key=True)
        place = attributes.UnicodeAttribute(null=True)
        grams = attributes.NumberAttribute()
        notes = attributes.ListAttribute(default=list)
        due = attributes.TTLAttribute(null=True)
        version = attributes.VersionAttribute()
        by_place, by_weight = ByPlace(), ByWeight()

    Sighting.create_table(wait=True)
    return Sighting


def test_pynamodb_models_create_fill_read_and_delete_their_table(cluster, name, model):
    assert cluster.call("DescribeTimeToLive", name)["TimeToLiveDescription"] == {
        "TimeToLiveStatus": "ENABLED", "AttributeName": "due"}
    days = [START + timedelta(days=number) for number in range(30)]
    with model.batch_write() as batch:
        for number, day in enumerate(days):
            batch.save(model("ada", day, grams=900 - number, place=None if number % 3 else "hedge"))
    assert [each.seen for each in model.query("ada", model.seen >= days[20], page_size=4)] == days[20:]
    assert model.by_place.count("hedge") == 10
    assert [each.grams for each in model.by_weight.query("ada", limit=2, consistent_read=True)] == [871, 872]
    assert sorted(each.seen for each in model.batch_get([("ada", day) for day in days])) == days
    assert len(list(model.scan(model.grams > 895, page_size=10, rate_limit=1000))) == 5
    model.delete_table()
    assert not model.exists()


def test_pynamodb_models_update_with_optimistic_locking(model):
    from pynamodb.exceptions import PutError
    current = model("bo", START, grams=500, due=timedelta(days=1))
    current.save()
    stale = model.get("bo", START)
    current.update([model.grams.add(2.5), model.notes.set(model.notes.append(["fed"])), model.due.remove()])
    assert (current.grams, current.notes, current.due, current.version) == (502.5, ["fed"], None, 2)
    with pytest.raises(PutError) as error:
        stale.save()
    assert error.value.cause_response_code == FALSE_CONDITION
    current.refresh()
    current.delete()
    assert model.count("bo") == 0


def test_pynamodb_models_get_the_reasons_of_a_cancelled_transaction(cluster, model):
    from pynamodb.connection import Connection
    from pynamodb.exceptions import TransactWriteError
    from pynamodb.transactions import TransactGet, TransactWrite

    def move():
        with TransactWrite(connection=connection) as transaction:
            transaction.condition_check(model, "ada", START, model.grams.exists())
            transaction.update(model.get("bo", START), [model.grams.add(-100)])
            transaction.save(model("cy", START, grams=100))

    key_id, secret = cluster.credentials or DUMMY
    connection = Connection(REGION, model.Meta.host, aws_access_key_id=key_id, aws_secret_access_key=secret)
    for animal in "ada", "bo":
        model(animal, START, grams=502.5).save()
    move()
    with pytest.raises(TransactWriteError) as error:
        move()
    assert [reason.code for reason in error.value.cancellation_reasons if reason] == ["ConditionalCheckFailed"]
    with TransactGet(connection=connection) as transaction:
        found = [transaction.get(model, animal, START) for animal in ("bo", "cy")]
    assert [each.get().grams for each in found] == [402.5, 100]
