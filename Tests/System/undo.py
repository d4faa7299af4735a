"""Deletes ranges in every way, and pastes the commands that `hedgehogctl history` prints into a shell."""

import json
import os
import subprocess
from urllib.parse import quote

from harness.archive_agent import Agent
from harness.checks import require, wait_until
from harness.control import exported, put_all
from harness.dynamo_cluster import DynamoCluster
from harness.node import CONTROL
from harness.node_queries import metric

# No prefix begins with another one. A prefix that runs in the shell makes the file `mark`.
PREFIXES = ["x'\u0301;touch mark;'\u0301", "-100", "eu\t", "eu\n", "eu\0", "!$(touch mark) \x1b[1m", "\ufeffa",
            "\u0301"]


def fill(db, agent, table, keys):
    items = {key: {"n": number} for number, key in enumerate(keys)}
    db.cluster.make_table(table)
    put_all(db.nodes[0], table, items)
    agent.next_point()
    return items


def delete(node, table, query):
    answer = node.ask("DELETE", f"/api/v1/tables/{table}/items?consistency=strong&{query}")
    require(answer.status == 200, f"{query} is deleted: {answer.body[:200]}")
    return answer.json()


def deletions(db, table):
    entries = json.loads(db.command("history", "--json").out)["entries"]
    return [each["summary"] for each in entries if each.get("kind") == "range_deleted" and each["table"] == table]


def paste(db, table, count):
    """The shell has no address and no token, so the commands must bring theirs."""
    lines = [line.split("to undo it: ")[1] for line in db.command("history").out.split("\n")
             if "to undo it: " in line and f" --table {table} " in line]
    db.equal(len(lines), count, f"history has a command for each deletion in {table}")
    environment = {"PATH": f"{os.path.dirname(CONTROL)}:/usr/bin:/bin", "HEDGEHOG_URL": "no address"}
    for line in lines:
        done = subprocess.run(["sh", "-c", f"{line} --timeout 600"], env=environment, cwd=db.folder,
                              capture_output=True, check=False)
        db.expect(done.returncode == 0, f"{line} works {done.stderr[-200:] if done.returncode else ''}")


def odd_prefixes(db, agent):
    items = fill(db, agent, "odd", [f"{prefix}{number}" for prefix in [*PREFIXES, "é", "kept"] for number in range(3)])
    # The last prefix is the first byte of é.
    for prefix in [*map(quote, PREFIXES), "%C3"]:
        db.equal(delete(db.next_node, "odd", f"prefix={prefix}")["deleted"], 3, f"{prefix} has its items")
    paste(db, "odd", len(PREFIXES) + 1)
    db.equal(exported(db.nodes[0], "odd"), items, "all items are back")
    db.expect(not (db.folder / "mark").exists(), "no prefix has run")


def pages(db, agent):
    """A restore point between the pages lacks some items."""
    items = fill(db, agent, "paged", [f"eu:{number}" for number in range(60)])
    for turn in 1, 2:
        answer = delete(db.next_node, "paged", "prefix=eu:&limit=10")
        agent.next_point()
        while "next" in answer:
            answer = delete(db.next_node, "paged", f"prefix=eu:&limit=10&after={answer['next']}")
        db.equal(deletions(db, "paged"), ["all at 127.0.0.1 deleted 60 items of the table paged by prefix"] * turn,
                 "the pages at all nodes are one event")
        paste(db, "paged", turn)
        db.equal(exported(db.nodes[0], "paged"), items, "all items are back")
        agent.next_point()


def command(db, agent):
    count = db.test.values.items
    items = fill(db, agent, "large", [f"eu:{number}" for number in range(count)])
    done = db.command("delete", "large", "--prefix", "eu:", "--consistency", "strong", "--yes")
    require(done.code == 0, f"hedgehogctl deletes the range: {done}")
    db.equal(deletions(db, "large"), [f"all at 127.0.0.1 deleted {count} items of the table large by prefix"],
             "the command is one event")
    paste(db, "large", 1)
    db.expect(exported(db.nodes[0], "large") == items, "all items are back")


def run(test):
    db = DynamoCluster(test, "cluster", has_tokens=True).start()
    wait_until(lambda: db.command("archive", "stop").code == 0, "the cluster has the feature level")
    agent = Agent(test, db.folder / "the archive's", db.nodes, "--every", "1s", *db.token).start()
    agent.next_point()
    wait_until(lambda: all(metric(node, "hedgehog_archive_point_bytes") > 0 for node in db.nodes),
               "all nodes know the archive")
    test.run_cases(odd_prefixes, pages, command, given=(db, agent))
    agent.stop()
