"""The second part of the upgrade test: nodes with a secret, tokens and TLS are upgraded under checked load.

One node is upgraded and taken back; then all are upgraded. No request to a ready node may fail. The first release has
only the secret, and cannot open a directory again.

If the new program has a higher feature level, the level must wait for the last node and then rise, and the old program
is refused from then on. If both have the same level, the old program must still work after the upgrade.

From version 0.5 on, each node also gets UpdateItem requests for shared counters, and the cursors of the old program
are continued when half of the nodes are upgraded, and when all are. A stream gets changes after each step.
"""

import itertools
import os
import re
import subprocess
import threading
import time
from pathlib import Path

from compatibility.released_cursors import ReleasedCursors
from compatibility.released_stream import ReleasedStream
from harness.certificates import require_access, write_secret
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import control
from harness.database import Database
from harness.dynamo import Credentials
from harness.dynamo_values import item, values
from harness.history_checker import expect_linearizable
from harness.http_client import Unanswered
from harness.node import BINARY
from harness.node_queries import ask_json, table_counts
from harness.tables import build_index, call, expiry_of, queried_keys, wait_for_options_level
from workloads.mixed_workload import TABLE, Client, History, read_all_keys

LOAD_SECONDS = 3
ZONES = "abc"
# With so many keys, a node is a replica of some counters and, in a larger cluster, only the coordinator of others.
COUNTERS = [f"counter-{number}" for number in range(12)]


def cluster_of(members, folder, flags):
    cluster = Cluster(folder, count=members, flags=flags)
    if members > len(ZONES):
        for node, zone in zip(cluster.nodes, itertools.cycle(ZONES)):
            node.flags += ["--zone", zone]
    return cluster


def version_of(binary):
    """Returns the major and the minor version; (0, 0) for a program that does not print them."""
    found = re.search(r"(\d+)\.(\d+)", subprocess.run([binary, "--version"], capture_output=True, text=True).stdout)
    return (int(found[1]), int(found[2])) if found else (0, 0)


def add_key(folder):
    """Appends a key of the DynamoDB API to the token file of `require_access`, and returns its credentials."""
    done = control(None, "token", "application", "admin", Path(folder, "application.env"), "--aws")
    require(done.code == 0, f"hedgehogctl makes a key {done.err}")
    tokens = Path(folder, "tokens")
    tokens.write_text(tokens.read_text() + done.out)
    return Credentials.read(Path(folder, "application.env"))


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


class Updater(threading.Thread):
    """Adds 1 to each of COUNTERS in turn, through one node. `results` gets each key with its new value, or an error."""

    def __init__(self, caller, results):
        super().__init__(daemon=True)
        self.caller = caller
        self.results = results
        self.is_stopped = threading.Event()

    def stop(self):
        self.is_stopped.set()

    def run(self):
        keys = itertools.cycle(COUNTERS)
        while not self.is_stopped.wait(0.02):
            key = next(keys)
            self.results.append((key, self.add(key)))

    def add(self, key):
        body = {"TableName": "updates", "Key": item(id=key), "UpdateExpression": "ADD n :one", **values(one=1),
                "ReturnValues": "UPDATED_NEW"}
        try:
            answer = self.caller.attempt("UpdateItem", body)
        except (OSError, Unanswered) as error:
            return repr(error)
        return int(answer.json()["Attributes"]["n"]["N"]) if answer.status == 200 else repr(answer.body)


