"""An archive goes to SeaweedFS through rclone, while the S3 server and the agent are killed.

In each of ROUNDS, the victim dies while rclone runs one of the commands of an upload or of thinning. Afterwards the
cluster and the folder are deleted, and a new cluster is restored from the bucket. The case `encrypted` does the same
through rclone's crypt, `two_agents` lets a replaced agent return, and `refusing_bucket` lacks some rights.
"""

import contextlib
import itertools
import json
import random
import shutil
import time
from pathlib import Path

from harness.archive_agent import Agent, listed
from harness.bucket_gate import BucketGate
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import control, delete_all, exported, put_all
from harness.node import PATIENT
from harness.node_queries import metric
from harness.object_store import ObjectStore, rclone

THINNING = "--every", "1s", "--keep-all", "8s"
# Only thinning runs `check` and `delete`.
MOMENTS = [(victim, command) for command in ("copy", "delete", "check") for victim in ("agent", "server")]


class Site:
    """A cluster of one with the table `t`. `states` are all contents that the table has had between two requests."""

    def __init__(self, test, name):
        self.test = test
        self.folder = Path(test.folder, name)
        self.cluster = Cluster(self.folder, count=1, flags=PATIENT)
        test.at_end(self.cluster.end)
        self.cluster.start_all()
        self.node = self.cluster.node(1)
        self.chance = random.Random(test.values.seed)
        self.states = [{}]

    def agent(self, name, remote, *options):
        return Agent(self.test.at_end, self.folder / name, [self.node], "--remote", remote, *options)

    def change(self):
        key = f"k{self.chance.randrange(12)}"
        state = {other: item for other, item in self.states[-1].items() if other != key}
        if self.chance.random() < 0.3:
            delete_all(self.node, "t", [key])
        else:
            state[key] = {"n": len(self.states), "fill": self.chance.randbytes(2000).hex()}
            put_all(self.node, "t", {key: state[key]})
        self.states.append(state)

    def restored(self, remote, point):
        name = f"at-{point['point']}"
        done = control(self.node, "restore", remote, "--at", point["at"], "--table", "t", "--as", name)
        require(done.code == 0, f"{point} is restored from {remote}: {done}")
        return exported(self.node, name)


def runs_rclone(agent, command):
    with contextlib.suppress(OSError):
        for children in Path(f"/proc/{agent.process.pid}/task").glob("*/children"):
            for child in children.read_text().split():
                if Path(f"/proc/{child}/cmdline").read_bytes().split(b"\0")[1:2] == [command.encode()]:
                    return True
    return False


def is_stored(remote, point):
    return any(each["point"] >= point["point"] and each["restorable"] for each in listed(remote))


def kill_during(command, victim, site, agent, store):
    def has_begun():
        site.change()
        return runs_rclone(agent, command)

    wait_until(has_begun, f"rclone runs {command}", 300)
    time.sleep(site.chance.uniform(0, 0.1))
    if victim == "agent":
        agent.kill()
        agent.start()
        return
    store.kill()
    agent.errors.clear()
    agent.wait_for_error("has failed")
    agent.next_point()
    wait_until(lambda: metric(site.node, "hedgehog_archive_point_age_seconds") > 3, "a point counts only off site")
    store.start()


def lose_everything(test, store, name, remote, moments):
    site = Site(test, name)
    site.cluster.make_table("t")
    agent = site.agent("archive", remote, *THINNING).start()
    for victim, command in moments:
        test.say(f"the {victim} dies during rclone {command}")
        kill_during(command, victim, site, agent, store)
        point = agent.next_point()
        wait_until(lambda point=point: is_stored(remote, point), "the points reach the remote again", 300)
    site.change()
    agent.stop()
    require(agent.start("--once").wait() == 0, f"the last point is stored: {agent.errors[-3:]}")
    points = listed(remote)
    test.checks.expect(points == listed(agent.folder), "the remote has the points of the folder")
    test.checks.expect(len(points) < agent.points[-1]["point"], f"the remote is thinned to {len(points)} points")
    site.cluster.end()
    shutil.rmtree(site.folder)

    new = Site(test, f"{name}-anew")
    done = control(None, "verify", remote)
    test.checks.expect(done.code == 0, f"the bucket is sound: {done}")
    contents = [new.restored(remote, point) for point in points]
    test.checks.expect(all(each in site.states for each in contents), "each point has a state that the table had")
    test.checks.expect(contents[-1] == site.states[-1], "the newest point has the last state")
    new.cluster.end()


