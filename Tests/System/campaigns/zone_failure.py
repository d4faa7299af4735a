"""Installs six nodes in three zones and haproxy as the manual says, kills one zone for good, and replaces it.

Meanwhile boto3 clients with default retries make transfers, a consumer reads their stream, and the archive makes
points. No error reaches the clients, the balances are exact, and the stream has each change once and in order. At the
end the table is deleted, and restored from the archive.
"""

import random
import re
import subprocess
import threading
from collections import Counter
from pathlib import Path

from botocore.exceptions import BotoCoreError, ClientError

from harness.checks import require, wait_until
from harness.dynamo import definition
from harness.dynamo_values import item, values
from harness.installation import Installation, machine
from harness.node import free_port
from harness.streams import Consumer, replay, stream

TABLE = "accounts"
TELLERS = 3
ACCOUNTS = 4
ZONES = {"a": ["node-1", "node-2"], "b": ["node-3", "node-4"], "c": ["node-5", "node-6"]}
MEMBERS = [node for nodes in ZONES.values() for node in nodes]
LOST = ZONES["b"]
SUCCESSORS = ["node-7", "node-8"]


class Client(threading.Thread):
    """Repeats `step` until it is stopped, and keeps the errors that the SDK's retries do not hide."""

    def __init__(self):
        super().__init__(daemon=True)
        self.steps = 0
        self.errors = []
        self.stopping = threading.Event()

    def run(self):
        while not self.stopping.wait(0.1):
            try:
                self.step()
            except (BotoCoreError, ClientError) as error:
                self.errors.append(f"{type(self).__name__}: {error}")

    def stop(self):
        self.stopping.set()
        self.join()


class Teller(Client):
    """Moves amounts between accounts of its own, because an SDK does not retry a conflict of two transactions."""

    def __init__(self, site, number):
        super().__init__()
        self.client = site.client()
        self.chance = random.Random(number)
        self.accounts = [f"{number}-{index}" for index in range(ACCOUNTS)]
        self.balances = Counter()
        self.changes = Counter()

    def step(self):
        amount = self.chance.randrange(1, 100)
        amounts = dict(zip(self.chance.sample(self.accounts, 2), (-amount, amount), strict=True))
        self.client.transact_write_items(TransactItems=[
            {"Update": {"TableName": TABLE, "Key": item(id=account), **values(amount=change, one=1),
                        "UpdateExpression": "ADD balance :amount, changes :one"}}
            for account, change in amounts.items()])
        self.balances.update(amounts)
        self.changes.update(list(amounts))
        self.steps += 1


class Reader(Client):
    def __init__(self, site, arn):
        super().__init__()
        self.client = site.client("dynamodbstreams")
        self.consumer = Consumer(lambda: self, arn)

    def call(self, operation, **parameters):
        names = {name: method for method, name in self.client.meta.method_to_api_mapping.items()}
        return getattr(self.client, names[operation])(**parameters)

    def step(self):
        self.consumer.poll()
        self.steps = len(self.consumer.records)


class Bank:
    def __init__(self, site):
        self.site = site
        self.client = site.client()
        table = self.client.create_table(**definition(TABLE, id="S"), **stream())["TableDescription"]
        self.client.get_waiter("table_exists").wait(TableName=TABLE, WaiterConfig={"Delay": 1, "MaxAttempts": 60})
        self.tellers = [Teller(site, number) for number in range(TELLERS)]
        self.reader = Reader(site, table["LatestStreamArn"])
        self.clients = [*self.tellers, self.reader]
        for client in self.clients:
            client.start()
            site.test.at_end(client.stop)

    def errors(self):
        return [error for client in self.clients for error in client.errors]

    def wait_for_progress(self):
        goals = {client: client.steps + self.site.test.values.transfers for client in self.clients}
        wait_until(lambda: self.errors() or all(client.steps >= goal for client, goal in goals.items()),
                   "the transfers and their stream go on", 600)
        require(not self.errors(), f"no error reaches a client {self.errors()[:3]}")

    def close(self):
        """Stops the clients, checks the table and its stream, and returns the items."""
        expect = self.site.test.checks.expect
        for client in self.clients:
            client.stop()
        require(not self.errors(), f"no error has reached a client {self.errors()[:3]}")
        wanted = [item(id=account, balance=teller.balances[account], changes=count)
                  for teller in self.tellers for account, count in teller.changes.items()]
        stored = self.client.scan(TableName=TABLE, ConsistentRead=True)["Items"]
        transfers = sum(teller.steps for teller in self.tellers)
        expect(by_id(stored) == by_id(wanted), f"the balances after {transfers} transfers are exact")
        records = self.reader.consumer.read(2 * transfers)
        replayed, breaks = replay(records)
        expect(len(records) == 2 * transfers and not breaks and by_id(replayed) == by_id(wanted),
               f"the stream has each of the {2 * transfers} changes once and in order: {len(records)}, {breaks[:1]}")
        return wanted


