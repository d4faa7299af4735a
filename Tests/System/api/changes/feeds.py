"""The waits and assertions that several tests of the changes feed share."""

from harness.checks import wait_until
from harness.feed import GONE, feed_path
from harness.node_queries import metric
from harness.tables import attempt, refusal


def wait_for_readers(node, count):
    wait_until(lambda: metric(node, "hedgehog_feed_readers") == count, f"{node.node_id} has {count} readers")


def assert_gone(cluster, table, token):
    """Each node answers 410, tells how to begin again, and counts that answer."""
    before = cluster.total("hedgehog_feed_gone_total")
    for node in cluster.nodes:
        answer = attempt(node, "GET", feed_path(table, since=token))
        assert refusal(answer) == GONE
        assert b"since=0" in answer.body
    assert cluster.total("hedgehog_feed_gone_total") == before + len(cluster.nodes)
