"""Streams, statements and transactions on a used cluster with tokens and TLS, beside wrk.

The first stream is older than the restarts, the purges and the replacement of a node.
"""

from dynamodb_rules import records, statements
from harness.checks import wait_until
from harness.dynamo_cluster import deletes, item, puts, same_items
from harness.loaded_cluster import LoadedCluster
from harness.node_queries import tombstones_of
from harness.streams import Consumer, replay
from harness.transactions import update

KEYS = [str(number) for number in range(40)]


class StreamedCluster(LoadedCluster):
    def age(self, table):
        self.consumer = records.create(self, "aged")
        self.write("aged", puts(item(id=key, n=1) for key in KEYS))
        self.consumer.read(40)
        self.write("aged", deletes(item(id=key) for key in KEYS[:20]))
        super().age(table)
        wait_until(lambda: all(tombstones_of(node, "aged") == 0 for node in self.nodes), "the deletes are purged")


def stream_with_a_past(db):
    db.caller().call("TransactWriteItems", TransactItems=[update("aged", key, 1) for key in KEYS[10:30]])
    found = db.consumer.read(80)
    histories = [[each["eventName"] for each in found if each["dynamodb"]["Keys"] == item(id=key)] for key in KEYS]
    wanted = ["INSERT", "REMOVE"], ["INSERT", "REMOVE", "INSERT"], ["INSERT", "MODIFY"], ["INSERT"]
    db.equal(histories, [history for history in wanted for _ in range(10)], "old iterators get each change once")
    items, breaks = replay(found)
    db.expect(not breaks and same_items(items, db.items("Scan", "aged")), "the records lead to the table")
    db.expect(same_items(Consumer(db.caller, db.consumer.arn).read(80), found), "a new consumer reads the same")


def run(test):
    db = StreamedCluster(test, "used", is_used=True)
    with db.beside_wrk():
        db.check(stream_with_a_past, records.record_sources, records.record_iterators,
                 statements.statements_on_items, statements.statements_in_batches,
                 statements.statements_in_transactions)
