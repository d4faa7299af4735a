"""After all nodes were killed, history, doctor --at and requests --since still show a loss of quorum."""

import hashlib
import json
import os
import time
from pathlib import Path
from typing import Any
from unittest.mock import patch

from harness.certificates import write_secret
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import Done, control
from harness.http_client import token
from harness.node import Node
from harness.node_queries import ask_json
from harness.tables import attempt, call, refusal, seconds_of

# By name: the role and the table prefix. Each token is "example-of-" and its name.
CLIENTS: dict[str, tuple[str, str]] = {"deploy": ("admin", ""), "shop": ("read", " shop"), "graphs": ("metrics", "")}
BAD_QUESTIONS: dict[str, str] = {
    "cluster/history?since=12": "ambiguous",
    "cluster/history?since=03:15": "no time zone",
    "cluster/history?since=03:12-03:19": "range",
    "cluster/history?since=1h&until=2h": "later than",
    "cluster/history?until=9999-01-01T00:00:00Z": "future",
    "cluster/history?since=999999999w": "before 1970",
    "cluster/health?at=%FF": "no valid time",
    "cluster/top?at=1h&by=bytes": "leave out by",
    "cluster/series?since=2d": "24 hours",
    "cluster/requests?since=1h&kind=running": "not recorded",
    "debug/history-evidence?moments=-1": "milliseconds",
}


