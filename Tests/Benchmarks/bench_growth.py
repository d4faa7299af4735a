"""Imports more and more items, and measures at each size: GET, PUT, memory, start times and anti-entropy.

At the largest size, it measures the latency of GETs at half their maximum rate while writers cause flushes and
compactions. Fails if a request fails, but not if the target is not met. docs/reference/benchmarks.md describes the
method; WRITE=1 writes the figures and a chart there.
"""

import glob
import os
import shutil
import time
from concurrent.futures import ThreadPoolExecutor

import targets
from charts import Bar, Panel, chart
from comparison import Case, Comparison, Spread
from generators import open_loop
from harness.checks import require, wait_until
from harness.node_queries import count_of, metric, sum_of_samples
from machine import ForeignLoad, describe_machine, fdatasync_milliseconds
from report import RUN_HEADINGS, introduction, publish, run_cells, table
from servers import Bare, Hedgehog
from traffic import TABLE, Traffic, requests_file

ITEM_BYTES = 100
BARE = Case("bare server", Traffic("GET", item_bytes=ITEM_BYTES))
# The writers store 8 MB per second in few requests, so that flushes are frequent and the event loop is not saturated.
WRITER_RATE, WRITER_ITEM_BYTES, WRITER_ITEMS = 500, 16 << 10, 1500
SESSION_INTERVAL_MILLISECONDS = 100
SETTLE_SECONDS = 30
MEBIBYTE = 1 << 20
# The figures that are measured once at each size, with their formats.
IMPORT, MEMORY, DISK = "import, items/s", "resident memory, MiB", "table files, MiB"
KILL, STOP = "start after kill -9, s", "start after a clean stop, s"
SESSION_CPU, SESSION_BYTES = "sync session, CPU ms", "sync session, bytes"
FORMS = {IMPORT: ",.0f", MEMORY: ",.0f", DISK: ",.0f", KILL: ".2f", STOP: ".2f", SESSION_CPU: ".2f",
         SESSION_BYTES: ",.0f"}


def case_of(operation, items):
    return Case("1 node", Traffic(operation, items, ITEM_BYTES))


