"""Writers that send items of one size to one node, each the next item as soon as the last one is answered.

One thread serves all connections, because a hundred threads of Python would measure Python.
"""

import collections
import selectors
import socket
import time

from harness.http_client import request
from harness.node import NodeFailure
from harness.node_queries import item_target
from harness.percentiles import percentile

KEYS_PER_WRITER = 4
RECEIVE_BYTES = 65536
# How many seconds a client waits before it repeats a refused write. The header field Retry-After asks for a longer
# pause; the test ignores it, so that the node has to refuse more writes.
RETRY_SECONDS = 0.1


class Tally:
    """The answers to the writes of one run, by outcome: ok, not_applied, unknown, or an unexpected status."""

    def __init__(self):
        self.outcomes = collections.Counter()
        self.examples = {}
        self.latencies = []
        self.seconds = 0.0

    def add(self, status, body, seconds):
        if status == 200:
            outcome = "ok"
            self.latencies.append(seconds)
        elif status == 503:
            outcome = "unknown" if b'"outcome":"unknown"' in body else "not_applied"
        else:
            outcome = str(status)
        self.outcomes[outcome] += 1
        self.examples.setdefault(outcome, body[:300].decode("utf-8", "replace").strip())

    @property
    def goodput(self):
        return self.outcomes["ok"] / self.seconds

    @property
    def p99_milliseconds(self):
        return 1000 * percentile(self.latencies, 0.99) if self.latencies else 0.0


class Writer:
    def __init__(self, number, address, requests):
        self.socket = socket.create_connection(address)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.setblocking(False)
        self.requests = requests
        self.count = number
        self.rest = memoryview(b"")
        self.answer = b""
        self.started_at = 0.0

    def begin(self):
        self.count += 1
        self.rest = memoryview(self.requests[self.count % len(self.requests)])
        self.answer = b""
        self.started_at = time.monotonic()

    def send(self):
        """Sends as much as the socket takes. Returns whether the request is sent completely."""
        try:
            while self.rest:
                self.rest = self.rest[self.socket.send(self.rest):]
        except BlockingIOError:
            return False
        return True

    def receive(self):
        """Returns the status and the body of the answer, or None if it is not complete."""
        piece = self.socket.recv(RECEIVE_BYTES)
        if not piece:
            raise NodeFailure("the node closed the connection of a writer")
        self.answer += piece
        head, end, body = self.answer.partition(b"\r\n\r\n")
        if not end:
            return None
        length = int(head.lower().partition(b"content-length:")[2].partition(b"\r\n")[0])
        return (int(head[9:12]), body) if len(body) >= length else None


class ParallelWriters:
    def __init__(self, node, table, size, writers, consistency):
        body = b'{"fill":"%s"}' % (b"h" * (size - len(b'{"fill":""}')))
        self.selector = selectors.DefaultSelector()
        self.writers = []
        # All of the test's writing clients share one list of prebuilt PUT requests, so that the test does not need
        # memory for a separate copy per client.
        requests = [request("PUT", item_target(table, f"{size}-{number}", consistency), body)
                    for number in range(KEYS_PER_WRITER * (16 if size > RECEIVE_BYTES else writers))]
        for number in range(writers):
            self.writers.append(Writer(number * KEYS_PER_WRITER, node.address, requests))
        self.paused = collections.deque()
        self.tally = Tally()

    def run(self, seconds):
        """Writes for this time and returns the tally. Answers that arrive later are not counted."""
        began = time.monotonic()
        end = began + seconds
        for writer in self.writers:
            self.selector.register(writer.socket, selectors.EVENT_READ, writer)
            self._begin(writer)
        while time.monotonic() < end:
            for key, events in self.selector.select(0.02):
                self._serve(key.data, events)
            while self.paused and self.paused[0][0] <= time.monotonic():
                self._begin(self.paused.popleft()[1])
        self.tally.seconds = time.monotonic() - began
        return self.tally

    def close(self):
        self.selector.close()
        for writer in self.writers:
            writer.socket.close()

    def _begin(self, writer):
        writer.begin()
        if not writer.send():
            self.selector.modify(writer.socket, selectors.EVENT_READ | selectors.EVENT_WRITE, writer)

    def _serve(self, writer, events):
        if events & selectors.EVENT_WRITE and writer.send():
            self.selector.modify(writer.socket, selectors.EVENT_READ, writer)
        if not events & selectors.EVENT_READ:
            return
        answer = writer.receive()
        if answer is None:
            return
        now = time.monotonic()
        self.tally.add(*answer, now - writer.started_at)
        if answer[0] == 200:
            self._begin(writer)
        else:
            self.paused.append((now + RETRY_SECONDS, writer))
