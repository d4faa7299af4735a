"""A real Prometheus watches a used cluster with tokens and TLS, by the blocks of docs/operations/monitoring.md.

Only the paths, the address and the intervals of these blocks are changed.
"""

import contextlib
import os
import re
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml
from faults.slow_parts import frozen
from harness.checks import wait_until
from harness.control import put_all
from harness.dynamo_values import item, values, where
from harness.feed import make_feed, poll
from harness.node import ROOT
from harness.node_queries import table_counts
from harness.prometheus_server import PrometheusServer
from harness.reloading import times_logged
from harness.tables import build_index
from harness.transactions import update
from operations.telemetry.used_cluster import send_during, start_used

ADD = {"TableName": "works", "Key": item(id="hot"), "UpdateExpression": "ADD n :one", **values(one=1)}
BAD_WRITES = 'job_slo:hedgehog_bad_requests:rate5m{slo="write-availability"}'


def watch(cluster, prometheus):
    page = Path(ROOT, "docs/operations/monitoring.md").read_text()
    page = page.replace("/usr/share/hedgehogdb", f"{ROOT}/monitoring")
    page = page.replace("https://db-1.example.com:8081", cluster.url)
    config, dropping = map(yaml.safe_load, re.findall(r"```yaml\n(.*?)```", page, re.DOTALL))
    config["global"]["evaluation_interval"] = "2s"
    config["scrape_configs"][0] |= {"scrape_interval": "2s", **dropping}
    shutil.copy(cluster.authority, prometheus.folder)
    shutil.copy(cluster.token_file, f"{prometheus.folder}/prometheus.token")
    prometheus.start(yaml.safe_dump(config))
    prometheus.wait_for("sum(up) == 3")
    cluster.create("works", id="S")


@pytest.fixture(scope="module")
def used(module_cluster):
    return start_used(module_cluster)


@pytest.fixture(scope="module")
def views(request, used):
    prometheus = PrometheusServer(used.folder / "prometheus")
    request.addfinalizer(prometheus.end)
    watch(used, prometheus)
    return prometheus


def send_in_turn(node, requests):
    """Returns the set of statuses. One connection serves all, because a handshake of TLS costs more than a request."""
    statuses = set()
    with contextlib.closing(node.connect(120)) as connection:
        for text in requests:
            connection.send(text)
            statuses.add(connection.receive().status)
    return statuses


def test_runbook_links_are_complete(views):
    alert = wait_until(lambda: views.ask("alerts")["alerts"], "the watchdog fires")[0]
    assert alert["annotations"]["runbook_url"].startswith("https://")


def test_first_burst_of_a_kind_is_counted(used, views):
    caller = used.caller(used.first)
    query = caller.request("Query", {"TableName": "works", **where("id = :a", a="a")})
    assert send_in_turn(used.first, [caller.request("GetItem", {"TableName": "works"})] * 50) == {400}
    assert send_in_turn(used.first, [query] * 50) == {200}
    views.wait_for('increase(hedgehog_dynamodb_requests_total{result="ValidationException"}[5m]) >= 50')
    views.wait_for('job_slo:hedgehog_requests:rate5m{slo="query-latency"} > 0')


def test_throttling_counts_against_availability(used, views):
    views.wait_for(f"{BAD_WRITES} == 0")
    send_during(used, frozen(*used.nodes[1:]), [used.caller(used.first).request("UpdateItem", ADD)] * 300)
    views.wait_for(f"{BAD_WRITES} > 0")
    assert re.search(r"works hot +100.0 %.*application at", used.command("top", "--by", "throttled").out)


def test_contention_is_no_failure_of_replication(used):
    def add(node):
        return send_in_turn(node, (used.caller(node).request("UpdateItem", ADD) for _ in range(20)))

    def failures():
        return {"logged": sum(times_logged(node, "replication failed") for node in used.nodes),
                "counted": used.total("hedgehog_replication_send_total", result="failure")}

    # A busy machine may stall a node while the members open their connections. Such failures are true ones.
    for _ in range(5):
        used.settle()
        before = failures()
        with ThreadPoolExecutor(51) as pool:
            statuses = set().union(*pool.map(add, used.nodes * 17))
        if (statuses, failures()) == ({200}, before):
            break
    assert statuses == {200}
    assert failures() == before


def test_slow_transaction_burns_its_budget(used, views):
    body = {"TransactItems": [update("works", "a", 1), update("works", "b", -1)]}
    send_during(used, frozen(*used.nodes[1:]), [used.caller(used.first).request("TransactWriteItems", body)])
    views.wait_for('job_slo:hedgehog_budget_burn:rate5m{slo="transaction-latency"} > 1')


def test_size_with_indexes_outlasts_a_restart(used, views):
    put_all(used.first, "shop", {f"k{number}": {"a": os.urandom(100).hex()} for number in range(1000)})
    for number in range(5):
        build_index(used.nodes, "shop", f"by-{number}", ["/a"])
    query = 'min(hedgehog_storage_index_bytes{table="shop"} / hedgehog_storage_bytes) > 2 < 8'
    views.wait_for(query)
    used.nodes[1].terminate()
    try:
        views.wait_for("sum(up) == 2")
    finally:
        used.nodes[1].start_and_wait()
        used.settle()
    views.wait_for("sum(up) == 3")
    views.wait_for(query)


def test_stopped_reader_shows_as_lag(used, views):
    token = poll(used.first, "fed", since=make_feed(used.nodes, "fed"))["next"]
    put_all(used.first, "fed", {"a": {}})
    views.wait_for("max(hedgehog_feed_lag_seconds) > 3")
    poll(used.nodes[1], "fed", since=token)
    views.wait_for("min(hedgehog_feed_lag_seconds) == 0")


def test_removed_node_refuses_service_discovery(used, request):
    removed = used.processes.node(1)
    request.addfinalizer(removed.end)
    removed.start()
    removed.wait_for_readiness_text("has left", "the replaced node runs again")
    assert removed.ask("GET", "/sd/prometheus").status == 503


def test_without_quorum_bad_writes_and_late_expiry_show(fresh_cluster, prometheus):
    cluster = start_used(fresh_cluster)
    watch(cluster, prometheus)
    prometheus.wait_for(f"{BAD_WRITES} == 0")
    first, *others = cluster.nodes
    cluster.set_ttl("works", True)
    cluster.call("PutItem", "works", Item=item(id="due", due=int(time.time()) + 10))
    wait_until(lambda: table_counts(first, "works")[first.node_id] == 1, "the survivor holds the item")
    for node in others:
        node.kill()
    increment = first.request("POST", "/api/v1/tables/shop/items/k1/increment", b'{"pointer":"/n"}')
    send_in_turn(first, [increment, cluster.caller(first).request("UpdateItem", ADD)] * 500)
    prometheus.wait_for(f"{BAD_WRITES} * 300 > 900")
    prometheus.wait_for("hedgehog_expiry_lag_seconds > 3 < 3600")
