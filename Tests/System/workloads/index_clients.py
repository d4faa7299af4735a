"""The clients of the test `index-faults`. Each request, and each page, goes to a member chosen at random.

Items are written in groups, and a new group begins now and then. That bounds the size of reads, and the number of
unacknowledged writes of a key, each of which weakens what can be required of it.
"""

import collections
import contextlib
import itertools
import math
import random
import threading
import time

from harness.checks import CheckFailed, wait_until
from harness.http_client import Unanswered
from harness.tables import attempt, paged
from workloads.index_history import RANKS, Read, Write

TABLE, COUNTER = "indexed", "counters/items/hot"
FIELDS = ["/group", "/rank"]
KEYS_OF_A_KIND = 12
TIMEOUT_SECONDS = 2
# A repeat is late if this many increments lie between; an item itself lists fewer.
LATE_CHANGES = 64
# Half of the ten minutes for which an idempotency key is recognised.
REPEAT_SECONDS = 300


class Unserved(Exception):
    def __init__(self, may_apply):
        super().__init__()
        self.may_apply = may_apply


class Workload:
    def __init__(self, members, index, seed):
        self.members, self.indexes, self.deleted_indexes = members, [index], set()
        self.groups, self.reads, self.increments, self.repeats = [{}], [], [], []
        self.errors, self.refusals, self.queried = [], collections.Counter(), set()
        self.numbers = itertools.count()
        self.is_stopped = threading.Event()
        steps = [(Client.rewrite, 0.02), (Client.move, 0.02), (Client.put_expiring, 0.1), (Client.query, 0.05),
                 (Client.query, 0.05), (Client.scan, 0.05), (Client.get, 0.01), (Client.increment, 0.02),
                 (Client.increment, 0.02), (Client.repeat, 0.05)]
        self.clients = [Client(self, f"{seed}-{number}", *step) for number, step in enumerate(steps)]

    def wait_until(self, condition, sentence):
        wait_until(lambda: self.errors or condition(), sentence)
        if self.errors:
            raise self.errors[0]

    def wait_for_progress(self):
        """Returns when each client has begun and completed a step."""
        goals = {client: client.served + 2 for client in self.clients}
        self.wait_until(lambda: all(client.served >= goal for client, goal in goals.items()), "all clients are served")

    def stop(self):
        self.is_stopped.set()
        self.wait_until(lambda: not any(client.is_alive() for client in self.clients), "the clients end")


