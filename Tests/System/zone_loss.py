"""Six nodes in three zones lose the zone of their proposer for good, under transfers and the consumer of a stream.

Both APIs are used without the zone, and then it is replaced under new ids in one change. The test fails unless:

  - tables, options, indexes, streams, transactions and backups work without the zone;
  - `doctor` names the zone once, and its advice works when it is pasted;
  - no client gets an error from a living node, apart from conflicts between transfers and stalls of the machine;
  - each acknowledged transfer is in the accounts and in the stream exactly once.

Afterwards, two members of different zones lose their disks, and another zone is removed without successors.
"""

import json
import random
import re
import shutil
import threading
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from faults.network import Host
from harness import tables
from harness.checks import require, wait_until
from harness.control import Done, control, exported, put_all
from harness.dynamo import attributes, result_of
from harness.dynamo_cluster import DynamoCluster, index, item, puts, same_items, where
from harness.feed import Copy, make_feed
from harness.findings import Finding, poll_until
from harness.http_client import Unanswered
from harness.member_changes import wait_for_membership
from harness.node import Node
from harness.node_queries import ask_json
from harness.streams import Consumer, replay, stream
from harness.transactions import add, numbers, transact, update

BANK: str = "bank"
ACCOUNTS: list[str] = [f"account-{number}" for number in range(20)]
CLIENTS: int = 2
CONFLICTS: tuple[str, ...] = ("TransactionCanceledException", "TransactionInProgressException")


class ZonedCluster(DynamoCluster):
    """`nodes` are the living members. Clients of the bank also try the others, as they would behind a balancer."""

    def __init__(self, test: Any) -> None:
        super().__init__(test, "zones", count=6, has_tokens=True, flags=["--failure-timeout-ms", "3000"])
        self.nodes: list[Node] = list(self.nodes)
        self.zones: dict[str, list[Node]] = {"a": self.nodes[:2], "b": self.nodes[2:4], "c": self.nodes[4:]}
        for name, zone in self.zones.items():
            for node in zone:
                node.flags += ["--zone", name]
        self.start()

    def kill(self, victims: list[Node]) -> None:
        self.nodes = [node for node in self.nodes if node not in victims]
        for node in victims:
            node.kill()

    def wait_until_dead(self, victims: list[Node]) -> None:
        def dead_at(node: Node) -> set[str]:
            return {each["id"] for each in ask_json(node, "/api/v1/cluster/nodes")["nodes"] if each["state"] == "dead"}

        wait_until(lambda: all(dead_at(node) == set(ids(victims)) for node in self.nodes), f"{ids(victims)} are dead")

    def command_at(self, node: Node, *words: str) -> Done:
        done: Done = control(node, *words, *self.token)
        return done

    def findings(self, code: str) -> list[Finding]:
        return [each for each in json.loads(self.command("doctor", "--json").out)["findings"] if each["code"] == code]


def ids(nodes: list[Node]) -> list[str]:
    return [node.node_id for node in nodes]


class Bank:
    def __init__(self, db: ZonedCluster) -> None:
        self.db: ZonedCluster = db
        self.balances: Counter[str] = Counter()
        self.transfers: int = 0
        self.errors: list[str] = []
        self.lock: threading.Lock = threading.Lock()
        self.stopping: threading.Event = threading.Event()
        self.addresses: list[Node] = list(db.nodes)
        arn = db.create(BANK, stream(), id="S")["LatestStreamArn"]
        self.consumer: Consumer = Consumer(lambda: db.caller(random.choice(db.zones["b"])), arn)

    def send(self, body: dict[str, Any]) -> bool:
        node = random.choice(self.addresses)
        try:
            answer = self.db.caller(node).attempt("TransactWriteItems", body)
        except (OSError, Unanswered) as error:
            if node in self.db.nodes:
                self.errors.append(f"{node.node_id}: {error}")
            return False
        if result_of(answer) not in ("ok", *CONFLICTS) and b"this node was stalled" not in answer.body:
            self.errors.append(f"{node.node_id}: {answer.body[:300]!r}")
        return bool(answer.status == 200)

    def transfer(self) -> None:
        while not self.stopping.wait(0.1):
            (source, target), amount = random.sample(ACCOUNTS, 2), random.randint(1, 40)
            body = {"TransactItems": [update(BANK, source, -amount), update(BANK, target, amount)],
                    "ClientRequestToken": str(uuid.uuid4())}
            wait_until(lambda: self.send(body), "a transfer succeeds", 120)  # noqa: B023
            with self.lock:
                self.balances.update({source: -amount, target: amount})
                self.transfers += 1

    def consume(self) -> None:
        while not self.stopping.wait(0.5):
            self.consumer.poll()

    def wait_for_progress(self) -> None:
        goal = self.transfers + 20
        wait_until(lambda: self.transfers >= goal and len(self.consumer.records) >= 2 * goal,
                   "transfers and their records go on", 120)

    def judge(self) -> None:
        db, wanted = self.db, [item(id=key, n=balance) for key, balance in self.balances.items()]
        db.equal(self.errors, [], "no living node has answered a transfer with an error")
        db.expect(same_items(db.items("Scan", BANK), wanted), f"the accounts show all {self.transfers} transfers")
        records = self.consumer.read(2 * self.transfers)
        items, breaks = replay(records)
        db.equal(len(records), 2 * self.transfers, "each transfer has two records")
        db.expect(not breaks and same_items(items, wanted), "the records lead to the accounts")


