"""Tables with a history of a tenth of ITEMS, and then of ITEMS. The checks count the removed rows that reads pass."""

import json
import time

from harness.checks import figure, require, wait_until
from harness.campaign_database import CampaignDatabase
from harness.dynamo_values import deletes, index, item, puts, where
from harness.node_queries import ask_json, count_of, metric
from harness.process_use import all_seconds

PASSED = "hedgehog_rocksdb_passed_deletions_total"
# A shorter run of deletions is left alone.
FEW = 256
QUERIES = 50
# The metric is brought up to date twice a second, and the sweep runs once a second.
WATCH_SECONDS = 2


def load(db, table, items):
    path = db.folder / "rows.jsonl"
    path.write_text("\n".join(json.dumps({"Item": each}) for each in items))
    done = db.command("import", table, path)
    require(done.code == 0, f"items are imported into {table} {done.err[-200:]}")


def histories(db):
    count = db.test.values.items
    return range(count // 10), range(count // 10, count)


def settled_cost(db, action, allowed, sentence):
    """Repeats the action until it passes few deletions, and returns its processor time then."""
    def passes_few():
        before = metric(node, PASSED)
        action()
        time.sleep(WATCH_SECONDS)
        return metric(node, PASSED) - before <= allowed

    node = db.nodes[0]
    wait_until(passes_few, sentence, 120)
    seconds = all_seconds(node)
    action()
    return all_seconds(node) - seconds


def compare(name, costs):
    ratio = costs[1] / costs[0]
    figure(f"{name} costs {ratio:.2f} times as much after ten times the history", "2 times", ratio <= 2)


def finished_jobs(db):
    def ask():
        for _ in range(QUERIES):
            found = db.call("Query", "jobs", IndexName="by-phase", Limit=1, **where("phase = :p", p="open"))["Items"]
        require(found == [last], "the query finds the open job")

    db.create("jobs", {"GlobalSecondaryIndexes": [index("by-phase", "phase", "n")]}, id="S", n="N", phase="S")
    last = item(id="last", n=10**9, phase="open")
    db.write("jobs", puts([last]))
    costs = []
    for numbers in histories(db):
        for phase in ("open", "done"):
            load(db, "jobs", (item(id=f"job-{number}", n=number, phase=phase) for number in numbers))
        costs.append(settled_cost(db, ask, QUERIES * FEW, f"a query passes few of {numbers.stop} finished jobs"))
    db.expect(metric(db.nodes[0], PASSED) > 0, "the first queries have passed them")
    compare("a query for an open job", costs)


def expired_items(db):
    db.create("sessions", id="S")
    db.set_ttl("sessions", True)
    costs = []
    for numbers in histories(db):
        load(db, "sessions", (item(id=f"session-{number}", due=int(time.time())) for number in numbers))
        wait_until(lambda: count_of(db.nodes[0], "sessions")[0] == 0, "all items expire", 600)
        costs.append(settled_cost(db, lambda: time.sleep(3), 7 * FEW, f"the sweep passes few of {numbers.stop} items"))
    compare("an idle node", costs)


def emptied_queue(db):
    db.create("queue", id="S", n="N")
    load(db, "queue", (item(id="q", n=number) for number in range(5001)))
    db.write("queue", deletes(item(id="q", n=number) for number in range(5000)))
    db.equal(db.call("Query", "queue", Limit=1, **where("id = :q", q="q"))["Count"], 1,
             "the head of the queue is found")
    listed = json.dumps(ask_json(db.nodes[0], "/api/v1/debug/requests?kind=slow&limit=5"))
    db.expect("it passed 5000 deleted rows" in listed, "the slow request names the deleted rows")


def run(test):
    CampaignDatabase(test, "pasts", count=1, flags=["--slow-ms", "1"]).start().check(
        finished_jobs, expired_items, emptied_queue)
