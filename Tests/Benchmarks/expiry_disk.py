"""Measures the disk use of one node over time, while new keys with a TTL are written at a constant rate."""

import contextlib
import statistics
import time
from collections import namedtuple
from pathlib import Path

from harness.node_queries import ask_json, metric
from order_stores import TABLE_PATH, HedgehogOrders
from report import table

TTL_SECONDS, GRACE_SECONDS = 5, 10
IMPORTS_PER_SECOND = 10
ROWS = 12

Sample = namedtuple("Sample", "seconds written items tombstones lag_seconds table_mebibytes log_mebibytes")


def mebibytes_of(node, pattern):
    """Adds up the lengths of files, which leave out the space that RocksDB preallocates."""
    total = 0
    for path in Path(node.store).glob(pattern):
        with contextlib.suppress(FileNotFoundError):  # a compaction has just deleted it
            total += path.stat().st_size
    return total / (1 << 20)


def write_steadily(store, rate, seconds):
    """Yields a sample after each `rate` items, which take a second if the node keeps up."""
    node, step, written, started = store.node, rate // IMPORTS_PER_SECOND, 0, time.monotonic()
    while time.monotonic() - started < seconds:
        for _ in range(IMPORTS_PER_SECOND):
            store.insert(range(written, written + step))
            written += step
            time.sleep(max(0, started + written / rate - time.monotonic()))
        counts = ask_json(node, TABLE_PATH)
        yield Sample(time.monotonic() - started, written, counts["item_count"], counts["tombstones"],
                     metric(node, "hedgehog_expiry_lag_seconds"), mebibytes_of(node, "*.sst"),
                     mebibytes_of(node, "*.log"))


def split(samples, count):
    parts = (samples[len(samples) * part // count:len(samples) * (part + 1) // count] for part in range(count))
    return [part for part in parts if part]


def row_of(part):
    """Flushes and compactions make the sizes a sawtooth, so a row shows their range since the previous row."""
    last = part[-1]
    sizes = ([sample.table_mebibytes for sample in part], [sample.log_mebibytes for sample in part])
    return (f"{last.seconds:.0f}", f"{last.written:,}", f"{last.items:,}", f"{last.tombstones:,}",
            f"{max(sample.lag_seconds for sample in part):.1f}", *(f"{min(one):.1f}-{max(one):.1f}" for one in sizes))


def expiry_tables(test):
    store = HedgehogOrders(test, ["--gc-grace", f"{GRACE_SECONDS}s", "--hint-window", f"{GRACE_SECONDS // 2}s"])
    store.configure("PATCH", TABLE_PATH, {"ttl": TTL_SECONDS})
    samples = list(write_steadily(store, test.values.rate, test.values.watch_seconds))
    store.end()
    thirds = [[sample.table_mebibytes for sample in part] for part in split(samples, 3)]
    means, peaks = (", ".join(f"{figure(sizes):.1f}" for sizes in thirds) for figure in (statistics.mean, max))
    headings = ("second", "written", "items", "tombstones", "sweep lag s", "table files MiB", "log MiB")
    return (f"{samples[-1].written / samples[-1].seconds:,.0f} new keys per second, with a TTL of {TTL_SECONDS} s and "
            f"a gc grace of {GRACE_SECONDS} s (goal: disk use levels off):\n\n"
            f"{table(headings, [row_of(part) for part in split(samples, ROWS)])}\n\n"
            f"Table files in each third of the run: mean {means} MiB; peak {peaks} MiB.")
