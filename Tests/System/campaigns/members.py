"""Adds, removes and replaces members of a running cluster under load, and kills some of them.

A single node grows to three, whose N is lowered to 2 and raised to 3 again. In each round a node is added, and another
one is killed with kill -9 while it joins and started again. Then a member is removed, one is killed for good and
removed, and one is killed for good and replaced by a new node. A running member is replaced, a change is cancelled
while the new node copies, and the member that proposes is killed during a change. In the end the cluster shrinks to one
node. Clients use the members that stay and are not killed. The test fails if
  - the strong operations of a key are not linearizable, or an acknowledged one is lost (check-history decides);
  - 0.1 % or more of the clients' requests fail, once the second node has joined (`make bench-waits` times that);
  - a change takes longer than 60 s;
  - a node that was removed still serves clients, or replicas differ 60 s after the last round;
  - a node with another number of partitions is added.
"""

import os
import time

from faults.network import Host
from harness.checks import wait_until
from harness.cluster import Cluster
from harness.convergence import Convergence
from harness.error_rates import ERROR_LIMIT
from harness.history_checker import expect_linearizable
from harness.member_changes import (CHANGE_SECONDS, POLL_SECONDS, ask_until, begin_adding, begin_removing,
                                    cancel_change, set_replication, wait_for_membership)
from harness.node import Node
from harness.node_queries import ask_json
from workloads.mixed_workload import TABLE, Client, History, keys_of, read_all_keys

NODES = 3
CLIENTS = 8
EQUAL_SECONDS = 60
LOAD_SECONDS = 2
REQUESTS_PER_SETTING = 300
# A node with these flags copies one item per second, so that its change lasts until the test ends it.
SLOW_COPY = ["--copy-rate", "1KiB"]


