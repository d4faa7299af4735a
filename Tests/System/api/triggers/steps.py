"""Steps that several tests of triggers take."""

import contextlib
import secrets

from harness.dynamo_values import item
from harness.streams import Consumer, stream
from harness.triggers import Trigger


@contextlib.contextmanager
def trigger_on(cluster, folder):
    table = f"orders-{secrets.token_hex(4)}"
    cluster.create(table, stream(), id="S")
    made = Trigger(cluster, table, folder)
    try:
        yield made
    finally:
        made.end()


def start_writing(trigger, handler, target, *options, credentials=None, **variables):
    """Starts a runner whose handler writes to the table `target` through boto3."""
    cluster = trigger.cluster
    if credentials := credentials or cluster.credentials:
        variables |= {"AWS_ACCESS_KEY_ID": credentials[0], "AWS_SECRET_ACCESS_KEY": credentials[1]}
    if cluster.authority:
        variables["AWS_CA_BUNDLE"] = str(cluster.authority)
    return trigger.start(*options, handler=handler, TARGET=target, OTEL_EXPORTER_OTLP_ENDPOINT=cluster.collector.url,
                         OTEL_BSP_SCHEDULE_DELAY="100", **variables)


def put(trigger, number, key="a", **more):
    trigger.cluster.call("PutItem", trigger.table, Item=item(id=key, n=number, **more))


def wait_for_stream(trigger, count):
    """Returns the first records. A runner that starts afterwards gets those of one shard in one page."""
    arn = trigger.cluster.call("DescribeTable", trigger.table)["Table"]["LatestStreamArn"]
    return Consumer(trigger.cluster.caller, arn).read(count)


def put_six(trigger, **fourth):
    for number in range(1, 7):
        put(trigger, number, **(fourth if number == 4 else {}))
    wait_for_stream(trigger, 6)
