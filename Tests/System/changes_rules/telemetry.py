"""Metrics and spans of a poll."""

import secrets

from harness.checks import wait_until
from harness.control import put_all
from harness.feed import feed_path, make_feed, poll
from harness.node_queries import metric
from harness.tables import call
from harness.traces import Trace


def metrics_and_spans(db):
    token, node, trace_id = make_feed(db.nodes, "watched"), db.next_node, secrets.token_hex(16)
    for key in "abc":
        put_all(node, "watched", {key: {}})

    def counts():
        return (metric(node, "hedgehog_feed_changes_total"),
                metric(node, "hedgehog_http_requests_total", operation="changes", table="watched", status="2xx"))

    def arrived():
        trace = Trace(trace_id, db.collector.spans())
        return trace.named("http.request") and (len(db.nodes) == 1 or trace.named("replicate changes"))

    changes, requests = counts()
    call(node, "GET", feed_path("watched", since=token), None, [f"traceparent: 00-{trace_id}-{'1' * 16}-01"])
    db.equal(counts(), (changes + 3, requests + 1), "the metrics count a poll and its changes")
    wait_until(arrived, "its trace has the request and the calls to members", 10)
    poll(node, "watched", since=token, limit=1)
    db.expect(metric(node, "hedgehog_feed_lag_seconds") > 0, "a reader that is behind shows as lag")


PARTS = [metrics_and_spans]
