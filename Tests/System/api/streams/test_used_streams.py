"""A stream that is older than the restarts, the purges and the replacement of a node, with tokens and TLS."""

from harness.checks import wait_until
from harness.dynamo_values import deletes, item, puts, same_items
from harness.local_database import USED
from harness.node_queries import tombstones_of
from harness.streams import Consumer, create_stream, replay
from harness.transactions import update

KEYS = [str(number) for number in range(40)]


def test_a_stream_with_a_past_has_each_change_once_beside_wrk(fresh_cluster):
    cluster = fresh_cluster(**USED)
    consumer = create_stream(cluster, "aged")
    cluster.write("aged", puts(item(id=key, n=1) for key in KEYS))
    consumer.read(40)
    cluster.write("aged", deletes(item(id=key) for key in KEYS[:20]))
    cluster.use()
    wait_until(lambda: all(tombstones_of(node, "aged") == 0 for node in cluster.nodes), "the deletes are purged")
    with cluster.beside_wrk():
        cluster.caller().call("TransactWriteItems", TransactItems=[update("aged", key, 1) for key in KEYS[10:30]])
        found = consumer.read(80)
        events = [[each["eventName"] for each in found if each["dynamodb"]["Keys"] == item(id=key)] for key in KEYS]
        wanted = ["INSERT", "REMOVE"], ["INSERT", "REMOVE", "INSERT"], ["INSERT", "MODIFY"], ["INSERT"]
        assert events == [history for history in wanted for _ in range(10)]
        items, breaks = replay(found)
        assert breaks == []
        assert same_items(items, cluster.items("Scan", "aged"))
        assert same_items(Consumer(cluster.caller, consumer.arn).read(80), found)
