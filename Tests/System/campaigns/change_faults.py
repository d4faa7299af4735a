"""Changes the members of a cluster under load, from three to five and back, and causes one fault during each change.

A change has three phases: it was just requested, partitions are being copied, and the copy is complete. In the first
six joins, the new node and the member that proposes are killed with kill -9 in each phase. All other changes meet a
random fault of the fault test, on a random node and in a random phase. Clients use the three members that stay.

The test fails for the same reasons as the fault test, and if
  - a change has not ended 60 s after its fault;
  - 60 s after a change, a table that nobody writes does not have exactly N copies of each item, because a copy is
    missing or a node has kept a partition that it gave away.
"""

import itertools
import random
import subprocess
import time
from collections import namedtuple

from campaigns.fault_test import NODES, FaultTest
from harness.bulk_requests import perform
from harness.checks import CheckFailed, require, wait_until
from harness.convergence import wait_until_settled
from harness.member_changes import CHANGE_SECONDS, POLL_SECONDS, wait_for_membership
from harness.node import CONTROL
from harness.node_queries import ask_json, count_of, item_target, metric

MOST_NODES = 5
REPLICAS = 3
STEADY_TABLE = "steady"
STEADY_ITEMS = 3000
# At this rate, copying takes some seconds, so that a fault can meet it.
SLOW_COPY = ["--copy-rate", "512KiB"]
PHASES = ("requested", "copying", "copied")
PROPOSER = 1

PlannedFault = namedtuple("PlannedFault", "kind number phase")


class ChangeFaults(FaultTest):
    def __init__(self, test):
        super().__init__(test, hosts=MOST_NODES, flags=SLOW_COPY)
        self.chance = random.Random(f"{test.values.seed}/changes")
        self.asked = self.cluster.node(2)
        self.kills = list(itertools.product(("new node", "proposer"), PHASES))

    def cause_faults(self):
        self.cluster.make_table(STEADY_TABLE)
        statuses, refusals = perform(self.cluster.nodes, (
            ("PUT", item_target(STEADY_TABLE, f"k{number}", "strong"), b"{}") for number in range(STEADY_ITEMS)))
        require(statuses == {200: STEADY_ITEMS}, f"{STEADY_ITEMS} items written: {statuses} {refusals or ''}")
        kinds = self.nemesis.kinds(4 * self.test.values.rounds)
        for _ in range(self.test.values.rounds):
            for change in (self._add, self._add, self._remove, self._remove):
                problem = wait_until_settled(self.cluster, CHANGE_SECONDS)
                require(not problem, f"{len(self.cluster.nodes)} members are in sync {problem}")
                change(kinds.pop())
                self._expect_copies()
                self.after_fault(len(self.nemesis.faults))

    def _add(self, kind):
        node = self.cluster.start_candidate(self.network.hosts[len(self.cluster.nodes)])
        fault = self._random_fault(kind)
        if self.kills:
            role, phase = self.kills.pop(0)
            fault = PlannedFault("kill -9", PROPOSER if role == "proposer" else len(self.cluster.nodes), phase)
        self._change(node, fault, joins=True)
        node.wait_until_ready()

    def _remove(self, kind):
        self._change(self.cluster.nodes[-1], self._random_fault(kind), joins=False)
        self.cluster.discard_last()

    def _random_fault(self, kind):
        return PlannedFault(kind, self.chance.choice(self.cluster.numbers), self.chance.choice(PHASES))

    def _change(self, node, fault, joins):
        self.test.say(f"  {node.node_id} {'joins' if joins else 'leaves'}; a fault follows in the phase {fault.phase}")
        self._request(node, joins)
        self._wait_for_phase(fault.phase, copier=node if joins else self.asked)
        # A node that joins or leaves may not become ready after its restart.
        self.nemesis.cause(fault.kind, fault.number, waits_until_ready=fault.number <= NODES)
        if fault == ("wipe", PROPOSER, "requested"):
            # At first, only the member that proposes has the request on its disk (docs/internals/membership.md).
            self._request(node, joins)
        wait_for_membership(self.cluster.nodes[:NODES], node, joins)

    def _request(self, node, joins):
        """Repeats the command of hedgehogctl until the change has begun. A new node may not be known yet."""
        arguments = ["add-node", node.node_id] if joins else ["remove-node", node.node_id, "--yes"]
        command = [CONTROL, *arguments, "--url", self.asked.url, "--cluster-secret-file", self.secret]
        deadline = time.monotonic() + CHANGE_SECONDS
        while (done := subprocess.run(command, capture_output=True, text=True, check=False)).returncode != 0:
            if self._has_begun(node, joins):
                return
            if time.monotonic() > deadline:
                raise CheckFailed(f"hedgehogctl {' '.join(arguments)}: {done.stderr}")
            time.sleep(POLL_SECONDS)

    def _has_begun(self, node, joins):
        status = ask_json(self.asked, "/api/v1/cluster/status")
        return status["change"] is not None or joins == any(member["id"] == node.node_id for member in status["nodes"])

    def _wait_for_phase(self, phase, copier):
        """Waits until the node `copier` has reached a phase of the change."""
        if phase == "requested":
            return
        wait_until(lambda: metric(copier, "hedgehog_change_items", state="copied"), f"{copier.node_id} copies items")
        if phase == "copied":
            wait_until(lambda: not metric(copier, "hedgehog_change_under_way", phase="copying"),
                       f"{copier.node_id} has copied its partitions")

    def _expect_copies(self):
        began = time.monotonic()
        wait_until(lambda: self._copies() == REPLICAS * STEADY_ITEMS and all(
            count_of(node, STEADY_TABLE) == (STEADY_ITEMS, True) for node in self.cluster.nodes),
            f"each item has {REPLICAS} copies, and all counts are exact", CHANGE_SECONDS)
        self.test.say(f"  each item has {REPLICAS} copies on {len(self.cluster.nodes)} members after "
                      f"{time.monotonic() - began:.1f} s")

    def _copies(self):
        return sum(metric(node, "hedgehog_storage_items", table=STEADY_TABLE) for node in self.cluster.nodes)


def run(test):
    ChangeFaults(test).run()