class RollingUpgrade:
    def __init__(self, test, old, raises_level):
        self.old, self.checks, self.expect = old, test.checks, test.checks.expect
        self.raises_level = raises_level
        self.is_first = "--tls-mode" not in subprocess.run([old, "--help"], capture_output=True, text=True).stdout
        secret = write_secret(os.path.join(test.folder, "secret"), "a-secret-of-the-upgrade-test")
        self.cluster = cluster_of(test.values.members, os.path.join(test.folder, "rolling"),
                                  flags=["--access-log", "errors", "--cluster-secret-file", secret])
        test.at_end(self.cluster.end)
        if not self.is_first:
            require_access(self.cluster, test.folder)
        self.flags = {node: node.flags for node in self.cluster.nodes}
        self.history = History(os.path.join(test.folder, "history.jsonl"))
        self.clients, self.started, self.increments = {}, 0, []
        self.updates = []
        # The numbers of the clients whose node ran the old program.
        self.clients_of_old = set()
        # These are None if the old program is too early for them.
        self.database = None
        self.cursors = None
        self.stream = None
        if version_of(old) >= (0, 5):
            self.database = Database(self.cluster.nodes, add_key(test.folder))

    def use(self, node):
        number = self.cluster.nodes.index(node) + 1
        self.started += 3
        self.clients[node] = [Client(self.started + n, number, node, self.history, "up") for n in range(3)]
        if node.binary != BINARY:
            self.clients_of_old.update(range(self.started, self.started + 3))
        self.clients[node] += [] if self.is_first else [Counter(node, self.increments)]
        self.clients[node] += [Updater(self.database.caller(node), self.updates)] if self.database else []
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
        if self.stream:
            self.stream.write()

    def upgrade(self):
        first, second, *_ = nodes = self.cluster.nodes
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
                if self.cursors and node is nodes[len(nodes) // 2 - 1]:
                    self.cursors.expect_same_items("between old and new nodes")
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
        first, second, third, *_ = nodes = self.cluster.nodes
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
        wait_until(lambda: sum(table_counts(node, "indexed").values()) == 6, "both items have three replicas")
        counts = table_counts(node, "indexed")
        node.kill()
        self.cluster.lose_disk(3)
        node.binary = self.old
        node.start()
        if self.raises_level:
            node.wait_for_readiness_text("upgrade it", "an old program on an empty disk is told to upgrade")
            return
        node.wait_until_ready()
        wait_until(lambda: table_counts(node, "indexed") == counts, "an old program on an empty disk copies the items")
        self.expect(expiry_of(node, "indexed", "lasting"), "an old program on an empty disk recovers from the new ones")

    def is_excused(self, request):
        """Version 0.5.0 fails a hedged eventual read as soon as its last replica refuses, although the others have yet
        to answer. That happens at a busy coordinator that is no replica, while a member stops."""
        return (len(self.cluster.nodes) > 3 and request.client in self.clients_of_old
                and (request.op, request.consistency, request.status) == ("get", "eventual", 503))

    def expect_exact_counters(self):
        failed = [result for _, result in self.updates if isinstance(result, str)]
        self.expect(not failed, f"{len(failed)} of {len(self.updates)} UpdateItem requests failed {failed[:3]}")
        wrong = []
        for key in COUNTERS:
            returned = sorted(result for each, result in self.updates if each == key and isinstance(result, int))
            stored = self.database.get("updates", id=key)
            if returned != list(range(1, len(returned) + 1)) or stored != item(id=key, n=len(returned)):
                wrong.append(f"{len(returned)} updates, of which {len(set(returned))} differ, left {stored}")
        self.expect(not wrong, f"each UpdateItem counts once, and returns a value of its own {wrong[:3]}")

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
        if self.database:
            self.cursors = ReleasedCursors(self.database, self.expect)
            self.stream = ReleasedStream(self.database, self.expect)
            self.database.create("updates", id="S")
        for node in nodes:
            self.use(node)
        self.upgrade()
        if self.stream:
            self.stream.expect_whole(had_origins=version_of(self.old) >= (0, 6))
        for node in nodes:
            self.leave(node)
        read_all_keys(self.cluster, self.history, 0)
        failed = [request.line() for request in self.history.requests
                  if not request.is_served and not self.is_excused(request)]
        failed += self.history.unexpected + [answer for answer in self.increments if answer]
        total = len(self.history.requests) + len(self.increments)
        self.expect(not failed, f"{len(failed)} of {total} requests to ready nodes failed {failed[:3]}")
        if not self.is_first:
            counted = sum(ask_json(node, f"/api/v1/tables/counts/items/{node.node_id}?consistency=strong")["item"]["n"]
                          for node in nodes)
            self.expect(counted == len(self.increments), f"{len(self.increments)} increments add up to {counted}")
        if self.database:
            self.expect_exact_counters()
            self.cursors.expect_same_items("after the upgrade")
            self.cursors.expect_whole_feed()
        self.history.close()
        expect_linearizable(self.checks, self.history)
        self.use_index_and_expiry()
        self.start_old_program_on_empty_disk()
