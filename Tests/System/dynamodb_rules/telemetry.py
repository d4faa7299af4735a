"""Metrics, log lines and traces of requests."""

import json
import secrets
from pathlib import Path

from harness.checks import wait_until
from harness.dynamo_cluster import INVALID, index, item, puts, where
from harness.node_queries import metric, sum_of_samples
from harness.traces import Trace

KEY = item(p="a", r=1)
TABLE = {"TableName": "watched"}
REQUESTS = [
    ("PutItem", "put_item", TABLE | {"Item": KEY}), ("GetItem", "get_item", TABLE | {"Key": KEY}),
    ("UpdateItem", "patch_item", TABLE | {"Key": KEY, "UpdateExpression": "SET x = r"}),
    ("Query", "query_index", TABLE | where("p = :p", p="a")), ("Scan", "scan_items", TABLE),
    ("DeleteItem", "delete_item", TABLE | {"Key": KEY}), ("DescribeTable", "table_count", TABLE),
    ("BatchWriteItem", "batch", {"RequestItems": {"watched": puts([KEY])}}),
]


def logged(node, request_id):
    def lines():
        return [line for line in Path(node.log_path).read_text().split("\n")[:-1]
                if request_id in line and '"msg":"request"' in line]

    return json.loads(wait_until(lines, f"the log has the request {request_id}", 5)[0])


def metrics_and_log(db):
    db.create("watched", p="S", r="N")
    node = db.next_node
    before = node.ask("GET", "/metrics")
    answers = [db.caller(node).attempt(operation, body) for operation, _, body in REQUESTS]
    for operation, body in ("GetItem", TABLE), ("Invented", {}), ("Scan", {"TableName": "Invented"}):
        db.caller(node).attempt(operation, body)
    after = node.ask("GET", "/metrics")

    def growth(kind, **labels):
        name = f"hedgehog_{kind}_requests_total"
        return sum_of_samples(after, name, **labels) - sum_of_samples(before, name, **labels)

    for (operation, label, _), answer in zip(REQUESTS, answers, strict=True):
        wanted = {"method": "POST", "operation": label, "table": "watched"}
        db.equal((growth("http", **wanted, status="2xx"),
                  growth("dynamodb", operation=operation, result="ok")), (1, 1), f"both metrics count {operation}")
        wanted |= {"status": 200, "route": f"DynamoDB.{operation}", "request_id": answer.header("x-amzn-RequestId")}
        line = logged(node, answer.header("X-Request-ID"))
        db.equal({name: line.get(name) for name in wanted}, wanted, "the log has its line")
    db.equal(growth("dynamodb", operation="GetItem", result=INVALID), 1, "an error is counted by its name")
    db.expect(b"Invented" not in after.body, "a client creates no label value")


def trace_of(db, node, operation, body, node_count):
    trace_id = secrets.token_hex(16)
    answer = db.caller(node).attempt(operation, body, {"traceparent": f"00-{trace_id}-{secrets.token_hex(8)}-01"})
    db.equal(answer.status, 200, f"{operation} succeeds")

    def arrived():
        trace = Trace(trace_id, db.collector.spans())
        return trace.named("http.request") and len(trace.nodes()) >= node_count and trace

    return wait_until(arrived, f"one trace of {operation} has spans of {node_count} nodes", 10)


def replicas_of_requests(db):
    def pages_read():
        return {node.node_id: metric(node, "hedgehog_storage_scan_pages_total") for node in db.nodes}

    db.create("traced", {"LocalSecondaryIndexes": [index("local", "p", "x")]}, p="S", r="N", x="N")
    table, count = {"TableName": "traced"}, min(3, len(db.nodes))
    trace = trace_of(db, db.next_node, "PutItem", table | {"Item": KEY | item(x=1)}, count)
    db.equal([span["attributes"]["http.route"] for span in trace.named("http.request")], ["DynamoDB.PutItem"],
             "the trace has one request, with the operation as its route")
    replicas = trace.named("coordinator.route_conditional")[0]["attributes"]["hedgehog.replicas"]
    replicas = {node.node_id for node in db.nodes if node.node_id in replicas}
    db.equal(len(replicas), count, "it names the replicas")
    query = table | where("p = :p", p="a")
    before = pages_read()
    for node in db.nodes:
        db.caller(node).call("Query", **query)
    readers = {name for name, pages in pages_read().items() if pages > before[name]}
    db.expect(readers and readers <= replicas, f"only replicas read pages for a Query: {readers} of {replicas}")
    outsider = min(db.nodes, key=lambda node: node.node_id in replicas)
    for more in {}, {"IndexName": "local"}, {"IndexName": "local", "ConsistentRead": True}:
        trace = trace_of(db, outsider, "Query", query | more, min(2, count))
        asked = {span["attributes"].get("hedgehog.target_node") for span in trace.spans} - {None}
        db.equal(asked - replicas, set(), f"a Query {more} asks only replicas")


PARTS = [metrics_and_log, replicas_of_requests]
