import pytest
from faults.slow_parts import frozen
from harness.dynamo_cluster import item, values
from harness.feed import ACCEPT_EVENTS, Reader, feed_path, poll
from harness.tables import call


@pytest.mark.parametrize("header", ["amz-sdk-invocation-id", "aws-sdk-invocation-id"])
def test_repeated_add_counts_once(cluster, name, header):
    cluster.create(name, id="S")
    add = {"TableName": name, "Key": item(id="a"), "UpdateExpression": "ADD n :one", **values(one=1)}
    for node in cluster.nodes:
        assert cluster.caller(node).attempt("UpdateItem", add, {header: "same"}).status == 200
    assert cluster.get(name, id="a") == item(id="a", n=1)


def first_event(node, table, token):
    with Reader(node, feed_path(table), [ACCEPT_EVENTS, f"Last-Event-ID: {token}"]) as reader:
        return next(reader.events)


def test_resumed_stream_begins_with_its_id(cluster, table):
    token = poll(cluster.first, table)["next"]
    for key in "ab":
        call(cluster.first, "PUT", f"{table}/items/{key}?consistency=strong", {})
    assert first_event(cluster.first, table, token).id == token

    with frozen(*cluster.nodes[1:]):
        event = first_event(cluster.first, table, token)
    cluster.settle()
    assert (event.name, event.id) == ("failure", token)
