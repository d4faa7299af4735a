"""An operator runs the archive beside a cluster with tokens, restores from it, and makes the usual mistakes.

The cases share one cluster, except `dead_zone`, which starts six nodes.
"""

import json
import os
import resource
import shlex
import signal
import subprocess
import tarfile
import time
from pathlib import Path

from harness.archive_agent import Agent, listed
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import control, delete_all, exported, put_all
from harness.dynamo_cluster import DynamoCluster, item
from harness.node import CONTROL, PATIENT
from harness.node_queries import metric

FIXTURE = Path(__file__).parent / "fixtures/archive-format-1.tar.gz"
ITEMS = {f"{region}:{number}": {"n": number} for region in ("eu", "us") for number in range(150)}


def make_token(db, role):
    path = db.folder / f"{role}.token"
    db.tokens.write_text(db.tokens.read_text() + control(None, "token", f"{role}-client", role, path).out)
    return ["--token-file", path]


def agent_of(db, name, *options):
    return Agent(db.test, db.folder / name, db.nodes, "--every", "1s", *db.backup_token, *options)


def restored(db, archive, table, *options):
    name = f"copy-{next(db.turns)}"
    done = db.command("restore", archive, "--table", table, "--as", name, *options)
    require(done.code == 0, f"{table} is restored with {options}: {done}")
    return exported(db.nodes[0], name)


def refuses(db, done, text, case):
    db.expect(done.code != 0 and text in done.err, f"{case} is refused with {text!r}: {done}")


def findings(db):
    return {each["code"]: each["summary"] for each in json.loads(db.command("doctor", "--json").out)["findings"]}


def wait_for_gauge(db, name, condition):
    wait_until(lambda: all(condition(metric(node, name)) for node in db.nodes), f"all nodes show the right {name}")


def fill(db, table):
    db.cluster.make_table(table)
    put_all(db.nodes[0], table, ITEMS)


def any_minute(db):
    fill(db, "carts")
    agent = agent_of(db, "minutes").start()
    before = agent.next_point()
    delete_all(db.nodes[0], "carts", ["eu:1", "eu:2"])
    put_all(db.nodes[0], "carts", {"eu:3": {"n": "new"}})
    after = agent.next_point()
    agent.stop()
    later = [point for point in agent.points if point["point"] > before["point"]]
    db.expect(not any("full_comparison" in point for point in later) and 3 <= sum(each["rows"] for each in later) < 20,
              f"later points hold only the changed keys: {later}")
    changed = {key: value for key, value in ITEMS.items() if key not in ("eu:1", "eu:2")} | {"eu:3": {"n": "new"}}
    db.equal(restored(db, agent.folder, "carts", "--at", before["at"]) == ITEMS, True, "the earlier point restores")
    db.equal(restored(db, agent.folder, "carts", "--at", after["at"]) == changed, True, "so does the later one")
    db.equal(restored(db, agent.folder, "carts") == changed, True, "without --at, the newest is restored")
    shown = " ".join(control(None, "archive", "list", agent.folder).out.splitlines()[1].split()[1:4])
    db.equal(json.loads(control(None, "verify", agent.folder, "--at", shown, "--json").out)["point"], 1,
             "a time from the list chooses its point")
    db.equal(control(None, "verify", agent.folder).code, 0, "all files are sound")
    refuses(db, db.command("restore", agent.folder, "--at", "3d ago"), "the oldest is of", "a time before the archive")
    refuses(db, db.command("restore", agent.folder, "--at", "8"), "is ambiguous", "a bare number")
    refuses(db, db.command("restore", db.folder, "--at", "now"), "has no point of an archive", "a wrong folder")
    db.equal(restored(db, agent.folder, "carts", "--point", before["point"]) == ITEMS, True, "a number chooses a point")
    refuses(db, db.command("restore", agent.folder, "--point", 9999), "has no point 9999", "an unknown number")
    refuses(db, db.command("restore", agent.folder, "--point", 1, "--at", "now"), "either", "two choices")
    # The name of a link with a higher number and a moment in 1970 stands for clocks that have stepped back.
    (agent.folder / f"{9999:010}-1000-{1:016}-{0:016}-{0:08}.json").touch()
    db.equal(restored(db, agent.folder, "carts", "--at", before["at"]) == ITEMS, True,
             "a time that the cluster has had twice gets no later writes")


def undo(db):
    for table in "dropped", "narrowed":
        fill(db, table)
    agent = agent_of(db, "undo").start()
    agent.next_point()
    wait_for_gauge(db, "hedgehog_archive_point_age_seconds", lambda age: age < 5)
    agent.next_point()
    db.equal(db.nodes[0].ask("DELETE", "/api/v1/tables/narrowed/items?prefix=eu:&consistency=strong").status, 200,
             "a range is deleted")
    db.equal(db.command("delete-table", "dropped", "--yes").code, 0, "a table is deleted")
    agent.next_point()
    lines = [line.split("to undo it: ")[1] for line in db.command("history").out.splitlines() if "to undo it" in line]
    db.equal(len(lines), 2, "history has a command for each deletion")
    for line in lines:
        db.equal(db.command(*shlex.split(line)[1:]).code, 0, line)
    db.expect(all(exported(db.nodes[0], table) == ITEMS for table in ("dropped", "narrowed")), "both are undone")
    agent.stop()


