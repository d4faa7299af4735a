"""How long a node takes to catch up or to join, as a multiple of the time in which the same items were imported.

The last case has writers at half of the cluster's capacity, and compares with the time for which the node was away.
"""

import contextlib
import json
import threading
import time
from pathlib import Path

from faults.network import Host
from generators import wrk
from harness.checks import figure, require, wait_until
from harness.cluster import Cluster
from harness.member_changes import begin_adding, wait_for_membership
from harness.node_queries import Backlog, count_of, metric

LIGHT_RATE = 40
CONNECTIONS = 128
PATIENCE_SECONDS = 900


@contextlib.contextmanager
def new_cluster(test, name):
    cluster = Cluster(Path(test.folder, name), prefix=["env", "OTEL_TRACES_EXPORTER=none"])
    try:
        cluster.start_all()
        cluster.make_table("t")
        cluster.make_table("light")
        yield cluster
    finally:
        cluster.end()


def timed_import(node, count):
    lines = b"".join(b'{"key":"item-%08d","item":{"fill":"%089d"}}\n' % (number, number) for number in range(count))
    began = time.monotonic()
    with contextlib.closing(node.connect(PATIENCE_SECONDS)) as connection:
        answer = connection.ask("POST", "/api/v1/tables/t/import?consistency=strong", lines)
    require(json.loads(answer.body.splitlines()[-1])["saved"] == count, "the import saves all items")
    return time.monotonic() - began


@contextlib.contextmanager
def light_load(node, rate):
    def send():
        with contextlib.closing(node.connect()) as connection:
            while rate and not stopping.wait(1 / rate):
                statuses.add(connection.ask("PUT", "/api/v1/tables/light/items/a?consistency=strong", b"{}").status)

    stopping, statuses = threading.Event(), set()
    thread = threading.Thread(target=send, daemon=True)
    thread.start()
    try:
        yield
    finally:
        stopping.set()
        thread.join()
    require(statuses <= {200}, "all requests succeed")


def has_hints(cluster):
    return any(Backlog(node).total_pending for node in cluster.nodes[:2])


def report(work, rate, seconds, imported, goal):
    figure(f"{work} beside {rate} requests a second: {seconds:.1f} s, {seconds / imported:.2f} times the import of "
           f"{imported:.1f} s", f"{goal} times", seconds <= goal * imported)


def catch_up(test):
    for rate in (0, LIGHT_RATE):
        with new_cluster(test, f"catch-up-{rate}") as cluster:
            cluster.kill(3)
            imported = timed_import(cluster.node(1), test.values.items)
            with light_load(cluster.node(1), rate):
                began = time.monotonic()
                cluster.node(3).start_and_wait()
                wait_until(lambda: count_of(cluster.node(1), "t")[1], "the replicas are equal", PATIENCE_SECONDS)
                report("a node catches up", rate, time.monotonic() - began, imported, 2.5)


def join(test):
    for rate in (0, LIGHT_RATE):
        with new_cluster(test, f"join-{rate}") as cluster:
            imported = timed_import(cluster.node(1), test.values.items)
            fourth = cluster.start_candidate(Host(4))
            with light_load(cluster.node(1), rate):
                begin_adding(cluster.node(1), fourth)
                began = time.monotonic()
                wait_for_membership(cluster.nodes[:3], fourth, is_member=True, seconds=PATIENCE_SECONDS)
                report("a fourth node joins", rate, time.monotonic() - began, imported, 2)


def write(cluster, seconds, rate=0):
    ports = [node.address[1] for node in cluster.nodes[:2]]
    return wrk(ports, None, CONNECTIONS, seconds, [], script="new_items.lua", RATE=rate / len(ports),
               SEED=time.monotonic_ns()).checked()


def beside_writers(test):
    away = test.values.away_seconds
    with new_cluster(test, "writers") as cluster:
        capacity = write(cluster, 5).rate
        test.say(f"  capacity: {capacity:.0f} strong writes a second")
        before = write(cluster, 5, capacity / 2)
        cluster.kill(3)
        write(cluster, away, capacity / 2)
        cluster.node(3).start()
        runs, pressures = [], []
        while has_hints(cluster) and len(runs) < 10 * away:
            runs.append(write(cluster, 1, capacity / 2))
            pressures.append(metric(cluster.node(1), "hedgehog_pressure_queued_requests"))
        seconds = sum(each.seconds for each in runs)
        kept = sum(each.responses for each in runs) / seconds / before.rate
        test.say(f"  queued requests meanwhile: {pressures}")
        figure(f"clients keep {kept:.2f} of {before.rate:.0f} writes a second", "0.9", kept >= 0.9)
        figure(f"the node catches up in {seconds / away:.2f} of its {away} s away", "0.5", seconds <= away / 2)


def run(test):
    test.run_cases(catch_up, join, beside_writers, given=[test])