def use_native_api(db: ZonedCluster) -> None:
    first, second = db.nodes[:2]
    people = {f"person-{number}": {"city": f"city-{number % 2}"} for number in range(40)}
    make_feed(db.nodes, "people")
    put_all(first, "people", people)
    tables.call(second, "PATCH", "people", {"ttl": 3600})
    db.equal(tables.options_of(first, "people").get("ttl"), 3600, "a table gets a TTL")
    tables.build_index(db.nodes, "people", "by-city", ["/city"])
    db.equal(len(tables.queried_keys(second, "people", "by-city", equals=["city-1"])), 20, "an index is built")
    copy = Copy("people")
    copy.catch_up(db.nodes)
    db.equal(copy.live(), people, "the changes feed has all items")
    db.equal(transact(first, [add("people", "a", -1), add("people", "b", 1)]).status, 200, "a transaction commits")
    db.equal(numbers(second, "people", "a", "b"), [-1, 1], "a transaction reads")
    tables.call(first, "DELETE", "people?confirm=people")
    db.equal(tables.attempt(second, "GET", "people").status, 404, "a table is deleted")


def use_dynamodb_api(db: ZonedCluster) -> None:
    db.create("orders", id="S")
    db.write("orders", puts(item(id=str(number), city=f"city-{number % 2}") for number in range(40)))
    db.set_ttl("orders", True)
    db.call("UpdateTable", "orders", AttributeDefinitions=attributes(city="S"),
            GlobalSecondaryIndexUpdates=[{"Create": index("place", "city")}])
    db.wait_for_indexes("orders", "place")
    found = db.items("Query", "orders", IndexName="place", **where("city = :city", city="city-1"))
    db.equal(len(found), 20, "a global index is built")
    arn = db.call("UpdateTable", "orders", **stream())["TableDescription"]["LatestStreamArn"]
    wait_until(lambda: all(Consumer(lambda: db.caller(node), arn).describe()["StreamStatus"] == "ENABLED"  # noqa: B023
                           for node in db.nodes), "a stream is enabled")
    db.call("PutItem", "orders", Item=item(id="late"))
    db.equal([each["dynamodb"]["Keys"] for each in Consumer(db.caller, arn).read(1)], [item(id="late")],
             "the new stream has the next change")
    db.call("DeleteTable", "orders")
    db.answers("ResourceNotFoundException", "DescribeTable", {"TableName": "orders"}, "after DeleteTable")


def back_up(db: ZonedCluster, kept: dict[str, Any]) -> None:
    def is_made() -> bool:
        """A snapshot needs all four nodes to answer within a second, which a busy machine does not always allow."""
        done = db.command("backup", db.folder / "backup")
        db.test.say(done.out + done.err[-200:])
        return bool(done.code == 0)

    poll_until(is_made, "a backup is made", 120)
    for table in (BANK, "kept"):
        done = db.command("restore", db.folder / "backup", "--table", table, "--as", f"{table}-restored")
        require(done.code == 0, f"{table} is restored: {done}")
    balances = [int(each["n"]["N"]) for each in db.items("Scan", f"{BANK}-restored")]
    db.expect(any(balances) and sum(balances) == 0, "the backup has no half of a transfer")
    db.equal(exported(db.next_node, "kept-restored"), kept, "the backup has all items")