def plain(test, store):
    moments = list(itertools.islice(itertools.cycle(MOMENTS), test.values.rounds))
    lose_everything(test, store, "plain", "s3:bucket/plain", moments)


def encrypted(test, store):
    lose_everything(test, store, "encrypted", "secret:archive", [("agent", "delete")])
    names = rclone("lsf", "-R", "--files-only", "s3:bucket/encrypted").stdout.split()
    test.checks.expect(names and not any(name.endswith(".json") for name in names), "the bucket shows no names")


def two_agents(test, _):
    remote = "s3:bucket/shared"
    site = Site(test, "shared")
    site.cluster.make_table("t")
    site.change()
    old, new = (site.agent(name, remote, "--once") for name in ("old", "new"))
    require(old.start().wait() == 0, f"the first agent stores a point: {old.errors}")
    put_all(site.node, "t", {"new": {"n": 1}})
    require(new.start().wait() == 0, f"an agent with an empty folder stores one: {new.errors}")
    test.checks.expect([(each["point"], each["rows"]) for each in new.points] == [(2, 1)],
                       f"it continues the archive with the one change: {new.points}")
    before = listed(remote)
    test.checks.expect(old.start().wait() == 1 and "another agent" in old.errors[-1], f"the old one ends: {old.errors}")
    test.checks.expect(listed(remote) == before, "and leaves the remote as it was")
    for place, text in ("s3:bucket", "is no archive"), ("unknown:bucket", "has failed"):
        wrong = site.agent(f"wrong-{place[:2]}", place, "--once")
        test.checks.expect(wrong.start().wait() == 1 and text in wrong.errors[-1], f"{place} fails: {wrong.errors}")
    site.cluster.end()


def refusing_bucket(test, store):
    """The credentials may never create a bucket."""
    gate = BucketGate(test, store)
    site = Site(test, "refusing")
    site.cluster.make_table("t")
    put_all(site.node, "t", {"kept": {}})
    shortest = [word for option in ("--keep-all", "--keep-hourly", "--keep-daily") for word in (option, "1ms")]

    def refuse(wanted, status, code):
        gate.requests.clear()
        gate.refusal = lambda method, path: (
            (403, "AccessDenied") if (method, path) == ("PUT", "/bucket")
            else (status, code) if method == wanted and path.endswith((".rows", ".json")) else None)

    def once(agent):
        site.change()
        return agent.start().wait()

    def is_warned():
        return "archive_not_thinned" in [
            each["code"] for each in json.loads(control(site.node, "doctor", "--json").out)["findings"]]

    for method, code, cause in ("DELETE", "AccessDenied", "AccessDenied"), ("GET", "InvalidObjectState", "GLACIER"):
        agent = site.agent(method, f"gated:bucket/{method}", "--once", *shortest)
        refuse(method, 403, code)
        test.checks.expect([once(agent) for _ in range(7)] == [0] * 7, f"points go on: {agent.errors[-2:]}")
        full = [path for verb, path in gate.requests
                if verb != "HEAD" and "-0000000000000000-" in path and path.endswith(".rows")]
        sent = gate.requests.count(("PUT", full[-1]))
        test.checks.expect(len(set(full)) == 2 and sent == 1, f"one merged full backup is sent, once: {gate.requests}")
        attempts = [line for line in agent.errors if cause in line]
        test.checks.expect(len(attempts) == 4, f"the attempts become rarer, and name {cause}: {agent.errors}")
        wait_until(is_warned, "doctor warns")
        refuse(None, 0, "")
        wait_until(lambda agent=agent: once(agent) == 0 and len(listed(agent.folder)) == 1, "thinning goes on", 300)
        wait_until(lambda: not is_warned(), "the warning ends")
    refuse("PUT", 503, "SlowDown")
    for _ in range(2):
        test.checks.expect(once(agent) == 1 and "SlowDown" in agent.errors[-1], f"503 is named: {agent.errors[-1]}")
    refuse(None, 0, "")
    test.checks.expect(once(agent) == 0 and listed("gated:bucket/GET") == listed(agent.folder), "the backlog follows")
    site.cluster.end()


def run(test):
    store = ObjectStore(test)
    store.start()
    test.run_cases(two_agents, refusing_bucket, plain, encrypted, given=(test, store))