class MemberTest:
    def __init__(self, test):
        self.test = test
        self.checks = test.checks
        self.cluster = Cluster(test.folder, count=1, flags=["--log-format", "text", "--access-log", "errors"])
        test.at_end(self._end)
        self.left = []
        self.started = 1
        self.history = History(os.path.join(test.folder, "history.jsonl"))
        self.clients = []
        self.started_clients = 0
        self.generation = 0
        # The number of requests that had ended when the cluster had two members.
        self.early_requests = 0

    def _end(self):
        self.cluster.end()
        for node in self.left:
            if node.process.poll() is None:
                node.kill()

    def run(self):
        self.cluster.start_all()
        self.cluster.make_table(TABLE)
        try:
            self._grow()
            self._change_replication()
            for number in range(1, self.test.values.rounds + 1):
                self._round(number)
                self._interrupted_round(number)
            self._use()
            keys = {request.key for request in self.history.requests}
            Convergence(self.cluster, TABLE, keys).expect(self.checks, EQUAL_SECONDS, "the last round")
            read_all_keys(self.cluster, self.history, self.generation)
            self._shrink()
        finally:
            self._use()
        read_all_keys(self.cluster, self.history, self.generation)
        self._expect_answers()
        self.history.close()
        expect_linearizable(self.checks, self.history)

    def _use(self, *numbers):
        """Ends the running clients, and starts new ones that use the members with these numbers, if there are any."""
        for client in self.clients:
            client.stop()
        for client in self.clients:
            client.join()
        self.clients = []
        for index in range(CLIENTS if numbers else 0):
            number = numbers[index % len(numbers)]
            client = Client(self.started_clients, number, self.cluster.node(number), self.history,
                            str(self.test.values.seed))
            self.started_clients += 1
            client.keys = keys_of(self.generation)
            self.clients.append(client)
            client.start()

    def _grow(self):
        self._use(1)
        time.sleep(LOAD_SECONDS)
        self._expect_refusal()
        seconds = self._add(dies=False)
        self.early_requests = len(self.history.requests)
        seconds += sum(self._add(dies=False) for _ in range(NODES - 2))
        self.test.say(f"  one member became {NODES} in {seconds:.1f} s")

    def _change_replication(self):
        """Lowers N and R, and raises them again. The clients make some requests with each setting."""
        began = time.monotonic()
        for replicas, read, write in [(2, 1, 2), (NODES, 2, 2)]:
            set_replication(self._asked, self.cluster.nodes, replicas, read, write)
            enough = len(self.history.requests) + REQUESTS_PER_SETTING
            wait_until(lambda: len(self.history.requests) >= enough, f"clients make requests with N = {replicas}")
        self.test.say(f"  N became 2 and {NODES} again in {time.monotonic() - began:.1f} s")

    def _shrink(self):
        self._use(1)
        seconds = sum(self._remove(self.cluster.nodes[-1]) for _ in range(NODES - 1))
        time.sleep(LOAD_SECONDS)
        self.test.say(f"  {NODES} members became one in {seconds:.1f} s")

    def _expect_refusal(self):
        node = self._start_node(["--partitions", "8"])
        answer = ask_until(self._asked, lambda answer: b"not been in touch" not in answer.body, "POST", "nodes",
                           {"node": node.node_id})
        self.checks.expect(answer.status == 409 and b"--partitions is 8" in answer.body,
                           f"a node with other partitions is refused ({answer.status} {answer.json().get('error')})")
        node.kill()

    def _round(self, number):
        self.generation = number
        self._use(1, 2)
        time.sleep(LOAD_SECONDS)
        joined = self._add(dies=False)
        killed = self._add(dies=True)
        removed = self._remove(self.cluster.nodes[2])
        failed = self._remove(self.cluster.nodes[2], has_failed=True)
        dead = self.cluster.nodes[2]
        dead.kill()
        replaced = self._add(dies=False, replaced=dead)
        self.cluster.nodes.remove(dead)
        self.test.say(f"  round {number}: a member was added in {joined:.1f} s, one that was killed meanwhile in "
                      f"{killed:.1f} s; one was removed in {removed:.1f} s, a dead one in {failed:.1f} s, and a dead "
                      f"one was replaced in {replaced:.1f} s")

    def _interrupted_round(self, number):
        live = self.cluster.nodes[2]
        replaced = self._add(dies=False, replaced=live)
        self.cluster.nodes.remove(live)
        self._expect_gone(live)
        cancelled = self._cancel()
        self._use(2, 3)
        resumed = self._add_while_proposer_dies()
        self._remove(self.cluster.nodes[-1])
        self.test.say(f"  round {number}: a running member was replaced in {replaced:.1f} s, a change was cancelled in "
                      f"{cancelled:.1f} s, and one whose proposer was killed took {resumed:.1f} s")

    def _start_node(self, flags=()):
        """Starts a node that waits to join the cluster."""
        self.started += 1
        node = Node(os.path.join(self.test.folder, f"node-{self.started}"), node_id=f"node-{self.started}",
                    address=Host(self.started).address, command_prefix=[],
                    flags=["--log-format", "text", "--access-log", "errors", "--bootstrap-expect", "0",
                           "--seed-nodes", self.cluster.node(1).host_port, *flags])
        node.start()
        self.left.append(node)  # until it is a member, so that it ends with the test
        return node

    def _finish_adding(self, node):
        self._wait_for_members(node, True)
        self.left.remove(node)
        self.cluster.nodes.append(node)
        node.wait_until_ready()

    def _add(self, dies, replaced=None):
        """Returns after how many seconds the new node was a member. If `dies`, it is killed while it joins. If there is
        a member `replaced`, the new node takes its place."""
        node = self._start_node()
        began = time.monotonic()
        begin_adding(self._asked, node, replaced)
        if dies:
            node.kill()
            time.sleep(LOAD_SECONDS)
            node.start()
        self._finish_adding(node)
        return time.monotonic() - began

    def _begin_slow_copy(self):
        """Adds a node that copies slowly, and returns it when it has copied its first items."""
        def is_copying():
            change = ask_json(self.cluster.node(2), "/api/v1/cluster/status")["change"]
            return change and any(copy["copied_items"] for copy in change["copying"] if copy["node"] == node.node_id)

        node = self._start_node(SLOW_COPY)
        begin_adding(self._asked, node)
        wait_until(is_copying, f"{node.node_id} copies items")
        return node

    def _cancel(self):
        """Cancels a change while the new node copies. Returns after how many seconds the change was undone."""
        node = self._begin_slow_copy()
        began = time.monotonic()
        cancel_change(self._asked)
        self._wait_for_members(node, False)
        self._expect_gone(node)
        return time.monotonic() - began

    def _add_while_proposer_dies(self):
        """Kills the first member, which proposes, while a new node copies. Returns how many seconds the change took."""
        began = time.monotonic()
        node = self._begin_slow_copy()
        self.cluster.kill(1)
        time.sleep(LOAD_SECONDS)
        self.cluster.node(1).start_and_wait()
        wait_until(lambda: not unsettled_members(self.cluster), "all members see each other alive")
        node.kill()
        node.flags = [flag for flag in node.flags if flag not in SLOW_COPY]
        node.start()
        self._finish_adding(node)
        return time.monotonic() - began

    def _remove(self, node, has_failed=False):
        """Returns after how many seconds the node was no member any more. If `has_failed`, it is killed before."""
        if has_failed:
            node.kill()
        began = time.monotonic()
        begin_removing(self._asked, node)
        self._wait_for_members(node, False)
        seconds = time.monotonic() - began
        self.cluster.nodes.remove(node)
        if not has_failed:
            self._expect_gone(node)
        return seconds

    def _expect_gone(self, node):
        """Checks that a node that is no member any more refuses clients, and ends it."""
        self.left.append(node)
        deadline = time.monotonic() + CHANGE_SECONDS
        while (status := node.ask("GET", "/api/v1/tables").status) != 503 and time.monotonic() < deadline:
            time.sleep(POLL_SECONDS)
        self.checks.expect(status == 503, f"{node.node_id} serves no clients after it was removed ({status})")
        node.kill()

    @property
    def _asked(self):
        """The member to which requests for changes go: one that does not propose, if there is one."""
        return self.cluster.nodes[:2][-1]

    def _wait_for_members(self, node, is_member):
        """Waits until the nodes that clients use know that no change is under way, and that `node` is a member or not.
        If one of them still had the former members, the next fault could leave it without a quorum."""
        wait_for_membership([member for member in self.cluster.nodes[:2] if member is not node], node, is_member)

    def _expect_answers(self):
        requests = self.history.requests[self.early_requests:]
        failed = [request for request in requests if not request.is_served]
        share = len(failed) / max(1, len(requests))
        examples = [(request.op, request.consistency, request.status, request.outcome) for request in failed[:5]]
        self.checks.expect(share < ERROR_LIMIT, f"{len(failed)} of {len(requests)} requests failed while "
                           f"the members changed (limit {ERROR_LIMIT:.1%}) {examples or ''}")


def unsettled_members(cluster):
    """Returns the members that one of the members does not see alive."""
    return [member["id"] for node in cluster.nodes for member in ask_json(node, "/api/v1/cluster/nodes")["nodes"]
            if member["state"] != "alive"]


def run(test):
    MemberTest(test).run()