class Growth:
    def __init__(self, test):
        self.test, self.values = test, test.values
        self.sizes = sorted({int(size) for size in self.values.items.split(",")})
        self.figures = {name: {} for name in FORMS}
        self.comparison = Comparison(test)
        self.server, self.bare = Hedgehog(test), Bare(test)
        largest = case_of("GET", self.sizes[-1])
        self.beside_writers, self.open_bare = largest._replace(half_of=largest), BARE._replace(half_of=largest)
        self.new_table_files = []

    def measure(self):
        foreign = ForeignLoad()
        self.bare.start(0, ITEM_BYTES)
        self.server.start(0, ITEM_BYTES)
        for before, size in zip([0, *self.sizes], self.sizes):
            self._measure_size(before, size)
        self._measure_beside_writers()
        self.bare.end()
        self.server.end()
        self.comparison.expect_no_failures()
        if self.test.checks.all_passed:  # the write-back of the store would disturb the next measurement
            shutil.rmtree(self.server.folder)
        self._measure_anti_entropy()
        self.comparison.foreign_percents.append(foreign.percent)

    def _measure_size(self, before, size):
        server, node = self.server, self.server.nodes[0]
        began = time.monotonic()
        server.add_items(range(before, size), ITEM_BYTES)
        self.figures[IMPORT][size] = (size - before) / (time.monotonic() - began)
        server.wait_until_idle(SETTLE_SECONDS)
        # Each round chooses other keys, because a cache would hold those of the round before at any size.
        for seed in range(self.values.rounds):
            for measured, case in ((self.bare, BARE), (server, case_of("GET", size)), (server, case_of("PUT", size))):
                server.wait_until_idle()
                run = measured.measure(case.traffic._replace(seed=seed), self.values.seconds_each)
                self.comparison.runs[case].append(run)
        self.figures[MEMORY][size] = node.resident_bytes() / MEBIBYTE
        self.figures[DISK][size] = metric(node, "hedgehog_rocksdb_table_file_bytes") / MEBIBYTE
        node.kill()
        self.figures[KILL][size] = server.start_nodes()
        node.terminate(SETTLE_SECONDS)
        self.figures[STOP][size] = server.start_nodes()
        require(count_of(node, TABLE)[0] == size, f"the node has {size:,} items after both restarts")

    def _table_files(self):
        return set(glob.glob(os.path.join(self.server.nodes[0].store, "**/*.sst"), recursive=True))

    def _measure_beside_writers(self):
        """The writers use keys of their own, so that the items that GETs read keep their size."""
        server, seconds = self.server, self.values.watch_seconds
        writes = requests_file(self.test.folder, Traffic("PUT", WRITER_ITEMS, WRITER_ITEM_BYTES, first=self.sizes[-1]))
        rate = self.comparison.spread(self.beside_writers.half_of, "rate").median / 2
        server.measure(self.beside_writers.traffic, self.values.seconds_each).checked()  # fills the caches again
        for seed in range(1, self.values.rounds + 1):
            reads = self.beside_writers.traffic._replace(seed=seed)
            requests_file(self.test.folder, reads)  # writing the file later would delay the start of the readers
            server.wait_until_idle()
            self.comparison.runs[self.open_bare].append(self.bare.measure(BARE.traffic, seconds, rate=rate))
            files = self._table_files()
            with ThreadPoolExecutor() as pool:
                writers = pool.submit(open_loop, server.ports[0], writes, WRITER_RATE, seconds, server.generator_prefix)
                run = server.measure(reads, seconds, rate=rate)
            run.failures += writers.result().failures
            self.comparison.runs[self.beside_writers].append(run)
            self.new_table_files.append(len(self._table_files() - files))

    def _measure_anti_entropy(self):
        """Sessions follow each other so quickly that they are most of what the idle nodes do."""
        cluster = Hedgehog(self.test, 3, ["--anti-entropy-interval-ms", str(SESSION_INTERVAL_MILLISECONDS),
                                          "--scrub-rate", "0"])
        cluster.start(0, ITEM_BYTES)
        sizes = [size for size in self.sizes if size <= self.values.cluster_items]
        for before, size in zip([0, *sizes], sizes):
            cluster.add_items(range(before, size), ITEM_BYTES)
            cluster.wait_until_idle(SETTLE_SECONDS)
            first = session_counts(cluster)
            cpu_seconds = cluster.cpu_seconds()
            time.sleep(self.values.watch_seconds)
            cpu_seconds = cluster.cpu_seconds() - cpu_seconds
            wait_until(lambda first=first: session_counts(cluster)[0] > first[0], "a sync session completes")
            sessions, moved_bytes = (new - old for new, old in zip(session_counts(cluster), first))
            require(sessions > 0, f"three nodes with {size:,} items completed {sessions:.0f} sync sessions")
            self.figures[SESSION_CPU][size] = 1000 * cpu_seconds / sessions
            self.figures[SESSION_BYTES][size] = moved_bytes / sessions
        cluster.end()

    def tables(self):
        comparison = self.comparison
        cases = [(f"{size:,}", name, case_of(name, size)) for name in ("GET", "PUT") for size in self.sizes]
        cases += [(f"{self.sizes[-1]:,}", "GET, open loop, beside writers", self.beside_writers),
                  ("", "bare server, open loop", self.open_bare), ("", "bare server", BARE)]
        return [
            "The number of table files that flushes and compactions add in a run beside writers is "
            f"{Spread.of(self.new_table_files).text('.0f')}.",
            table(("items", "requests", *RUN_HEADINGS),
                  [(size, name, *run_cells(comparison, case)) for size, name, case in cases]),
            table(("items", *(f"{size:,}" for size in self.sizes)),
                  [(name, *(format(by_size[size], FORMS[name]) if size in by_size else "" for size in self.sizes))
                   for name, by_size in self.figures.items()])]

    def draw(self, warnings):
        def by_size(title, operation, figure, form):
            return Panel(title, [Bar(f"{size:,} items", self.comparison.spread(case_of(operation, size), figure))
                                 for size in self.sizes], form)

        def once(name):
            bars = [Bar(f"{size:,} items", Spread.of([value])) for size, value in self.figures[name].items()]
            return Panel(name[0].upper() + name[1:], bars, FORMS[name])

        stalls = [Bar(label, self.comparison.spread(case, "p999_milliseconds"), case is self.beside_writers)
                  for label, case in (("GET beside writers", self.beside_writers), ("bare server", self.open_bare))]
        return chart(f"Costs as the number of items of {ITEM_BYTES} B grows; less is better", warnings, [
            *(by_size(f"{name}, CPU microseconds per request", name, "cpu_microseconds", ".1f")
              for name in ("GET", "PUT")),
            *map(once, (STOP, KILL, MEMORY, DISK, SESSION_CPU, SESSION_BYTES)),
            Panel(f"p99.9 at half the maximum rate, {self.sizes[-1]:,} items, ms", stalls, ".2f")])


def session_counts(cluster):
    """Returns the number of sync sessions so far, and the bytes of all messages between the nodes."""
    pages = [node.ask("GET", "/metrics") for node in cluster.nodes]
    sessions, sent, received = (sum(sum_of_samples(page, f"hedgehog_{name}_total") for page in pages)
                                for name in ("anti_entropy_comparisons", "peer_sent_bytes", "peer_received_bytes"))
    return sessions, sent + received


def run(test):
    machine = describe_machine(test.folder, fdatasync_milliseconds(test.folder))
    growth = Growth(test)
    growth.measure()
    warnings = growth.comparison.warnings(BARE)
    stalls = targets.stall_target(growth.comparison, growth.beside_writers, growth.open_bare)
    publish(test, [introduction(test, machine, {"wrk": ("wrk", "-v")}), *growth.tables()],
            "\n\n".join([table(targets.HEADINGS, [stalls.row]), *warnings]), growth.draw(warnings),
            "Costs by the number of items")
