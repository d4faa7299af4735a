"""The surface of archives, history, bundles, settings, zones and closed shards (from release a48aceff on).

It has a cluster of its own, because only a zone of several members can be down. Where a list has entries that depend
on timing, only those count that the test has brought about.
"""

import contextlib
import json
import subprocess
import tarfile
import time
from pathlib import Path

from harness.bundle_content import document
from harness.checks import CheckFailed, wait_until
from harness.cluster import Cluster
from harness.control import put_all
from harness.dynamo import Caller, definition, wait_for_api
from harness.dynamo_values import item
from harness.member_changes import ask_until, is_accepted
from harness.node import PATIENT
from harness.node_queries import ask_json, metric
from harness.streams import Consumer, ranges, stream
from compatibility.surface_commands import control_of
from compatibility.surface_formats import metric_lines, value_lines
from compatibility.surface_transactions import dynamo_lines

FLAGS = ["--partitions", "16", "--heartbeat-interval-ms", "200", "--failure-timeout-ms", "5000",
         "--stream-shard-period", "2s", *PATIENT]
ZONES = ("a", "b", "b", "c", "c")
LOST_MEMBERS = ["node-4", "node-5"]
TABLE = "sharded"
# Each question to the history makes all members search their files.
POLL_SECONDS = 0.3
EVENT_KINDS = ("start", "members", "table_created", "table_changed", "table_deleted", "range_deleted", "backup",
               "restore", "member_state")
# Only the members at the top of these answers count.
REPORTS = ("debug/evidence", "debug/history", "cluster/history", "debug/series", "cluster/series",
           "debug/history-outline?since=1h", "cluster/health?at=11s", "cluster/top?at=70s", "debug/top?at=70s",
           "cluster/top?by=refused", "cluster/requests?since=1h", "debug/requests?since=1h&id=none")
# A recorded minute has `most_work` only if it had a request, and the order of events decides which entry is folded.
OCCASIONAL_MEMBERS = ("most_work", "folded")


def top_lines(subject, value):
    """Returns the lines for the members of an object, without those for their contents."""
    return value_lines(subject, {name: type(member)() for name, member in value.items()})


class Operator:
    """Uses node-1, with the hedgehogctl of the program under test."""

    def __init__(self, cluster, binary):
        self.node, self.program, self.folder = cluster.node(1), control_of(binary), cluster.folder

    def run(self, command):
        words = command.replace("URL", self.node.url).split()
        return subprocess.run([self.program, *words], cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=600, check=False)

    def ask(self, command):
        """Returns the JSON output of a command. `doctor` has one for every verdict, so the exit code does not count."""
        done = self.run(f"{command} --json")
        if not done.stdout:
            raise CheckFailed(f"hedgehogctl {command} prints JSON: {done.stderr}")
        return json.loads(done.stdout)

    def command_lines(self, command, lines_of=value_lines):
        return lines_of(f"answer hedgehogctl {command} $", self.ask(command))

    def get(self, target):
        return ask_json(self.node, f"/api/v1/{target}")

    def route_lines(self, target, lines_of=value_lines):
        return lines_of(f"answer GET {target} 200 $", self.get(target))


def shard_lines(caller):
    arn = caller.call("CreateTable", **definition(TABLE, id="S"), **stream())["TableDescription"]["LatestStreamArn"]
    caller.call("PutItem", TableName=TABLE, Item=item(id="a"))
    consumer = Consumer(lambda: caller, arn)
    shard = consumer.read(1)[0]["shard"]
    wait_until(lambda: ranges(consumer.describe()["Shards"])[shard][1], "a shard closes")
    yield from dynamo_lines(caller, "DescribeStream", {"StreamArn": arn})
    children = consumer.describe(ShardFilter={"Type": "CHILD_SHARDS", "ShardId": shard})
    yield from value_lines("answer DynamoDB DescribeStream CHILD_SHARDS ok $.StreamDescription", children)
    page = caller.call("GetRecords", ShardIterator=consumer.iterator(shard, "AT_TIMESTAMP", Timestamp=0))
    yield from value_lines("answer DynamoDB GetRecords AT_TIMESTAMP ok $.Records", page["Records"])


def archive_lines(operator, caller):
    yield from operator.command_lines("archive points --once --url URL")
    yield from operator.command_lines("archive list points")
    yield from operator.command_lines("verify points")
    yield from operator.command_lines("verify points --point 1")
    yield from operator.command_lines("restore points --at now --table t --as copy --url URL")
    wait_until(lambda: metric(operator.node, "hedgehog_archive_point_bytes"), "node-1 has the archive's status")
    page = operator.node.ask("GET", "/metrics").body.decode()
    yield from (line for line in metric_lines(page) if line.startswith("metric hedgehog_archive_"))
    recovery = {"TableName": TABLE, "PointInTimeRecoverySpecification": {"PointInTimeRecoveryEnabled": True}}
    yield from dynamo_lines(caller, "UpdateContinuousBackups", recovery)
    yield from dynamo_lines(caller, "DescribeContinuousBackups", {"TableName": TABLE})
    # Beside an archive, the events of these deletions name the point that undoes them.
    operator.node.ask("DELETE", "/api/v1/tables/t/items?prefix=a&consistency=strong")
    operator.node.ask("DELETE", "/api/v1/tables/t?confirm=t")
    yield from operator.command_lines("archive stop --url URL")


