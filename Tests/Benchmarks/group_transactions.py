"""Transactions of two items on three nodes, beside single requests and a MongoDB replica set of three."""

from bench_dynamodb import Orders
from comparison import alternate
from mongo_transactions import MongoTransactions
from mongodb import mongod
from report import table
from throughput import HEADINGS, Section, cells, rate_target, ratio

SETUP, PARAMETERS = (), ()
ITEMS, CLIENTS = 5000, 33
MONGO = "MongoDB, two updates"
# Each transaction, the single request with which it is compared, and its goal.
GOALS = {"TransactWriteItems": ("UpdateItem", 0.2), "TransactWriteItems with a token": ("UpdateItem", 0.14),
         "TransactGetItems": ("GetItem", 0.25)}


def measure(test):
    def perform(case, turn):
        if case == MONGO:
            return mongo.perform(CLIENTS, test.values.seconds_each)
        return store.run_wrk(case, turn, connections=CLIENTS)

    def ratios(case):
        bases = [*GOALS.get(case, ())[:1], *([MONGO] if mongo and case.startswith("TransactWrite") else [])]
        return ", ".join(f"{ratio(runs[case], runs[base]).text('.2f')} {base.partition(',')[0]}" for base in bases)

    store, mongo = Orders(test, ITEMS), mongod() and MongoTransactions(test, ITEMS)
    cases = ["UpdateItem", "GetItem", *GOALS, *([MONGO] if mongo else [])]
    alternate(cases, 1, perform)
    runs = alternate(cases, test.values.rounds, perform)
    rows = [(case, *cells(runs[case]), ratios(case)) for case in cases]
    return Section([table((f"{CLIENTS} clients, {ITEMS:,} items", *HEADINGS, "ratios"), rows)],
                   [rate_target(f"{case} / {base}", runs[case], runs[base], goal) for case,
                    (base, goal) in GOALS.items()],
                   {"MongoDB": (mongod(), "--version")} if mongo else {})
