"""The chains of shards that close every two seconds."""

from types import SimpleNamespace

import pytest

from api.streams.steps import LAG, PERIOD, iterator_result, put, ranges_of, watched_numbers
from harness.checks import wait_until
from harness.dynamo_values import INVALID, item, puts
from harness.node_queries import metric
from harness.streams import children, create_stream, misplaced, ranges, replay


@pytest.fixture(scope="module")
def rolled(module_cluster):
    """Twenty items were written four times, and a shard has closed after each time."""
    cluster = module_cluster(has_tokens=True, flags=[PERIOD, "2s"])
    consumer = create_stream(cluster, "rolling")
    watched = []
    for number in range(1, 5):
        cluster.write("rolling", puts(item(id=str(key), n=number) for key in range(20)))
        shard = consumer.read(20 * number)[-1]["shard"]
        wait_until(lambda shard=shard: ranges_of(consumer)[shard][1], "a shard closes")
        if number % 2 == 0:
            watched += watched_numbers(cluster, "rolling")
    return SimpleNamespace(cluster=cluster, consumer=consumer, records=list(consumer.records), watched=watched,
                           shards=consumer.describe()["Shards"])


def test_consumers_and_watch_get_each_change_once(rolled):
    assert replay(rolled.records)[1] == []
    assert sorted(rolled.watched) == sorted([1, 2, 3, 4] * 20)


def test_the_shards_form_chains_with_exact_ranges(rolled):
    assert misplaced(rolled.records, rolled.shards) == []
    listed = ranges(rolled.shards)
    steps = [int(listed[shard["ShardId"]][0]) - int(listed[shard["ParentShardId"]][1]) for shard in rolled.shards[4:]]
    assert len(steps) >= 4
    assert set(steps) == {4}, "each child begins after the end of its parent"
    assert [last for _, last in listed.values()].count(None) == 4, "four shards are open"
    assert list(listed) == sorted(listed)


def test_a_closed_shard_has_a_child_and_an_end(rolled):
    parent = rolled.shards[0]["ShardId"]
    found = rolled.consumer.describe(ShardFilter={"Type": "CHILD_SHARDS", "ShardId": parent})["Shards"]
    assert list(ranges(found)) == children(parent, rolled.shards)
    for kind, more in ("LATEST", {}), ("AFTER_SEQUENCE_NUMBER", {"SequenceNumber": ranges(rolled.shards)[parent][1]}):
        iterator = rolled.consumer.iterator(parent, kind, **more)
        assert rolled.cluster.caller().call("GetRecords", ShardIterator=iterator) == {"Records": []}, kind


def test_a_child_refuses_a_number_of_its_parent(rolled):
    first = rolled.records[0]
    child = children(first["shard"], rolled.shards)[0]
    assert iterator_result(rolled.cluster, rolled.consumer.arn, first, "AT", ShardId=child) == INVALID


def test_the_lag_is_measured_across_shards(rolled):
    rolled.consumer.poll()
    put(rolled.cluster, "rolling", 5)
    wait_until(lambda: metric(rolled.cluster.first, LAG) > 5, "the lag crosses shards")
    rolled.consumer.read(81)
    wait_until(lambda: rolled.cluster.total(LAG) == 0, "the lag ends in a later shard", 120)
