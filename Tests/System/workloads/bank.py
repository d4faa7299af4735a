"""Clients transfer money between accounts in two tables of the DynamoDB API, and an auditor reads all accounts.

A client repeats a transfer with its token until it has an answer, and each transfer counts itself in the client's own
item. So no transfer can be lost or made twice unnoticed.
"""

import uuid
from collections import namedtuple

from harness.dynamo_values import values
from harness.transactions import get, update
from workloads.workload import Goal, Need, Workload, insist

TABLES = "checking", "savings"
ACCOUNTS = [(table, f"account-{number}") for table in TABLES for number in range(6)]
CLIENTS, BALANCE = 6, 100
TOTAL = BALANCE * len(ACCOUNTS)

# One state of the tables. `counts` has the number in each client's item, which must be within `least` and `most`.
State = namedtuple("State", "name balances counts least most", defaults=((), (), None))


class Bank(Workload):
    promise = "every TransactGetItems sees the total, and each transfer counts once"
    # The receipt of a token expires, so it needs cluster time.
    goals = {"transfer": Goal(10, Need.TIME), "audit": Goal(2)}

    def start(self):
        self.transfers = [0] * CLIENTS
        self.audits = []
        for table in TABLES:
            self.members.create(table, id="S")
        self.members.caller().call("TransactWriteItems", TransactItems=[update(*each, BALANCE) for each in ACCOUNTS])
        self.spawn(self.transfer, 0.04, CLIENTS)
        self.spawn(self.audit, 0.1)

    def transfer(self, client):
        def transact(actions, allowed):
            return insist(client.call, "TransactWriteItems", allowed, TransactItems=actions, ClientRequestToken=token)

        source, target = client.chance.sample(ACCOUNTS, 2)
        amount = client.chance.randint(1, 40)
        token = str(uuid.uuid4())
        own = TABLES[0], f"client-{client.number}"
        debit = update(*source, 0, ConditionExpression="n >= :least", **values(by=-amount, least=amount))
        if transact([debit, update(*target, amount), update(*own, 1)], "ConditionalCheckFailed") is False:
            # A copy that waits at a frozen node could still succeed after a refusal, so the token is used up.
            if transact([update(*own, 0)], "IdempotentParameterMismatch") is not False:
                return "refusal"
        self.transfers[client.number] += 1
        return "transfer"

    def audit(self, client):
        answer = client.call("TransactGetItems", TransactItems=[get(*account) for account in ACCOUNTS])
        self.audits.append(State("an audit", [int(each["Item"]["n"]["N"]) for each in answer["Responses"]]))

    def state(self, name, least, most=None, suffix=""):
        """Reads the tables, or their restored copies."""
        numbers = {(table, each["id"]["S"]): int(each["n"]["N"])
                   for table in TABLES for each in self.members.call("Scan", table + suffix)["Items"]}
        counts = [numbers.get((TABLES[0], f"client-{client}"), 0) for client in range(CLIENTS)]
        return State(name, [numbers.get(account, 0) for account in ACCOUNTS], counts, least, most)

    def history(self):
        self.wait_until(lambda: self.members.total("hedgehog_intents") == 0, "no intent remains")
        return [*self.audits, self.state("the end", self.transfers, self.transfers)]

    @staticmethod
    def violations(states):
        for state in states:
            if sum(state.balances) != TOTAL or min(state.balances) < 0:
                yield f"the total is wrong, or an account is overdrawn: {state}"
            if any(count < least for count, least in zip(state.counts, state.least, strict=True)):
                yield f"a transfer is lost: {state}"
            if state.most and any(count > most for count, most in zip(state.counts, state.most, strict=True)):
                yield f"a transfer counts twice: {state}"

    @staticmethod
    def forgeries(states):
        last = states[-1]
        first, second, *others = last.balances
        yield "half a transfer", [last._replace(balances=[first + 1, second, *others])]
        yield "an overdrawn account", [last._replace(balances=[-1, first + second + 1, *others])]
        yield "a lost transfer", [last._replace(counts=[least - 1 for least in last.least])]
        if last.most:
            yield "a double transfer", [last._replace(counts=[count + 1 for count in last.counts])]
