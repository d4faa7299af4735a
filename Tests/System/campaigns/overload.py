"""Writers send more to one of three nodes than the cluster can store. Goodput stays, and the rest is refused cleanly.

For each size of item, with strong and with eventual writes, the number of writers grows from the first to the last of
WRITERS; then the same happens while the third node is slow (it runs a tenth of the time), and while it is frozen.
One table shows, for each run of SECONDS_EACH:
acknowledged writes per second, the 503 by outcome, the hints that were stored, and the 99th percentile of latency. The
test fails if, while all nodes are healthy,
  - a write has the outcome unknown, or
  - a load stores hints, and does so again in most of PAIRS repetitions. One run does not decide: on shared cores, a
    healthy node sometimes runs at half the speed of its peers for seconds, and then rightly gets hints.
Its goals as a benchmark are, in all three cases, a goodput of FLOOR percent of the highest with fewer or as many
writers; and with a slow or frozen node, FLOOR percent of the highest without.

The speed of a shared machine changes between runs. So if two runs differ by more than FLOOR allows, both are repeated
in PAIRS alternating pairs, and the median of these ratios decides.
"""

import statistics
import threading
import time
from typing import NamedTuple

from harness.arguments import bytes_of
from harness.checks import figure
from harness.cluster import Cluster
from harness.node import NodeFailure
from harness.node_queries import Backlog
from workloads.parallel_writers import ParallelWriters

TABLE = "overload"
PAIRS = 5
SETTLE_SECONDS = 60
COLUMNS = "{:>7} {:>9} {:>8} {:>7} {:>8} {:>11} {:>8} {:>6} {:>8}"


class Load(NamedTuple):
    size: str
    consistency: str
    # The state of the third node: healthy, slow or frozen.
    third: str
    writers: int


class Run(NamedTuple):
    load: Load
    goodput: float
    hints: int

    def share_of(self, base):
        return self.goodput / base.goodput if base.goodput else 0.0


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
                healthy = self._grow(Load(size, consistency, "healthy", 0))
                for third in ("slow", "frozen"):
                    best = self._grow(Load(size, consistency, third, 0))
                    ratio = self._ratio(best, healthy)
                    figure(f"a {third} node leaves {ratio:.2f} of the goodput", f"{self.values.floor} %",
                           ratio >= self.values.floor / 100)

    def _grow(self, load):
        """Measures `load` with each number of writers, and returns the run with the highest goodput."""
        best = None
        problems = []
        for writers in map(int, self.values.writers.split(",")):
            latest = self._run(load._replace(writers=writers))
            if load.third == "healthy" and latest.hints:
                self._expect_no_more_hints(latest.load)
            if best is None or latest.goodput > best.goodput:
                best = latest
            ratio = self._ratio(latest, best)
            if ratio < self.values.floor / 100:
                problems.append(f"{writers} writers have {ratio:.2f} of the goodput of {best.load.writers}")
        figure(f"{load.size} {load.consistency}, node-3 {load.third}: {'; '.join(problems) or 'goodput stays'}",
               f"{self.values.floor} %", not problems)
        self.checks.expect(best.goodput > 0, f"{load.size} {load.consistency}, node-3 {load.third}: writes succeed")
        return best

    def _expect_no_more_hints(self, load):
        hints = [self._run(load).hints for _ in range(PAIRS)]
        self.checks.expect(statistics.median(hints) == 0, f"healthy nodes seldom store hints under {load}: {hints}")

    def _ratio(self, run, base):
        """Returns the goodput of `run` as a share of that of `base`. Measures both again if it is below the floor."""
        if run.share_of(base) >= self.values.floor / 100:
            return run.share_of(base)
        return statistics.median(self._run(run.load).share_of(self._run(base.load)) for _ in range(PAIRS))

    def _run(self, load):
        """Measures `load` once and prints its row of the table."""
        tally, hints = self._measure(load)
        outcomes = tally.outcomes
        print("  " + COLUMNS.format(*load, f"{tally.goodput:.0f}", outcomes["not_applied"], outcomes["unknown"], hints,
                                    f"{tally.p99_milliseconds:.0f}"), flush=True)
        others = {name: tally.examples[name] for name in outcomes if name not in ("ok", "not_applied")}
        if load.third == "healthy" and others:
            self.checks.expect(False, f"healthy nodes give the answers {others} under {load}")
        return Run(load, tally.goodput, hints)

    def _measure(self, load):
        """Returns the tally of one run and the number of hints that all nodes stored meanwhile."""
        node, last = self.cluster.nodes[0], self.cluster.nodes[-1]
        self._settle()
        before = self._stored_hints()
        ended = threading.Event()
        brake = threading.Thread(target=slow_down, args=(last, ended))
        if load.third == "frozen":
            last.pause()
        elif load.third == "slow":
            brake.start()
        writers = ParallelWriters(node, TABLE, bytes_of(load.size), load.writers, load.consistency)
        try:
            tally = writers.run(self.values.seconds_each)
        finally:
            writers.close()
            ended.set()
            if load.third == "slow":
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
