"""Streams and statements under roles and prefixes, options without effect, and a stream that is stuck."""

from dynamodb_rules.records import create
from dynamodb_rules.statements import statement
from harness.checks import wait_until
from harness.control import control
from harness.dynamo import Caller, definition, result_of
from harness.dynamo_cluster import INVALID, DynamoCluster, item
from harness.node_queries import metric
from harness.streams import freeze_with_outbox, replay, stream

DENIED = "AccessDeniedException"


def rights(db):
    def results(credentials, table):
        consumer = consumers[table]
        shard, iterator = next(iter(consumer.iterators.items()))
        requests = [("ListStreams", {"TableName": table}), ("DescribeStream", {"StreamArn": consumer.arn}),
                    ("GetShardIterator", {"StreamArn": consumer.arn, "ShardId": shard, "ShardIteratorType": "LATEST"}),
                    ("GetRecords", {"ShardIterator": iterator})]
        for verb in "SELECT *", "DELETE":
            pair = [statement(f'{verb} FROM "{name}" WHERE id = ?', key) for name,
                    key in [(table, "a"), ("own-t", "b")]]
            requests += [("ExecuteStatement", pair[0]), ("BatchExecuteStatement", {"Statements": pair}),
                         ("ExecuteTransaction", {"TransactStatements": pair})]
        return [result_of(Caller(db.next_node, credentials).attempt(*request)) for request in requests]

    consumers = {table: create(db, table) for table in ("own-t", "foreign")}
    db.equal(results(db.limited, "own-t"), ["ok"] * 10, "a key uses the tables of its prefix")
    db.equal(results(db.limited, "foreign"), [DENIED] * 10, "and no others")
    db.equal(results(db.reader, "foreign"), ["ok"] * 7 + [DENIED] * 3, "the role read runs no statement that writes")
    listed = Caller(db.next_node, db.limited).call("ListStreams")["Streams"]
    db.equal([each["TableName"] for each in listed], ["own-t"], "a key lists only its own streams")


def options_without_effect(db):
    def set_recovery(is_enabled):
        db.call("UpdateContinuousBackups", "guarded",
                PointInTimeRecoverySpecification={"PointInTimeRecoveryEnabled": is_enabled})
        shown = db.call("DescribeContinuousBackups", "guarded")["ContinuousBackupsDescription"]
        return shown["PointInTimeRecoveryDescription"]["PointInTimeRecoveryStatus"]

    shown = db.create("guarded", {"SSESpecification": {"Enabled": True}}, id="S")
    db.equal([shown["SSEDescription"]["Status"], set_recovery(True)], ["ENABLED"] * 2, "both options are shown")
    db.equal(" ".join(db.command("doctor").out.split()).count("has no effect, for these tables: guarded"), 2, "doctor")
    shown = db.call("UpdateTable", "guarded", SSESpecification={"Enabled": False})["TableDescription"]
    db.equal([shown.get("SSEDescription"), set_recovery(False)], [None, "DISABLED"], "both are disabled again")


def stuck(db):
    consumer, (first, *others) = create(db, "stuck"), db.nodes
    count = freeze_with_outbox(db.caller(first), others, "stuck")
    for node in others:
        node.kill()
    wait_until(lambda: metric(first, "hedgehog_stream_delay_seconds") > 10, "the delay grows")
    wait_until(lambda: metric(first, "hedgehog_stream_moves_total", outcome="failed") > 0, "moves fail")
    report = " ".join(control(first, "doctor", *db.token).out.split())
    db.expect("one of table stuck" in report, f"doctor names the table: {report}")
    first.kill()
    db.start()
    db.equal(replay(consumer.read(count)), ([item(id="a", n=count)], []), "after the restarts, it has the change")
    wait_until(lambda: db.total("hedgehog_stream_backlog_items") == 0, "the backlog is gone")


def without_sync(db):
    db.answers(INVALID, "CreateTable", definition("unsafe", id="S") | stream(), "with a stream and --sync interval")


def run(test):
    DynamoCluster(test, "alone", count=1, flags=["--sync", "interval"]).start().check(without_sync)
    db = DynamoCluster(test, "three", has_tokens=True, flags=["--store-unsupported-options", "on"])
    db.limited, db.reader = db.add_key("limited", "write", "own-"), db.add_key("reader", "read")
    db.start().check(rights, options_without_effect, stuck)
