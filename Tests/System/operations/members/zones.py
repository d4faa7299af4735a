"""Six nodes in three zones, and a bank whose transfers go on while one of the zones is lost."""

import contextlib
import json
import random
import threading
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from harness.checks import wait_until
from harness.control import put_all
from harness.dynamo import result_of
from harness.dynamo_values import item, same_items
from harness.http_client import Unanswered
from harness.node_queries import ask_json
from harness.streams import create_stream, replay
from harness.transactions import update

# node-1 is the proposer. The last two replace the first two.
ZONES = {"node-1": "a", "node-2": "a", "node-3": "b", "node-4": "b", "node-5": "c", "node-6": "c",
         "node-7": "a", "node-8": "a"}
# A recovery and the enabling of a stream wait for the timeouts of operations and replicas.
FLAGS = ["--failure-timeout-ms", "3000", "--operation-timeout-ms", "20000", "--replica-timeout-ms", "10000"]
KEPT = {f"key-{number}": {"n": number} for number in range(200)}
BANK = "bank"
ACCOUNTS = [f"account-{number}" for number in range(20)]
CLIENTS = 2
CONFLICTS = "TransactionCanceledException", "TransactionInProgressException"


def zoned(fresh_cluster):
    """Returns a cluster whose table `kept` has KEPT. Its `nodes` are the living members."""
    cluster = fresh_cluster(count=6, has_tokens=True, flags=FLAGS,
                            prepare=lambda node: node.flags.extend(["--zone", ZONES[node.node_id]]))
    cluster.processes.make_table("kept")
    put_all(cluster.first, "kept", KEPT)
    return cluster


def zone(cluster, name):
    return [node for node in cluster.nodes if ZONES[node.node_id] == name]


def ids(nodes):
    return [node.node_id for node in nodes]


def kill(cluster, victims):
    cluster.nodes = [node for node in cluster.nodes if node not in victims]
    for node in victims:
        node.kill()
    return victims


def wait_until_dead(cluster, victims):
    def dead_at(node):
        return {each["id"] for each in ask_json(node, "/api/v1/cluster/nodes")["nodes"] if each["state"] == "dead"}

    wait_until(lambda: all(dead_at(node) == set(ids(victims)) for node in cluster.nodes), f"{ids(victims)} are dead")


def doctor(cluster, *options):
    done = cluster.command("doctor", "--timeout", 60, *options)
    assert done.out, done.err
    return done.out


def findings(cluster, code):
    return [each for each in json.loads(doctor(cluster, "--json"))["findings"] if each["code"] == code]


class Bank:
    """Its clients try all `addresses`, also those of dead members, as they would behind a balancer."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.balances = Counter()
        self.transfers = 0
        self.errors = []
        self.lock = threading.Lock()
        self.stopping = threading.Event()
        self.addresses = list(cluster.nodes)
        self.consumer = create_stream(cluster, BANK)
        self.consumer.caller = lambda: cluster.caller(random.choice(zone(cluster, "b")))

    def send(self, body):
        node = random.choice(self.addresses)
        try:
            answer = self.cluster.caller(node).attempt("TransactWriteItems", body)
        except (OSError, Unanswered) as error:
            if node in self.cluster.nodes:
                self.errors.append(f"{node.node_id}: {error}")
            return False
        if result_of(answer) not in ("ok", *CONFLICTS) and b"this node was stalled" not in answer.body:
            self.errors.append(f"{node.node_id}: {answer.body[:300]!r}")
        return answer.status == 200

    def transfer(self):
        while not self.stopping.wait(0.1):
            (source, target), amount = random.sample(ACCOUNTS, 2), random.randint(1, 40)
            body = {"TransactItems": [update(BANK, source, -amount), update(BANK, target, amount)],
                    "ClientRequestToken": str(uuid.uuid4())}
            wait_until(lambda: self.send(body), "a transfer succeeds", 120)  # noqa: B023
            with self.lock:
                self.balances.update({source: -amount, target: amount})
                self.transfers += 1

    def consume(self):
        while not self.stopping.wait(0.5):
            self.consumer.poll()

    def wait_for_progress(self):
        goal = self.transfers + 20
        wait_until(lambda: self.transfers >= goal and len(self.consumer.records) >= 2 * goal,
                   "transfers and their records go on", 120)

    def judge(self):
        """No living node has answered with an error, and the accounts and the stream have each transfer once."""
        wanted = [item(id=key, n=balance) for key, balance in self.balances.items()]
        assert self.errors == []
        assert same_items(self.cluster.items("Scan", BANK), wanted)
        records = self.consumer.read(2 * self.transfers)
        items, breaks = replay(records)
        assert len(records) == 2 * self.transfers
        assert breaks == []
        assert same_items(items, wanted)


@contextlib.contextmanager
def beside_transfers(cluster):
    """Runs a Bank, which must make progress before and after the block, and judges it."""
    bank = Bank(cluster)
    with ThreadPoolExecutor(CLIENTS + 1) as pool:
        clients = [pool.submit(bank.consume), *(pool.submit(bank.transfer) for _ in range(CLIENTS))]
        try:
            bank.wait_for_progress()
            yield bank
            bank.wait_for_progress()
        finally:
            bank.stopping.set()
            for client in clients:
                client.result()
    bank.judge()
