"""Writes on three nodes to a table with a stream of both images, beside the same writes to a table without one.

The delay is the highest `hedgehog_stream_delay_seconds` of a run, sampled five times a second at one node.
"""

import threading
from concurrent.futures import ThreadPoolExecutor

from bench_dynamodb import ORDERS, Orders
from comparison import Spread, alternate
from dynamodb_traffic import order, typed
from harness import dynamo
from harness.node_queries import metric
from harness.streams import stream
from report import table
from targets import Target
from throughput import HEADINGS, Section, cells, rate_target, ratio

SETUP, PARAMETERS = (), ()
ITEMS, CLIENTS, STREAMED, DELAY_SECONDS = 30_000, 33, "streamed", 1.5
GOALS = {"UpdateItem": 0.4, "BatchWriteItem": 0.25}
REQUESTS = {"UpdateItem": ITEMS, "BatchWriteItem": 2_000}


def measure(test):
    def sample(has_ended):
        delay = 0
        while not has_ended.wait(0.2):
            delay = max(delay, metric(store.nodes[0], "hedgehog_stream_delay_seconds"))
        return delay

    def perform(case, turn):
        (operation, name), has_ended = case, threading.Event()
        with ThreadPoolExecutor(1) as pool:
            delay = pool.submit(sample, has_ended)
            try:
                result = store.run_wrk(operation, turn, connections=CLIENTS, name=name, requests=REQUESTS[operation])
            finally:
                has_ended.set()
        result.delay = delay.result()
        return result

    store = Orders(test, ITEMS)
    store.caller.call("CreateTable", **dynamo.definition(STREAMED, customer="S", placed="N"), **stream())
    store.load(STREAMED, lambda number: {"Item": typed(order(number))})
    runs = alternate([(each, name) for each in GOALS for name in (ORDERS, STREAMED)], test.values.rounds, perform)
    rows, targets = [], []
    for operation, goal in GOALS.items():
        plain, streamed = runs[operation, ORDERS], runs[operation, STREAMED]
        delay = Spread.of(run.delay for run in streamed)
        rows += [(operation, *cells(plain), "", ""),
                 ("with a stream", *cells(streamed), ratio(streamed, plain).text(".2f"), delay.text(".2f"))]
        targets += [rate_target(f"{operation} with a stream / without", streamed, plain, goal),
                    Target(f"seconds of delay under {operation}", delay, DELAY_SECONDS)]
    return Section([table((f"{CLIENTS} clients, {ITEMS:,} items", *HEADINGS, "ratio", "delay s"), rows)], targets, {})