class Client(threading.Thread):
    def __init__(self, load, seed, step, pause_seconds):
        super().__init__(daemon=True)
        self.load, self.chance, self.step, self.pause_seconds = load, random.Random(seed), step, pause_seconds
        self.served = 0
        self.avoided_until = {}

    def run(self):
        try:
            while not self.load.is_stopped.wait(self.pause_seconds):
                with contextlib.suppress(Unserved):
                    self.step(self, len(self.load.groups) - 1)
                    self.served += 1
        except Exception as error:  # raised again by Workload.wait_until
            self.load.errors.append(error)

    def ask(self, *request, allowed=()):
        """`allowed` has the error codes that are answers to this request."""
        members = self.load.members
        node = self.chance.choice([n for n in members if self.avoided_until.get(n, 0) < time.monotonic()] or members)
        try:
            answer = attempt(node, *request, timeout_seconds=TIMEOUT_SECONDS)
        except (OSError, Unanswered) as error:
            self.load.refusals["no answer"] += 1
            is_sent = not isinstance(error, ConnectionRefusedError)
            self.avoided_until[node] = time.monotonic() + TIMEOUT_SECONDS * is_sent
            raise Unserved(is_sent) from None
        if answer.status == 503:
            self.load.refusals[answer.json()["code"]] += 1
            raise Unserved(answer.json().get("outcome") != "not_applied")
        if answer.status != 200 and answer.json()["code"] not in allowed:
            raise CheckFailed(f"{node.node_id}: {request} answered {answer.status} {answer.body!r}")
        return answer

    def insist(self, *request, allowed=()):
        def answer():
            with contextlib.suppress(Unserved):
                return self.ask(*request, allowed=allowed)
        return wait_until(answer, f"{request} is answered")

    def write(self, group, name, rank, ttl=math.inf):
        """A rank of None deletes the item."""
        key = f"g{group}-{name}"
        writes = self.load.groups[group].setdefault(key, [])
        former = writes[-1].item["rank"] if writes and writes[-1].item else None
        item = None if rank is None else {"group": group, "rank": rank, "former": former, "n": next(self.load.numbers)}
        path = f"{TABLE}/items/{key}?consistency=strong" + (f"&ttl={ttl}" if ttl < math.inf else "")
        write = Write(item, ttl, time.time())
        writes.append(write)
        try:
            self.ask("PUT" if item else "DELETE", path, item, allowed=[] if item else ["item_not_found"])
            write.ended = time.time()
        except Unserved as failure:
            if not failure.may_apply:
                writes.pop()
            raise

    def rewrite(self, group):
        number = self.chance.randrange(KEYS_OF_A_KIND)
        self.write(group, f"fixed-{number}", number % len(RANKS))

    def move(self, group):
        self.write(group, f"moving-{self.chance.randrange(KEYS_OF_A_KIND)}", self.chance.choice([*RANKS, None, None]))

    def put_expiring(self, group):
        """Sometimes writes the key again with another TTL, after which the first one must have no effect."""
        name, rank = f"ttl-{next(self.load.numbers)}", self.chance.choice(RANKS)
        for ttl in self.chance.sample([1, 2, 3, 6, 3600], self.chance.choice([1, 1, 2])):
            self.write(group, name, rank, ttl)

    def record(self, read, rows):
        read.rows, read.ended = rows, time.time()
        self.load.reads.append(read)

    def some_group(self, newest):
        """Groups that are no longer written show what a backfill or a copy has missed."""
        return self.chance.choice([newest, newest, max(newest - 1, 0), self.chance.randint(0, newest)])

    def query(self, newest):
        self.query_group(self.some_group(newest), range(self.chance.randrange(4), self.chance.randint(6, len(RANKS))))

    def query_group(self, group, ranks):
        index = self.chance.choice(self.load.indexes)
        read = Read("query", group, time.time(), ranks=ranks, reverse=self.chance.random() < 0.5)

        def page(cursor):
            answer = self.insist("POST", f"{TABLE}/indexes/{index}/query", {
                "equals": [group], "ge": ranks.start, "lt": ranks.stop, "reverse": read.reverse, "after": cursor,
                "limit": self.chance.randint(3, 20)}, allowed=["index_not_found"])
            if answer.status == 200:
                return answer
            raise Unserved(False) if index in self.load.deleted_indexes else CheckFailed(f"{index} is not found")

        self.record(read, paged(page))
        self.load.queried.add(index)

    def scan(self, newest):
        self.scan_group(self.some_group(newest))

    def scan_group(self, group):
        read = Read("scan", group, time.time())
        path = f"{TABLE}/items?consistency=strong&prefix=g{group}-&limit={self.chance.randint(8, 30)}"
        self.record(read, paged(lambda cursor: self.insist("GET", path + (f"&after={cursor}" if cursor else ""))))

    def get(self, newest):
        group = self.some_group(newest)
        keys = list(self.load.groups[group]) or ["none"]
        key = self.chance.choice(self.chance.choice([keys, keys[-20:]]))
        read = Read("get", group, time.time(), key=key)
        answer = self.ask("GET", f"{TABLE}/items/{key}?consistency=strong", allowed=["item_not_found"])
        row = {**answer.json(), "expires_at": answer.header("X-Expires-At")}
        self.record(read, [row] if answer.status == 200 else [])

    def add_one(self, number):
        return self.insist("POST", f"{COUNTER}/increment", {"pointer": "/n", "initial": 0},
                           [f"Idempotency-Key: {number}"]).header("ETag")

    def increment(self, _):
        number, began = next(self.load.numbers), time.monotonic()
        self.load.increments.append((number, began, self.add_one(number)))

    def repeat(self, _):
        """Records how many increments lay between, and whether the answer has the first one's version."""
        recent = [entry for entry in self.load.increments if entry[1] > time.monotonic() - REPEAT_SECONDS]
        if recent:
            distance = self.chance.randrange(len(recent))
            number, _, version = recent[-1 - distance]
            self.load.repeats.append((distance, self.add_one(number) == version))