class Archive:
    """Runs the agent with the addresses and the token that init-cluster has written for it."""

    def __init__(self, site):
        self.site = site
        self.log = Path(site.test.folder, "archive.log")
        files = site.folder / "archive"
        addresses = re.search(r"(?m)^HEDGEHOG_URL=(.*)$", (files / "archive.env").read_text())[1]
        settings = {"HEDGEHOG_URL": addresses, "HEDGEHOG_CA_FILE": str(files / "authority.pem"),
                    "HEDGEHOG_TOKEN_FILE": str(files / "archive.token")}
        with open(self.log, "ab") as output:
            self.agent = subprocess.Popen(["hedgehogctl", "archive", "backups", "--every", "5s"], cwd=site.test.folder,
                                          env=site.environment | settings, stdout=output, stderr=output)
        site.test.at_end(self.agent.wait)
        site.test.at_end(self.agent.kill)

    def points(self):
        return len(re.findall(r"(?m)^point \d+ at ", self.log.read_text()))

    def wait_for_point(self, when):
        """The next point may have begun already, so this waits for the one after it."""
        goal = self.points() + 2
        wait_until(lambda: self.agent.poll() is not None or self.points() >= goal, f"a point is made {when}", 300)
        require(self.agent.poll() is None, f"the agent makes points {when}")

    def check_restore(self, client, wanted):
        self.wait_for_point("after the last transfer")
        self.agent.terminate()
        self.agent.wait()
        client.delete_table(TableName=TABLE)
        self.site.run(f"hedgehogctl verify backups\nhedgehogctl restore backups --at now --table {TABLE}")
        restored = client.scan(TableName=TABLE, ConsistentRead=True)["Items"]
        self.site.test.checks.expect(by_id(restored) == by_id(wanted), "the archive restores the exact balances")


def by_id(items):
    return {each["id"]["S"]: each for each in items}


class Site(Installation):
    def __init__(self, test):
        super().__init__(test.at_end, test.folder, is_patient=not test.values.strict)
        self.test = test


def install(test):
    site = Site(test)
    hosts = " ".join(f"{zone}={machine(number)}:{free_port()}" for number, zone in enumerate(ZONES, 1))
    site.create(f"{hosts} --nodes-per-machine 2")
    site.install_balancer()
    site.wait_for_balancer(MEMBERS)
    zones = {node["id"]: node.get("zone") for node in site.ask("GET", "/api/v1/cluster/status").json()["nodes"]}
    require(zones == {node: zone for zone, nodes in ZONES.items() for node in nodes}, f"the zones are {zones}")
    return site


def lose_zone(site, bank):
    site.kill(*LOST)
    bank.wait_for_progress()
    site.wait_for_balancer([node for node in MEMBERS if node not in LOST])

    def are_dead():
        nodes = site.ask("GET", "/api/v1/cluster/status").json()["nodes"]
        return sorted(node["id"] for node in nodes if node["state"] == "dead") == LOST

    wait_until(are_dead, "the members of zone b count as dead")
    bank.wait_for_progress()


def replace_zone(site, bank):
    site.follow(f"--replace b {machine(4)}:{free_port()}")
    site.install_balancer()
    members = [node for node in MEMBERS if node not in LOST] + SUCCESSORS
    site.wait_for_balancer(members)
    nodes = site.ask("GET", "/api/v1/cluster/status").json()["nodes"]
    require(sorted(node["id"] for node in nodes) == members
            and sorted(node["id"] for node in nodes if node["zone"] == "b") == SUCCESSORS,
            "two new members make up zone b")
    bank.wait_for_progress()


def run(test):
    site = install(test)
    bank = Bank(site)
    archive = Archive(site)
    bank.wait_for_progress()
    archive.wait_for_point("with all zones")
    lose_zone(site, bank)
    archive.wait_for_point("without zone b")
    replace_zone(site, bank)
    archive.check_restore(bank.client, bank.close())
