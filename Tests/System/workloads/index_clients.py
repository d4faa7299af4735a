"""The clients of the test `index-faults`. Each request, and each page, goes to a member chosen at random.

Items are written in groups, and a new group begins now and then. That bounds the size of reads, and the number of
unacknowledged writes of a key, each of which weakens what can be required of it.
"""

import math
import time

from harness.checks import CheckFailed
from harness.tables import paged
from workloads.index_history import RANKS, Read, Write
from workloads.roaming_clients import RoamingClient, RoamingLoad, Unserved

TABLE, COUNTER = "indexed", "counters/items/hot"
FIELDS = ["/group", "/rank"]
KEYS_OF_A_KIND = 12
# A repeat is late if this many increments lie between; an item itself lists fewer.
LATE_CHANGES = 64
# Half of the ten minutes for which an idempotency key is recognised.
REPEAT_SECONDS = 300


class Workload(RoamingLoad):
    def __init__(self, members, index, seed):
        super().__init__(members)
        self.indexes, self.deleted_indexes, self.queried = [index], set(), set()
        self.reads, self.increments, self.repeats = [], [], []
        steps = [(Client.rewrite, 0.02), (Client.move, 0.02), (Client.put_expiring, 0.1), (Client.query, 0.05),
                 (Client.query, 0.05), (Client.scan, 0.05), (Client.get, 0.01), (Client.increment, 0.02),
                 (Client.increment, 0.02), (Client.repeat, 0.05)]
        self.clients = [Client(self, f"{seed}-{number}", *step) for number, step in enumerate(steps)]


class Client(RoamingClient):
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
