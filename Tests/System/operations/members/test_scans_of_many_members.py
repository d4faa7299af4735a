"""With more members than replicas, a page of a DynamoDB table asks only the replicas that hold its rows."""

import json

import pytest
from harness.checks import wait_until
from harness.dynamo import Caller, definition
from harness.dynamo_values import deletes, item, puts, where
from harness.node import PATIENT
from harness.node_queries import metric

TABLE = "orders"
CUSTOMERS, ORDERS_EACH = 1000, 4
# Each fifth customer is deleted.
KEYS = {(f"customer-{customer}", order) for customer in range(CUSTOMERS) for order in range(ORDERS_EACH)
        if customer % 5}


def in_batches(caller, requests):
    for start in range(0, len(requests), 25):
        assert not caller.call("BatchWriteItem", RequestItems={TABLE: requests[start:start + 25]})["UnprocessedItems"]


def total(cluster, name, **labels):
    return sum(metric(node, name, **labels) for node in cluster.nodes)


@pytest.fixture(scope="module")
def six(module_cluster):
    def place(node):
        node.flags += ["--zone", f"zone-{int(node.node_id.removeprefix('node-')) % 3}"]

    made = module_cluster(count=6, base_flags=PATIENT, sampler=None, prepare=place)
    caller = Caller(made.first)
    caller.call("CreateTable", **definition(TABLE, customer="S", number="N"))
    keys = [(f"customer-{customer}", order) for customer in range(CUSTOMERS) for order in range(ORDERS_EACH)]
    in_batches(caller, puts([item(customer=name, number=order, text="x" * 1000) for name, order in keys]))
    in_batches(caller, deletes([item(customer=name, number=order) for name, order in set(keys) - KEYS]))
    wait_until(lambda: total(made, "hedgehog_storage_items", table=TABLE) == 3 * len(KEYS), "all replicas agree")
    return made


def key_of(typed):
    return typed["customer"]["S"], int(typed["number"]["N"])


def scanned(node, **parameters):
    keys, cursor = [], {}
    while True:
        page = Caller(node).call("Scan", TableName=TABLE, **parameters, **cursor)
        keys += map(key_of, page["Items"])
        if "LastEvaluatedKey" not in page:
            return keys
        cursor = {"ExclusiveStartKey": page["LastEvaluatedKey"]}


@pytest.mark.parametrize("limit", [37, 100_000])
def test_a_scan_returns_each_item_once(six, limit):
    assert sorted(scanned(six.nodes[1], Limit=limit)) == sorted(KEYS)


def test_segments_divide_the_table(six):
    segments = [scanned(six.nodes[segment % 6], Segment=segment, TotalSegments=7) for segment in range(7)]
    assert sorted(key for keys in segments for key in keys) == sorted(KEYS)


def test_a_scan_reads_each_row_on_few_replicas_and_sends_its_value_at_most_once(six):
    rows = total(six, "hedgehog_storage_scan_rows_total")
    received = metric(six.first, "hedgehog_peer_received_bytes_total")
    scanned(six.first)
    assert total(six, "hedgehog_storage_scan_rows_total") - rows <= 3.3 * CUSTOMERS * ORDERS_EACH
    assert metric(six.first, "hedgehog_peer_received_bytes_total") - received <= 1500 * len(KEYS)


@pytest.mark.parametrize("level", ["eventual", "strong"])
def test_an_export_has_each_item_and_no_warning(six, level):
    answer = six.nodes[2].ask("GET", f"/api/v1/tables/{TABLE}/export?consistency={level}")
    *lines, last = map(json.loads, answer.body.splitlines())
    assert sorted(key_of(line["item"]) for line in lines) == sorted(KEYS)
    assert "warnings" not in last


def test_each_member_answers_a_query(six):
    for node in six.nodes:
        page = Caller(node).call("Query", TableName=TABLE, **where("customer = :name", name="customer-1"))
        assert [key_of(each) for each in page["Items"]] == [("customer-1", order) for order in range(ORDERS_EACH)]


def test_a_scan_is_whole_while_a_zone_is_down(six):
    zone = six.nodes[1::3]
    for node in zone:
        node.kill()
    try:
        assert sorted(scanned(six.first)) == sorted(KEYS)
    finally:
        for node in zone:
            node.start()
        six.settle()
