"""Starts three nodes on data directories that an earlier release wrote, reads everything back, and adds a fourth node.

The directories are kept in Tests/System/fixtures, one archive for each storage format. They hold items, tombstones, a
deleted table, hints for node-3, and what each node knows of the others. node-3 lacks the last writes. node-1 was
killed, and has its rows in RocksDB's log; node-2 was restarted, and has them in table files. With OLD, the test writes
the archive of that program first. From format 3 on, an archive also holds a conditional item, and the fence of an
increment that stopped half way. From format 4 on, it holds the table of fixture_options.py, and at feature level 4
those of fixture_changes.py and fixture_dynamodb.py; the other clusters get the latter from a backup. From format 5 on,
a transfer that has committed and is not resolved takes the place of the increment, and where FORMAT ends with
`streams`, a change that waits for its stream. From d8804d19 on, it also holds the chain of fixture_backups.py.

From a48aceff on, the members have zones, and an archive holds what fixture_shards.py, fixture_history.py and
fixture_archive.py describe. Records of streams and the logs for restore points last only a day, so such an archive is
opened twice: with clocks that show the day on which it was written, and with those of today, ten or more years later.
From b0bf7e45 on, it also holds the trigger of fixture_trigger.py. In format 6, the waiting change has an origin.
"""

import contextlib
import glob
import json
import os
import subprocess
import tarfile
import time

from compatibility import fixture_archive
from compatibility import fixture_backups
from compatibility import fixture_changes
from compatibility import fixture_dynamodb
from compatibility import fixture_history
from compatibility import fixture_options
from compatibility import fixture_shards
from compatibility import fixture_streams
from compatibility import fixture_trigger
from compatibility.surface_commands import control_of
from faults.network import Host
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.convergence import Convergence
from harness.http_client import Unanswered, request
from harness.member_changes import begin_adding, wait_for_membership
from harness.node import FIXTURES, PATIENT, NodeFailure
from harness.node_queries import Backlog, ask_json, item_target, metric
from harness.transactions import add, freeze_in_transfer, numbers, transact

TABLE, DELETED_TABLE = "kept", "deleted"
FLAGS = ["--partitions", "16", "--heartbeat-interval-ms", "200", "--anti-entropy-interval-ms", "1000", *PATIENT]
# The archive is written with clocks of ten years ago, so that its versions lie in the past on every machine.
CLOCK_OFFSET_SECONDS = -10 * 365 * 86400
CONVERGENCE_SECONDS = 90
COUNTERS = "counters"
ZONES = {"node-1": "east", "node-2": "west", "node-3": "north"}
# The time between the writing of an archive and its opening on the same day.
PAUSE_SECONDS = 600
# The feature level of release a48aceff. The archives of later releases name their own.
FIRST_LEVEL_WITH_POINTS = 6
FIRST_LEVEL_WITH_ORIGINS = 8
# RocksDB writes the name of the host into each table file.
ANONYMOUS_HOST = ["unshare", "--map-root-user", "--uts", "sh", "-c", 'hostname localhost && exec "$@"', "sh"]


def strong(node, method, key, body=None):
    return node.ask(method, item_target(TABLE, key, "strong"), body)


def contents(node, keys):
    """Returns the status, the version and the item of each key."""
    answers = {key: strong(node, "GET", key) for key in keys}
    return {key: [200, answer.header("ETag"), answer.json()["item"]] if answer.status == 200 else [answer.status]
            for key, answer in answers.items()}


def addresses(node):
    return {member["id"]: member["addr"] for member in ask_json(node, "/api/v1/cluster/nodes")["nodes"]}


def zones(node):
    return {member["id"]: member.get("zone") for member in ask_json(node, "/api/v1/cluster/nodes")["nodes"]}


def check_placement(node, keys):
    """node-4 has joined the zone of node-1, so each key has a replica on exactly one of the two."""
    placed = [set(ask_json(node, f"/api/v1/debug/replica-nodes?table={TABLE}&key={key}")["replicas"]) for key in keys]
    require(zones(node) == ZONES | {"node-4": ZONES["node-1"]}
            and {frozenset(replicas - {"node-2", "node-3"}) for replicas in placed}
            == {frozenset(["node-1"]), frozenset(["node-4"])}, "each key still has one replica in each zone")


