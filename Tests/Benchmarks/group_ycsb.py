"""The mixes of YCSB's workloads A, B, C and F on one node, PostgreSQL and MongoDB.

Each server has 1 GiB for its caches beside the page cache of the system, syncs a write before it answers, logs no
successful request, and reads all blocks of the table before the runs. An item has one field, which a write replaces.
"""

from item_stores import HedgehogItems, compare_stores
from mongo_items import MongoItems
from mongodb import mongod
from postgresql import PostgresItems
from report import table
from throughput import Section, cells, ratio
from workload import Workload

SETUP, PARAMETERS = ("postgresql",), ("ycsb_items",)
ITEM_BYTES, MEMORY_GIBIBYTES = 1024, 1
WORKLOADS = {"A": Workload(0.5, is_zipf=True), "B": Workload(0.05, is_zipf=True), "C": Workload(0, is_zipf=True),
             "F": Workload(0.5, is_zipf=True, reads_first=True)}
GENERATOR_SHARE_LIMIT = 0.8


def generator_warnings(test, mongo):
    if not mongo:
        test.say("MongoDB is left out; install micromamba to include it")
        return []
    share = max(mongo.generator_shares)
    test.say(f"the load generator of MongoDB used at most {100 * share:.0f} % of its core")
    return ["The load generator may have limited MongoDB."] if share > GENERATOR_SHARE_LIMIT else []


def measure(test):
    node = HedgehogItems(test, ["--memory", f"{MEMORY_GIBIBYTES}GiB", "--access-log", "errors"])
    mongo = MongoItems(test, MEMORY_GIBIBYTES << 30) if mongod() else None
    others = [PostgresItems(test, MEMORY_GIBIBYTES << 30), *([mongo] if mongo else [])]
    for store in (node, *others):
        store.load(test.values.ycsb_items, ITEM_BYTES).warm()
    rows = []
    for index, (name, workload) in enumerate(WORKLOADS.items()):
        runs = compare_stores([node, *others], workload, test.values, first_seed=index * (test.values.rounds + 1))
        rows.append((name, *("{} ({})".format(*cells(own)) for own in runs.values()),
                     *(ratio(runs[node], runs[other]).text(".2f") for other in others)))
    headings = ("operations/s (CPU us)", *(store.name for store in (node, *others)),
                *(f"to {other.name}" for other in others))
    return Section([*generator_warnings(test, mongo), table(headings, rows)], [],
                   {other.name: other.version_command for other in others})
