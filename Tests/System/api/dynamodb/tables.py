"""A table with all types of values, both kinds of index, tags and TTL, and a wait for the sweep of a TTL."""

import time

from harness.checks import wait_until
from harness.dynamo import attributes, definition, key_schema
from harness.dynamo_values import ALL_TYPES, arn, index, item, puts, same_items, where

ITEMS = [item(p="ann" if number < 10 else f"p{number}", r=number, city="Rome", price=-number) | ALL_TYPES
         for number in range(40)] + [item(p="p" * 2048, r=0, x="\1" * 200000)]
TYPES = {"p": "S", "r": "N", "city": "S", "price": "N"}
TAGS = [{"Key": "team", "Value": "shop"}]


def fill(cluster, table):
    cluster.create(table, {"GlobalSecondaryIndexes": [index("place", "city", "r")], "Tags": TAGS,
                           "LocalSecondaryIndexes": [index("cheap", "p", "price")]}, **TYPES)
    cluster.set_ttl(table, True)
    cluster.write(table, puts(ITEMS))


def expect_complete(cluster, table):
    """Compares a table with what `fill` has made."""
    cluster.wait_for_indexes(table, "place")
    shown = cluster.call("DescribeTable", table)["Table"]
    assert shown["KeySchema"] == key_schema("p", "r")
    assert same_items(shown["AttributeDefinitions"], attributes(**TYPES))
    assert same_items(cluster.items("Scan", table), ITEMS)
    assert cluster.items("Query", table, IndexName="place", **where("city = :c", c="Rome")) == ITEMS[:40]
    assert cluster.items("Query", table, IndexName="cheap", **where("p = :p", p="ann")) == ITEMS[9::-1]
    assert cluster.caller().call("ListTagsOfResource", ResourceArn=arn(table))["Tags"] == TAGS
    assert cluster.result("CreateTable", definition(table, other="S")) == "ResourceInUseException"
    cluster.call("PutItem", table, Item=item(p="due", r=0, due=int(time.time()) - 60))
    wait_until(lambda: cluster.get(table, p="due", r=0) is None, "TTL deletes a due item", 20)


def expire_one(cluster, table):
    """Returns when TTL has deleted a new item, so the nodes have had the chance to delete others."""
    cluster.call("PutItem", table, Item=item(p="marker", due=int(time.time()) + 1))
    wait_until(lambda: cluster.get(table, p="marker") is None, f"a due item of {table} is deleted", 20)
