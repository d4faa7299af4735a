"""The less common forms of valid requests: dates of signatures, compressed bodies, statements and iterators."""

import email.utils
import gzip
import json
import time
import zlib

import pytest
from harness.dynamo import Caller, encoded, result_of, signed
from harness.dynamo_values import FALSE_CONDITION, INVALID, item
from harness.streams import Consumer, stream


@pytest.fixture
def typed(cluster, name):
    cluster.create(name, id="S")
    return name


def basic(seconds):
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(seconds))


def http_date(seconds):
    return email.utils.formatdate(seconds, usegmt=True)


@pytest.mark.clusters("used")
@pytest.mark.parametrize("form", [basic, http_date])
def test_signature_dated_by_date(cluster, form):
    def result(seconds, shown=None, **more):
        headers = signed(caller.headers("ListTables"), b"{}", caller.credentials, seconds,
                         dated={"date": form(seconds)}, **more)
        return result_of(caller.send(encoded(headers | (shown or {}), b"{}")))

    caller, now = cluster.caller(), int(time.time())
    assert result(now) == "ok"
    assert result(now - 1000) == "InvalidSignatureException"
    assert result(now - 1000, {"x-amz-date": basic(now)}) == "InvalidSignatureException"
    assert result(now - 60, {"date": form(now)}) == "InvalidSignatureException"
    assert result(now, uncovered=["date"]) == "IncompleteSignatureException"
    assert result(now, {"date": "Fri, 31 Dec 9999 23:59:59 GMT"}) == "IncompleteSignatureException"


@pytest.mark.parametrize("encoding, pack", [("gzip", gzip.compress), ("Deflate", zlib.compress)])
def test_compressed_body(cluster, typed, encoding, pack):
    def result(body, caller=None):
        return result_of((caller or cluster.caller()).attempt("PutItem", body, {"content-encoding": encoding}))

    def request(size):
        return json.dumps({"TableName": typed, "Item": item(id="a", fill="x" * size)}).encode()

    for size in 1, 300_000:
        assert result(pack(request(size))) == "ok"
        assert cluster.get(typed, id="a") == item(id="a", fill="x" * size)
    assert result(pack(request(500_000))) == INVALID
    assert result(pack(request(2) + b" " * (16 << 20))) == INVALID
    for damaged in pack(request(3))[:-1], pack(request(3)) + b"x", b"", b"x":
        assert result(damaged) == "SerializationException"
    if cluster.credentials:
        stranger = Caller(cluster.first, cluster.credentials._replace(secret="wrong"))
        assert result(pack(request(4)), stranger) == "InvalidSignatureException"
    assert cluster.get(typed, id="a") == item(id="a", fill="x" * 300_000)


@pytest.mark.parametrize("encoding", ["identity", "amz-1.0", "gzip"])
def test_plain_body_with_an_encoding(cluster, encoding):
    assert result_of(cluster.caller().attempt("ListTables", {}, {"content-encoding": encoding})) == "ok"


def test_update_that_begins_with_from(cluster, typed):
    def run(text):
        return cluster.caller().attempt("ExecuteStatement", {"Statement": f'FROM "{typed}" {text}'})

    cluster.call("PutItem", typed, Item=item(id="k", n=1, w="x"))
    assert run("WHERE id = 'k' AND w IS STRING SET n = 2 REMOVE w RETURNING ALL NEW *").json() == {
        "Items": [item(id="k", n=2)]}
    assert result_of(run("WHERE id = 'k' AND n IS NOT NUMBER SET n = 3")) == FALSE_CONDITION
    assert result_of(run("SET n = 3")) == INVALID
    assert cluster.get(typed, id="k") == item(id="k", n=2)


@pytest.mark.clusters("used")
def test_iterator_at_timestamp(cluster, name):
    def numbers_since(seconds):
        iterator = consumer.iterator(shard, "AT_TIMESTAMP", Timestamp=seconds)
        records = cluster.caller().call("GetRecords", ShardIterator=iterator)["Records"]
        return [int(record["dynamodb"]["NewImage"]["n"]["N"]) for record in records]

    consumer = Consumer(cluster.caller, cluster.create(name, stream(), id="S")["LatestStreamArn"])
    for number in range(6):
        cluster.call("PutItem", name, Item=item(id="a", n=number))
        time.sleep(0.01 if number % 2 else 1.1)
    records = consumer.read(6)
    shard = records[0]["shard"]
    # An event's id is its version, which begins with the milliseconds.
    times = [int(record["eventID"][:12], 16) / 1000 for record in records]
    assert [numbers_since(seconds) for seconds in times] == [list(range(first, 6)) for first in range(6)]
    assert numbers_since(records[3]["dynamodb"]["ApproximateCreationDateTime"])[0] in (2, 3)
    assert numbers_since(0) == numbers_since(-1e300) == list(range(6))
    assert numbers_since(times[-1] + 0.001) == []
    place = {"StreamArn": consumer.arn, "ShardId": shard, "ShardIteratorType": "AT_TIMESTAMP"}
    for wrong in ({}, {"Timestamp": time.time() + 600}, {"Timestamp": 1e300},
                  {"Timestamp": 1, "ShardIteratorType": "LATEST"}):
        assert result_of(cluster.caller().attempt("GetShardIterator", place | wrong)) == INVALID
    answer = cluster.caller().attempt("GetShardIterator", place | {"Timestamp": "x"})
    assert result_of(answer) == "SerializationException"