def visible(db):
    db.create("guarded", id="S")
    enable = {"TableName": "guarded", "PointInTimeRecoverySpecification": {"PointInTimeRecoveryEnabled": True}}
    db.command("archive", "stop")
    wait_for_gauge(db, "hedgehog_archive_interval_seconds", lambda seconds: seconds == 0)
    db.answers("ValidationException", "UpdateContinuousBackups", enable, "without an archive")
    db.call("PutItem", "guarded", Item=item(id="a"))
    agent = agent_of(db, "visible").start()
    wait_for_gauge(db, "hedgehog_archive_point_bytes", lambda size: size > 0)
    db.answers("ok", "UpdateContinuousBackups", enable, "beside an archive")

    def times():
        shown = db.call("DescribeContinuousBackups", "guarded")["ContinuousBackupsDescription"]
        return [value for name, value in shown["PointInTimeRecoveryDescription"].items() if "Restorable" in name]

    for seconds in wait_until(times, "the restorable times are shown"):
        at = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(int(seconds))) + f".{round(seconds * 1000) % 1000:03}Z"
        db.equal(len(restored(db, agent.folder, "guarded", "--at", at)), 1, f"the table is restored at {at}")
    answer = db.caller().attempt("RestoreTableToPointInTime", {})
    db.expect(b"hedgehogctl restore" in answer.body, f"AWS's restore names our command: {answer.body}")
    wait_until(lambda: "newest restore point" in findings(db).get("last_backup", ""), "doctor shows the newest point")
    db.expect("recovery_without_effect" not in findings(db), "point-in-time recovery has an effect")
    agent.kill()
    wait_for_gauge(db, "hedgehog_archive_point_age_seconds", lambda age: age > 36)
    wait_until(lambda: "archive_late" in findings(db), "doctor warns of an agent that has died")
    db.equal(db.command("archive", "stop").out, "the archive is stopped\n", "the archive is given up")
    wait_until(lambda: "archive_late" not in findings(db), "the warning ends")


def mistakes(db):
    def once(folder, node=None, token=db.backup_token):
        return control(node or db.nodes[0], "archive", folder, "--once", *token)

    fill(db, "kept")
    agent = agent_of(db, "mistakes").start()
    agent.next_point()
    refuses(db, once(agent.folder), "another agent uses", "a second agent")
    refuses(db, once(db.folder), "is not the folder of an archive", "a folder with other files")
    refuses(db, once(db.folder / "denied", token=db.read_token), "admin", "a token of the role read")
    refuses(db, control(db.nodes[0], "archive", "stop", *db.backup_token), "admin", "a stop with the agent's token")
    for words in ["list-tables"], ["restore", agent.folder, "--table", "kept", "--overwrite"]:
        db.expect(control(db.nodes[0], *words, *db.backup_token).code == 1, f"the agent's token cannot {words[0]}")

    limits = resource.prlimit(agent.process.pid, resource.RLIMIT_FSIZE)
    resource.prlimit(agent.process.pid, resource.RLIMIT_FSIZE, (64, limits[1]))
    db.expect("cannot write" in agent.wait_for_error("no point was made"), f"a full disk is named: {agent.errors}")
    put_all(db.nodes[0], "kept", {"meanwhile": {}})
    resource.prlimit(agent.process.pid, resource.RLIMIT_FSIZE, limits)
    agent.next_point()
    agent.stop()
    db.equal(len(restored(db, agent.folder, "kept")), len(ITEMS) + 1, "the next point has what came meanwhile")
    db.equal(control(None, "verify", agent.folder).code, 0, "a full disk damages no file")

    other = Cluster(db.folder / "other", count=1)
    db.test.at_end(other.end)
    other.start_all()
    wait_until(lambda: "is the archive of the cluster" in once(agent.folder, other.node(1)).err,
               "the folder of another cluster is refused")
    db.equal(metric(other.node(1), "hedgehog_archive_interval_seconds"), 0, "that cluster has no archive")
    other.end()


def damage(db):
    fill(db, "rotten")
    agent = agent_of(db, "damage", "--check-every", "1s").start()
    agent.next_point()
    path = min(agent.folder.glob("*.rows"))
    path.write_bytes(path.read_bytes()[:-1])
    db.expect("the points 1 to" in agent.wait_for_error("is damaged"), f"the points are named: {agent.errors}")
    wait_until(lambda: "archive_damaged" in findings(db), "doctor warns of the damage")
    agent.next_point()
    agent.stop()
    points = listed(agent.folder)
    db.expect(not points[0]["restorable"] and points[-1]["restorable"] and sum(each["full"] for each in points) == 2,
              f"a full backup follows the damage: {points}")
    db.equal(restored(db, agent.folder, "rotten") == ITEMS, True, "the newest point restores")
    refuses(db, control(None, "verify", agent.folder), "depend on it", "verifying the whole archive")
    refuses(db, db.command("restore", agent.folder, "--at", points[0]["at"], "--overwrite"), "cannot be used",
            "a damaged point")