def is_listening(node):
    if node.process.poll() is not None:
        raise NodeFailure(f"{node.node_id} ended during its start\n{node.log_tail()}")
    try:
        return node.ask("GET", "/livez").status == 200
    except (OSError, Unanswered):
        return False


def fill(cluster):
    """Writes to the running cluster, and returns what a later program must find."""
    first, keys = cluster.node(1), [f"key-{index}" for index in range(40)]
    for table in (TABLE, DELETED_TABLE):
        cluster.make_table(table)
    answers = [strong(first, "PUT", key, b'{"written":1}') for key in keys[:30]]
    answers += [strong(first, "DELETE", key) for key in keys[:5]]
    answers.append(first.ask("DELETE", f"/api/v1/tables/{DELETED_TABLE}"))
    cluster.terminate(3)
    answers += [strong(first, "PUT", key, b'{"written":2}') for key in keys[25:]]
    answers += [strong(first, "DELETE", key) for key in keys[5:10]]
    require(all(answer.status == 200 for answer in answers), "the earlier program takes all writes")
    wait_until(lambda: Backlog(first).pending("node-3") == 20, "node-1 stores 20 hints")
    return {"cluster_id": ask_json(first, "/api/v1/cluster/status")["cluster_id"], "addresses": addresses(first),
            "hints": 20, "items": contents(first, keys)}


def increment_request(key, name):
    return ("POST", f"/api/v1/tables/{COUNTERS}/items/{key}/increment", b'{"pointer":"/n","initial":0}',
            [f"Idempotency-Key: {name}"])


def increment(node, key, name):
    """Repeats the increment with the idempotency key `name` until it succeeds, and returns the counter after it."""
    with contextlib.closing(node.connect()) as connection:
        wait_until(lambda: connection.ask(*increment_request(key, name)).status in (200, 201), f"{key} is incremented")
    return ask_json(node, item_target(COUNTERS, key, "strong"))["item"]["n"]


def leave_fence(cluster):
    """Freezes node-2 later and later in an increment, until node-1 has its fence and not its write. Returns the number
    of that increment."""
    coordinator = cluster.node(2)
    increment(coordinator, "fenced", 1)
    with contextlib.closing(coordinator.connect()) as connection:
        for number in range(2, 200):
            connection.send(request(*increment_request("fenced", number)))
            time.sleep(number / 10000)
            coordinator.pause()
            time.sleep(1)
            if metric(cluster.node(1), "hedgehog_fences"):
                return number
            coordinator.resume()
            require(connection.receive().status == 200, f"increment {number} succeeds")
    raise NodeFailure("no increment has left a fence on node-1")


def check_counters(node, interrupted):
    require(increment(node, "conditional", 2) == 3, "the stored lineage identifies a repeated increment")
    require(increment(node, "conditional", 4) == 4, "the conditional item takes a new increment")
    require(increment(node, "fenced", interrupted) == interrupted, "the interrupted increment, repeated, counts once")
    wait_until(lambda: metric(node, "hedgehog_fences") == 0, "the fence ends")


def portable(entry):
    """Leaves out RocksDB's text logs and the reserved disk space, and the names of this machine's users."""
    if os.path.basename(entry.name).startswith(("LOG", "reserve")):
        return None
    entry.uid, entry.gid, entry.uname, entry.gname = 0, 0, "", ""
    return entry