def replace_zone(db: ZonedCluster, lost: list[Node]) -> None:
    text = db.command("doctor").out
    db.test.say(text)
    db.equal(text.count("zone a is down"), 1, "doctor names the zone once")
    causes = {each.get("explained_by", {}).get("code") for each in db.findings("member_down")}
    db.equal(causes, {"zone_down"}, "the zone explains why its members are down")
    done = db.command("remove-node", lost[0].node_id)
    db.expect(done.code == 1 and f"`hedgehogctl remove-node {' '.join(ids(lost))} --url " in done.err,
              f"the removal of one member names the command for both: {done.err[-300:]}")
    new = [db.cluster.start_candidate(Host(number), lambda node: node.flags.extend(["--zone", "a"]))
           for number in (7, 8)]
    advice = re.findall(r"`hedgehogctl (add-node [^`]*)`", db.findings("zone_down")[0]["advice"])[0]
    words = advice.replace("NEW-1", new[0].node_id).replace("NEW-2", new[1].node_id).split()
    poll_until(lambda: db.command(*words, "--plan").code == 0, "the new nodes are in touch")
    epoch = ask_json(db.nodes[0], "/api/v1/cluster/status")["epoch"]
    done = db.command(*words, "--wait")
    require(done.code == 0, f"the advice of doctor replaces the zone: {done.err[-600:]}")
    db.nodes, db.zones["a"] = db.nodes + new, new
    wait_for_membership(db.nodes, lost[0], is_member=False)
    status = ask_json(new[0], "/api/v1/cluster/status")
    db.equal(([each["id"] for each in status["nodes"]], status["epoch"]), (ids(db.nodes), epoch + 2),
             "one change has replaced both members")
    db.equal(db.findings("zone_down") + db.findings("zone_risk"), [], "doctor has no finding about zones")


def lose_two_disks(db: ZonedCluster, kept: dict[str, Any]) -> None:
    lost = [db.zones["a"][0], db.zones["b"][0]]
    db.kill(lost)
    db.wait_until_dead(lost)
    done = db.command("remove-node", *ids(lost))
    db.test.say(done.err)
    named = re.search(r"(\d+) of 16 partitions keep fewer than 2 of their 3 replicas \(partitions? (\d+)", done.err)
    if done.code != 1 or not named or "start one of them again" not in done.err:
        return require(False, f"members of two zones are not removed together: {done}")
    for node in lost:
        shutil.rmtree(node.store)
        node.start()
    wait_until(lambda: "on one of them only" in lost[0].readiness() and "each partition" in lost[0].readiness(),
               "a recovery has done what it can", 180)
    left = ask_json(lost[0], "/api/v1/cluster/status")["recovery"]["partitions_left"]
    db.equal((len(left), left[0]), (int(named[1]), int(named[2])), "only the partitions of both disks are left")
    done = db.command_at(lost[0], "accept-data-loss", lost[0].node_id)
    db.expect(done.code == 1 and f"These are left: {', '.join(map(str, left))}\n" in done.out,
              f"accept-data-loss names them before it acts: {done.out[-100:]}")
    done = db.command_at(lost[0], "accept-data-loss", lost[0].node_id, "--yes")
    db.expect(done.code == 0 and f"In the other {len(left)}," in done.out, f"the loss is accepted: {done.out}")
    db.nodes += lost
    wait_until(lambda: all(node.is_ready() for node in lost), "both nodes vote again", 180)
    db.equal(exported(lost[0], "kept"), kept, "no item is lost")


def remove_zone(db: ZonedCluster, kept: dict[str, Any]) -> None:
    lost = db.zones.pop("c")
    db.kill(lost)
    db.wait_until_dead(lost)
    done = db.command("remove-node", *ids(lost), "--wait")
    require(done.code == 0 and "use at least 3 zones" in done.err, f"a zone is removed, with a warning: {done}")
    wait_for_membership(db.nodes, lost[0], is_member=False)
    db.equal(exported(db.next_node, "kept"), kept, "two zones have all items")
    risk = poll_until(lambda: db.findings("zone_risk"), "doctor finds the risk")[0]
    db.expect(risk["severity"] == "warning" and "no quorum for partitions" in risk["summary"], risk["summary"])


def run(test: Any) -> None:
    db = ZonedCluster(test)
    kept = {f"key-{number}": {"n": number} for number in range(200)}
    db.cluster.make_table("kept")
    put_all(db.nodes[0], "kept", kept)
    bank = Bank(db)
    with ThreadPoolExecutor(CLIENTS + 1) as pool:
        clients = [pool.submit(bank.consume), *(pool.submit(bank.transfer) for _ in range(CLIENTS))]
        try:
            bank.wait_for_progress()
            lost = db.zones["a"]
            db.kill(lost)
            use_dynamodb_api(db)
            db.wait_until_dead(lost)
            use_native_api(db)
            back_up(db, kept)
            bank.wait_for_progress()
            replace_zone(db, lost)
            bank.addresses = list(db.nodes)
            bank.wait_for_progress()
        finally:
            bank.stopping.set()
            for client in clients:
                client.result()
    bank.judge()
    lose_two_disks(db, kept)
    remove_zone(db, kept)
