"""Members fail at bad moments, one after the other in one cluster with a secret and tokens.

A single node grows to three, and the feature level rises. A member dies just after it has returned with an empty disk.
Writes wait at a frozen node. The founder starts on an empty disk. A member dies during a join, and then two at once.
Changes with --wait are requested before all members are ready for them.
"""

import hashlib
import os
import socket
import subprocess
import time

from faults.network import Host
from harness.certificates import write_secret
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import control, delete_all, exported, put_all
from harness.http_client import Access, request
from harness.node import CONTROL
from harness.node_queries import ask_json, item_target, metric

QUICK = ["--heartbeat-interval-ms", "200", "--failure-timeout-ms", "1500", "--partitions", "16"]
HELD = ["--max-feature-level", "1"]
TOKEN = "0123456789abcdef" * 4


def status(node):
    return ask_json(node, "/api/v1/cluster/status")


def state(node, seen_by):
    return next(member["state"] for member in status(seen_by)["nodes"] if member["id"] == node.node_id)


class BadMoments:
    def __init__(self, test):
        self.expect = test.checks.expect
        self.secret, self.other_secret, self.token, tokens = (
            write_secret(os.path.join(test.folder, name), text) for name, text in [
                ("secret", "the-secret"), ("other", "another-secret"), ("token", TOKEN),
                ("tokens", f"test admin {hashlib.sha256(TOKEN.encode()).hexdigest()}")])
        Access.fields = (f"Authorization: Bearer {TOKEN}",)
        self.cluster = Cluster(test.folder, count=1, flags=[
            *QUICK, "--cluster-secret-file", self.secret, "--auth-token-file", tokens])
        test.at_end(self.cluster.end)
        self.items = {f"k{number}": {"n": number} for number in range(300)}

    def control(self, node, *arguments):
        return control(node, *arguments, "--token-file", self.token)

    def candidate(self, number, *flags):
        self.cluster.flags, usual = [*self.cluster.flags, *flags], self.cluster.flags
        node = self.cluster.start_candidate(Host(number))
        self.cluster.flags = usual
        wait_until(lambda: "waiting to be added" in node.readiness(), f"{node.node_id} reaches the cluster")
        return node

    def wipe(self, node):
        node.end()
        self.cluster.lose_disk(self.cluster.nodes.index(node) + 1)

    def expect_items(self, *nodes):
        for node in nodes:
            node.wait_until_ready(300)
        wait_until(lambda: all(state(node, other) == "alive" for node in nodes for other in nodes), "all are alive")
        self.expect(all(exported(node, "t") == self.items for node in nodes), "all nodes serve all items")

    def grow(self):
        first = self.cluster.node(1)
        first.flags += HELD
        self.cluster.start_all()
        for table in "t", "edits":
            self.cluster.make_table(table)
        put_all(first, "t", {**self.items, "gone": {}})
        delete_all(first, "t", ["gone"])
        self.candidate(2)
        self.candidate(3)
        done = self.control(first, "add-node", "node-2", "nod-3")
        self.expect(done.code == 1 and status(first)["epoch"] == 1, f"a misspelled name adds no node: {done}")
        done = self.control(first, "add-node", "node-2", "node-3", "--wait")
        require(done.code == 0 and status(first)["replication_n"] == 3, f"one command adds two nodes: {done}")

    def raise_level(self, first, second, third):
        done = self.control(second, "cluster-status")
        self.expect("level 1, because node-1 has --max-feature-level 1" in done.out, "a setting holds the level back")
        version = ask_json(first, "/")["version"]
        self.expect(self.control(third, "cluster-nodes").out.count(f" {version}") == 3, "each member shows its version")
        first.terminate()
        del first.flags[-len(HELD):]
        first.start_and_wait()
        wait_until(lambda: all(metric(node, "hedgehog_cluster_feature_level") > 1 for node in (first, second, third)),
                   "the level rises")
        self.wipe(third)
        third.start()
        wait_until(lambda: '"cluster":{"ok":true' in third.readiness(), "the empty disk is accepted")
        third.kill()
        first.kill()
        first.start_and_wait()
        for node in first, second:
            answer = node.ask("POST", "/api/v1/tables/edits/items/n/increment", b'{"pointer":"/n","by":1,"initial":0}')
            self.expect(answer.status == 200, f"a dead member with an empty disk stops no edit: {answer.body}")
        third.start()
        self.expect_items(first, second, third)

    def freeze(self, frozen, other):
        old, batch = b'{"v":"old"}', b'{"operations":[{"op":"put","key":"batch","item":{}}]}'
        writes = {
            "plain": request("PUT", "/api/v1/tables/edits/items/plain", old),
            "strong": request("PUT", item_target("edits", "strong", "strong"), old),
            "large": request("PUT", "/api/v1/tables/edits/items/large", b'{"v":"%s"}' % (b"x" * 300_000)),
            "delete": request("DELETE", "/api/v1/tables/edits/items/delete"),
            "patch": request("PATCH", "/api/v1/tables/edits/items/patch", old),
            "batch": request("POST", "/api/v1/tables/edits/batch", batch),
            "import": request("POST", "/api/v1/tables/edits/import", b'{"key":"import","item":{}}\n'),
        }
        frozen.pause()
        for write in writes.values():
            connection = frozen.connect()
            connection.send(write)
            connection.close()
        patient, half = frozen.connect(), frozen.connect()
        for connection in patient, half:
            connection.send(request("PUT", "/api/v1/tables/edits/items/other", old))
        half.socket.shutdown(socket.SHUT_WR)
        put_all(other, "edits", dict.fromkeys(writes, {"v": "new"}))
        time.sleep(1.2)
        frozen.resume()
        self.expect(patient.receive().status == 200, "the write of a client that still waits is served")
        self.expect(half.receive().json().get("outcome") == "not_applied", "that of one that has closed is not applied")
        wait_until(lambda: metric(frozen, "hedgehog_requests_shed_total", reason="late") == len(writes) + 1,
                   "all late writes are refused and counted")
        items = exported(frozen, "edits")
        self.expect(all(items.get(key) == {"v": "new"} for key in writes), "no late write undoes a newer one")

    def found_again(self, first, second, third):
        usual = first.flags
        self.wipe(first)
        first.flags = [self.other_secret if flag == self.secret else flag for flag in usual]
        first.start_and_wait()
        first.ask("POST", "/api/v1/tables", b'{"name":"own"}')
        put_all(first, "own", {"k": {}})
        wait_until(lambda: state(first, second) == "dead", "the members do not reach the founder")
        self.expect(first.is_ready(), "messages with another secret do not stop the founder")
        done = self.control(second, "ready", "--all")
        self.expect(done.code == 1 and "belongs to cluster" in done.out, f"ready --all finds two clusters: {done}")
        strange = first.flags
        for first.flags in usual, strange:
            first.terminate()
            first.start()
            wait_until(lambda: "--bootstrap-expect 0 --seed-nodes" in first.readiness(), "the founder stops serving")
            self.expect(first.ask("PUT", "/api/v1/tables/own/items/x", b"{}").status == 503, "it refuses writes")
            self.expect(self.control(first, "ready", "--all").code == 1, "ready --all fails on it")
        first.terminate()
        require(os.spawnl(os.P_WAIT, first.binary, first.binary, "adopt-backup", "--data-dir", first.store) == 0,
                "its directory is adopted")
        first.flags = usual
        first.start_and_wait()
        wait_until(lambda: first.has_logged("node-2 belongs to") or first.has_logged("node-3 belongs to"),
                   "the members address it again")
        self.expect(exported(first, "own") == {"k": {}}, "it has kept its item, and serves it")
        self.wipe(first)
        first.flags = [*usual, "--bootstrap-expect", "0", "--seed-nodes", second.host_port]
        first.start()
        self.expect_items(first, second, third)

    def die_during_join(self, first, second, third):
        new = self.candidate(4, "--copy-rate", "1KiB")
        require(self.control(second, "add-node", "node-4").code == 0, "a join begins")
        require(self.control(second, "pause-change").code == 0, "it is paused")
        first.kill()
        wait_until(lambda: all(state(first, node) == "dead" for node in (second, third)), "the proposer is dead")
        done = self.control(second, "remove-node", "node-1", "--plan")
        self.expect("add-node node-4 --replace node-1" in done.out, "the plan of its removal names the better way")
        done = self.control(third, "add-node", "node-4", "--replace", "node-1", "--yes")
        require(done.code == 0, f"the newcomer takes its place: {done}")
        self.control(third, "set-copy-rate", "0")
        wait_until(lambda: not any(status(node)["change"] for node in (second, third, new)), "the change ends")
        self.expect(status(new)["replication_n"] == status(new)["total_nodes"] == 3, "three members have N = 3")
        self.expect_items(second, third, new)

    def lose_two(self, *nodes):
        *lost, survivor = nodes
        for node in lost:
            self.wipe(node)
        wait_until(lambda: all(state(node, survivor) == "dead" for node in lost), "two members are dead")
        commands = [["remove-node", node.node_id] for node in lost] + [["set-replication", 1], ["add-node", "node-9"]]
        for command in commands:
            done = self.control(survivor, *command, "--yes")
            self.expect(done.code == 1 and "same --node-id and empty" in done.err, f"{command} names the way: {done}")
        for node in lost:
            node.flags += ["--seed-nodes", survivor.host_port]
            node.start()
        wait_until(lambda: all(state(node, survivor) != "dead" for node in lost), "both empty nodes run")
        wait_until(lambda: "on one of them only" in lost[0].readiness(), "an empty node names the next step")
        require(self.control(lost[0], "accept-data-loss", lost[0].node_id, "--yes").code == 0, "the loss is accepted")
        wait_until(lambda: all(exported(node, "t") == self.items for node in nodes), "the survivor's items are served")
        self.expect_items(*nodes)

    def ask_early(self, node, arguments, reason, mend=lambda: None):
        """Runs a command with --wait, and calls `mend` when it has been refused for `reason`."""
        command = [CONTROL, *arguments, "--yes", "--wait", "--token-file", self.token, "--url", node.url]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            refusal = next((line for line in process.stdout if reason in line), "")
            mend()
            rest = process.stdout.read()
        require("waiting up to" in refusal and process.returncode == 0, f"{arguments[0]} waits: {refusal + rest!r}")

    def change_early(self, first, second, third):
        new = self.candidate(5, "--seed-nodes", first.host_port)
        third.terminate()
        # This member declares another one dead after 20 s, and the others do after 3 s.
        third.flags = [*third.flags, "--failure-timeout-ms", "10000"]
        self.ask_early(first, ["add-node", new.node_id], f"{third.node_id}: ", third.start)
        self.expect_items(first, second, third, new)
        new.kill()
        wait_until(lambda: all(state(new, node) == "dead" for node in (first, second)), "two members miss the new one")
        self.ask_early(first, ["remove-node", new.node_id], "has answered it recently")
        self.expect_items(first, second, third)


def run(test):
    moments = BadMoments(test)
    nodes = moments.cluster.nodes
    moments.grow()
    moments.raise_level(*nodes)
    moments.freeze(*nodes[:2])
    moments.found_again(*nodes)
    moments.die_during_join(*nodes)
    moments.lose_two(*nodes[1:])
    moments.change_early(*nodes[1:])
