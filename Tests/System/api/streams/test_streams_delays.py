"""Streams that are unread, stuck or old, as an operator sees them."""

import time

import pytest

from api.streams.steps import HOUR, LAG, TRIMMED, iterator_result, put, restart
from harness.checks import wait_until
from harness.dynamo_values import item
from harness.node_queries import ask_json, metric
from harness.streams import Consumer, create_stream, freeze_with_outbox, replay, stream


def test_all_nodes_report_the_lag_of_a_stopped_consumer(fresh_cluster):
    def lags():
        return [metric(node, LAG) for node in cluster.nodes]

    cluster = fresh_cluster(has_tokens=True)
    first, second, third = cluster.nodes
    consumer = create_stream(cluster, "unread")
    consumer.caller = lambda: cluster.caller(first)
    put(cluster, "unread", 1)
    consumer.read(1)
    put(cluster, "unread", 2)
    wait_until(lambda: min(lags()) > 7, "the lag of a consumer that has stopped grows on all nodes")
    consumer.caller = lambda: cluster.caller(second)
    consumer.read(2)
    wait_until(lambda: max(lags()) == 0, "the lag ends when the consumer resumes through another node")
    Consumer(lambda: cluster.caller(third), consumer.arn, limit=1).poll()
    before_write = time.monotonic()
    put(cluster, "unread", 3)
    lag = wait_until(lambda: lags()[0], "the consumer is missed again")
    assert lag < time.monotonic() - before_write + 3, "a look at old records does not make them unread again"
    cluster.call("UpdateTable", "unread", **stream(None))
    wait_until(lambda: max(lags()) == 0, "a disabled stream has no lag")


def test_a_stuck_change_is_reported_and_arrives_after_restarts(fresh_cluster):
    cluster = fresh_cluster(has_tokens=True)
    first, *others = cluster.nodes
    consumer = create_stream(cluster, "stuck")
    count = freeze_with_outbox(cluster.caller(first), others, "stuck")
    for node in others:
        node.kill()
    wait_until(lambda: metric(first, "hedgehog_stream_delay_seconds") > 10, "the delay grows")
    wait_until(lambda: metric(first, "hedgehog_stream_moves_total", outcome="failed") > 0, "moves fail")
    assert "one of table stuck" in " ".join(cluster.command("doctor", node=first).out.split())
    first.kill()
    cluster.start()
    assert replay(consumer.read(count)) == ([item(id="a", n=count)], [])
    wait_until(lambda: cluster.total("hedgehog_stream_backlog_items") == 0, "the backlog is gone")


class TestAgeing:
    @pytest.fixture
    def single(self, fresh_cluster):
        return fresh_cluster(count=1, clocks=True, sampler="always_on")

    @pytest.fixture
    def consumer(self, single):
        consumer = create_stream(single, "old")
        for number in range(2):
            put(single, "old", number)
        consumer.read(2)
        return consumer

    @staticmethod
    def findings(cluster):
        return {finding["code"] for finding in ask_json(cluster.first, "/api/v1/debug/health")["findings"]}

    def test_the_move_of_a_change_has_a_span(self, single, consumer):
        wait_until(lambda: "stream.move" in [span["name"] for span in single.collector.spans()], "the span arrives")

    def test_doctor_notices_a_consumer_that_is_two_minutes_behind(self, single, consumer):
        restart(single, 120 / HOUR)
        Consumer(single.caller, consumer.arn, limit=1).poll()
        assert "stream_reader_behind" in self.findings(single)
        assert metric(single.first, LAG) >= 120

    def test_the_records_of_yesterday_are_trimmed(self, single, consumer):
        restart(single, 25)
        assert iterator_result(single, consumer.arn, consumer.records[0], "AT") == TRIMMED
        assert Consumer(single.caller, consumer.arn).poll() == []

    def test_doctor_warns_of_a_stream_on_a_node_that_does_not_sync(self, single, consumer):
        restart(single, 25, "--sync", "interval")
        assert "stream_unsynced" in self.findings(single)
