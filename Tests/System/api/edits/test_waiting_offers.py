"""A coordinator fails with the only fence of its offer, while that offer waits at one replica. The third replica never
gets it. No increment may be lost or count twice."""

import contextlib
import time
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from api.edits.counters import NATIVE, Counter
from api.edits.offers import begun_increment
from faults.sick_machines import disk_fault, prepare_disk
from faults.slow_parts import frozen
from harness.checks import wait_until
from harness.member_changes import begin_removing, wait_for_membership
from harness.node_queries import ask_json, metric, unequal_keys
from harness.tables import attempt

FLAGS = ["--operation-timeout-ms", "3000", "--replica-timeout-ms", "2000", "--anti-entropy-interval-ms", "1000"]
# Recoveries and changes of the members first wait for both timeouts. The offer waits longer.
WAIT_SECONDS = 7
TABLE = "counts"


class Scene:
    """`unanswered` has the identities of increments without a success."""

    def __init__(self, fresh_cluster: Any, count: int, fault: str) -> None:
        self.cluster = fresh_cluster(count=count, flags=FLAGS, prepare=prepare_disk)
        self.fault = fault
        self.unanswered: list[str] = []
        first = self.cluster.first
        wait_until(lambda: attempt(first, "POST", "", {"name": TABLE}).status in (201, 409), "the table is created")
        # Among five members, the first one proposes the removal, so it must stay healthy.
        key = next(key for key in map(str, range(1000)) if count == 3 or first not in self.replicas(key))
        self.third, self.holder, self.coordinator = self.replicas(key)
        self.counter = Counter(self.cluster, NATIVE, TABLE, key)
        self.counter.increment(self.coordinator)

    def replicas(self, key: str) -> list[Any]:
        names = ask_json(self.cluster.first, f"/api/v1/debug/replica-nodes?table={TABLE}&key={key}")["replicas"]
        return [node for node in self.cluster.nodes if node.node_id in names]

    @contextlib.contextmanager
    def held_replicas(self) -> Iterator[None]:
        with frozen(self.third), frozen(self.holder) if self.fault == "frozen" else disk_fault("hung", self.holder):
            yield

    def kill_coordinator_during_offer(self, meanwhile: Callable[[], None]) -> None:
        def is_staged() -> bool:
            with begun_increment(self.counter, self.coordinator, self.held_replicas()) as is_offered:
                if is_offered:
                    self.unanswered.append(self.counter.identities[-1])
                    self.coordinator.kill()
                    self.third.kill()
                    self.third.start()
                    self.third.wait_for_readiness_text('"cluster"', "the third replica listens")
                    meanwhile()
                return is_offered

        wait_until(is_staged, "an offer waits")

    def keep_incrementing(self, node: Any) -> None:
        end = time.monotonic() + WAIT_SECONDS
        while time.monotonic() < end:
            identity = self.counter.new_identity()
            if not self.counter.is_acknowledged(node, identity):
                self.unanswered.append(identity)
            time.sleep(0.5)

    def assert_exact_count(self, members: list[Any]) -> None:
        """An acknowledged increment is not repeated, because that would hide its loss."""
        for node in members:
            self.counter.increment(node)
        for identity in self.unanswered:
            self.counter.repeat(self.third, identity)
        wait_until(lambda: not unequal_keys(self.third, TABLE, [self.counter.key]), "the replicas agree")
        assert {self.counter.value(node) for node in members} == {len(self.counter.identities)}


@pytest.mark.parametrize("fault", ["stalled", "frozen"])
def test_a_coordinator_loses_its_disk_while_its_offer_waits(fresh_cluster: Any, fault: str) -> None:
    def start_on_empty_disk() -> None:
        scene.cluster.processes.lose_disk(scene.cluster.nodes.index(node) + 1)
        node.start()
        node.wait_for_readiness_text(r'"cluster":\{"ok":true', "the empty disk is accepted")
        scene.keep_incrementing(node)
        assert metric(node, "hedgehog_recovering") == 1, "the recovery waits for the replica that has the offer"

    scene = Scene(fresh_cluster, 3, fault)
    node = scene.coordinator
    scene.kill_coordinator_during_offer(start_on_empty_disk)
    scene.counter.increment(node)
    wait_until(lambda: node.is_ready() and not metric(node, "hedgehog_recovering"), "the disk is recovered")
    scene.assert_exact_count(scene.cluster.nodes)


def test_a_coordinator_is_removed_as_failed_while_its_offer_waits(fresh_cluster: Any) -> None:
    def states() -> dict[str, str]:
        return {member["id"]: member["state"] for member in ask_json(first, "/api/v1/cluster/status")["nodes"]}

    def remove() -> None:
        wait_until(lambda: states()[scene.coordinator.node_id] == "dead", "the coordinator counts as dead")
        begin_removing(first, scene.coordinator)
        scene.keep_incrementing(scene.third)
        assert scene.coordinator.node_id in states(), "the removal waits for the replica that has the offer"

    scene = Scene(fresh_cluster, 5, "stalled")
    first = scene.cluster.first
    members = [node for node in scene.cluster.nodes if node is not scene.coordinator]
    scene.kill_coordinator_during_offer(remove)
    scene.counter.increment(scene.third)
    wait_for_membership(members, scene.coordinator, is_member=False)
    scene.assert_exact_count(members)
