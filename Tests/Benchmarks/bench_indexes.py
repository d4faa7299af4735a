"""Measures what indexes and expiry cost on one node, with orders of 191 bytes and an index on customer and time.

  backfill  The time to index ITEMS items, and the peak of resident memory above that before. The node is restarted
            first, so that it cannot reuse memory from the import; the growth of its caches therefore counts.
  queries   The latency of a query for the 10 orders of a random customer among FEW_ITEMS and ITEMS items, beside
            MongoDB, which micromamba installs from conda-forge. Each server has its default cache sizes.
  puts      Durable PUTs of wrk with one index and with none, each run against a new node: new keys, and overwrites of
            FEW_ITEMS items that move them in the index.
  expiry    Table files and write-ahead log over time, while RATE new keys with a TTL are imported each second.

Servers run on one core and clients on the other. Runs alternate; a cell has the median and the range of the rounds, and
ratios are taken within each round. The benchmark fails if a request fails or a query returns wrong items, and never
because of a figure.
"""

import os
import re
import shutil
import time
from pathlib import Path

from benchmarks import INDEX_CASES
from comparison import Spread, alternate, ratio_cell
from expiry_disk import expiry_tables
from generators import output_of, parse_run
from machine import CORES, HERE, PINS, describe_machine, fdatasync_milliseconds, print_machine
from mongodb import mongod
from order_stores import HedgehogOrders, MongoOrders
from report import introduction, table

COMPACTION_SECONDS = 20


def loaded(store, items):
    store.load(items)
    store.wait_until_idle(COMPACTION_SECONDS)
    return store


def backfill_table(store, items):
    store.node.terminate()
    store.start_nodes()
    store.wait_until_idle(COMPACTION_SECONDS)
    process = Path(f"/proc/{store.node.process.pid}")
    (process / "clear_refs").write_text("5")  # resets VmHWM, the kernel's peak of resident memory
    before, started = store.node.resident_bytes() / (1 << 20), time.monotonic()
    store.build_index()
    seconds = time.monotonic() - started
    store.wait_until_idle(COMPACTION_SECONDS)
    peak = int(re.search(r"VmHWM:\s*(\d+)", (process / "status").read_text())[1]) / 1024
    return "Backfill (goal: a million items add at most 64 MiB):\n\n" + table(
        ("items", "seconds", "items/s", "resident MiB before", "peak MiB added"),
        [(f"{items:,}", f"{seconds:.1f}", f"{items / seconds:,.0f}", f"{before:.0f}", f"{peak - before:.1f}")])


def query_table(test, large):
    """`large` is the node with ITEMS items, whose index may be built already."""
    values = test.values
    pairs = [(loaded(HedgehogOrders(test), values.few_items), large)]
    if mongod():
        pairs.append((loaded(MongoOrders(test), values.few_items), loaded(MongoOrders(test), values.items)))
    else:
        test.say("MongoDB is left out; install micromamba to include it: https://mamba.readthedocs.io\n")
    stores = [store for pair in pairs for store in pair]
    for store in stores:
        store.build_index()
        store.wait_until_idle(COMPACTION_SECONDS)
        store.query_milliseconds(values.queries, "warm-up")
    runs = alternate(stores, values.rounds, lambda store, turn: store.query_milliseconds(values.queries, turn))
    for store in stores:
        store.end()
    rows = []
    for pair in pairs:
        few, many = (list(zip(*runs[store], strict=True)) for store in pair)
        for name, bases, times in zip(("p50", "p99"), few, many, strict=True):
            rows.append((f"{pair[0].name} {name}", Spread.of(bases).text(".3f"), Spread.of(times).text(".3f"),
                         ratio_cell(times, bases)))
    return "Query for 10 items (goal: among a million, at most 2 times the cost among 10,000):\n\n" + table(
        ("latency", f"ms among {values.few_items:,}", f"ms among {values.items:,}", "ratio"), rows)


def put_rate(test, items, has_index):
    """Overwrites `items` items, or writes new keys if that is 0."""
    store = HedgehogOrders(test)
    if has_index:
        store.build_index()
    loaded(store, items)
    command = [*store.generator_prefix, "wrk", "-t1", f"-c{test.values.connections}", f"-d{test.values.seconds_each}s",
               "--timeout", "60s", "-s", os.path.join(HERE, "orders.lua"), store.node.url]
    rate = parse_run(output_of(command, KEYS=str(items))).checked().rate
    store.end()
    shutil.rmtree(store.folder)
    return rate


def put_row(test, name, items):
    rates = alternate((False, True), test.values.rounds, lambda has_index, _: put_rate(test, items, has_index))
    return (name, *(Spread.of(runs).text(",.0f") for runs in rates.values()), ratio_cell(rates[True], rates[False]))


def put_table(test):
    return "Durable PUT (goal: with one index, at least 0.7 of the rate without):\n\n" + table(
        ("writes", "requests/s, no index", "requests/s, one index", "ratio"),
        [put_row(test, "new keys", 0), put_row(test, "overwrites that move the item", test.values.few_items)])


def blocks_of(test, cases):
    versions = {"wrk": ("wrk", "--version")}
    if "queries" in cases and mongod():
        versions["MongoDB"] = (mongod(), "--version")
    yield "\n" + introduction(test, describe_machine(test.folder, fdatasync_milliseconds(test.folder)), versions)
    if "backfill" in cases or "queries" in cases:
        large = loaded(HedgehogOrders(test), test.values.items)
        if "backfill" in cases:
            yield backfill_table(large, test.values.items)
        if "queries" in cases:
            yield query_table(test, large)
        large.end()
        os.sync()  # a later write-back would delay the syncs of the PUTs
    if "puts" in cases:
        yield put_table(test)
    if "expiry" in cases:
        yield expiry_tables(test)


def run(test):
    print_machine(os.getloadavg()[0])
    if PINS:
        os.sched_setaffinity(0, {CORES[1]})
    for block in blocks_of(test, test.values.cases.split(",") if test.values.cases else INDEX_CASES):
        test.say(block + "\n")
