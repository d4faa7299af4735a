"""MongoDB with one collection of items, and its load generator.

A driver in Python would be slower than the server. The generator fills keys and items into prepared messages, and
searches the answers without decoding them. A write is acknowledged after the sync of the journal.
"""

import contextlib
import random
import select
import socket
import time
from collections import namedtuple

from harness.checks import CheckFailed
from item_stores import ItemStore
from machine import on_core
from mongodb import element, message, mongod, receive
from throughput import Throughput
from traffic import FILL, TABLE, item_of, key_of
from workload import CLIENTS

LOAD_STEP_ITEMS = 2000
TIMEOUT_SECONDS = 120
KEY_MARK = b"K" * len(key_of(0))
FOUND, MATCHED = b"\x02fill\0", element("n", 1)

ClientsRun = namedtuple("ClientsRun", "answers seconds server_cpu_seconds own_cpu_seconds")


def expect(connection, mark):
    answer = receive(connection)
    if mark not in answer or b"errmsg" in answer:
        raise CheckFailed(f"an answer of MongoDB has an error or lacks {mark!r}: {answer[:400]!r}")


class MongoItems(ItemStore):
    """`generator_shares` has the share of its core that the generator used in each run."""

    name = "MongoDB"

    def __init__(self, test, memory_bytes):
        super().__init__(test)
        self.memory_bytes = memory_bytes
        self.version_command = (mongod(), "--version")
        self.generator_shares = []

    def start(self, items, item_bytes):
        self.spawn(mongod(), "--dbpath", self.folder, "--bind_ip", "127.0.0.1", "--port", self.ports[0],
                   "--nounixsocket", "--quiet", "--wiredTigerCacheSizeGB", self.memory_bytes / (1 << 30))
        self.wait_for_ports()
        for start in range(0, items, LOAD_STEP_ITEMS):
            documents = [{"_id": key_of(number), "fill": self._fill(number)}
                         for number in range(start, min(items, start + LOAD_STEP_ITEMS))]
            self._call({"insert": TABLE, "documents": documents}, element("n", len(documents)))
        self._call({"fsync": 1, "$db": "admin"}, b"numFiles")

    def _fill(self, number):
        return item_of(number, self.item_bytes)[len('{"fill":"'):-len('"}')]

    def _call(self, command, mark):
        with connect(self) as connection:
            connection.sendall(message(command))
            expect(connection, mark)

    def warm(self):
        self._call({"count": TABLE, "query": {"fill": {"$exists": True}}, "hint": "_id_"}, element("n", self.items))

    def _requests(self, workload, generator):
        """Yields the messages of one client, each with bytes that its answer must contain."""
        fill_mark = b"F" * len(self._fill(0))
        find = message({"find": TABLE, "filter": {"_id": KEY_MARK}, "limit": 1, "singleBatch": True})
        head, tail = message({"update": TABLE, "updates": [{"q": {"_id": KEY_MARK}, "u": {"fill": fill_mark}}],
                              "writeConcern": {"w": 1, "j": True}}).split(fill_mark)
        for number in workload.numbers(self.items, generator):
            key, writes = key_of(number).encode(), generator.random() < workload.write_share
            if not writes or workload.reads_first:
                yield find.replace(KEY_MARK, key), FOUND
            if writes:
                yield head.replace(KEY_MARK, key) + self._fill(generator.randrange(len(FILL))) + tail, MATCHED

    def perform(self, workload, seconds, seed):
        generator = random.Random(seed)
        with on_core(1):
            run = run_clients(self, [self._requests(workload, generator) for _ in range(CLIENTS)], seconds)
        self.generator_shares.append(run.own_cpu_seconds / run.seconds)
        operations = run.answers / workload.requests_per_operation
        return Throughput(operations / run.seconds, 1e6 * run.server_cpu_seconds / operations)


def connect(server):
    return socket.create_connection(("127.0.0.1", server.ports[0]), TIMEOUT_SECONDS)


def run_clients(server, requests_of_clients, seconds):
    """Each client has an iterator of its messages, each with bytes that its answer must contain."""
    with contextlib.ExitStack() as stack, select.epoll() as poll:
        clients = {}
        for requests in requests_of_clients:
            connection = stack.enter_context(connect(server))
            poll.register(connection, select.EPOLLIN)
            clients[connection.fileno()] = exchanges(connection, requests)
        for client in 2 * list(clients.values()):  # the server starts a thread for each client
            next(client)
        answers, began, before, own = 0, time.monotonic(), server.cpu_seconds(), time.process_time()
        while (elapsed := time.monotonic() - began) < seconds:
            for descriptor, _ in poll.poll(0.1):
                next(clients[descriptor])
                answers += 1
        return ClientsRun(answers, elapsed, server.cpu_seconds() - before, time.process_time() - own)


def exchanges(connection, requests):
    """Each step checks the answer to the previous request and sends the next request."""
    for raw, mark in requests:
        connection.sendall(raw)
        yield
        expect(connection, mark)
