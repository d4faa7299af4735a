"""Clients of check-monitoring: valid and invalid requests, so that every panel has something to show."""

import contextlib
import itertools
import os
import random
import time
from collections import Counter

from harness.dynamo import CONTENT_TYPE, TARGET_PREFIX
from harness.http_client import Connection, Malformed, Unanswered
from harness.repetition import repeated

CLIENTS_PER_NODE = 2
THINK_SECONDS = 0.012
INVALID_SECONDS = 0.5
TABLES = ("users", "orders")
KEYS = 500
# The items that each table needs, so that reads do not answer 404.
ITEMS = {f"k{key:04d}": {"n": 0} for key in range(KEYS)}
# The kinds of requests that the test sends, and the share of each. The remaining requests read keys that exist.
KINDS = [("put", 0.28), ("delete", 0.04), ("miss", 0.05), ("scan", 0.02), ("count", 0.02), ("list", 0.02),
         ("bad_body", 0.01), ("unknown", 0.01), ("make_table", 0.002), ("head", 0.02), ("dynamodb", 0.02),
         ("changes", 0.01)]
INVALID = [b"GET / HTTP/9.9\r\n\r\n", b"\x16\x03\x01 not http\r\n\r\n", b"GET /" + b"x" * 9000 + b" HTTP/1.1\r\n\r\n",
         b"GET /livez HTTP/1.1\r\nHost: h\r\nX-Request-ID: not an id\r\nConnection: close\r\n\r\n"]


class LoadClient:
    def __init__(self, number, address, seed):
        self.number = number
        self.address = address
        self.chance = random.Random(f"{seed}/{number}")
        self.sequence = 0
        self.statuses = Counter()
        self.traces = []  # ids of the sampled traces that this client started
        self.connection = None

    def send_next(self):
        self._ask(*self._next())

    def _next(self):
        draw = self.chance.random()
        for kind, share in KINDS:
            if draw < share:
                return getattr(self, "_" + kind)()
            draw -= share
        return "GET", self._item(self._known()), None

    def _item(self, key):
        consistency = self.chance.choice(("strong", "eventual"))
        return f"/api/v1/tables/{self.chance.choice(TABLES)}/items/{key}?consistency={consistency}"

    def _known(self):
        return f"k{self.chance.randrange(KEYS):04d}"

    def _put(self):
        key = self._known()
        if self.chance.random() < 0.7:  # new keys: a node stores one hint per key, not per write
            self.sequence += 1
            key = f"c{self.number}-{self.sequence}"
        fill = "x" * self.chance.choice((20, 200, 2000))
        return "PUT", self._item(key), b'{"n":%d,"fill":"%s"}' % (self.sequence, fill.encode())

    def _delete(self):
        return "DELETE", self._item(f"c{self.number}-{self.chance.randint(0, self.sequence)}"), None

    def _miss(self):
        return "GET", self._item("missing"), None

    def _head(self):
        return "HEAD", self._item(self._known()), None

    def _scan(self):
        return "GET", f"/api/v1/tables/{self.chance.choice(TABLES)}/items?limit=50", None

    def _count(self):
        return "GET", f"/api/v1/tables/{self.chance.choice(TABLES)}/count", None

    def _changes(self):
        return "GET", f"/api/v1/tables/{TABLES[0]}/changes?since=0&limit=50&wait=1", None

    def _list(self):
        return "GET", "/api/v1/tables", None

    def _bad_body(self):
        return "PUT", self._item("bad"), b"this is not JSON"

    def _unknown(self):
        return "GET", "/no/such/place", None

    def _make_table(self):
        return "POST", "/api/v1/tables", b'{"name":"users"}'  # the table exists, so the response is 409

    def _dynamodb(self):
        operation = self.chance.choice(("ListTables", "GetItem"))  # GetItem without a table is a ValidationException
        return "POST", "/", b"{}", [f"Content-Type: {CONTENT_TYPE}", f"X-Amz-Target: {TARGET_PREFIX}{operation}"]

    def _ask(self, method, target, body, fields=()):
        trace = None
        if self.chance.random() < 0.1:
            trace = os.urandom(16).hex()
            fields = [*fields, f"traceparent: 00-{trace}-{os.urandom(8).hex()}-01"]
        try:
            if self.connection is None:
                self.connection = Connection(self.address, 7)
            response = self.connection.ask(method, target, body, fields)
        except (OSError, Unanswered, Malformed):
            self._close()
            time.sleep(0.2)
            return
        self.statuses[response.status] += 1
        if trace:
            self.traces.append(trace)
        if (response.header("Connection") or "").lower() == "close":
            self._close()

    def _close(self):
        if self.connection is not None:
            self.connection.close()
            self.connection = None


@contextlib.contextmanager
def mixed_load(nodes, seed):
    """Yields the clients. Beside them, bytes that are no valid requests arrive, each on a connection of its own."""
    def send_invalid():
        with contextlib.suppress(OSError, Unanswered, Malformed):
            with contextlib.closing(Connection(next(addresses), 2)) as connection:
                connection.send(next(texts))
                connection.receive()

    addresses = itertools.cycle([node.address for node in nodes])
    texts = itertools.cycle(INVALID)
    clients = [LoadClient(number, node.address, seed) for number, node in enumerate(nodes * CLIENTS_PER_NODE)]
    with contextlib.ExitStack() as stack:
        stack.enter_context(repeated(send_invalid, INVALID_SECONDS))
        for client in clients:
            stack.enter_context(repeated(client.send_next, THINK_SECONDS))
        yield clients
