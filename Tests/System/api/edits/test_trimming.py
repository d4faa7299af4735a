"""An edit drops the steps of its item's lineage that are over an hour old."""

import time
from pathlib import Path
from typing import Any

import pytest
from api.edits.counters import APIS, Counter, create_table
from faults.all_clocks import shorten_hold
from harness.checks import wait_until
from harness.node_queries import metric

STEPS = 32
LATER_SECONDS = 3900
# Background work commits rows, too. So each figure is the least of so many items.
ITEMS = 7
GUARD_SECONDS = 1
# After a heartbeat, the next commit also stores the state of its sender.
RARE_HEARTBEATS = ["--heartbeat-interval-ms", "2000", "--failure-timeout-ms", "60000"]


def bytes_of_an_increment(node: Any, counters: list[Counter]) -> int:
    """Measures the coordinator's write-ahead log, which gets the same rows with and without an offer. The metric of
    committed bytes counts only keys and values."""
    def committed() -> int:
        wait_until(lambda: metric(node, "hedgehog_replica_window_bytes") == 0, "all replicas have answered")
        return sum(path.stat().st_size for path in Path(node.store).glob("*.log"))

    sizes = []
    for counter in counters:
        before = committed()
        counter.increment(node)
        sizes.append(committed() - before)
    return min(sizes)


def restart_later(cluster: Any) -> None:
    """A step of a running node's clock would pause the trimming for two minutes. A start pauses it for the guard of
    retries, which the nodes have shortened."""
    for number in cluster.processes.numbers:
        cluster.processes.terminate(number)
        cluster.processes.clock(number).set(LATER_SECONDS)
    cluster.start()
    wait_until(lambda: cluster.total("hedgehog_expiry_hold_seconds") == 0, "the hold ends")
    time.sleep(GUARD_SECONDS)


@pytest.mark.parametrize("api", APIS)
@pytest.mark.parametrize("count", [1, 3])
def test_old_edits_cost_no_bytes_and_recent_ones_count_once(fresh_cluster: Any, count: int, api: str) -> None:
    def edited(prefix: str, times: int) -> list[Counter]:
        counters = [Counter(cluster, api, "counts", f"{prefix}-{number}") for number in range(ITEMS)]
        for counter in counters * times:
            counter.increment(node)
        return counters

    cluster = fresh_cluster(count=count, clocks=True, flags=RARE_HEARTBEATS, prepare=shorten_hold)
    node = cluster.first
    create_table(cluster, api, "counts")
    old = edited("old", STEPS - 1)
    full_bytes = bytes_of_an_increment(node, old)
    restart_later(cluster)
    young_bytes = bytes_of_an_increment(node, edited("new", 1))
    trimmed_bytes = bytes_of_an_increment(node, old)
    print(f"bytes of an edit: {young_bytes} young, {full_bytes} with {STEPS} steps, {trimmed_bytes} an hour later")
    assert full_bytes > 2 * young_bytes, "the figures include the lineage"
    assert 0 < trimmed_bytes <= 1.5 * young_bytes

    counter = old[0]
    for _ in range(3):
        counter.increment(cluster.next_node)
    for identity in counter.identities[STEPS:]:
        counter.repeat(cluster.next_node, identity)
    assert counter.value(node) == STEPS + 4
