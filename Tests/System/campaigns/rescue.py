"""Kills so many members that no change is possible, and makes a new cluster of the survivors with `hedgehogdb rescue`.

First one of three members survives, and the cluster grows to three again. Then three of five survive, with two replicas
of each item, so that some items are on one survivor only and have to move. The test fails if
  - the command takes the directory of a running node, or acts without the id of the old cluster;
  - an item that a survivor held cannot be read afterwards, or a strong write fails;
  - a member that was given up is accepted when it returns.
"""

import os
import re
import subprocess

from faults.network import Host
from harness.bulk_requests import perform
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.member_changes import begin_adding, wait_for_membership
from harness.node import CONTROL
from harness.node_queries import ask_json, count_of, item_target, metric

TABLE = "kept"
KEYS = [f"k{number}" for number in range(100)]
FLAGS = ["--log-format", "text", "--access-log", "errors", "--heartbeat-interval-ms", "200", "--partitions", "32"]


def start(test, name, count, flags=()):
    """Returns a running cluster whose table has an item for each of KEYS."""
    cluster = Cluster(os.path.join(test.folder, name), count=count, flags=[*FLAGS, *flags])
    test.at_end(cluster.end)
    cluster.start_all()
    cluster.make_table(TABLE)
    expect_answers(cluster.nodes, "PUT", KEYS, "items are written")
    return cluster


def expect_answers(nodes, method, keys, sentence):
    """Sends a strong request for each key. All are repeated after a 503, because a busy machine causes timeouts."""
    requests = [(method, item_target(TABLE, key, "strong"), b"{}" if method == "PUT" else None) for key in keys]

    def final_statuses():
        statuses, _ = perform(nodes, requests)
        return 503 not in statuses and statuses

    statuses = wait_until(final_statuses, sentence)
    require(statuses == {200: len(keys)}, f"{len(keys)} {sentence}: {statuses}")


def rescue(node, *arguments):
    """Runs the command on the directory of a node, and returns its exit status and all that it has printed."""
    done = subprocess.run([node.binary, "rescue", "--data-dir", node.store, *arguments], stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False)
    return done.returncode, done.stdout


def make_record(survivors):
    """Rescues the first survivor as an operator does, and returns the output of the command."""
    names = ["--survivors", ",".join(node.node_id for node in survivors)]
    status, warning = rescue(survivors[0], *names)
    advice = re.search(r"--accept-data-loss [0-9a-f]{32}", warning)
    require(status == 1 and advice, "without --accept-data-loss, the command fails and shows the cluster id")
    require(rescue(survivors[0], *names, "--accept-data-loss", "0" * 32) == (1, warning), "another id changes nothing")
    status, output = rescue(survivors[0], *names, *advice[0].split())
    require(status == 0, f"{survivors[0].node_id} is rescued {output if status else ''}")
    require(rescue(survivors[0], *names, *advice[0].split()) == (0, output), "a repetition prints the same")
    return output


def expect_refused(returning, survivors):
    returning.start()
    wait_until(lambda: returning.has_logged(f"{returning.node_id} belongs to cluster"), "the old member is refused")
    for node in survivors:
        members = [member["id"] for member in ask_json(node, "/api/v1/cluster/status")["nodes"]]
        require(members == [one.node_id for one in survivors], f"{returning.node_id} is no member on {node.node_id}")
    returning.kill()


def one_of_three(test):
    test.say("one of three members survives")
    cluster = start(test, "three", 3)
    survivor = cluster.node(3)
    wait_until(lambda: metric(survivor, "hedgehog_storage_items", table=TABLE) == len(KEYS), "node-3 has all items")
    status, output = rescue(survivor, "--survivors", "node-3")
    require(status == 1 and "in use by another process" in output, "the directory of a running node is refused")
    cluster.end()
    make_record([survivor])
    survivor.start_and_wait()
    expect_answers([survivor], "GET", KEYS, "items are read")
    expect_answers([survivor], "PUT", ["new"], "strong write succeeds")
    expect_refused(cluster.node(1), [survivor])
    members = [survivor]
    for node in [cluster.start_candidate(Host(number)) for number in (4, 5)]:
        begin_adding(survivor, node)
        members.append(node)
        wait_for_membership(members, node, True)
    cluster.kill(3)
    expect_answers(members[1:], "GET", [*KEYS, "new"], "items are read from two new members alone")
    cluster.end()


def holders(node, key):
    return ask_json(node, f"/api/v1/debug/replica-nodes?table={TABLE}&key={key}")["replicas"]


def three_of_five(test):
    test.say("three of five members survive")
    # Both replicas are needed for a write, so the placement shows which nodes hold an item.
    cluster = start(test, "five", 5, ["--replication-n", "2"])
    survivors = [cluster.node(number) for number in (2, 4, 5)]
    names = {node.node_id for node in survivors}
    held = [key for key in KEYS if names.intersection(holders(survivors[0], key))]
    cluster.end()
    record = re.search(r"--record [0-9a-f]+", make_record(survivors))[0].split()
    require(rescue(cluster.node(1), *record)[0] == 1, "a member that is no survivor does not take the record")
    for node in survivors:
        require(rescue(node, *record)[0] == 0, f"{node.node_id} has the record")
    survivors[0].start()
    survivors[0].wait_for_readiness_text("survivors of a rescue", "a survivor alone is not ready")
    for node in survivors[1:]:
        node.start()
    watch = subprocess.run([CONTROL, "watch-change", "--url", survivors[0].url], timeout=120, check=False)
    require(watch.returncode == 0, "hedgehogctl watch-change returns when the rows are copied")
    for node in survivors:
        node.wait_until_ready()
    wait_until(lambda: survivors[0].has_logged("the rescue has ended"), "the log tells the end of the rescue")
    wait_until(lambda: count_of(survivors[0], TABLE) == (len(held), True), "all replicas have the surviving items")
    expect_answers(survivors, "GET", held, "items that a survivor held are read")
    expect_answers(survivors, "PUT", KEYS, "strong writes succeed")
    expect_refused(cluster.node(1), survivors)


def run(test):
    one_of_three(test)
    three_of_five(test)
