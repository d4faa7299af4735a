"""The drills in which clients, consumers and agents misbehave or stop."""

import contextlib

from drills.processes import send_edits
from drills.signs import Alert, Diagnosis, Metric, Panel
from faults.slow_parts import frozen
from harness.checks import require, wait_until
from harness.dynamo_values import item
from harness.http_client import Unanswered
from harness.node_queries import metric
from harness.repetition import repeated
from harness.streams import Consumer, stream
from harness.tables import attempt
from harness.triggers import Trigger

SURPLUS_CONNECTIONS = 240
EDITORS = 550
SCANS = 300


def leaked_connections(scene):
    """An application abandons its uploads and leaves their connections open, up to the limit of the node."""
    def leak():
        if len(leaked) == scene.max_connections + SURPLUS_CONNECTIONS:
            leaked.pop(0).close()
        with contextlib.suppress(OSError):
            leaked.append(node.connect(1))
            leaked[-1].send(node.request("PUT", "/api/v1/tables/shop/items/abandoned", b"{}")[:-1])

    def connect_as_other_client():
        with contextlib.suppress(OSError, Unanswered):
            attempt(node, "GET", "", timeout_seconds=1)

    node = scene.sick
    leaked = []
    try:
        with repeated(leak, 2 / scene.max_connections), repeated(connect_as_other_client, 0.2):
            # Malformed requests of other clients keep a notice with this code.
            scene.expect(Diagnosis("connections_refused", node.node_id, lasts=True),
                         Alert("HedgehogRequestsShed", node_id=node.node_id, lasts=True),
                         Panel("Requests rejected under overload", lambda rate: rate > 0.1))
    finally:
        for connection in leaked:
            connection.close()


def too_many_scans(scene):
    """More scans arrive at once than may wait."""
    def send_burst():
        shed = metric(first, "hedgehog_requests_shed_total")
        with contextlib.ExitStack() as stack:
            connections = [stack.enter_context(contextlib.closing(first.connect(120))) for _ in range(SCANS)]
            with frozen(*others):
                with frozen(first):
                    for connection in connections:
                        connection.send(first.request("GET", "/api/v1/tables/t/items?consistency=strong"))
                wait_until(lambda: metric(first, "hedgehog_requests_shed_total") > shed, "a scan is refused")
            for connection in connections:
                connection.receive()

    first, *others = scene.cluster.nodes
    with repeated(send_burst, 5):
        scene.expect(Diagnosis("overloaded", first.node_id, is_first=False),
                     Alert("HedgehogRequestsShed", node_id=first.node_id, lasts=True),
                     Panel("Requests rejected under overload", lambda rate: rate > 0.1),
                     Metric("hedgehog_requests_shed_total > 0", lasts=True))


def hot_item(scene):
    """More clients change one item at once than may wait for it."""
    def contend():
        with frozen(first):
            connections = [send_edits(first, ["hot"] * 3) for _ in range(EDITORS)]
        for connection in connections:
            connection.receive()
            connection.close()

    first = scene.cluster.first
    with repeated(contend, 1):
        scene.expect(Alert("HedgehogContention", node_id="node-1", lasts=True),
                     Panel("Conditional writes by result", lambda rate: rate > 0, result="contended"))


def many_tables(scene):
    """Clients use more tables than get a label of their own. The alert lasts until the node restarts."""
    for number in range(scene.max_tables + 3):
        scene.cluster.processes.make_table(f"many-{number}")
        attempt(scene.cluster.first, "PUT", f"many-{number}/items/one", {"n": 1})
    scene.expect(Alert("HedgehogMetricsSeriesLimited", lasts=True))


def stopped_consumer(scene):
    """The consumer of a stream stops reading."""
    def write(numbers):
        for number in numbers:
            cluster.call("PutItem", "events", Item=item(id=number))

    cluster = scene.cluster
    consumer = Consumer(cluster.caller, cluster.create("events", stream(), id="N")["LatestStreamArn"])
    write(range(10))
    consumer.read(10)
    write(range(10, 20))
    try:
        scene.expect(Diagnosis("stream_reader_behind", None, names=["events"], is_notice=True),
                     Alert("HedgehogStreamReaderBehind"), Panel("Stream reader lag", lambda seconds: seconds >= 30))
    finally:
        consumer.read(20)
        scene.until_recovered.enter_context(repeated(consumer.poll, 2))


def stopped_trigger(scene):
    """The handler of a trigger fails, and then its runner stops."""
    cluster = scene.cluster
    cluster.create("mail", stream(), id="S")
    cluster.call("PutItem", "mail", Item=item(id="a", fault="raise"))
    trigger = Trigger(cluster, "mail", cluster.folder)
    scene.test.at_end(trigger.end)
    runner = trigger.start("--max-retries", 0, "--takeover", 2).says("gave up")
    try:
        scene.expect(Alert("HedgehogTriggerGaveUp"))
        runner.stop()
        scene.expect(Diagnosis("trigger_stopped", None, names=["mail/mailer"], is_first=False),
                     Alert("HedgehogTriggerBlocked"), Panel("Blocked triggers", lambda count: count > 0))
    finally:
        trigger.end()
        wait_until(lambda: trigger.command("delete-trigger").code == 0, "the trigger is deleted")


def stopped_archive(scene):
    """No restore point follows the first."""
    folder = scene.cluster.folder / "archive"
    require(scene.cluster.administer("archive", folder, "--once", "--every", "2s"), "the first restore point is made")
    try:
        scene.expect(Diagnosis("archive_late", None, is_first=False), Alert("HedgehogArchiveLate"),
                     Panel("Newest restore point", lambda seconds: seconds > 40))
    finally:
        scene.cluster.administer("archive", "stop")


def stopped_collector(scene):
    """The collector of traces stops for good."""
    scene.cluster.collector.end()
    scene.expect(Diagnosis("telemetry_dropped", None, is_first=False, is_notice=True, lasts=True),
                 Alert("HedgehogTracesDropped", lasts=True))
