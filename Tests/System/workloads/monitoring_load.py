"""Clients of check-monitoring: valid and invalid requests, so that every panel has something to show."""

import contextlib
import os
import random
import time
from collections import Counter

from harness.dynamo import CONTENT_TYPE, TARGET_PREFIX
from harness.http_client import Connection, Malformed, Unanswered
from harness.repetition import repeated

CLIENTS_PER_NODE = 2
THINK_SECONDS = 0.012
TABLES = ("users", "orders")
KEYS = 500
# The items that each table needs, so that reads do not answer 404.
ITEMS = {f"k{key:04d}": {"n": 0} for key in range(KEYS)}
# Doctor warns if 5 % of the requests are invalid. So these bytes are a share of the load, however slowly that runs.
INVALID_SHARE = 0.005
INVALID = [b"GET / HTTP/9.9\r\n\r\n", b"\x16\x03\x01 not http\r\n\r\n", b"GET /" + b"x" * 9000 + b" HTTP/1.1\r\n\r\n",
           b"GET /livez HTTP/1.1\r\nHost: h\r\nX-Request-ID: not an id\r\nConnection: close\r\n\r\n"]


def dynamodb_fields(operation):
    return [f"Content-Type: {CONTENT_TYPE}", f"X-Amz-Target: {TARGET_PREFIX}{operation}"]


class LoadClient:
    def __init__(self, number, address, seed):
        self.number = number
        self.address = address
        self.chance = random.Random(f"{seed}/{number}")
        self.sequence = 0
        self.statuses = Counter()
        self.connection = None

    def send_next(self):
        if self.chance.random() < INVALID_SHARE:
            self._send_invalid()
        else:
            self._ask(*self._choose_request())

    def _choose_request(self):
        self.sequence += 1
        table = f"/api/v1/tables/{self.chance.choice(TABLES)}"
        query = f"?consistency={self.chance.choice(('strong', 'eventual'))}"
        known = f"{table}/items/k{self.chance.randrange(KEYS):04d}{query}"
        body = b'{"n":%d,"fill":"%s"}' % (self.sequence, b"x" * self.chance.choice((20, 200, 2000)))
        # Each request follows its percentage.
        mix = [
            (50, "GET", known),
            (2, "HEAD", known),
            (8, "PUT", known, body),
            # A node stores one hint per key, so a backlog needs new keys.
            (20, "PUT", f"{table}/items/c{self.number}-{self.sequence}{query}", body),
            (4, "DELETE", f"{table}/items/c{self.number}-{self.chance.randint(0, self.sequence)}{query}"),
            (5, "GET", f"{table}/items/missing{query}"),
            (2, "GET", f"{table}/items?limit=50"),
            (2, "GET", f"{table}/count"),
            (1, "GET", f"/api/v1/tables/{TABLES[0]}/changes?since=0&limit=50&wait=1"),
            (3, "GET", "/api/v1/tables"),
            (1.3, "POST", "/", b"{}", dynamodb_fields("ListTables")),
            # These are mistakes. The table exists, and GetItem names none.
            (0.2, "POST", "/api/v1/tables", b'{"name":"users"}'),
            (0.5, "POST", "/", b"{}", dynamodb_fields("GetItem")),
            (0.5, "PUT", f"{table}/items/bad{query}", b"this is not JSON"),
            (0.5, "GET", "/no/such/place"),
        ]
        return self.chance.choices(mix, [row[0] for row in mix])[0][1:]

    def _send_invalid(self):
        with contextlib.suppress(OSError, Unanswered, Malformed):
            with contextlib.closing(Connection(self.address, 2)) as connection:
                connection.send(self.chance.choice(INVALID))
                connection.receive()

    def _ask(self, method, target, body=None, fields=()):
        if self.chance.random() < 0.1:
            fields = [*fields, f"traceparent: 00-{os.urandom(16).hex()}-{os.urandom(8).hex()}-01"]
        try:
            if self.connection is None:
                self.connection = Connection(self.address, 7)
            response = self.connection.ask(method, target, body, fields)
        except (OSError, Unanswered, Malformed):
            self._close()
            time.sleep(0.2)
            return
        self.statuses[response.status] += 1
        if (response.header("Connection") or "").lower() == "close":
            self._close()

    def _close(self):
        if self.connection is not None:
            self.connection.close()
            self.connection = None


@contextlib.contextmanager
def mixed_load(nodes, seed):
    """Yields the clients, which send requests meanwhile."""
    clients = [LoadClient(number, node.address, seed) for number, node in enumerate(nodes * CLIENTS_PER_NODE)]
    with contextlib.ExitStack() as stack:
        for client in clients:
            stack.enter_context(repeated(client.send_next, THINK_SECONDS))
        yield clients
