"""The second part of the upgrade test: three nodes with a secret, tokens and TLS are upgraded under checked load.

One node is upgraded and taken back; then all are upgraded. No request to a ready node may fail. The first release has
only the secret, and cannot open a directory again.

If the new program has a higher feature level, the level must wait for the last node and then rise, and the old program
is refused from then on. If both have the same level, the old program must still work after the upgrade.
"""

import os
import subprocess
import threading
import time

from harness.certificates import require_access, write_secret
from harness.checks import wait_until
from harness.cluster import Cluster
from harness.history_checker import expect_linearizable
from harness.http_client import Unanswered
from harness.node import BINARY
from harness.node_queries import ask_json, table_counts
from harness.tables import build_index, call, expiry_of, queried_keys, wait_for_options_level
from workloads.mixed_workload import TABLE, Client, History, read_all_keys

LOAD_SECONDS = 3


def status(node):
    return ask_json(node, "/api/v1/cluster/status")


class Counter(threading.Thread):
    """Increments one item through one node."""

    def __init__(self, node, answers):
        super().__init__(daemon=True)
        self.node, self.answers, self.is_stopped = node, answers, threading.Event()

    def stop(self):
        self.is_stopped.set()

    def run(self):
        target = f"/api/v1/tables/counts/items/{self.node.node_id}/increment"
        while not self.is_stopped.wait(0.01):
            try:
                answer = self.node.ask("POST", target, b'{"pointer":"/n","by":1,"initial":0}')
                self.answers.append(None if answer.status == 200 else answer.body)
            except (OSError, Unanswered) as error:
                self.answers.append(repr(error))


class RollingUpgrade:
    def __init__(self, test, old, raises_level):
        self.old, self.checks, self.expect = old, test.checks, test.checks.expect
        self.raises_level = raises_level
        self.is_first = "--tls-mode" not in subprocess.run([old, "--help"], capture_output=True, text=True).stdout
        secret = write_secret(os.path.join(test.folder, "secret"), "a-secret-of-the-upgrade-test")
        self.cluster = Cluster(os.path.join(test.folder, "rolling"),
                               flags=["--access-log", "errors", "--cluster-secret-file", secret])
        test.at_end(self.cluster.end)
        if not self.is_first:
            require_access(self.cluster, test.folder)
        self.flags = {node: node.flags for node in self.cluster.nodes}
        self.history = History(os.path.join(test.folder, "history.jsonl"))
        self.clients, self.started, self.increments = {}, 0, []

    def use(self, node):
        number = self.cluster.nodes.index(node) + 1
        self.started += 3
        self.clients[node] = [Client(self.started + n, number, node, self.history, "up") for n in range(3)]
        self.clients[node] += [] if self.is_first else [Counter(node, self.increments)]
        for client in self.clients[node]:
            client.start()

    def leave(self, node):
        for client in self.clients.pop(node):
            client.stop()
            client.join()

    def switch(self, node, binary, *flags):
        self.leave(node)
        self.expect(node.terminate() == 0, f"{node.node_id} stops, to run {binary} {' '.join(flags)}")
        node.binary, node.flags = binary, [*self.flags[node], *flags]
        node.start_and_wait()
        self.use(node)
        time.sleep(LOAD_SECONDS)

    def upgrade(self):
        first, second, _ = nodes = self.cluster.nodes
        flags = ["--plain-cluster-secret", "on"] if self.is_first else []
        version, level = ask_json(first, "/")["version"], status(first).get("feature_level", 1)
        self.switch(first, BINARY, *flags)
        seen = status(first)
        self.expect([node["version"] for node in seen["nodes"]] == [ask_json(node, "/")["version"] for node in nodes],
                    "the status has all versions")
        obstacles = seen["feature_level_waits_for"]
        if self.raises_level:
            self.expect(f"node-2 runs version {version}" in obstacles, f"the level waits: {obstacles}")
        else:
            self.expect(obstacles == [], f"the level waits for nothing: {obstacles}")
        if not self.is_first:
            self.switch(first, self.old)
            for node in nodes:
                self.switch(node, BINARY, "--max-feature-level", str(level))
            self.switch(second, self.old)
            self.expect(status(first)["nodes"][1]["version"] == version, "the status shows that a node went back")
        for node in nodes:
            self.switch(node, BINARY, *flags)
        if self.raises_level:
            wait_until(lambda: all(status(node)["feature_level"] > level for node in nodes), "the feature level rises")
        else:
            self.switch(second, self.old)
            self.switch(second, BINARY)
            self.expect(all(status(node)["feature_level"] == level for node in nodes), f"the level stays at {level}")
        for node in nodes if flags else []:
            self.switch(node, BINARY)

    def use_index_and_expiry(self):
        first, second, third = nodes = self.cluster.nodes
        wait_for_options_level(nodes)
        build_index(nodes, "indexed", "by-n", ["/n"])
        for key, ttl in ("lasting", 3600), ("brief", 1):
            call(first, "PUT", f"indexed/items/{key}?consistency=strong&ttl={ttl}", {"n": 2})
        wait_until(lambda: "brief" not in queried_keys(second, "indexed", "by-n"), "an item expires")
        self.expect(queried_keys(third, "indexed", "by-n") == ["old", "lasting"]
                    and expiry_of(third, "indexed", "lasting"),
                    "an index of the upgraded cluster has an item of the old program, and one with a TTL")

    def start_old_program_on_empty_disk(self):
        node = self.cluster.node(3)
        node.kill()
        self.cluster.lose_disk(3)
        node.binary = self.old
        node.start()
        if self.raises_level:
            node.wait_for_readiness_text("upgrade it", "an old program on an empty disk is told to upgrade")
            return
        node.wait_until_ready()
        wait_until(lambda: table_counts(node, "indexed") == {"node-1": 2, "node-2": 2, "node-3": 2},
                   "an old program on an empty disk copies the items")
        self.expect(expiry_of(node, "indexed", "lasting"), "an old program on an empty disk recovers from the new ones")

    def run(self):
        nodes = self.cluster.nodes
        for node in nodes:
            node.binary = self.old
        self.cluster.start_all()
        self.cluster.make_table(TABLE)
        self.cluster.make_table("indexed")
        call(nodes[0], "PUT", "indexed/items/old?consistency=strong", {"n": 1})
        if not self.is_first:
            self.cluster.make_table("counts")
            self.cluster.wait_for_conditional_writes()
        for node in nodes:
            self.use(node)
        self.upgrade()
        for node in nodes:
            self.leave(node)
        read_all_keys(self.cluster, self.history, 0)
        failed = [request.line() for request in self.history.requests if not request.is_served]
        failed += self.history.unexpected + [answer for answer in self.increments if answer]
        total = len(self.history.requests) + len(self.increments)
        self.expect(not failed, f"{len(failed)} of {total} requests to ready nodes failed {failed[:3]}")
        if not self.is_first:
            counted = sum(ask_json(node, f"/api/v1/tables/counts/items/{node.node_id}?consistency=strong")["item"]["n"]
                          for node in nodes)
            self.expect(counted == len(self.increments), f"{len(self.increments)} increments add up to {counted}")
        self.history.close()
        expect_linearizable(self.checks, self.history)
        self.use_index_and_expiry()
        self.start_old_program_on_empty_disk()
