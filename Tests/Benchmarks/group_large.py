"""Random GETs and durable PUTs in a large table, beside a small table and PostgreSQL, and GETs with small caches.

The node has its default flags, and PostgreSQL has a quarter of the machine's memory as shared buffers. Each reads all
blocks of the table before the runs. The nodes with small caches serve copies of the same table files.
"""

import os

from harness.node import BINARY
from item_stores import HedgehogItems, compare_stores
from machine import MEMORY_BYTES
from postgresql import PostgresItems
from report import table
from targets import Target
from throughput import HEADINGS, Section, cells, rate_target, ratio
from workload import READS, WRITES

SETUP, PARAMETERS = ("postgresql",), ("items",)
ITEM_BYTES, FEW_ITEMS = 100, 10_000
SMALL_CACHES = ("--block-cache", "64MiB", "--item-cache", "16MiB")


def with_small_caches(test, large):
    """Returns the rows and the targets."""
    binaries = [BINARY, *([os.path.abspath(test.values.baseline)] if test.values.baseline else [])]
    large.node.terminate()
    stores = [HedgehogItems(test, SMALL_CACHES).start_on_copy(large, binary) for binary in binaries]
    runs, *baseline = compare_stores(stores, READS, test.values).values()
    for store in stores:
        store.end()
    large.start_nodes()
    cost = ratio(runs, baseline[0], "cpu_microseconds") if baseline else None
    rows = [("GET, 80 MiB of caches", *cells(runs), ""),
            *(("GET, 80 MiB, baseline", *cells(old), ratio(runs, old).text(".2f")) for old in baseline)]
    return rows, [Target("CPU time of a GET with small caches / BASELINE", cost, 0.7)]


def measure(test):
    values = test.values
    large = HedgehogItems(test).load(values.items, ITEM_BYTES)
    small_rows, small_targets = with_small_caches(test, large)
    few = HedgehogItems(test).load(FEW_ITEMS, ITEM_BYTES)
    postgres = PostgresItems(test, MEMORY_BYTES // 4).load(values.items, ITEM_BYTES)
    for store in (few, large, postgres):
        store.warm()
    gets = compare_stores([few, large, postgres], READS, values)
    puts = compare_stores([large, postgres], WRITES, values, first_seed=values.rounds + 1)
    rows, targets = [], []
    for operation, runs, yardsticks in (
            ("GET", gets, [(f"{FEW_ITEMS:,} items", few, 0.7), (postgres.name, postgres, 2)]),
            ("PUT", puts, [(postgres.name, postgres, 2.5)])):
        rows.append((operation, *cells(runs[large]), ""))
        for name, store, limit in yardsticks:
            targets.append(rate_target(f"{operation} in the large table / {name}", runs[large], runs[store], limit))
            # The group main reports the rate of the small table.
            figures = ("", "") if store is few else cells(runs[store])
            rows.append((f"{operation}, {name}", *figures, targets[-1].spread.text(".2f")))
    return Section([table((f"{ITEM_BYTES} B, warm caches", *HEADINGS, "node's ratio"), rows + small_rows)],
                   targets + small_targets, {postgres.name: postgres.version_command})
