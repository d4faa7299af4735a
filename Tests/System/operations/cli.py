"""Runs the commands of docs/reference/cli.md, and asks nodes of which one is dead and one is frozen.

  - Each command in the table of daily commands succeeds on three nodes, in the order of the table, and prints what it
    should.
  - With the addresses of a dead, a frozen and a working node, every command that reads answers within LIMIT seconds,
    which is its own time limit. A command that writes succeeds, too.
  - Errors speak of commands, not of HTTP.
  - On a terminal, commands that delete data or remove a member ask first.
  - A change of the members is planned, paused, given another rate, resumed and awaited.
"""

import os
import pty
import re
import signal
import subprocess
import time

from faults.network import Host
from harness.checks import wait_until
from harness.cluster import Cluster
from harness.member_changes import wait_for_membership
from harness.node import BINARY, ROOT
from harness.node_queries import count_of, metric

# The time limit in seconds of the hedgehogctl commands that only read, when --timeout is not given.
STANDARD_LIMIT = 5
# For each task in the table of commands in docs/reference/cli.md, a text that the output of its command must contain.
EXPECTED = {
    "make a table": "table created", "list the tables": "users", "store an item": "saved ann",
    "store it if it is new": "saved bob",
    "read an item": '{"age":41}', "change a field": '{"age":41,"city":"Rome"}', "count something": "1",
    "see its copies": "node-3", "read all with a prefix": "ann\t{", "list the keys": "ann\nbob\n",
    "count the items": "2\n",
    "count those with a prefix": "1\n", "export a table": "", "delete all with a prefix": "deleted 1 items",
    "delete an item": "delet", "import a table": "imported 2 items", "list the members": "alive",
    "check every member": "ready", "watch the cluster": "members      3", "watch one node": "ok",
    "measure its speed": "P99 MS", "back up the cluster": "backed up 2 tables", "make a restore point": "point 1 at",
    "list the restore points": "all items", "check a backup": "undamaged", "delete a table": "table deleted",
}
READING = [
    "list-tables", "count notes", "count notes --prefix a", "get notes a", "get notes a --versions", "scan notes --all",
    "scan notes --prefix a --output jsonl", "export notes", "status", "ready", "ready --all", "cluster-status",
    "cluster-nodes", "replica-nodes notes a", "hints", "trace no-such-request",
]
# Commands that must exit with code 1 in this test. `ready --all` fails because one member is frozen, and `trace` fails
# because it is given an unknown request id.
FAILING = {"ready --all", "trace no-such-request"}
WRONG = ["get notes nothing", "get nothing a", "put notes a junk", "patch notes nothing {}", "increment notes a /x",
         "put notes a {} --if-match 00", "create-table notes", "delete-table nothing", "gett notes a",
         "add-node new --replace node-3", "remove-node node-3 --epoch 7"]
DESTRUCTIVE = ["delete-table notes", "delete notes --prefix a", "remove-node node-3"]
HTTP_WORDS = re.compile(r"\b(?:GET|PUT|POST|PATCH|DELETE|HTTP|If-Match|Authorization)\b|/api/|/readyz")


def table_rows():
    with open(os.path.join(ROOT, "docs/reference/cli.md"), encoding="utf-8") as file:
        return re.findall(r"^\| ([^|]+) \| `(hedgehogctl [^`]+)` \|", file.read(), re.M)