def write_archive(test, old, name):
    cluster = Cluster(os.path.join(test.folder, "old"), clocks=True, prefix=ANONYMOUS_HOST, flags=FLAGS)
    test.at_end(cluster.end)
    closes_shards = fixture_shards.FLAGS[0] in subprocess.check_output([old, "--help"], text=True)
    for number, node in enumerate(cluster.nodes, 1):
        node.binary = old
        node.flags += ["--zone", ZONES[node.node_id], *fixture_shards.FLAGS] if closes_shards else []
        cluster.clock(number).set(CLOCK_OFFSET_SECONDS)
    cluster.start_all()
    has_fences = int(test.values.format.partition("-")[0]) >= 3
    if has_fences:
        cluster.make_table(COUNTERS)
        for number in (1, 2, 3):
            increment(cluster.node(2), "conditional", number)
    has_options = int(test.values.format.partition("-")[0]) >= 4
    if has_options:
        fixture_options.fill(cluster.nodes)
    level = ask_json(cluster.node(1), "/api/v1/cluster/status").get("feature_level", 1)
    has_schemas = level >= 4
    if has_schemas:
        fixture_dynamodb.fill(cluster.nodes)
    feed_token = fixture_changes.fill(cluster.nodes) if has_schemas else None
    has_backups = level >= 5
    if has_backups:
        fixture_backups.fill(cluster, old)
    expected = {"schemas": has_schemas, "feed_token": feed_token, "backups": has_backups, "level": level}
    if level >= 7:
        expected["trigger"] = fixture_trigger.fill(cluster, control_of(old), ANONYMOUS_HOST)
    if closes_shards:
        expected["zones"] = ZONES
        expected["shards"] = fixture_shards.fill(cluster.node(1))
        expected["points"] = fixture_archive.fill(cluster, old)
    expected.update(fill(cluster))
    if has_options:
        fixture_options.put_last(cluster.node(1))
        expected.update(options=True, hints=expected["hints"] + 1)
        wait_until(lambda: Backlog(cluster.node(1)).pending("node-3") == expected["hints"], "node-1 stores the hint")
    cluster.terminate(2)
    cluster.node(2).start_and_wait()
    if test.values.format.endswith("streams"):
        expected["stream"] = fixture_streams.fill(cluster.node(1), [cluster.node(2)])
        expected["hints"] = Backlog(cluster.node(1)).stored("node-3")
    elif int(test.values.format.partition("-")[0]) >= 5:
        # The two items, the receipt and the commit record.
        expected["transfer"] = freeze_in_transfer(cluster.node(2), [cluster.node(1)], COUNTERS, rows=4)
    elif has_fences:
        expected["interrupted"] = leave_fence(cluster)
    cluster.kill(1)
    cluster.node(2).resume()
    cluster.terminate(2)
    if closes_shards:
        expected["written_at"] = time.time() + CLOCK_OFFSET_SECONDS
        expected["history"] = fixture_history.read(cluster, old)
    os.makedirs(FIXTURES, exist_ok=True)
    with open(os.path.join(cluster.folder, "expected.json"), "w", encoding="utf-8") as file:
        json.dump(expected, file)
    with tarfile.open(os.path.join(FIXTURES, f"{name}.tar.gz"), "w:gz") as archive:
        stores = [f"{node.node_id}/store" for node in cluster.nodes]
        for path in ("expected.json", *stores, fixture_backups.FOLDER, fixture_archive.FOLDER):
            if os.path.exists(os.path.join(cluster.folder, path)):
                archive.add(os.path.join(cluster.folder, path), path, filter=portable)


def unpack(test, path, name, clocks=False, flags=()):
    """Returns a cluster on the directories of an archive, which is not started yet, and what it must hold."""
    test.say(name)
    cluster = Cluster(os.path.join(test.folder, name), clocks=clocks, flags=[*FLAGS, *flags])
    test.at_end(cluster.end)
    with tarfile.open(path) as archive:
        archive.extractall(cluster.folder)
    with open(os.path.join(cluster.folder, "expected.json"), encoding="utf-8") as file:
        expected = json.load(file)
    if "zones" in expected:
        for node in cluster.nodes:
            node.flags += ["--zone", expected["zones"][node.node_id]]
    return cluster, expected


def check_same_day(test, path, name):
    cluster, expected = unpack(test, path, f"{name}-same-day", clocks=True)
    for clock in cluster.clocks:
        clock.set(expected["written_at"] + PAUSE_SECONDS - time.time())
    # A rise of the level begins a new epoch, after which a restore point does not use the stored logs.
    for node in cluster.nodes:
        node.flags += ["--max-feature-level", str(expected.get("level", FIRST_LEVEL_WITH_POINTS))]
    cluster.start_all()
    fixture_shards.check_same_day(cluster.node(1), expected["shards"])
    fixture_history.check(cluster, expected["history"], expected["written_at"])
    fixture_archive.check_same_day(cluster, expected["points"])
    if "trigger" in expected:
        fixture_trigger.check_same_day(cluster, expected["trigger"])
    cluster.end()


