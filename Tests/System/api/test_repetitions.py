import pytest
from faults.slow_parts import frozen
from harness.feed import ACCEPT_EVENTS, Reader, feed_path, poll
from harness.tables import call


def first_event(node, table, token):
    with Reader(node, feed_path(table), [ACCEPT_EVENTS, f"Last-Event-ID: {token}"]) as reader:
        return next(reader.events)


@pytest.mark.clusters("used")
def test_resumed_stream_begins_with_its_id(cluster, table):
    token = poll(cluster.first, table)["next"]
    for key in "ab":
        call(cluster.first, "PUT", f"{table}/items/{key}?consistency=strong", {})
    assert first_event(cluster.first, table, token).id == token

    with frozen(*cluster.nodes[1:]):
        event = first_event(cluster.first, table, token)
    cluster.settle()
    assert (event.name, event.id) == ("failure", token)
