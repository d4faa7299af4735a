"""Metrics, log lines and traces of requests."""

import secrets

import pytest
from api.dynamodb.logs import logged_request
from harness.checks import wait_until
from harness.dynamo_values import INVALID, index, item, puts, where
from harness.node_queries import metric, sum_of_samples
from harness.traces import Trace

KEY = item(p="a", r=1)


def test_metrics_and_log_name_each_operation(cluster, name):
    def growth(kind, **labels):
        counter = f"hedgehog_{kind}_requests_total"
        return sum_of_samples(after, counter, **labels) - sum_of_samples(before, counter, **labels)

    cluster.create(name, p="S", r="N")
    node, table = cluster.next_node, {"TableName": name}
    requests = [
        ("PutItem", "put_item", table | {"Item": KEY}), ("GetItem", "get_item", table | {"Key": KEY}),
        ("UpdateItem", "patch_item", table | {"Key": KEY, "UpdateExpression": "SET x = r"}),
        ("Query", "query_index", table | where("p = :p", p="a")), ("Scan", "scan_items", table),
        ("DeleteItem", "delete_item", table | {"Key": KEY}), ("DescribeTable", "table_count", table),
        ("BatchWriteItem", "batch", {"RequestItems": {name: puts([KEY])}}),
    ]
    before = node.ask("GET", "/metrics")
    answers = [cluster.caller(node).attempt(operation, body) for operation, _, body in requests]
    for operation, body in ("GetItem", table), ("Invented", {}), ("Scan", {"TableName": "Invented"}):
        cluster.caller(node).attempt(operation, body)
    after = node.ask("GET", "/metrics")
    for (operation, label, _), answer in zip(requests, answers, strict=True):
        wanted = {"method": "POST", "operation": label, "table": name}
        assert growth("http", **wanted, status="2xx") == 1
        assert growth("dynamodb", operation=operation, result="ok") == 1
        wanted |= {"status": 200, "route": f"DynamoDB.{operation}", "request_id": answer.header("x-amzn-RequestId")}
        line = logged_request(node, answer.header("X-Request-ID"))
        assert {field: line.get(field) for field in wanted} == wanted
    assert growth("dynamodb", operation="GetItem", result=INVALID) == 1
    assert b"Invented" not in after.body, "a client creates no label value"


def trace_of(cluster, node, operation, body, node_count):
    def arrived():
        trace = Trace(trace_id, cluster.collector.spans())
        return trace.named("http.request") and len(trace.nodes()) >= node_count and trace

    trace_id = secrets.token_hex(16)
    parent = {"traceparent": f"00-{trace_id}-{secrets.token_hex(8)}-01"}
    assert cluster.caller(node).attempt(operation, body, parent).status == 200
    return wait_until(arrived, f"one trace of {operation} has spans of {node_count} nodes", 10)


# On the used cluster, every node is a replica, and traces have a cap.
@pytest.mark.clusters("five", "one")
def test_replicas_of_requests_are_the_only_nodes_that_a_query_asks(cluster, name):
    def readers():
        before = {node: metric(node, "hedgehog_storage_scan_pages_total") for node in cluster.nodes}
        for node in cluster.nodes:
            cluster.caller(node).call("Query", **query)
        return {node.node_id for node in before if metric(node, "hedgehog_storage_scan_pages_total") > before[node]}

    cluster.create(name, {"LocalSecondaryIndexes": [index("local", "p", "x")]}, p="S", r="N", x="N")
    query, count = {"TableName": name, **where("p = :p", p="a")}, min(3, len(cluster.nodes))
    trace = trace_of(cluster, cluster.next_node, "PutItem", {"TableName": name, "Item": KEY | item(x=1)}, count)
    assert [span["attributes"]["http.route"] for span in trace.named("http.request")] == ["DynamoDB.PutItem"]
    named = trace.named("coordinator.route_conditional")[0]["attributes"]["hedgehog.replicas"]
    replicas = {node.node_id for node in cluster.nodes if node.node_id in named}
    assert len(replicas) == count
    # The counter has no table, and the sweep of an earlier test's TTL may still read pages.
    wait_until(lambda: set() < readers() <= replicas, f"only {replicas} read pages for a Query", 10)
    outsider = min(cluster.nodes, key=lambda node: node.node_id in replicas)
    for more in {}, {"IndexName": "local"}, {"IndexName": "local", "ConsistentRead": True}:
        trace = trace_of(cluster, outsider, "Query", query | more, min(2, count))
        assert {span["attributes"].get("hedgehog.target_node") for span in trace.spans} - {None} <= replicas, more
