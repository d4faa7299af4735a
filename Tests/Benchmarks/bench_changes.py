"""Measures the delay and the cost of the changes feed, with items of 191 bytes.

  events  The median delay of server-sent events for strong PUTs, beside etcd's watch through its HTTP gateway. Both
          have three members, and the writer and the watcher use different ones. An event can arrive before the
          acknowledgement, which gives a negative time.
  puts    Durable PUTs of wrk with the feed on and off, without a reader, each run against new nodes.
  polls   Polls of wrk that find no change, on three nodes whose table and logs have FEW_ITEMS or ITEMS keys.

Runs alternate; a cell has the median and the range of the rounds, and ratios are taken within each round. The benchmark
fails if a request fails or an event is missing, and never because of a figure.
"""

import os
import shutil

from benchmarks import CHANGES_CASES
from comparison import Spread, alternate, ratio_cell
from generators import wrk
from harness.feed import feed_path, poll
from harness.http_client import request
from machine import describe_machine, fdatasync_milliseconds, print_machine
from report import introduction, table
from servers import Hedgehog
from throughput import HEADINGS, cells, ratio, throughput_of
from traffic import TABLE, Traffic, write_requests
from watched_stores import ITEM_BYTES, WatchedEtcd, WatchedHedgehog, median_delays

DELAYS = ("request to acknowledgement", "acknowledgement to event", "request to event")


def started(store, items=0):
    store.start(items, ITEM_BYTES)
    store.wait_until_idle()
    return store


def discard(*stores):
    for store in stores:
        store.end()
        shutil.rmtree(store.folder)


def event_table(test):
    stores = [started(kind(test, 3)) for kind in (WatchedHedgehog, WatchedEtcd)]
    runs = alternate(stores, test.values.rounds, lambda store, _: median_delays(store, test.values.writes))
    discard(*stores)
    rows = [(name, Spread.of(ours).text(".3f"), Spread.of(theirs).text(".3f"),
             ratio_cell(ours, theirs) if min(*ours, *theirs) > 0 else "undefined")
            for name, ours, theirs in zip(DELAYS, *(zip(*runs[store], strict=True) for store in stores), strict=True)]
    return "Events (goal: from acknowledgement to event at most 2 times etcd's):\n\n" + table(
        ("median ms", *(store.name for store in stores), "ratio"), rows)


def put_row(test, name, count):
    def rate(kind, _):
        store = started(kind(test, count))
        run = store.measure(Traffic("PUT", consistency="strong"), test.values.seconds_each, test.values.connections)
        run.checked()
        discard(store)
        return run.rate

    off, on = alternate((Hedgehog, WatchedHedgehog), test.values.rounds, rate).values()
    return name, Spread.of(off).text(",.0f"), Spread.of(on).text(",.0f"), ratio_cell(on, off)


def put_table(test):
    return "Strong PUT (goal: with the feed, at least 0.85 of the rate without):\n\n" + table(
        ("requests/s", "feed off", "feed on", "ratio"), [put_row(test, "1 node", 1), put_row(test, "3 nodes", 3)])


def poll_table(test):
    def idle_polls(store, _):
        path, token = os.path.join(store.folder, "polls"), poll(store.nodes[0], TABLE)["next"]
        write_requests(path, [request("GET", "/api/v1/tables/" + feed_path(TABLE, since=token))])
        return throughput_of(store, lambda: wrk(store.ports, path, test.values.connections, 1, store.generator_prefix))

    sizes = test.values.few_items, test.values.items
    stores = [started(WatchedHedgehog(test, 3), items) for items in sizes]
    runs = alternate(stores, test.values.rounds, idle_polls)
    discard(*stores)
    return "Idle poll (goal: the same cost for any size of table):\n\n" + table(
        ("items", *HEADINGS, "ratio of CPU time"),
        [(f"{items:,}", *cells(runs[store]), ratio(runs[store], runs[stores[0]], "cpu_microseconds").text(".2f"))
         for items, store in zip(sizes, stores, strict=True)])


def run(test):
    print_machine(os.getloadavg()[0])
    machine = describe_machine(test.folder, fdatasync_milliseconds(test.folder))
    test.say("\n" + introduction(test, machine, {name: (name, "--version") for name in ("wrk", "etcd")}) + "\n")
    tables = {"events": event_table, "puts": put_table, "polls": poll_table}
    for case in test.values.cases.split(",") if test.values.cases else CHANGES_CASES:
        test.say(tables[case](test) + "\n")
