"""Transactions in traces, metrics, `doctor` and `top`."""

import pytest
from harness.checks import wait_until
from harness.node_queries import ask_json, metric
from harness.tables import attempt
from harness.transactions import add, freeze_in_transfer, numbers, transact

# A read closes a stalled transaction after a fifth of its timeout, which must come before the sweep's ten seconds.
TIMEOUTS = ["--operation-timeout-ms", "20000", "--replica-timeout-ms", "8000"]


@pytest.mark.parametrize("count", [1, 3])
def test_one_trace_has_all_steps_and_nodes(fresh_cluster, count):
    cluster, trace = fresh_cluster(count=count, has_tokens=count > 1), "ab" * 16
    cluster.processes.make_table("traced")
    transact(cluster.first, [add("traced", "a", -1), add("traced", "b", 1)], f"traceparent: 00-{trace}-{'1' * 16}-01")
    words = [*(f"transaction.{step}" for step in ("prepare", "validate", "commit", "resolve")),
             *(node.node_id for node in cluster.nodes)]
    wait_until(lambda: all(word in cluster.command("trace", trace).out for word in words), f"the trace has {words}")
    assert cluster.total("hedgehog_transactions_total", outcome="committed") > 0


def test_a_stalled_transaction_is_shown_and_then_finished_whole(fresh_cluster, tmp_path):
    def causes():
        return [each["cause"] for each in ask_json(second, "/api/v1/debug/requests?kind=slow")["requests"]]

    cluster = fresh_cluster(has_tokens=True, flags=["--slow-ms", "1", *TIMEOUTS])
    first, second, third = cluster.nodes
    cluster.processes.make_table("stalled")
    number = freeze_in_transfer(first, [second, third], "stalled", rows=3)
    attempt(second, "GET", "stalled/items/a?consistency=strong")
    third.kill()
    wait_until(lambda: any(f"the transaction of request stalled-{number}" in cause for cause in causes()),
               "a read that has waited names the transaction")
    wait_until(lambda: "transactions_unfinished" in cluster.command("doctor", "--json", node=second).out,
               "doctor finds old intents", 90)
    assert metric(second, "hedgehog_intent_age_seconds") >= 30
    assert "; one is unfinished for" in cluster.command("top", node=second).out
    assert metric(second, "hedgehog_transaction_waits_total") > 0
    done = cluster.command("backup", tmp_path / "torn", node=second)
    assert done.code == 1, "no backup is made without a snapshot"
    assert "half a transaction" in done.err
    first.kill()
    first.start()
    third.start_and_wait()
    first.wait_until_ready()
    wait_until(lambda: cluster.total("hedgehog_intents") == 0, "the sweep finishes the transaction", 90)
    cluster.settle()
    assert sum(found or 0 for found in numbers(second, "stalled", "a", "b")) == 0
