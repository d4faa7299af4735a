"""The writers and the consumers of the test `changes-faults`."""

import itertools

from harness.checks import CheckFailed
from harness.feed import Copy, Reader
from harness.http_client import Unanswered
from workloads.roaming_clients import TIMEOUT_SECONDS, RoamingClient, RoamingLoad, Unserved

TABLE = "followed"
WRITES_PER_KEY, RECENT_KEYS = 3, 10


class FeedLoad(RoamingLoad):
    def __init__(self, members, seed):
        super().__init__(members)
        self.consumers = [Consumer(self, f"{seed}-{step.__name__}", step, pause) for step, pause in (
            (Consumer.poll, 0.3), (Consumer.long_poll, 0.01), (Consumer.stream, 0.01))]
        steps = [Writer.put, Writer.put, Writer.put_expiring, Writer.delete, Writer.increment]
        self.clients = [*self.consumers, *(Writer(self, f"{seed}-{n}", step, 0.03) for n, step in enumerate(steps))]

    def wait_for_consumers(self):
        """Returns when each consumer has begun a poll that ends with `more` false."""
        for consumer in self.consumers:
            consumer.must_catch_up = True
        self.wait_until(lambda: not any(each.must_catch_up for each in self.consumers), "the consumers catch up")


class Writer(RoamingClient):
    def item_path(self):
        """Each key is written only for a moment, so that no later write hides a change that the feed has lost."""
        return f"{TABLE}/items/k{next(self.load.numbers) // WRITES_PER_KEY + self.chance.randrange(RECENT_KEYS)}"

    def target(self):
        return f"{self.item_path()}?consistency={self.chance.choice(['strong', 'eventual'])}"

    def put(self, _):
        self.ask("PUT", self.target(), {"n": self.chance.getrandbits(30)})

    def put_expiring(self, _):
        self.ask("PUT", f"{self.target()}&ttl={self.chance.randint(1, 4)}", {"n": 0})

    def delete(self, _):
        self.ask("DELETE", self.target(), allowed=["item_not_found"])

    def increment(self, _):
        self.ask("POST", f"{self.item_path()}/increment", {"pointer": "/n", "initial": 0})


class Consumer(RoamingClient):
    def __init__(self, load, seed, read, pause_seconds):
        super().__init__(load, seed, Consumer.consume, pause_seconds)
        self.read, self.copy, self.must_catch_up = read, Copy(TABLE), False

    def consume(self, _):
        if self.must_catch_up:
            self.poll()
            self.must_catch_up = False
        else:
            self.read(self)

    def poll(self):
        while not self.copy.apply_page(self.ask("GET", self.copy.path(limit=self.chance.choice([3, 30, 1000]))).json()):
            pass

    def long_poll(self):
        self.copy.apply_page(self.ask("GET", self.copy.path(wait=1)).json())

    def stream(self):
        """Disconnects after some events, which may be within a batch."""
        node, path = self.chance.choice(self.load.members), self.copy.path(feed="sse", limit=20)
        try:
            with Reader(node, path, timeout_seconds=TIMEOUT_SECONDS) as reader:
                if reader.begin().status == 503:
                    raise Unserved(False)
                for event in itertools.islice(reader.events, self.chance.randint(20, 150)):
                    if event.name == "failure" and event.data["code"] == "changes_gone":
                        raise CheckFailed(f"{node.node_id}: the stream after {self.copy.token} ends with {event.data}")
                    self.copy.apply_event(event)
        except (OSError, Unanswered):
            raise Unserved(False) from None
