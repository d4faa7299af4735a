"""Streams and the creation of a table after members have failed or lost their disks. No answer may hide the loss."""

import time

import pytest

from api.streams.steps import TRIMMED
from api.streams.streamed_table import RepeatingCaller, StreamedTable, read
from faults.slow_parts import DelayingLink
from harness.checks import wait_until
from harness.dynamo import Caller, definition
from harness.dynamo_values import item
from harness.streams import Consumer, stream
from harness.tables import attempt, options_of

# A recovery and the enabling of a stream wait for both timeouts.
TIMEOUTS = ["--operation-timeout-ms", "4000", "--replica-timeout-ms", "2000"]
WAIT_SECONDS = 6.5


@pytest.fixture
def five(fresh_cluster):
    return fresh_cluster(start=False, count=5, flags=TIMEOUTS)


def test_a_stream_that_is_enabled_in_part_waits_for_the_other_members(five):
    def enable(table):
        """Returns the table and its ARN, unless a head of the stream has no quorum."""
        caller.attempt("CreateTable", definition(table, id="S"))
        assert Caller(first).attempt("UpdateTable", {"TableName": table, **stream()}).status >= 500
        arn = caller.call("DescribeTable", TableName=table)["Table"].get("LatestStreamArn")
        if Caller(first).attempt("DescribeStream", {"StreamArn": arn}).status == 200:
            return table, arn
        return None

    def status():
        return caller.call("DescribeStream", StreamArn=arn)["StreamDescription"]["StreamStatus"]

    first, *_, fourth, fifth = five.start().nodes
    caller = RepeatingCaller(first)
    for node in fourth, fifth:
        node.kill()
    table, arn = next(filter(None, (enable(f"table-{number}") for number in range(100))))
    time.sleep(WAIT_SECONDS + 1)
    assert status() == "ENABLING"
    for node in fourth, fifth:
        node.start_and_wait()
    wait_until(lambda: status() == "ENABLED", "the stream is enabled without another UpdateTable")
    RepeatingCaller(fifth).call("PutItem", TableName=table, Item=item(id="a"))
    assert read(Consumer(lambda: caller, arn), ["a"]) == ["a"]


def test_older_iterators_fail_when_a_head_goes_back(five):
    first, _, third, fourth, fifth = five.start().nodes
    tables = [StreamedTable(first, f"table-{number}") for number in range(4)]
    older = [table.consumer() for table in tables]
    third.kill()
    for table, consumer in zip(tables, older, strict=True):
        read(consumer, table.write("early"))
    for number in 4, 5:
        five.processes.kill(number)
        five.processes.lose_disk(number)
    for node in third, fourth, fifth:
        node.start()
    fourth.wait_for_readiness_text("on one of them only", "the recovery cannot finish")
    assert five.command("accept-data-loss", fourth.node_id, "--yes", node=fourth).code == 0
    fifth.wait_until_ready()
    # The mark of the loss spreads by heartbeats, and also ends the iterators that a node has issued without it.
    wait_until(lambda: tables[0].results(older[0]) == {TRIMMED}, "the first node knows of the loss")
    for table, old in zip(tables, older, strict=True):
        new = table.consumer("LATEST")
        later = table.write("late", 48)
        assert table.results(old) == {TRIMMED}
        assert [key for key in read(new, later) if key in later] == sorted(later)


class VoterLink(DelayingLink):
    """Passes only so many messages with the state of the table `chosen`, while that number is not None."""

    def __init__(self, node, messages):
        self.messages = messages
        super().__init__(node)

    def passes(self, piece):
        if self.messages is None or b"chosen" not in piece or b"ttl" not in piece:
            return True
        self.messages -= 1
        return self.messages >= 0


def test_no_table_is_created_twice_when_a_voter_loses_disk(request, five):
    def second_creation():
        return {attempt(fourth, "POST", "", {"name": "chosen"}).status} - {503}

    first, second, third, fourth, fifth = five.nodes
    # The voters get the request for a promise and that for their acceptance, but never the chosen table.
    links = [VoterLink(first, 0), VoterLink(second, 2), VoterLink(third, 2)]
    for link in links:
        request.addfinalizer(link.end)
    seeds = ",".join(f"127.0.0.1:{link.listener.getsockname()[1]}" for link in links)
    for node in five.nodes:
        node.flags[node.flags.index("--seed-nodes") + 1] = seeds
    five.start()
    for node in fourth, fifth:
        node.kill()
    attempt(first, "POST", "", {"name": "chosen", "ttl": 600})
    wait_until(lambda: first.has_logged('"table":"chosen","generation"'), "the creator has the chosen table")
    first.kill()
    assert not second.has_logged('"table":"chosen"')
    third.kill()
    five.processes.lose_disk(3)
    for link in links:
        link.messages = None
    for node in third, fourth, fifth:
        node.start()
    third.wait_for_readiness_text("partitions are caught up|healthy replicas",
                                  "the node with the empty disk votes on creations")
    second.kill()
    assert wait_until(second_creation, "a creation is answered") == {409}
    first.start()
    second.start()
    five.settle()
    assert options_of(fourth, "chosen") == {"ttl": 600}
