"""Measures what it costs to add a node to a cluster with ITEMS items while clients write at a constant RATE.

First a fourth node joins, and the others begin to remove the rows that have moved to it. Then a fifth one joins, and is
killed with kill -9 and started again when it has copied half of its partitions. The test fails if
  - the fourth node receives more than BYTES_FACTOR times the bytes of the keys and items that move to it;
  - the fifth node receives over 5 % more for each byte that moves than the fourth;
  - a write is refused;
  - in the end an item has more or fewer than N copies.
Its goal as a benchmark is a p99 of the writes during the join of P99_FACTOR times that before (medians of 3 windows).
A factor of 0 prints the figure without judging it.
"""

import gc
import json
import os
import statistics
import subprocess
import time

from faults.network import Host
from harness.checks import CheckFailed, figure, require
from harness.cluster import Cluster
from harness.member_changes import begin_adding, wait_for_membership
from harness.node_queries import count_of, metric
from workloads.steady_load import SteadyLoad

TABLE, LOAD_TABLE = "users", "load"
ITEM = {"fill": "x" * 189}  # 200 bytes
REPLICAS = 3
QUIET_SECONDS = 15
RELEASE_SECONDS = 90
LONGEST_SECONDS = 1800
REPEATED_SHARE = 0.05
# The load runs in this process, so all other work of the test delays its writes.
POLL_SECONDS = 1
RECEIVED = "hedgehog_peer_received_bytes_total"


def key_of(number):
    return f"user/{number:08d}"