class CommandLine:
    def __init__(self, test, nodes):
        self.checks = test.checks
        self.folder = test.folder
        self.nodes = nodes
        path = f"{os.path.dirname(BINARY)}:{os.environ['PATH']}"
        self.environment = {**os.environ, "PATH": path, "HEDGEHOG_URL": ",".join(node.url for node in nodes)}

    def run(self, command, stdin=subprocess.DEVNULL):
        """Returns the exit code, the output and the errors of a command line, and the seconds that it took."""
        began = time.monotonic()
        done = subprocess.run(["bash", "-c", command], cwd=self.folder, env=self.environment, capture_output=True,
                              text=True, stdin=stdin, check=False)
        return done.returncode, done.stdout, done.stderr, time.monotonic() - began

    def watch(self, command, text):
        """Returns whether a command that runs until it is interrupted prints `text` twice."""
        with subprocess.Popen(["bash", "-c", f"exec {command}"], cwd=self.folder, env=self.environment, text=True,
                              stdout=subprocess.PIPE) as process:
            seen = 0
            for line in process.stdout:
                seen += text in line
                if seen == 2:
                    process.send_signal(signal.SIGINT)
                    break
            return seen == 2

    def run_table(self):
        rows = table_rows()
        self.checks.expect({task for task, _ in rows} == set(EXPECTED), f"docs/reference/cli.md has {len(rows)} tasks")
        for task, command in rows:
            if "--watch" in command:
                self.checks.expect(self.watch(command, EXPECTED[task]), f"{task}: {command} goes on")
                continue
            if task == "count the items":
                self.wait_for_all_replicas("users")
            status, output, errors, _ = self.run(command)
            self.checks.expect(status == 0 and EXPECTED[task] in output,
                               f"{task}: {command} {errors or output[:200]!r}")

    def wait_for_all_replicas(self, table):
        wait_until(lambda: count_of(self.nodes[0], table)[1], f"all replicas of {table} are equal")

    def make_mistakes(self):
        for arguments in WRONG:
            status, _, errors, _ = self.run(f"hedgehogctl {arguments}")
            is_plain = errors.count("\n") == 1 and not HTTP_WORDS.search(errors)
            self.checks.expect(status in (1, 64) and is_plain, f"{arguments}: {errors.strip()}")

    def plan_removal(self):
        status, output, errors, _ = self.run("hedgehogctl remove-node node-3 --plan")
        self.checks.expect(status == 0 and "warning: N shrinks from 3 to 2" in output, f"a plan: {errors or output!r}")

    def add_and_remove(self, cluster):
        """Adds a node that copies one byte per second, so that the change ends only if the commands reach it."""
        def succeeds(arguments):
            return self.run(f"timeout 120 hedgehogctl {arguments} --url {self.nodes[0].url}")[0] == 0

        cluster.make_table("moved")
        for key in "abcd":
            wait_until(lambda: succeeds(f"put moved {key} '{{}}' --consistency strong"), "an item is stored")
        cluster.flags = ["--copy-rate", "1"]
        node = cluster.start_candidate(Host(4))
        wait_until(lambda: succeeds("add-node node-4") or succeeds("pause-change"), "node-4 is joining")
        wait_until(lambda: succeeds("pause-change"), "the change is paused")
        wait_until(lambda: "(paused)" in self.run(f"hedgehogctl cluster-status --url {node.url}")[1],
                   "node-4 shows the pause")
        self.checks.expect(metric(node, "hedgehog_change_paused") == 1, "the metrics of node-4 show the pause")
        self.checks.expect(all(map(succeeds, ["set-copy-rate 0", "resume-change", "watch-change"])),
                           "the change ends at the new rate")
        wait_for_membership(cluster.nodes, node, True)
        self.checks.expect(metric(node, "hedgehog_change_paused") == 0, "the metrics show no pause afterwards")
        wait_until(lambda: succeeds("remove-node node-4 --wait"), "node-4 is removed", seconds=120)
        output = self.run(f"hedgehogctl cluster-nodes --url {self.nodes[0].url}")[1]
        self.checks.expect("node-3" in output and "node-4" not in output, "--wait returns when node-4 has left")
        wait_for_membership(cluster.nodes[:3], node, False)
        cluster.discard_last()

    def decline_questions(self):
        keyboard, terminal = pty.openpty()
        for arguments in DESTRUCTIVE:
            os.write(keyboard, b"no\n")
            status, _, errors, _ = self.run(f"hedgehogctl {arguments}", stdin=terminal)
            self.checks.expect(status == 1 and "to go on" in errors, f"{arguments} asks: {errors!r}")
        os.close(keyboard)
        os.close(terminal)

    def lose_nodes(self, limit):
        slowest = (0, "")
        option = "" if limit == STANDARD_LIMIT else f"--timeout {limit}"
        for arguments in READING:
            status, _, errors, seconds = self.run(f"hedgehogctl {arguments} {option}")
            slowest = max(slowest, (seconds, arguments))
            self.checks.expect(status == (1 if arguments in FAILING else 0) and seconds < limit,
                               f"{arguments} answers after {seconds:.1f} s {errors[:300]}")
        self.checks.expect(slowest[0] < limit, f"the slowest command took {slowest[0]:.1f} s: {slowest[1]}")
        status, output, errors, seconds = self.run("hedgehogctl put notes b '{}'")
        self.checks.expect(status == 0, f"an item is stored after {seconds:.1f} s: {output}{errors}")
        status, output, errors, _ = self.run("hedgehogctl put notes c '{}' --consistency strong --output json")
        self.checks.expect(status == 1 and '"code":"quorum_not_reached"' in output,
                           f"a strong write is refused, because two of three nodes are down: {errors}")


def run(test):
    cluster = Cluster(test.folder)
    test.at_end(cluster.end)
    cluster.start_all()
    cluster.make_table("notes")
    cluster.wait_for_conditional_writes()
    command_line = CommandLine(test, cluster.nodes)
    command_line.run_table()
    command_line.run("hedgehogctl put notes a '{\"n\":1}' --consistency strong")
    command_line.wait_for_all_replicas("notes")
    command_line.make_mistakes()
    command_line.plan_removal()
    command_line.decline_questions()
    command_line.add_and_remove(cluster)
    cluster.kill(1)
    cluster.node(2).pause()
    test.at_end(cluster.node(2).resume)
    command_line.lose_nodes(test.values.limit)
