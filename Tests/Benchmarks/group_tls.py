"""GETs and durable PUTs with TLS and without, against a new node in each round.

The rate that wrk reports includes its handshakes. So wrk runs a second longer, and the node's metrics count the
requests of a period that begins after the handshakes.
"""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

from bench_access import ITEMS, AccessBenchmark
from comparison import alternate
from generators import wrk
from harness.node_queries import sum_of_samples
from machine import pinned
from report import table
from throughput import Section, Throughput, rate_target, ratio
from traffic import Traffic, import_items, requests_file
from workload import CLIENTS

SETUP, PARAMETERS = ("cluster",), ()
METHODS = ("GET", "PUT")
ITEM_BYTES = 100
HANDSHAKE_SECONDS = 0.8


def after_handshakes(node, path, seconds, scheme):
    def sample_after(delay_seconds):
        time.sleep(delay_seconds)
        page = connection.ask("GET", "/metrics")
        return time.monotonic(), node.cpu_seconds(), sum_of_samples(page, "hedgehog_http_requests_total")

    with contextlib.closing(node.connect()) as connection, ThreadPoolExecutor() as pool:
        run = pool.submit(wrk, [node.address[1]], path, CLIENTS, seconds + 1, pinned(1), scheme)
        first, last = sample_after(HANDSHAKE_SECONDS), sample_after(seconds)
    run.result().checked()
    elapsed, cpu_seconds, requests = (new - old for new, old in zip(last, first, strict=True))
    return Throughput(requests / elapsed, 1e6 * cpu_seconds / requests)


def measure(test):
    benchmark = AccessBenchmark(test)
    paths = {method: requests_file(test.folder, Traffic(method, ITEMS, ITEM_BYTES)) for method in METHODS}

    def on_new_node(scheme, _):
        with benchmark.new_node(has_token=False, has_tls=scheme == "https") as node:
            import_items(node, range(ITEMS), ITEM_BYTES)
            return {method: after_handshakes(node, paths[method], test.values.seconds_each, scheme)
                    for method in METHODS}

    plain, encrypted = ({method: [runs[method] for runs in rounds] for method in METHODS}
                        for rounds in alternate(["http", "https"], test.values.rounds, on_new_node).values())
    rows = [(method, ratio(encrypted[method], plain[method]).text(".2f"),
             ratio(encrypted[method], plain[method], "cpu_microseconds").text(".2f")) for method in METHODS]
    return Section([table((f"{ITEMS:,} items", "rate with TLS / without", "CPU time with TLS / without"), rows)],
                   [rate_target("durable PUT with TLS / without", encrypted["PUT"], plain["PUT"], 0.8)], {})