def check_archive(test, path):
    name = os.path.basename(path).removesuffix(".tar.gz")
    # The directories seem years old, so their expired items wait for the hold.
    cluster, expected = unpack(test, path, name, flags=["--leap-hold", "1s"])
    first, items = cluster.node(1), expected["items"]
    first.start()
    wait_until(lambda: is_listening(first), "node-1 opens its directory")
    require(addresses(first) == {**expected["addresses"], "node-1": first.host_port},
            "before it has met them, node-1 knows the other members and their former addresses")
    if "zones" in expected:
        require(zones(first) == expected["zones"], "node-1 knows their zones, too")
    require(Backlog(first).stored("node-3") == expected["hints"], "node-1 has kept its account of hints")
    if "interrupted" in expected:
        wait_until(lambda: metric(first, "hedgehog_fences") == 1, "node-1 has kept its fence")
    if "transfer" in expected:
        wait_until(lambda: metric(first, "hedgehog_intents") == 4, "node-1 has kept its intents and the record")
    for node in cluster.nodes[1:]:
        node.start()
    for node in cluster.nodes:
        node.wait_until_ready()
    require(ask_json(first, "/api/v1/cluster/status")["cluster_id"] == expected["cluster_id"], "the cluster id stays")
    Convergence(cluster, TABLE, items).expect(test.checks, CONVERGENCE_SECONDS, "the start")
    require(all(contents(node, items) == items for node in cluster.nodes),
            f"all {len(items)} keys have their items and versions, or stay deleted")
    require(first.ask("GET", f"/api/v1/tables/{DELETED_TABLE}").status == 404, "the deleted table stays deleted")
    if "interrupted" in expected:
        check_counters(first, expected["interrupted"])
    if count := expected.get("transfer"):
        require(transact(first, [add(COUNTERS, "a", -1), add(COUNTERS, "b", 1)]).status == 200,
                "a new transfer commits")
        require(numbers(first, COUNTERS, "a", "b") == [-count - 1, count + 1], "the interrupted one is whole")
    if "options" in expected:
        fixture_options.check(cluster.nodes)
    if "stream" in expected:
        fixture_streams.check(first, expected["stream"], expected.get("level", 0) >= FIRST_LEVEL_WITH_ORIGINS)
    if expected.get("feed_token"):
        fixture_changes.check(cluster.nodes, expected["feed_token"])
    if expected.get("backups"):
        fixture_backups.check(cluster)
    if "shards" in expected:
        fixture_shards.check_expired(first, expected["shards"])
        fixture_history.check(cluster, expected["history"], expected["written_at"])
        fixture_archive.check_expired(cluster, expected["points"])
    if "trigger" in expected:
        fixture_trigger.check_expired(cluster, expected["trigger"])
    zone = ["--zone", expected["zones"]["node-1"]] if "zones" in expected else []
    new = cluster.start_candidate(Host(4), lambda node: node.flags.extend(zone))
    begin_adding(first, new)
    new.wait_until_ready()
    wait_for_membership(cluster.nodes, new, is_member=True)
    require(contents(new, items) == items, "a fourth node joins, and serves the same")
    if "zones" in expected:
        check_placement(new, items)
    if "options" in expected:
        fixture_options.check([new])
    if not expected.get("schemas"):
        fixture_dynamodb.restore(first, cluster.folder)
    fixture_dynamodb.check(new)
    cluster.end()
    if "shards" in expected:
        check_same_day(test, path, name)


def run(test):
    if test.values.old:
        require(test.values.format, "FORMAT is the storage format of OLD")
        write_archive(test, os.path.abspath(test.values.old), f"storage-format-{test.values.format}")
    archives = sorted(glob.glob(os.path.join(FIXTURES, "storage-*.tar.gz")))
    require(archives, "the fixtures have data directories")
    for path in archives:
        if test.wants(os.path.basename(path).removesuffix(".tar.gz")):
            check_archive(test, path)
