"""Tables and requests that several tests of indexes, expiry and idempotency keys use."""

import time

from harness.checks import wait_until
from harness.tables import CLOCK_TOLERANCE_SECONDS, attempt, options_of, refusal, rows_of, seconds_of

PEOPLE = {f"p{n:03}": {"city": ("Rome", "Oslo", "Lima")[n % 3], "age": n * 7 % 90} for n in range(400)}
INCREMENTS = 120


def by_age(people, city=None, ages=range(100)):
    keys = [key for key, item in people.items() if city in (None, item["city"]) and item["age"] in ages]
    return sorted(keys, key=lambda key: (people[key]["age"], key))


def wait_for_options(cluster, table, **options):
    wait_until(lambda: all(options_of(node, table) == options for node in cluster.nodes),
               f"all nodes show the options {options} of {table}")


def assert_lifetime(expiry, lifetime, began):
    """A write between `began` and now gives this expiry. `lifetime` is seconds, a time, or None for ever."""
    if isinstance(lifetime, int):
        assert began - CLOCK_TOLERANCE_SECONDS <= expiry - lifetime <= time.time() + CLOCK_TOLERANCE_SECONDS
    else:
        assert expiry == seconds_of(lifetime)


class Counter:
    """An item that is incremented many times, each time with another idempotency key."""

    def __init__(self, node, table):
        self.table = table
        answers = [self.increment(node, number) for number in range(INCREMENTS)]
        assert {answer.status for answer in answers} == {200}
        self.versions = [answer.header("ETag") for answer in answers]

    def increment(self, node, number, by=1):
        return attempt(node, "POST", f"{self.table}/items/hot/increment", {"pointer": "/n", "by": by, "initial": 0},
                       [f"Idempotency-Key: change-{number}"])

    def assert_repetitions_have_no_effect(self, cluster):
        found = cluster.total("hedgehog_idempotency_receipts_total", result="found")
        for node in cluster.nodes:
            for number in *range(0, INCREMENTS, 17), INCREMENTS - 1:
                assert self.increment(node, number).header("ETag") == self.versions[number]
        assert refusal(self.increment(cluster.next_node, 0, by=2)) == (422, "idempotency_key_reused")
        assert rows_of(cluster.next_node, self.table) == {"hot": ({"n": INCREMENTS}, None)}
        assert cluster.total("hedgehog_idempotency_receipts_total", result="found") > found
