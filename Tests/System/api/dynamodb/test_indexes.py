"""Global and local indexes, and TTL."""

import time

from api.dynamodb.tables import expire_one
from harness.checks import wait_until
from harness.dynamo import attributes
from harness.dynamo_values import INVALID, index, item, puts, same_items, values, where

YEAR_SECONDS = 365 * 86400


def test_index_added_later_has_earlier_items_and_follows_changes(cluster, name):
    cluster.create(name, p="N")
    shown = [item(p=number, city=f"c{number % 10}", age=100 - number, x=1) for number in range(100)]
    unfit = [item(p=-1, city=1, age=1), item(p=-2, city="c0"), item(p=-3, city="c" * 2049, age=1),
             item(p=-4, city="", age=1)]
    cluster.write(name, puts([each | item(y=1) for each in shown] + unfit))
    cluster.call("UpdateTable", name, AttributeDefinitions=attributes(city="S", age="N"), GlobalSecondaryIndexUpdates=[
        {"Create": index("place", "city", "age", projection="INCLUDE", NonKeyAttributes=["x"])}])
    cluster.wait_for_indexes(name, "place")
    query, table = {"IndexName": "place", **where("city = :c", c="c0")}, {"TableName": name}
    assert cluster.items("Query", name, Limit=3, **query) == shown[90::-10]
    parts = [cluster.items("Scan", name, IndexName="place", Segment=n, TotalSegments=3, Limit=15) for n in range(3)]
    assert same_items(sum(parts, []), shown)
    cluster.call("UpdateItem", name, Key=item(p=0), UpdateExpression="REMOVE age")
    cluster.call("DeleteItem", name, Key=item(p=10))
    assert cluster.items("Query", name, ScanIndexForward=False, **query) == shown[20::10]
    for city in 1, "", "c" * 2049:
        assert cluster.result("PutItem", table | {"Item": item(p=1, city=city, age=1)}) == INVALID
        update = {"Key": item(p=1), "UpdateExpression": "SET city = :c", **values(c=city)}
        assert cluster.result("UpdateItem", table | update) == INVALID
    # An item with an unfit index key can still change its other attributes.
    assert cluster.result("UpdateItem", table | {"Key": item(p=-1), "UpdateExpression": "SET x = age"}) == "ok"
    assert cluster.result("Query", table | query | {"ConsistentRead": True}) == INVALID
    cluster.call("UpdateTable", name, GlobalSecondaryIndexUpdates=[{"Delete": {"IndexName": "place"}}])
    cluster.wait_for_indexes(name)
    assert cluster.result("Query", table | query) == INVALID


def test_unprojected_filter_is_refused_in_a_query_but_not_in_a_scan(cluster, name):
    cluster.create(name, {"GlobalSecondaryIndexes": [
        index("keys", "shop", projection="KEYS_ONLY"), index("whole", "shop"),
        index("some", "shop", projection="INCLUDE", NonKeyAttributes=["withdrawn"])]}, p="S", r="N", shop="S")
    cluster.write(name, puts([item(p="open", r=1, shop="a"), item(p="gone", r=1, shop="a", withdrawn=1)]))
    keys, live = {"TableName": name, "IndexName": "keys"}, {"FilterExpression": "attribute_not_exists(withdrawn)"}
    query = where("shop = :s", s="a")
    legacy = {"KeyConditions": {"shop": {"ComparisonOperator": "EQ", "AttributeValueList": [{"S": "a"}]}},
              "QueryFilter": {"withdrawn": {"ComparisonOperator": "NULL"}}}
    assert cluster.result("Query", keys | query | live) == INVALID
    assert cluster.result("Query", keys | legacy) == INVALID
    assert cluster.result("Query", keys | query | {"FilterExpression": "attribute_exists(r)"}) == "ok"
    assert cluster.result("Scan", keys | live) == "ok"
    select = f'SELECT * FROM "{name}"."keys" WHERE withdrawn IS MISSING'
    assert cluster.result("ExecuteStatement", {"Statement": select + " AND shop = 'a'"}) == INVALID
    assert cluster.result("ExecuteStatement", {"Statement": select}) == "ok"
    for projecting in "some", "whole":
        found = cluster.items("Query", name, IndexName=projecting, **query, **live)
        assert [each["p"]["S"] for each in found] == ["open"]


def test_local_index_pages_between_equal_keys_and_reads_the_last_write(cluster, name):
    cluster.create(name, {"LocalSecondaryIndexes": [index("best", "p", "score", projection="KEYS_ONLY")]},
                   p="S", r="N", score="N")
    query = {"IndexName": "best", **where("p = :p AND score < :s", p="a", s=100)}
    for _ in cluster.nodes:
        assert cluster.items("Query", name, **query) == []
    items = [item(p="a", r=number, score=(30 - number) // 3) for number in range(30)]
    others = [item(p="a", r=30), item(p="a", r=31, score=100), item(p="b", r=0, score=0)]
    cluster.write(name, puts(each | item(x=1) for each in items + others))
    for is_consistent in False, True:
        for is_forward in False, True:
            found = cluster.items("Query", name, Limit=4, ConsistentRead=is_consistent, ScanIndexForward=is_forward,
                                  **query)
            scores = [int(each["score"]["N"]) for each in found]
            assert same_items(found, items), (is_consistent, is_forward)
            assert scores == sorted(scores, reverse=not is_forward), (is_consistent, is_forward)
    for number in range(1, 6):
        moved = item(p="a", r=number, score=-number, x=2)
        cluster.call("PutItem", name, Item=moved)
        page = cluster.call("Query", name, Limit=1, ConsistentRead=True, Select="ALL_ATTRIBUTES", **query)
        assert page["Items"] == [moved]


def test_time_to_live_deletes_only_due_items_where_it_is_enabled(cluster, name):
    now, before = int(time.time()), cluster.total("hedgehog_dynamodb_expired_total")
    due = [item(p=f"due-{number}", due=now - 60 - number) for number in range(30)]
    kept = [item(p="none"), item(p="future", due=now + 3600), item(p="text", due=str(now - 60)),
            item(p="ancient", due=now - 6 * YEAR_SECONDS), item(p="milliseconds", due=now * 1000)]
    disabled = f"{name}-disabled"
    for table in name, disabled:
        cluster.create(table, p="S")
    cluster.set_ttl(disabled, True)
    cluster.set_ttl(disabled, False)
    cluster.write(disabled, puts(due))
    cluster.write(name, puts(due + kept))
    cluster.set_ttl(name, True)
    cluster.call("PutItem", name, Item=item(p="future", due=int(time.time()) + 1))
    cluster.call("PutItem", name, Item=kept[1])
    expire_one(cluster, name)
    wait_until(lambda: cluster.call("Scan", name)["Count"] <= len(kept), "items from before TTL are deleted", 20)
    assert same_items(cluster.items("Scan", name), kept)
    assert same_items(cluster.items("Scan", disabled), due)
    wait_until(lambda: cluster.total("hedgehog_dynamodb_expired_total") - before > len(due), "a metric counts them", 5)
    assert "GlobalSecondaryIndexes" not in cluster.call("DescribeTable", name)["Table"]
