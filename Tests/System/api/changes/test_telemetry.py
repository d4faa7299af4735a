import secrets

import pytest
from harness.checks import wait_until
from harness.control import put_all
from harness.feed import feed_path, make_feed, poll
from harness.node_queries import metric
from harness.tables import call
from harness.traces import Trace


@pytest.mark.parametrize("count", [1, 3])
def test_metrics_and_spans_show_a_poll_and_its_lag(fresh_cluster, count):
    """The cluster is new, because the lag is that of the slowest recent reader of any table."""
    def arrived():
        trace = Trace(trace_id, cluster.collector.spans())
        return trace.named("http.request") and (count == 1 or trace.named("replicate changes"))

    cluster = fresh_cluster(count=count)
    token, node, trace_id = make_feed(cluster.nodes, "watched"), cluster.first, secrets.token_hex(16)
    for key in "abc":
        put_all(node, "watched", {key: {}})
    polls = {"operation": "changes", "table": "watched", "status": "2xx"}
    before = metric(node, "hedgehog_http_requests_total", **polls)
    call(node, "GET", feed_path("watched", since=token), None, [f"traceparent: 00-{trace_id}-{'1' * 16}-01"])
    assert metric(node, "hedgehog_http_requests_total", **polls) == before + 1
    assert metric(node, "hedgehog_feed_changes_total") == 3
    wait_until(arrived, "its trace has the request and the calls to members", 10)
    poll(node, "watched", since=token, limit=1)
    assert metric(node, "hedgehog_feed_lag_seconds") > 0