def setting_lines(operator):
    yield from operator.route_lines("debug/settings")
    yield from operator.route_lines("cluster/settings")
    yield from operator.command_lines("settings --url URL")
    for setting in operator.get("debug/settings")["members"][0]["settings"]:
        yield f"answer GET debug/settings 200 $.members[].settings[].name = {setting['name']}"
    yield f"answer hedgehogctl token NAME backup FILE exits with {operator.run('token agent backup token').returncode}"


def sample_lines(operator):
    def busy_point():
        points = operator.get("debug/series")["members"][0]["points"]
        return next((point for point in points if "p99_ms" in point and "sync_ms" in point), None)

    point = wait_until(busy_point, "a sample has requests and syncs")
    yield from value_lines("answer GET debug/series 200 $.members[].points[]", point)
    ask_until(operator.node, is_accepted, "GET", "health?at=11s")
    for target in REPORTS:
        yield from operator.route_lines(target, top_lines)
    for command in "history", "doctor --at 11s", "top --at 70s", "requests --since 1h":
        yield from operator.command_lines(f"{command} --url URL", top_lines)
    for target in "debug/history-files", "cluster/nodes/node-2/history-files":
        yield from operator.route_lines(target)
    name = operator.get("debug/history-files")["files"][0]
    yield from value_lines("answer GET debug/history-files?history_file=NAME 200 $",
                           operator.get(f"debug/history-files?history_file={name}&with_keys=true"))


def bundle_lines(operator):
    yield from operator.command_lines("bundle all.bundle --url URL")
    yield from operator.command_lines("bundle one.bundle --data-dir node-1/store")
    yield from operator.command_lines("history --bundle all.bundle", top_lines)
    yield from operator.command_lines("doctor --bundle all.bundle", top_lines)
    path = Path(operator.folder, "all.bundle")
    with tarfile.open(path) as bundle:
        yield from (f"answer bundle has {name}" for name in bundle.getnames() if name.endswith(".json.gz"))
    yield from value_lines("answer bundle manifest $", document(path, "manifest"))
    yield from value_lines("answer bundle settings $", document(path, "settings"))
    yield from top_lines("answer bundle findings $", document(path, "findings"))


def zone_lines(operator, cluster):
    def effect():
        findings = operator.get("cluster/health")["findings"]
        return next((each for each in findings if each["code"] == "member_down"
                     and each.get("explained_by", {}).get("code") == "zone_down"), None)

    yield from value_lines("answer GET cluster/nodes 200 $.nodes[].zone",
                           operator.get("cluster/nodes")["nodes"][0]["zone"])
    for node in cluster.nodes:
        if node.node_id in LOST_MEMBERS:
            node.kill()
    finding = wait_until(effect, "zone_down explains why a member is down")
    yield from value_lines("answer GET cluster/health 200 $.findings[]", finding)
    yield f"answer GET cluster/health 200 $.findings[].explained_by.code = {finding['explained_by']['code']}"
    yield from value_lines("answer GET cluster/health 200 $.members", operator.get("cluster/health")["members"])
    plan = ask_until(operator.node, lambda answer: answer.json().get("failed_members") == LOST_MEMBERS,
                     "POST", "changes/plan", {"leave": LOST_MEMBERS}).json()
    lines = value_lines("answer POST cluster/changes/plan 200 $", plan)
    yield from (line for line in lines if "bytes_to_copy" not in line)  # it is absent until it can be estimated


def entry_lines(operator):
    def first(**wanted):
        def find():
            time.sleep(POLL_SECONDS)
            return next((entry for entry in operator.get("cluster/history")["entries"]
                         if wanted.items() <= entry.items()), None)

        return wait_until(find, f"the history has an entry with {wanted}")

    subject = "answer GET cluster/history 200 $.entries"
    for kind in EVENT_KINDS:
        yield from value_lines(f"{subject}[event {kind}]", first(type="event", kind=kind))
    yield from value_lines(f"{subject}[gap not_recorded]", first(type="gap", reason="not_recorded"))
    yield from top_lines(f"{subject}[incident member_down]", first(type="incident", code="member_down"))
    yield from value_lines("answer GET cluster/history 200 $.silent", operator.get("cluster/history")["silent"])


def operation_lines(binary, folder):
    cluster = Cluster(folder / "zones", count=len(ZONES), flags=FLAGS)
    with contextlib.ExitStack() as stack:
        stack.callback(cluster.end)
        for node, zone in zip(cluster.nodes, ZONES, strict=True):
            node.binary = binary
            node.flags += ["--zone", zone]
        cluster.start_all()
        wait_for_api(cluster.nodes)
        cluster.make_table("t")
        put_all(cluster.node(1), "t", {"a": {}, "b": {}})
        operator, caller = Operator(cluster, binary), Caller(cluster.node(1))
        lines = {*shard_lines(caller), *archive_lines(operator, caller), *setting_lines(operator),
                 *sample_lines(operator), *bundle_lines(operator), *zone_lines(operator, cluster),
                 *entry_lines(operator)}
    return {line for line in lines if not any(f".{name}:" in line for name in OCCASIONAL_MEMBERS)}
