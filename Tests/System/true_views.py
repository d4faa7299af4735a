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

import yaml
from faults.slow_parts import frozen
from harness.checks import wait_until
from harness.control import put_all
from harness.dynamo_cluster import item, values, where
from harness.feed import make_feed, poll
from harness.loaded_cluster import LoadedCluster
from harness.node import ROOT
from harness.prometheus_server import PrometheusServer
from harness.tables import attempt, build_index
from harness.transactions import update

ADD = {"TableName": "works", "Key": item(id="hot"), "UpdateExpression": "ADD n :one", **values(one=1)}
BAD_WRITES = 'job_slo:hedgehog_bad_requests:rate5m{slo="write-availability"}'


def start_prometheus(test, cluster):
    page = Path(ROOT, "docs/operations/monitoring.md").read_text()
    page = page.replace("/usr/share/hedgehogdb", f"{ROOT}/monitoring")
    page = page.replace("https://db-1.example.com:8081", cluster.url)
    config, dropping = map(yaml.safe_load, re.findall(r"```yaml\n(.*?)```", page, re.DOTALL))
    config["global"]["evaluation_interval"] = "2s"
    config["scrape_configs"][0] |= {"scrape_interval": "2s", **dropping}
    prometheus = PrometheusServer(f"{test.folder}/prometheus")
    shutil.copy(cluster.certificates.path("authority.pem"), prometheus.folder)
    shutil.copy(cluster.token[1], f"{prometheus.folder}/prometheus.token")
    test.at_end(prometheus.end)
    prometheus.start(yaml.safe_dump(config))
    prometheus.wait_for("sum(up) == 3")
    return prometheus


class Views:
    def __init__(self, test):
        self.expect, self.cluster = test.checks.expect, LoadedCluster(test, "used", is_used=True)
        self.first, *self.others = self.cluster.nodes
        self.prometheus = start_prometheus(test, self.cluster)
        self.cluster.create("works", id="S")

    def shows(self, query):
        value = self.prometheus.wait_for(query)
        print(f"  ok: {query}: {value:g}", flush=True)
        return value

    def runbook_links(self):
        alert = wait_until(lambda: self.prometheus.ask("alerts")["alerts"], "the watchdog fires")[0]
        self.expect(alert["annotations"]["runbook_url"].startswith("https://"), "an alert links to its runbook")

    def first_burst(self):
        caller = self.cluster.caller(self.first)
        for _ in range(50):
            caller.attempt("GetItem", {"TableName": "works"})
            caller.call("Query", TableName="works", **where("id = :a", a="a"))
        self.shows('increase(hedgehog_dynamodb_requests_total{result="ValidationException"}[5m]) >= 50')
        self.shows('job_slo:hedgehog_requests:rate5m{slo="query-latency"} > 0')

    def slow_transaction(self):
        actions = [update("works", "a", 1), update("works", "b", -1)]
        with contextlib.closing(self.first.connect(120)) as connection:
            with frozen(*self.others):
                connection.send(self.cluster.caller(self.first).request("TransactWriteItems",
                                                                        {"TransactItems": actions}))
                time.sleep(1)
            connection.receive()
        self.shows('job_slo:hedgehog_budget_burn:rate5m{slo="transaction-latency"} > 1')

    def contention_is_no_failure(self):
        def add(client):
            node, connection = client
            statuses = set()
            for _ in range(20):
                connection.send(self.cluster.caller(node).request("UpdateItem", ADD))
                statuses.add(connection.receive().status)
            return statuses

        def failures():
            return sum(Path(node.log_path).read_text().count("replication failed") for node in self.cluster.nodes)

        before = failures(), self.cluster.total("hedgehog_replication_send_total", result="failure")
        # On a busy machine, a handshake of TLS for each request keeps the members from connecting to each other.
        with contextlib.ExitStack() as stack, ThreadPoolExecutor(51) as pool:
            clients = [(node, stack.enter_context(contextlib.closing(node.connect(120))))
                       for node in self.cluster.nodes * 17]
            self.expect(set().union(*pool.map(add, clients)) == {200}, "all updates of the busy item succeed")
        fenced = self.cluster.total("hedgehog_replication_send_total", result="fenced")
        self.expect((failures(), self.cluster.total("hedgehog_replication_send_total", result="failure")) == before,
                    f"{fenced:.0f} writes met a later one at a replica, and none counts as failed replication")

    def size_with_indexes(self):
        put_all(self.first, "shop", {f"k{number}": {"a": os.urandom(100).hex()} for number in range(1000)})
        for number in range(5):
            build_index(self.cluster.nodes, "shop", f"by-{number}", ["/a"])
        query = 'min(hedgehog_storage_index_bytes{table="shop"} / hedgehog_storage_bytes) > 2 < 8'
        self.shows(query)
        self.others[0].terminate()
        self.shows("sum(up) == 2")
        self.others[0].start_and_wait()
        self.shows("sum(up) == 3")
        self.shows(query)
        self.cluster.settle()

    def stopped_reader(self):
        token = poll(self.first, "fed", since=make_feed(self.cluster.nodes, "fed"))["next"]
        put_all(self.first, "fed", {"a": {}})
        self.shows("max(hedgehog_feed_lag_seconds) > 3")
        poll(self.others[0], "fed", since=token)
        self.shows("min(hedgehog_feed_lag_seconds) == 0")

    def removed_node(self):
        removed = self.cluster.cluster.node(1)
        removed.start()
        wait_until(lambda: "has left" in removed.readiness(), "the replaced node runs again")
        self.expect(removed.ask("GET", "/sd/prometheus").status == 503, "it refuses service discovery")
        removed.end()

    def throttling(self):
        self.shows(f"{BAD_WRITES} == 0")
        text = self.cluster.caller(self.first).request("UpdateItem", ADD)
        with contextlib.ExitStack() as stack:
            connections = [stack.enter_context(contextlib.closing(self.first.connect(120))) for _ in range(300)]
            with frozen(*self.others):
                for connection in connections:
                    connection.send(text)
                time.sleep(1)
            for connection in connections:
                connection.receive()
        self.shows(f"{BAD_WRITES} > 0")
        listing = self.cluster.command("top", "--by", "throttled").out
        self.expect(re.search(r"works hot +100.0 %.*application at", listing), f"top names the key:\n{listing}")

    def without_quorum(self):
        self.cluster.set_ttl("works", True)
        self.cluster.call("PutItem", "works", Item=item(id="due", due=int(time.time()) + 10))
        for node in self.others:
            node.kill()
        for _ in range(500):
            attempt(self.first, "POST", "shop/items/k1/increment", {"pointer": "/n"})
            self.cluster.caller(self.first).attempt("UpdateItem", ADD)
        self.shows(f"{BAD_WRITES} * 300 > 900")
        self.shows("hedgehog_expiry_lag_seconds > 3 < 3600")


def run(test):
    views = Views(test)
    test.run_cases(views.runbook_links, views.first_burst, views.contention_is_no_failure, views.throttling,
                   views.slow_transaction, views.size_with_indexes, views.stopped_reader, views.removed_node,
                   views.without_quorum)
