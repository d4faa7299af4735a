"""The same orders in HedgehogDB and in MongoDB, and the query for the ten orders of one customer, newest first.

Both servers get their queries from the same loop, which writes prepared bytes to a socket and reads up to the end of
the answer. Encoding and decoding are not timed, so the cost of a driver is in neither figure.
"""

import json
import random
import socket
import statistics
import time

import bson
import pymongo
from harness.checks import CheckFailed, wait_until
from harness.http_client import ask_once, request
from harness.node_queries import ask_json
from harness.percentiles import percentile
from mongodb import MESSAGE_HEAD, OP_MSG, mongod
from servers import Hedgehog, Server
from traffic import FILL, TABLE, key_of

ORDERS_PER_CUSTOMER = 10
LOAD_STEP_ITEMS = 50_000
TABLE_PATH = f"/api/v1/tables/{TABLE}"
INDEX_PATH = f"{TABLE_PATH}/indexes/by_customer"
LAST_CHUNK = b"\r\n0\r\n\r\n"


def customer_name(number):
    """Scatters the names, so that the order of the index is not that of the keys."""
    return f"c{number * 2654435761 % (1 << 32):010d}"


def order_of(number, customers):
    """Returns an order of 191 bytes. The orders of one customer are spread evenly over the keys."""
    start = number * 7919 % (len(FILL) - 135)
    return b'{"customer":"%s","placed":%d,"fill":"%s"}' % (
        customer_name(number % customers).encode(), 1_000_000_000 + number, FILL[start:start + 135])


class OrderStore(Server):
    """A subclass has `insert` and `build_index`, and for its protocol `query`, `is_complete` and `orders_in`."""

    customers = 1

    def load(self, items):
        self.customers = items // ORDERS_PER_CUSTOMER
        numbers = range(self.customers * ORDERS_PER_CUSTOMER)
        for start in numbers[::LOAD_STEP_ITEMS]:
            self.insert(numbers[start:start + LOAD_STEP_ITEMS])

    def query_milliseconds(self, count, seed):
        """Sends queries for random customers one at a time, checks all answers, and returns p50 and p99."""
        customers = random.Random(seed).choices(range(self.customers), k=count)
        queries = [self.query(customer_name(customer)) for customer in customers]
        with socket.create_connection(("127.0.0.1", self.ports[0]), timeout=60) as connection:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            results = [self._exchange(connection, query) for query in queries]
        for customer, (_, answer) in zip(customers, results, strict=True):
            numbers = range(customer, self.customers * ORDERS_PER_CUSTOMER, self.customers)
            expected = [(key_of(number), json.loads(order_of(number, self.customers))) for number in reversed(numbers)]
            if self.orders_in(answer) != expected:
                raise CheckFailed(f"{self.name} did not list the orders of {customer_name(customer)}: {answer[:600]!r}")
        times = [milliseconds for milliseconds, _ in results]
        return statistics.median(times), percentile(times, 0.99)

    def _exchange(self, connection, query):
        started = time.perf_counter()
        connection.sendall(query)
        answer = b""
        while piece := connection.recv(65536):
            answer += piece
            if self.is_complete(answer):
                return (time.perf_counter() - started) * 1000, answer
        raise CheckFailed(f"{self.name} closed the connection during a query")


class HedgehogOrders(OrderStore, Hedgehog):
    name = "HedgehogDB"

    def __init__(self, test, flags=()):
        # MongoDB does not log each request either.
        super().__init__(test, flags=["--access-log", "errors", *flags])
        self.node = self.nodes[0]
        self.start_nodes()
        self.cluster.make_table(TABLE)

    def configure(self, method, path, body):
        def is_accepted():
            response = self.node.ask(method, path, json.dumps(body).encode())
            if response.status not in (200, 503):
                raise CheckFailed(f"{method} {path} answered {response.status} {response.body!r}")
            return response.status == 200
        wait_until(is_accepted, f"the node accepts {method} {path}")

    def insert(self, numbers):
        body = b"".join([b'{"key":"%s","item":%s}\n' % (key_of(number).encode(), order_of(number, self.customers))
                         for number in numbers])
        response = ask_once(self.node.address, "POST", f"{TABLE_PATH}/import", body, timeout_seconds=300)
        last_line = response.body.splitlines()[-1]
        if json.loads(last_line).get("saved") != len(numbers):
            raise CheckFailed(f"an import of {len(numbers)} items ended with {last_line!r}")

    def build_index(self):
        self.configure("PUT", INDEX_PATH, {"fields": ["/customer", "/placed"]})
        wait_until(lambda: ask_json(self.node, INDEX_PATH)["state"] == "active", "the index is built", 3600)

    def query(self, customer):
        body = {"equals": [customer], "reverse": True, "limit": ORDERS_PER_CUSTOMER}
        return request("POST", f"{INDEX_PATH}/query", json.dumps(body).encode())

    def is_complete(self, answer):
        if answer.endswith(LAST_CHUNK):
            return True
        head, _, body = answer.partition(b"\r\n\r\n")
        return bool(body) and b"content-length: %d" % len(body) in head.lower().split(b"\r\n")

    def orders_in(self, answer):
        body = answer.partition(b"\r\n\r\n")[2]
        page = json.loads(b"".join(body.split(b"\r\n")[1::2]) if body.endswith(LAST_CHUNK) else body)
        return [(entry["key"], entry["item"]) for entry in page.get("items", ())]


class MongoOrders(OrderStore):
    name = "MongoDB"

    def __init__(self, test):
        super().__init__(test)
        self.spawn(mongod(), "--dbpath", self.folder, "--bind_ip", "127.0.0.1", "--port", self.ports[0],
                   "--nounixsocket", "--quiet")
        self.wait_for_ports()

    def _client(self):
        return pymongo.MongoClient("127.0.0.1", self.ports[0], directConnection=True)

    def insert(self, numbers):
        with self._client() as client:
            client.bench[TABLE].insert_many({"_id": key_of(number), **json.loads(order_of(number, self.customers))}
                                            for number in numbers)

    def build_index(self):
        with self._client() as client:
            client.bench[TABLE].create_index(["customer", "placed"])
            client.admin.command("fsync")  # the next checkpoint would otherwise write all orders during the queries

    def query(self, customer):
        body = bson.encode({"find": TABLE, "filter": {"customer": customer}, "sort": {"placed": -1},
                            "limit": ORDERS_PER_CUSTOMER, "singleBatch": True, "$db": "bench"})
        return MESSAGE_HEAD.pack(MESSAGE_HEAD.size + len(body), 1, 0, OP_MSG, 0, 0) + body

    def is_complete(self, answer):
        return len(answer) >= MESSAGE_HEAD.size and len(answer) == MESSAGE_HEAD.unpack_from(answer)[0]

    def orders_in(self, answer):
        cursor = bson.decode(answer[MESSAGE_HEAD.size:]).get("cursor", {})
        return [(order.pop("_id"), order) for order in cursor.get("firstBatch", ())]
