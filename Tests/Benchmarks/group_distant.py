"""Three nodes with a round trip of 10 ms between them, beside etcd. Clients are near, and use all members alike.

A cell is the mean latency, in round trips as an idle link takes them. The proxies share the cores with the servers.
"""

import contextlib
import statistics
import time

from bench_dynamodb import Orders
from cases import GET, PUT
from comparison import Spread, alternate
from harness.http_client import Connection
from report import table
from servers import Etcd
from slow_links import SlowLinks
from targets import Target
from throughput import Section

SETUP, PARAMETERS = ("yardsticks",), ()
CLIENTS = 3, 48
ETCD_CASES = {"etcd put": PUT, "etcd range": GET}
OPERATIONS = "PutItem", "UpdateItem", "etcd put", "GetItem", "etcd range", "TransactWriteItems"
GOALS = {("PutItem", 3): 1.5, ("PutItem", 48): 3, ("UpdateItem", 3): 2.5, ("UpdateItem", 48): 3, ("GetItem", 48): 1.3}


def round_trip_seconds(port):
    times = []
    with contextlib.closing(Connection(("127.0.0.1", port))) as connection:
        for _ in range(21):
            began = time.monotonic()
            connection.ask("GET", "/livez")
            times.append(time.monotonic() - began)
    return statistics.median(times)


def measure(test):
    def round_trips(case, turn):
        operation, clients = case
        if operation in ETCD_CASES:
            run = etcd.measure(ETCD_CASES[operation], test.values.seconds_each, clients).checked()
        else:
            run = store.run_wrk(operation, turn, connections=clients)
        return clients / run.rate / unit

    links = SlowLinks(0.010)
    store = Orders(test, 5000,
                   lambda node: node.flags.extend(["--advertise", f"127.0.0.1:{links.to(node.address[1])}"]))
    etcd = Etcd(test, 3)
    etcd.start(PUT.items, PUT.item_bytes, links.to)
    unit = round_trip_seconds(links.to(store.ports[0]))
    round_trips(("PutItem", 48), "warm-up")
    runs = alternate([(name, count) for name in OPERATIONS for count in CLIENTS], test.values.rounds, round_trips)
    rows = [(name, *(Spread.of(runs[name, count]).text(".1f") for count in CLIENTS)) for name in OPERATIONS]
    corner = f"latency in round trips of {unit * 1000:.1f} ms; lower is better"
    return Section([table((corner, *(f"{count} clients" for count in CLIENTS)), rows)],
                   [Target(f"round trips of {name}, {count} clients", Spread.of(runs[name, count]), goal)
                    for (name, count), goal in GOALS.items()], {"etcd": ("etcd", "--version")})
