"""Writes pairs of eventual writes through nodes with wrong wall clocks: the later write of each pair must win.

Each pair writes a new key twice, the second time as soon as the first write is acknowledged, through two nodes in every
order. The clocks of one node of three, and of two of five, are wrong by 100 ms to a year. The first row of each cluster
has right clocks, and shows what the machine itself loses. Every node must name the wrong clocks in /readyz, but stay
ready. One row restarts the node with the wrong clock and writes as soon as it is ready. Prints one table.
"""

import itertools
import time

from harness.checks import CheckFailed
from harness.cluster import Cluster

YEAR = 31_536_000
WARNED_FROM_SECONDS = 0.5  # --max-clock-skew-ms
TABLE = "skew"
FLAGS = ["--log-format", "text", "--access-log", "errors", "--heartbeat-interval-ms", "200"]
SETTLING_SECONDS = 30
ARRIVAL_SECONDS = 5
# The test cases for clusters of 3 and of 5 nodes. Each lists by how many seconds the wrong clocks differ from the right
# time; the last nodes of the cluster have these clocks.
ROWS = {
    3: [(), (0.1,), (5,), (-5,), (3600,), (YEAR,), (-YEAR,)],
    5: [(), (5, 5), (3600, -3600), (YEAR, 0.1)],
}


def target(key):
    return f"/api/v1/tables/{TABLE}/items/{key}"


def until(condition, sentence, seconds=SETTLING_SECONDS):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise CheckFailed(f"after {seconds} s, {sentence}")
        time.sleep(0.05)


class Skew:
    def __init__(self, test, count):
        self.test = test
        self.cluster = Cluster(f"{test.folder}/{count}", count=count, clocks=True, flags=FLAGS)
        test.at_end(self.cluster.end)
        self.cluster.start_all()
        self.cluster.make_table(TABLE)
        self.keys = itertools.count()

    def set_clocks(self, errors):
        """Sets the clocks of the last nodes, and those of all others right. Returns when every node has noticed."""
        numbers = self.cluster.numbers
        for number, error in zip(numbers, [0] * (len(numbers) - len(errors)) + list(errors)):
            self.cluster.clock(number).set(error)
        wrong = {f"node-{number}" for number in numbers
                 if abs(self.cluster.clock(number).offset_seconds) > WARNED_FROM_SECONDS}
        for node in self.cluster.nodes:
            until(lambda node=node: self.warned_of(node) == wrong,
                  f"{node.node_id} warns of the clocks of {self.warned_of(node)}, not of {wrong}")

    def warned_of(self, node):
        response = node.ask("GET", "/readyz")
        if response.status != 200:
            raise CheckFailed(f"{node.node_id} is not ready: {response.body.decode()}")
        warning = response.json()["checks"]["clock"].get("warning", "")
        return {other.node_id for other in self.cluster.nodes if f"clock of {other.node_id} is" in warning}

    def write_pairs(self, count):
        """Returns how many of the later writes were lost."""
        connections = [node.connect() for node in self.cluster.nodes]
        orders = itertools.cycle(itertools.permutations(connections, 2))
        keys = [f"key-{next(self.keys)}" for _ in range(count)]
        for key, pair in zip(keys, orders):
            for number, connection in enumerate(pair, 1):
                response = connection.ask("PUT", target(key), b'{"write":%d}' % number)
                if response.status != 200:
                    raise CheckFailed(f"an eventual write answered {response.status} {response.body!r}")
        lost = [key for key in keys if self.shows_first(connections[0], key)]
        # Each key was written twice. A read that returns the first value means that the second write is either lost or
        # still being replicated. So such keys are read again for a few seconds before they count as lost.
        deadline = time.monotonic() + ARRIVAL_SECONDS
        while lost and time.monotonic() < deadline:
            time.sleep(0.1)
            lost = [key for key in lost if self.shows_first(connections[0], key)]
        return len(lost)

    @staticmethod
    def shows_first(connection, key):
        response = connection.ask("GET", target(key) + "?consistency=strong")
        if response.status != 200:
            raise CheckFailed(f"a strong read answered {response.status} {response.body!r}")
        return response.json()["item"]["write"] == 1

    def restart_last(self):
        number = self.cluster.numbers[-1]
        self.cluster.kill(number)
        self.cluster.node(number).start_and_wait()


def shown(errors):
    names = {YEAR: "+1 year", -YEAR: "-1 year"}
    return ", ".join(names.get(error, f"{error:+g} s") for error in errors) or "none"


def run(test):
    pairs = test.values.pairs
    test.say(f"  {'nodes':>5}  {'wrong clocks':<27} {'pairs':>5}  lost later writes")
    for count, rows in ROWS.items():
        skew = Skew(test, count)

        def measure(name, usual, skew=skew, count=count):
            lost = skew.write_pairs(pairs)
            test.say(f"  {count:>5}  {name:<27} {pairs:>5}  {lost}")
            if usual is not None and lost > usual + pairs // 50:
                test.checks.expect(False, f"{count} nodes, {name}: {lost} of {pairs} later writes were lost, and "
                                   f"{usual} with right clocks")
            return lost

        usual = None
        for errors in rows:
            skew.set_clocks(errors)
            lost = measure(shown(errors), usual)
            usual = lost if usual is None else usual
        skew.restart_last()
        measure(f"{shown(rows[-1])}, restarted", usual)
        skew.cluster.end()