def full_disk(db):
    fill(db, "crowded")
    agent = agent_of(db, "crowded").start()
    agent.next_point()
    agent.stop()
    # Without its first link, the next point is a full backup, and thinning needs no room to remove the others.
    min(agent.folder.glob("*.json")).unlink()
    db.equal(agent.start("--once").wait(), 0, "a full backup follows a lost file")
    db.expect("depend" in agent.wait_for_error("is missing"), f"the loss is reported: {agent.errors}")
    time.sleep(2)
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    short = [word for option in ("--keep-all", "--keep-hourly", "--keep-daily") for word in (option, "1s")]
    done = subprocess.run(
        [CONTROL, *map(str, agent.words), "--once", *short], capture_output=True, text=True, check=False,
        restore_signals=False, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (64, limits[1])))
    db.expect(done.returncode == 1 and "cannot write" in done.stderr, f"no point is made: {done}")
    db.equal([point["full"] for point in listed(agent.folder)], [True], "a shorter retention still frees the disk")


def since(db):
    def read_bytes(name, *options):
        # The pages of metrics count, too.
        first, before = (db.total("hedgehog_http_response_bytes_sum") for _ in range(2))
        done = db.command("backup", db.folder / name, "--table", "large", *options)
        require(done.code == 0, f"the backup {name} is made: {done}")
        return db.total("hedgehog_http_response_bytes_sum") - before - (before - first), done.out

    items = {f"k{number}": {"text": os.urandom(5000).hex()} for number in range(600)}
    db.cluster.make_table("large")
    put_all(db.nodes[0], "large", items)
    db.equal(control(db.nodes[0], "archive", db.folder / "since", "--once", *db.backup_token).code, 0, "one point")
    full, _ = read_bytes("full")
    delete_all(db.nodes[0], "large", ["k1", "never"])
    put_all(db.nodes[0], "large", {"k2": {}, "new": {}, "newer": {}})
    fast, text = read_bytes("fast", "--since", db.folder / "full")
    db.expect("601 items, 4 differences" in text, f"the counts are exact: {text}")
    db.expect(fast < full / 4, f"--since reads only the changes: {fast} of {full} bytes")
    db.equal(restored(db, db.folder / "fast", "large") == exported(db.nodes[0], "large"), True, "the chain restores")


def dead_zone(db):
    cluster = Cluster(db.folder / "zones", count=6, flags=[*PATIENT[:2], "--partitions", "16"])
    db.test.at_end(cluster.end)
    for number, node in enumerate(cluster.nodes):
        node.flags += ["--zone", f"zone-{number % 3}"]
    cluster.start_all()
    cluster.make_table("t")
    first, survivor, _, fourth, *_ = cluster.nodes
    agent = Agent(db.test, db.folder / "zone", [first], "--every", "1s").start()
    wait_until(lambda: not agent.next_point()["missing"], "a point has all members")
    agent.next_point()
    count = len(agent.points)
    for node in first, fourth:
        node.kill()
    put_all(survivor, "t", ITEMS)
    point = agent.next_point()
    db.equal(point["missing"], ["node-1", "node-4"], "points go on without the zone of the agent's only node")
    db.equal(agent.next_point()["rows"], 0, "keys that two of three replicas hold are saved only once")
    for node in first, fourth:
        node.start_and_wait()
    wait_until(lambda: not agent.next_point()["missing"], "the zone returns")
    agent.stop()
    db.equal([each for each in agent.points[count:] if "full_comparison" in each], [], "no point has read all items")
    done = control(survivor, "restore", agent.folder, "--at", point["at"], "--table", "t", "--as", "copy")
    db.expect(exported(survivor, "copy") == ITEMS, f"a point without the zone restores all items: {done}")
    cluster.end()


def format_1(db):
    """The fixture has a full point, one with changes, and one in which `gone` is dropped and `again` is new."""
    with tarfile.open(FIXTURE) as packed:
        packed.extractall(db.folder / "fixture")
    folder = db.folder / "fixture/archive"
    first, second, third = (point["at"] for point in listed(folder))
    for table, at, items in (
            ("plain", first, {"a": {"n": 1}, "b": {"n": 2}}), ("plain", second, {"b": {"n": 3}, "c": {}}),
            ("gone", second, {"x": {}}), ("again", second, {"old": {}}), ("again", third, {"new": {}})):
        db.equal(restored(db, folder, table, "--at", at), items, f"{table} at {at}")
    refuses(db, db.command("restore", folder, "--table", "gone"), "has no table", "a dropped table")


def run(test):
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    db = DynamoCluster(test, "cluster", has_tokens=True)
    db.backup_token = make_token(db, "backup")
    db.read_token = make_token(db, "read")
    db.start()
    wait_until(lambda: db.command("archive", "stop").code == 0, "the cluster has the feature level")
    test.run_cases(any_minute, undo, visible, mistakes, damage, full_disk, since, format_1, dead_zone, given=(db,))
