"""Three members of HedgehogDB or of etcd, and the time in which a write at one reaches a watcher at another."""

import base64
import contextlib
import itertools
import json
import select
import statistics
import time

from harness.checks import CheckFailed
from harness.feed import feed_path, make_feed
from harness.http_client import Connection, request
from servers import Etcd, Hedgehog
from traffic import ITEMS_PATH, TABLE, item_of, key_of

ITEM_BYTES = 191
TIMEOUT_SECONDS = 60
# The pause between two writes, in which the slowest replica finishes the earlier one.
PAUSE_SECONDS = 0.005
NUMBERS = itertools.count()


def encoded(raw):
    return base64.b64encode(raw).decode()


class WatchedHedgehog(Hedgehog):
    name, greeting = "HedgehogDB", b"event: progress"
    watch_request = request("GET", "/api/v1/tables/" + feed_path(TABLE, feed="sse", include="item"))

    def start(self, items, item_bytes):
        self.start_nodes()
        make_feed(self.nodes, TABLE)
        self.add_items(range(items), item_bytes)

    @staticmethod
    def write(key, item):
        """Returns the request, and bytes that its event contains."""
        return request("PUT", f"{ITEMS_PATH}/{key}?consistency=strong", item), key.encode()


class WatchedEtcd(Etcd):
    name, greeting = "etcd by HTTP", b'"created":true'
    watch_request = request("POST", "/v3/watch", json.dumps(
        {"create_request": {"key": encoded(b"item-"), "range_end": encoded(b"item.")}}).encode())

    @staticmethod
    def write(key, item):
        body = {"key": encoded(key.encode()), "value": encoded(item)}
        return request("POST", "/v3/kv/put", json.dumps(body).encode()), body["key"].encode()


def timed_write(store, writer, watcher):
    """Returns the milliseconds from the request to its acknowledgement, and to its event."""
    number = next(NUMBERS)
    raw, mark = store.write(key_of(number), item_of(number, ITEM_BYTES))
    times, sent = {}, time.perf_counter()
    writer.send(raw)
    while len(times) < 2:
        sockets = [writer.socket, watcher.socket]
        ready = [watcher.socket] if watcher.buffer else select.select(sockets, [], [], TIMEOUT_SECONDS)[0]
        seconds = time.perf_counter() - sent
        if seconds > TIMEOUT_SECONDS:
            raise CheckFailed(f"{store.name} sends no acknowledgement or no event for {key_of(number)}")
        if writer.socket in ready:
            times[writer] = seconds
            if (answer := writer.receive()).status != 200:
                raise CheckFailed(f"{store.name} refuses a write: {answer.body!r}")
        if watcher.socket in ready and mark in watcher.receive_chunk():
            times.setdefault(watcher, seconds)
    time.sleep(PAUSE_SECONDS)
    return 1000 * times[writer], 1000 * times[watcher]


def median_delays(store, writes):
    """Returns the milliseconds from request to acknowledgement, from that to the event, and from request to event.

    Each ordered pair of members gets `writes` writes, so that the place of etcd's leader does not matter.
    """
    samples = []
    for ports in itertools.permutations(store.ports, 2):
        writer, watcher = (Connection(("127.0.0.1", port), TIMEOUT_SECONDS) for port in ports)
        with contextlib.closing(writer), contextlib.closing(watcher):
            watcher.send(store.watch_request)
            if watcher.receive(is_head=True).status != 200 or not any(
                    store.greeting in chunk for chunk in iter(watcher.receive_chunk, b"")):
                raise CheckFailed(f"{store.name} refuses the watch")
            samples += [timed_write(store, writer, watcher) for _ in range(writes)]
    delays = [(acknowledged, event - acknowledged, event) for acknowledged, event in samples]
    return [statistics.median(column) for column in zip(*delays, strict=True)]
