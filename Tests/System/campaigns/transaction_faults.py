"""boto3 clients transfer money between accounts in two tables, while FAULTS faults happen and BACKUPS are made.

Nodes are killed, frozen, cut off and replaced. A client repeats a transfer with its token until it has an answer, and
each transfer counts itself in the client's own item. The test fails if:

  - a TransactGetItems sees another total, or an account is overdrawn;
  - a client's count differs from its successful transfers;
  - an intent remains;
  - a backup, of which three in four are increments, restores another total or lacks an acknowledged transfer.
"""

import random
import time
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from botocore.exceptions import BotoCoreError, ClientError
from harness import dynamo
from harness.checks import require, wait_until
from harness.control import control
from harness.dynamo_values import values
from harness.faulty_cluster import FaultyCluster
from harness.node_queries import metric
from harness.transactions import get, update

TABLES = "checking", "savings"
ACCOUNTS = [(table, f"account-{number}") for table in TABLES for number in range(6)]
CLIENTS, BALANCE = 6, 100
TOTAL = BALANCE * len(ACCOUNTS)


class Bank(FaultyCluster):
    def __init__(self, test):
        super().__init__(test)
        self.transfers, self.errors, self.totals, self.backups = [0] * CLIENTS, Counter(), Counter(), []
        for table in TABLES:
            self.sdks[0].create_table(**dynamo.definition(table, id="S"))
        self.sdks[0].transact_write_items(TransactItems=[update(*account, BALANCE) for account in ACCOUNTS])

    def progress(self):
        return sum(self.transfers)

    def attempt(self, operation, **parameters):
        """Returns the answer, False if a condition is false, and None if the request must be repeated."""
        try:
            return getattr(random.choice(self.sdks), operation)(**parameters)
        except (BotoCoreError, ClientError) as error:
            if "ConditionalCheckFailed" in str(error):
                return False
            self.errors[error.response["Error"]["Code"] if isinstance(error, ClientError) else "no answer"] += 1
            time.sleep(0.05)
            return None

    def transfer(self, client):
        while not self.stopping.is_set():
            (source, target), amount, token = random.sample(ACCOUNTS, 2), random.randint(1, 40), str(uuid.uuid4())
            actions = [update(*source, 0, ConditionExpression="n >= :least", **values(by=-amount, least=amount)),
                       update(*target, amount), update(TABLES[0], f"client-{client}", 1)]
            answer = None
            while answer is None and not self.has_ended:
                answer = self.attempt("transact_write_items", TransactItems=actions, ClientRequestToken=token)
            # A copy that waits at a frozen node could still succeed after a refusal, so the token is used up.
            while answer is False and not self.has_ended and not self.use_up(token, client):
                time.sleep(0.05)
            self.transfers[client] += bool(answer)

    def use_up(self, token, client):
        try:
            random.choice(self.sdks).transact_write_items(
                TransactItems=[update(TABLES[0], f"client-{client}", 0)], ClientRequestToken=token)
        except (BotoCoreError, ClientError) as error:
            if "IdempotentParameterMismatch" not in str(error):
                return False
            self.transfers[client] += 1
        return True

    def audit(self):
        while not self.stopping.wait(0.1):
            if answer := self.attempt("transact_get_items", TransactItems=[get(*account) for account in ACCOUNTS]):
                balances = [int(each["Item"]["n"]["N"]) for each in answer["Responses"]]
                self.totals[sum(balances) if min(balances) >= 0 else "overdrawn"] += 1

    def back_up(self):
        while len(self.backups) < self.test.values.backups and not self.has_ended:
            time.sleep(self.test.values.faults * 4 / self.test.values.backups)
            folder, before = Path(self.test.folder, f"backup-{len(self.backups)}"), sum(self.transfers)
            since = ["--since", self.backups[-1][0]] if len(self.backups) % 4 else []
            if control(random.choice(self.members), "backup", folder, *since, *self.secret).code == 0:
                self.backups.append((folder, before))

    def contents(self, suffix=""):
        """Returns the total of the accounts, and the count of each client."""
        caller = dynamo.Caller(self.members[0])
        rows = [(each["id"]["S"], int(each["n"]["N"]))
                for table in TABLES for each in caller.call("Scan", TableName=table + suffix)["Items"]]
        return (sum(number for key, number in rows if key.startswith("account")),
                [dict(rows).get(f"client-{client}", 0) for client in range(CLIENTS)])

    def judge(self):
        self.test.say(f"errors that clients have repeated: {dict(self.errors)}")
        wait_until(lambda: all(metric(node, "hedgehog_intents") == 0 for node in self.members), "no intent remains", 90)
        self.expect(self.totals.keys() == {TOTAL}, f"all TransactGetItems see the total: {dict(self.totals)}")
        self.expect(self.contents() == (TOTAL, self.transfers), f"{self.contents()} has exactly {self.transfers}")
        for folder, before in self.backups:
            for table in TABLES:
                done = control(self.members[0], "restore", folder, "--table", table, "--as", table + folder.name,
                               *self.secret)
                require(done.code == 0, f"{folder.name} is restored {done.err}")
            total, counts = self.contents(folder.name)
            self.expect(total == TOTAL and sum(counts) >= before,
                        f"{folder.name} has the total {total}, and {sum(counts)} of at least {before} transfers")


def run(test):
    bank = Bank(test)
    with ThreadPoolExecutor(CLIENTS + 2) as pool:
        try:
            clients = [pool.submit(bank.audit), *(pool.submit(bank.transfer, number) for number in range(CLIENTS))]
            backups = pool.submit(bank.back_up)
            bank.cause_faults()
            backups.result(600)
            bank.stopping.set()
            for client in clients:
                client.result(120)
        finally:
            bank.stopping.set()
            bank.has_ended = True
    bank.judge()
