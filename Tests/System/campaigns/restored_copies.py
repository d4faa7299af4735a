"""Copies the data directories of three nodes one after another, each while its node is stopped, and restores them all.

It tries orders of copying and of starting, with and without writes between the copies, and with and without
`hedgehogdb adopt-backup`, and prints one line for each. The test fails if
  - copies that differ in nothing do not serve again by themselves;
  - copies that differ do, or no node names the command that helps in /readyz;
  - after the command the nodes do not bootstrap a new cluster, or an item is missing that was put before the copies;
  - a node asks for another --node-id, or sees another node that runs as dead.
"""

import itertools
import os
import shutil
import subprocess
import time

from harness.bulk_requests import perform
from harness.cluster import Cluster
from harness.node import NodeFailure
from harness.node_queries import ask_json, item_target

TABLE = "kept"
ITEMS = 50
# The time limit for a restored cluster to become ready. It usually takes about 2 s, but longer on a busy machine.
READY_SECONDS = 60
COMMAND = "hedgehogdb adopt-backup"
FLAGS = ["--log-format", "text", "--access-log", "errors", "--heartbeat-interval-ms", "200",
         "--failure-timeout-ms", "1500", "--operation-timeout-ms", "1000", "--replica-timeout-ms", "500"]


class RestoredCopies:
    def __init__(self, test):
        self.test = test
        self.checks = test.checks
        self.clusters = 0

    def run(self):
        orders = list(itertools.permutations((1, 2, 3)))
        self.test.say("  copied   started  writes   command        outcome")
        for index in range(self.test.values.orders):
            copied = orders[index % len(orders)]
            started = orders[(5 * index + 3) % len(orders)]
            for writes in (False, True):
                self._try(copied, started, writes)

    def _try(self, copied, started, writes):
        self.clusters += 1
        cluster = Cluster(os.path.join(self.test.folder, f"cluster-{self.clusters}"), flags=FLAGS)
        self.test.at_end(cluster.end)
        cluster.start_all()
        cluster.make_table(TABLE)
        self._put(cluster, "before", ITEMS)
        for number in copied:
            cluster.terminate(number)
            shutil.copytree(cluster.node(number).store, self._copy(cluster, number))
            cluster.node(number).start_and_wait()
            if writes:
                self._put(cluster, f"after-{number}", 10)
        for adopts in (False, True):
            self._restore(cluster, started, adopts)
            outcome = self._outcome(cluster, differs=writes and not adopts)
            self.test.say(f"  {self._text(copied)}    {self._text(started)}    {'between' if writes else 'none':8} "
                          f"{'adopt-backup' if adopts else '-':14} {outcome}")
            self._expect_no_false_problem(cluster)
        cluster.end()

    @staticmethod
    def _text(order):
        return " ".join(map(str, order))

    @staticmethod
    def _copy(cluster, number):
        return cluster.node(number).store + "-copy"

    def _put(self, cluster, prefix, count):
        statuses, refusals = self._request(cluster, [
            ("PUT", item_target(TABLE, f"{prefix}-{number}", "strong"), b'{"n":%d}' % number)
            for number in range(count)])
        if statuses != {200: count}:
            raise NodeFailure(f"{count} puts were answered {statuses} {refusals}")

    @staticmethod
    def _request(cluster, requests):
        """Sends the requests, and all of them again while nodes answer 503: on a busy machine, operations time out."""
        began = time.monotonic()
        while True:
            statuses, refusals = perform(cluster.nodes, requests)
            if 503 not in statuses or time.monotonic() > began + READY_SECONDS:
                return statuses, refusals

    def _restore(self, cluster, started, adopts):
        cluster.end()
        for number in started:
            node = cluster.node(number)
            shutil.rmtree(node.store)
            shutil.copytree(self._copy(cluster, number), node.store)
            os.truncate(node.log_path, 0)
            if adopts:
                subprocess.run([node.binary, "adopt-backup", "--data-dir", node.store], check=True,
                               stdout=subprocess.DEVNULL)
        for number in started:
            cluster.node(number).start()
            time.sleep(0.3)

    def _outcome(self, cluster, differs):
        """Waits for the expected state of the restored nodes, checks it, and returns it in words."""
        began = time.monotonic()
        while time.monotonic() < began + READY_SECONDS:
            problems = [node.readiness() for node in cluster.nodes]
            if differs and sum(COMMAND in problem for problem in problems) == 2:
                break
            if not any(problems):
                break
            time.sleep(0.05)
        seconds = f"after {time.monotonic() - began:.1f} s"
        if differs:
            self.checks.expect(sum(COMMAND in problem for problem in problems) == 2,
                               f"two nodes do not vote and name `{COMMAND}` {seconds}")
            return f"the way out is named {seconds}"
        if not self.checks.expect(not any(problems), f"all nodes are ready {seconds} {[p for p in problems if p]}"):
            return "not ready"
        statuses, refusals = self._request(cluster, [
            ("GET", item_target(TABLE, f"before-{number}", "strong"), None) for number in range(ITEMS)])
        self.checks.expect(statuses == {200: ITEMS}, f"{ITEMS} items are there: {statuses} {refusals or ''}")
        return f"ready {seconds}, all items there"

    def _expect_no_false_problem(self, cluster):
        for node in cluster.nodes:
            began = time.monotonic()
            while (dead := self._dead(node)) and time.monotonic() < began + READY_SECONDS:
                time.sleep(0.05)
            self.checks.expect(not dead, f"{node.node_id} sees no running node as dead {dead or ''}")
            with open(node.log_path, encoding="utf-8") as log:
                asks = [line for line in log if "--node-id" in line and "refused" in line]
            self.checks.expect(not asks, f"{node.node_id} asks nobody for another --node-id {asks[:1] or ''}")

    @staticmethod
    def _dead(node):
        members = ask_json(node, "/api/v1/cluster/status")["nodes"]
        return [member["id"] for member in members if member["state"] == "dead"]


def run(test):
    RestoredCopies(test).run()
