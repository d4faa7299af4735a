"""The latency of GetItem from one client, alone and beside clients that scan full pages through the same node."""

import contextlib
import random
import statistics
import time
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor

from harness import dynamo
from harness.checks import CheckFailed
from harness.percentiles import percentile

SCANNING_CLIENTS = 4
# The scans begin so long before the GetItems, and end as long after them.
LEAD_SECONDS = 0.5
# Pages of 1 MB are longer as JSON. Only the end of the table makes one shorter.
FULL_PAGE_BYTES = 1_000_000

Latency = namedtuple("Latency", "p50_milliseconds p99_milliseconds")
# `scan_rate` is the number of pages a second.
Neighbours = namedtuple("Neighbours", "alone beside_scans scan_rate")


def get_item_latency(table, seconds, seed):
    """wrk does not measure this, because it adds samples for the requests that a slow one has delayed."""
    generator, times = random.Random(seed), []
    requests = [table.request("get", table.book.random_marks(generator)) for _ in range(2000)]
    with contextlib.closing(table.node.connect()) as connection:
        deadline = time.perf_counter() + seconds
        while (started := time.perf_counter()) < deadline:
            connection.send(requests[len(times) % len(requests)])
            response = connection.receive()
            times.append(1000 * (time.perf_counter() - started))
            if response.status != 200:
                raise CheckFailed(f"GetItem on {table.name} answered {response!r}")
    return Latency(statistics.median(times), percentile(times, 0.99))


def check_full_pages(table):
    generator = random.Random(0)
    pages = (dynamo.Caller(table.node).send(table.request("full scan", table.book.random_marks(generator)))
             for _ in range(10))
    if not any(len(page.body) > FULL_PAGE_BYTES for page in pages):
        raise CheckFailed(f"no Scan of {table.name} returned a full page; raise ORDERS")


def measure_neighbours(table, seconds, seed):
    alone = get_item_latency(table, seconds / 2, seed)
    with ThreadPoolExecutor(1) as pool:
        scans = pool.submit(table.run_wrk, "full scan", seconds + 1, seed, table.server.ports[:1], SCANNING_CLIENTS)
        time.sleep(LEAD_SECONDS)
        beside_scans = get_item_latency(table, seconds, seed + 1)
    return Neighbours(alone, beside_scans, scans.result().checked().rate)
