"""Writers send more to one of three nodes than the cluster can store. Goodput stays, and the rest is refused cleanly.

For each size of item, with strong and with eventual writes, the number of writers grows from the first to the last of
WRITERS; then the same happens while the third node is slow (it runs a tenth of the time), and while it is frozen.
One table shows, for each run of SECONDS_EACH:
acknowledged writes per second, the 503 by outcome, the hints that were stored, and the 99th percentile of latency. The
test fails if, while all nodes are healthy,
  - a write has the outcome unknown, or a hint is stored;
and, in all three cases,
  - goodput with some number of writers is less than FLOOR percent of the highest with fewer or as many writers;
or if the highest goodput with a slow or frozen node is less than FLOOR percent of the highest without.
"""

import threading
import time

from harness.arguments import bytes_of
from harness.cluster import Cluster
from harness.node import NodeFailure
from harness.node_queries import Backlog
from workloads.parallel_writers import ParallelWriters

TABLE = "overload"
WARM_UP_SECONDS = 1.0
SETTLE_SECONDS = 60
COLUMNS = "{:>7} {:>9} {:>8} {:>7} {:>8} {:>11} {:>8} {:>6} {:>8}"


def slow_down(node, ended):
    """Lets the node run for 10 ms of every 100 until `ended` is set."""
    while not ended.wait(0.01):
        node.pause()
        ended.wait(0.09)
        node.resume()


class Overload:
    def __init__(self, test):
        self.values = test.values
        self.checks = test.checks
        self.cluster = Cluster(test.folder, flags=["--log-format", "text", "--access-log", "errors"])
        test.at_end(self.cluster.end)

    def run(self):
        self.cluster.start_all()
        self.cluster.make_table(TABLE)
        print("  " + COLUMNS.format("size", "writes", "node-3", "writers", "goodput", "not_applied", "unknown", "hints",
                                    "p99 ms"))
        for size in self.values.sizes.split(","):
            for consistency in ("strong", "eventual"):
                healthy = self._grow(size, consistency, "healthy")
                for third in ("slow", "frozen"):
                    best = self._grow(size, consistency, third)
                    self.checks.expect(0 < healthy * self.values.floor / 100 <= best, (
                        f"a {third} node does not slow the others down: {best:.0f} writes per second at best, "
                        f"{healthy:.0f} without it"))

    def _grow(self, size, consistency, third):
        """Measures each number of writers, and returns the highest goodput."""
        best = 0.0
        problems = []
        for writers in map(int, self.values.writers.split(",")):
            tally, hints = self._measure(bytes_of(size), consistency, third, writers)
            outcomes = tally.outcomes
            others = {name: tally.examples[name] for name in outcomes if name not in ("ok", "not_applied")}
            print("  " + COLUMNS.format(
                size, consistency, third, writers, f"{tally.goodput:.0f}", outcomes["not_applied"],
                outcomes["unknown"], hints, f"{tally.p99_milliseconds:.0f}"), flush=True)
            best = max(best, tally.goodput)
            if tally.goodput < best * self.values.floor / 100:
                problems.append(f"{writers} writers have {tally.goodput:.0f} writes per second, after {best:.0f}")
            if others and third == "healthy":
                problems.append(f"{writers} writers get {others}")
            if hints and third == "healthy":
                problems.append(f"{hints} hints with {writers} writers")
        self.checks.expect(not problems, f"{size} {consistency}, node-3 {third}: goodput stays {problems or ''}")
        return best

    def _measure(self, size, consistency, third, writers):
        """Returns the tally of one run and the number of hints that all nodes stored meanwhile."""
        node, last = self.cluster.nodes[0], self.cluster.nodes[-1]
        self._settle()
        before = self._stored_hints()
        ended = threading.Event()
        brake = threading.Thread(target=slow_down, args=(last, ended))
        if third == "frozen":
            last.pause()
        elif third == "slow":
            brake.start()
        load = ParallelWriters(node, TABLE, size, writers, consistency)
        try:
            tally = load.run(self.values.seconds_each)
        finally:
            load.close()
            ended.set()
            if third == "slow":
                brake.join()
            last.resume()
        return tally, self._stored_hints() - before

    def _stored_hints(self):
        return sum(account["stored"] for node in self.cluster.nodes for account in Backlog(node).accounts.values())

    def _settle(self):
        """Waits until all nodes are ready and no hint is pending, so that one run does not burden the next."""
        deadline = time.monotonic() + SETTLE_SECONDS
        while not all(node.is_ready() and Backlog(node).total_pending == 0 for node in self.cluster.nodes):
            if time.monotonic() > deadline:
                raise NodeFailure(f"hints are still pending {SETTLE_SECONDS} s after a run")
            time.sleep(0.1)


def run(test):
    Overload(test).run()