class ChangeCost:
    def __init__(self, test):
        self.test, self.checks, self.values = test, test.checks, test.values
        self.cluster = Cluster(test.folder, flags=["--log-format", "text", "--access-log", "errors"])
        test.at_end(self.cluster.end)
        self.load = SteadyLoad(self.cluster.nodes, LOAD_TABLE, self.values.rate)

    def run(self):
        self.cluster.start_all()
        for table in (TABLE, LOAD_TABLE):
            self.cluster.make_table(table)
        self._import()
        gc.disable()  # a collection would stop the load while it visits a million answers
        self.load.start()
        try:
            usual = self._add_fourth()
            self._watch_release()
            self._add_fifth(usual)
        finally:
            self.load.stop()
        slowest = max(latency for _, latency, _, _ in self.load.answers)
        self.checks.expect(not self.load.refusals, (
            f"of {len(self.load.answers)} writes, {len(self.load.unacknowledged)} were refused; the slowest took "
            f"{1000 * slowest:.0f} ms {self.load.refusals.most_common(3) or ''}"))
        self._wait_for_copies()

    def _import(self):
        path = os.path.join(self.test.folder, "items.ndjson")
        with open(path, "w", encoding="ascii") as file:
            file.writelines(json.dumps({"key": key_of(number), "item": ITEM}, separators=(",", ":")) + "\n"
                            for number in range(self.values.items))
        url = f"{self.cluster.node(1).url}/api/v1/tables/{TABLE}/import"
        lines = subprocess.run(["curl", "-sS", "-T", path, "-X", "POST", url], capture_output=True, check=True).stdout
        totals = json.loads(lines.splitlines()[-1])
        require(totals["saved"] == self.values.items, f"the items are imported: {totals}")
        self._wait_for_copies()

    def _add_fourth(self):
        """Returns how many bytes the node has received for each byte that has moved."""
        time.sleep(QUIET_SECONDS)
        began = time.monotonic()
        before = self.load.windows(began - QUIET_SECONDS * 2 / 3, began - 1)
        node, written = self._begin_adding()
        self._finish_adding(node)
        ended = time.monotonic()
        items, moved = self._moved(node, written)
        self.test.say(f"  {items:.0f} items ({moved / 2**20:.0f} MiB) moved to {node.node_id} in {ended - began:.1f} "
                      f"s: {items / (ended - began):.0f} items per second")
        ratio = metric(node, RECEIVED) / moved
        self._expect_at_most(ratio, self.values.bytes_factor, f"{node.node_id} received {ratio:.2f} times these bytes")
        before, during = statistics.median(before), statistics.median(self.load.windows(began, ended))
        parts = ", ".join(f"{p99:.0f}" for p99 in self.load.windows(began, ended, count=12))
        self.test.say(f"  p99 in ms in twelve equal parts of the change: {parts}")
        self._expect_at_most(during / before, self.values.p99_factor, (
            f"p99 was {during:.1f} ms meanwhile and {before:.1f} ms before: {during / before:.2f} times"), timed=True)
        return ratio

    def _watch_release(self):
        """Goes on writing while the first members remove rows, for long enough that RocksDB flushes the deletions."""
        began = time.monotonic()
        time.sleep(RELEASE_SECONDS)
        rows = sum(metric(node, "hedgehog_released_rows_total") for node in self.cluster.nodes)
        parts = ", ".join(f"{p99:.0f}" for p99 in self.load.windows(began, time.monotonic(), count=6))
        self.test.say(f"  {rows:.0f} rows were removed in {RELEASE_SECONDS} s; p99 in ms in six parts: {parts}")

    def _add_fifth(self, usual_ratio):
        node, written = self._begin_adding()
        name = "hedgehog_change_partitions"
        deadline = time.monotonic() + LONGEST_SECONDS
        while not metric(node, name, state="copied") >= metric(node, name, state="left") > 0:
            if time.monotonic() > deadline:
                raise CheckFailed(f"{node.node_id} has not copied half of its partitions in {LONGEST_SECONDS} s")
            time.sleep(POLL_SECONDS)
        node_received = metric(node, RECEIVED)
        node.kill()
        node.start()
        self._finish_adding(node)
        ratio = (node_received + metric(node, RECEIVED)) / self._moved(node, written)[1]
        self.checks.expect(ratio <= usual_ratio * (1 + REPEATED_SHARE), (
            f"{node.node_id} was killed half way, and received {ratio:.2f} times the bytes that moved: "
            f"{ratio / usual_ratio - 1:+.1%} (limit {REPEATED_SHARE:.0%})"))

    def _begin_adding(self):
        """Returns the new node, and how many items the clients had written when it began to join."""
        node = self.cluster.start_candidate(Host(len(self.cluster.nodes) + 1))
        begin_adding(self.cluster.node(1), node)
        return node, self.load.sent

    def _finish_adding(self, node):
        wait_for_membership(self.cluster.nodes[:1], node, True, LONGEST_SECONDS, POLL_SECONDS)
        node.wait_until_ready()

    def _moved(self, node, written):
        """Returns the number of items that the node had to copy, and the bytes of their keys and values. These are its
        share of the imported items, and the same share of the `written` items of the clients."""
        share = metric(node, "hedgehog_storage_items", table=TABLE) / self.values.items
        imported_bytes = len(key_of(0)) + len(json.dumps(ITEM, separators=(",", ":")))
        written_bytes = len(self.load.key(written)) + len(self.load.body(written))
        return (share * (self.values.items + written),
                share * (self.values.items * imported_bytes + written * written_bytes))

    def _wait_for_copies(self):
        began = time.monotonic()
        while (copies := self._copies()) != REPLICAS * self.values.items and time.monotonic() < began + LONGEST_SECONDS:
            time.sleep(0.5)
        count = count_of(self.cluster.node(1), TABLE)
        require(copies == REPLICAS * self.values.items and count == (self.values.items, True),
                f"{len(self.cluster.nodes)} nodes hold {copies:.0f} copies of {count[0]} items after "
                f"{time.monotonic() - began:.0f} s")

    def _copies(self):
        return sum(metric(node, "hedgehog_storage_items", table=TABLE) for node in self.cluster.nodes)

    def _expect_at_most(self, ratio, limit, sentence, timed=False):
        if limit and timed:
            figure(sentence, f"{limit:g}", ratio <= limit)
        elif limit:
            self.checks.expect(ratio <= limit, f"{sentence} (limit {limit:g})")
        else:
            self.test.say(f"  {sentence} (not judged)")


def run(test):
    ChangeCost(test).run()