class Night:
    def __init__(self, test: Any) -> None:
        self.expect: Any = test.checks.expect
        folder = Path(test.folder)
        lines = [f"{name} {role} {hashlib.sha256(f'example-of-{name}'.encode()).hexdigest()}{prefix}"
                 for name, (role, prefix) in CLIENTS.items()]
        self.token_file: Any = write_secret(folder / "token", "example-of-deploy")
        self.cluster: Cluster = Cluster(test.folder, flags=[
            "--partitions", "16", "--heartbeat-interval-ms", "300",
            "--auth-token-file", write_secret(folder / "tokens", "\n".join(lines)),
            "--cluster-secret-file", write_secret(folder / "secret", "only-an-example")])
        test.at_end(self.cluster.end)
        self.first: Node = self.cluster.node(1)
        # It was down during the fault, so it must ask for all that it shows.
        self.asked: Node = self.cluster.node(2)
        self.cluster.start_all()
        self.during: str = self.stage_fault()
        self.first.kill()
        self.cluster.start_all()
        wait_until(lambda: not self.get("cluster/history")["silent"], "all members answer")

    def stage_fault(self) -> str:
        """Returns a time at which node-1 had no quorum."""
        for table in ("shop", "carts"):
            self.cluster.make_table(table)
            call(self.first, "PUT", f"{table}/items/a", {})
        wait_until(lambda: self.total("requests", self.first) > 0, "the first requests are recorded")
        self.cluster.kill(2)
        self.cluster.kill(3)
        # A sample that covers this time has begun after the last samples of the two.
        alone = time.time() + 12
        for table in ("shop", "carts") * 3:
            answer = attempt(self.first, "PUT", f"{table}/items/a?consistency=strong", {})
            require(answer.status >= 500, f"a write without a quorum gets {answer.status}")

        def judged_time() -> str | None:
            verdict = self.first.ask("GET", "/api/v1/cluster/health?at=now").json()
            down = [finding for finding in verdict.get("findings", []) if finding["code"] == "member_down"]
            return verdict["at"] if len(down) == 2 and seconds_of(verdict["at"]) > alone else None
        moment = wait_until(judged_time, "the fault is recorded", 120)
        wait_until(lambda: self.total("failed", self.first) == 6, "the failures are recorded")
        return moment

    def get(self, path: str) -> dict[str, Any]:
        return ask_json(self.asked, f"/api/v1/{path}")

    def command(self, *words: str) -> Done:
        return control(self.asked, *words, "--token-file", self.token_file)

    def total(self, name: str, node: Node) -> int:
        members = ask_json(node, "/api/v1/cluster/series")["members"]
        return sum(point[name] for member in members for point in member["points"])

    def incidents(self) -> None:
        done = self.command("history", "--since", "1 hour ago")
        print(done.out)
        for text in ("times in ", "node-1 reached no quorum", "node-2 was down", "node-3 was down", "the table carts",
                     "node-1 lost the quorum", "no samples of node-3 between two of its runs"):
            self.expect(text in done.out, f"the history says: {text}")
        entries = json.loads(self.command("history", "--json").out)["entries"]
        losses = [entry for entry in entries if entry.get("code") == "no_quorum" and entry["node_id"] == "node-1"]
        self.expect(any(seconds_of(loss["at"]) <= seconds_of(self.during) and loss["requests"]["failed"] == 6
                        for loss in losses), f"the incident has its time and its failures: {losses}")

    def past_verdict(self) -> None:
        done = self.command("doctor", "--at", self.during)
        self.expect(done.code == 1 and done.out.startswith("critical at ") and "no quorum" in done.out, f"then: {done}")
        done = self.command("doctor", "--at", "2d")
        self.expect(done.code == 1 and "has a sample" in done.err, f"before the first start: {done}")

    def past_requests(self) -> None:
        listed = json.loads(self.command("requests", "--failed", "--since", "1h", "--json").out)["requests"]
        require(listed and all(entry["node_id"] == "node-1" for entry in listed), "failures outlast the restart")
        for name in ("request_id", "trace_id"):
            done = self.command("trace", listed[0][name])
            self.expect(listed[0]["cause"] in done.out and "spans" in done.err, f"trace by {name}: {done}")
        self.expect(not self.get("cluster/requests?since=2h&until=1h")["requests"], "an earlier hour has none")
        self.expect(self.get("cluster/requests?since=1h&limit=1")["cut"], "a limit cuts the list")

    def past_top(self) -> None:
        done = self.command("top", "--at", "2d")
        self.expect(done.code == 0 and done.out.startswith("the minute around ") and ": 0 requests" in done.out
                    and all(f"node-{number} has recorded no requests" in done.err for number in (1, 2, 3)),
                    f"top asks each member for a minute before the first start: {done}")

    def series(self) -> None:
        self.expect(self.total("failed", self.asked) == 6, "the series have each failure")
        points = self.get("cluster/series")["members"][0]["points"]
        for name in ("p99_ms", "sync_ms", "disk_used_bytes"):
            self.expect(any(point.get(name, 0) > 0 for point in points), f"the series have {name}")

    def access(self) -> None:
        of_tables = {"cluster/history": "entries", "cluster/requests?since=1h": "requests"}
        of_all = ["cluster/series", "debug/series", "cluster/health?at=1m", "debug/history-evidence",
                  "cluster/top?at=1m", "debug/top?at=1m"]
        with token("example-of-shop"):
            for path, name in of_tables.items():
                self.expect({entry.get("table") for entry in self.get(path)[name]} == {"shop"}, f"{path} has only shop")
            outline = ask_json(self.first, "/api/v1/debug/history-outline")
            self.expect("carts" not in str(outline) and not outline["digests"], "so has an outline")
            for path in of_all:
                self.expect(self.asked.ask("GET", f"/api/v1/{path}").status == 403, f"{path} refuses a prefix")
        for name, status in (("graphs", 403), ("nobody", 401)):
            with token(f"example-of-{name}"):
                paths = [*of_tables, *of_all, "debug/history", "debug/history-outline"]
                statuses = {self.asked.ask("GET", f"/api/v1/{path}").status for path in paths}
                self.expect(statuses == {status}, f"the token of {name} gets {statuses}")

    def bad_parameters(self) -> None:
        for path, reason in BAD_QUESTIONS.items():
            answer = self.asked.ask("GET", f"/api/v1/{path}")
            self.expect(refusal(answer) == (400, "invalid_parameter") and reason in answer.body.decode(), path)
        self.expect(not self.get(f"debug/history-evidence?moments=0,{2**64 - 1}")["windows"], "extreme moments")
        self.expect(self.get("cluster/history?since=1970-01-01T00:00:00Z")["entries"], "the longest range")
        for words in (["history", "--since", "9999-01-01"], ["doctor", "--at", "3"], ["requests", "--until", "1h"]):
            done = self.command(*words)
            self.expect(done.code == 64 and words[1] in done.err, f"{words}: {done}")

    def doubtful_times(self) -> None:
        with patch.dict(os.environ, TZ="IST"):
            done = self.command("history", "--since", "1.5h")
            self.expect(done.code == 0 and "TZ=IST names no" in done.err and "times in UTC" in done.out, f"{done}")
            done = self.command("restore", "nowhere", "--at", "03:15")
            self.expect(done.code == 64 and "TZ=IST names no" in done.err, f"a restore guesses no zone: {done}")
        done = self.command("history", "--since", "03:00-04:00")
        self.expect(done.code == 0 and done.err.count("for a range") == 1, f"an offset like a range: {done}")

    def recent_incident(self) -> None:
        def is_mentioned() -> bool:
            health = self.get("cluster/health")
            notices = [finding["summary"] for finding in health["findings"] if finding["code"] == "recent_incident"]
            return health["verdict"] == "healthy" and "no quorum" in str(notices)
        wait_until(is_mentioned, "a healthy verdict mentions the incident", 180)

    def member_down(self) -> None:
        self.cluster.kill(3)
        done = self.command("history")
        self.expect(done.code == 0 and "the history of node-3 is missing" in done.out, "a member that is down is named")
        for path in ("cluster/series", "cluster/requests?since=1h", f"cluster/health?at={self.during}"):
            self.expect("node-3" in str(self.get(path)["silent"]), f"{path} names it, too")


def run(test: Any) -> None:
    with token("example-of-deploy"):
        night = Night(test)
        test.run_cases(night.incidents, night.past_verdict, night.past_requests, night.past_top, night.series,
                       night.access, night.bad_parameters, night.doubtful_times, night.recent_incident,
                       night.member_down)
