"""Asks `hedgehogctl doctor`, and tells the findings of a staged fault from those of a busy machine."""

import json
import time
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from harness.campaign_database import CampaignDatabase
from harness.checks import PATIENCE, CheckFailed
from harness.control import Done, control
from harness.node import Node

Finding = dict[str, Any]

# These findings may be true at any time on a machine that runs other tests, too.
SPEED_CODES: set[str] = {"cpu_starved", "node_stalled", "disk_slow", "member_slow", "link_slow", "requests_slow",
                         "high_load", "disk_filling"}
ANY_NODE: str = "any node"
NO_VERDICT: str = "no verdict"
SICK_VERDICTS: set[str] = {"degraded", "critical"}
POLL_SECONDS: int = 2


class Cause(NamedTuple):
    """`node_id` is None for a finding that must name no node."""

    code: str
    node_id: str | None

    def matches(self, finding: Finding) -> bool:
        return finding["code"] == self.code and self.node_id in (ANY_NODE, finding.get("node_id"))

    def __str__(self) -> str:
        return f"{self.code} at {self.node_id}" if self.node_id else self.code


class Report(NamedTuple):
    """`judged` are those of the findings that are not set aside."""

    verdict: str
    findings: list[Finding]
    judged: list[Finding]

    @property
    def is_clear(self) -> bool:
        return self.verdict != NO_VERDICT and not any(map(is_fault, self.judged))


def is_fault(finding: Finding) -> bool:
    return finding["severity"] != "notice"


def cause_of(finding: Finding) -> Cause:
    return Cause(finding["code"], finding.get("node_id"))


def described(finding: Finding) -> str:
    symptom = f" (explained by {finding['explained_by']})" if finding.get("explained_by") else ""
    return f"{finding['severity']} {cause_of(finding)}{symptom}: {finding['summary']}"


def without_machine_speed(findings: list[Finding], expected: Cause | None) -> list[Finding]:
    """Sets aside the findings about speed, except the expected one. Symptoms are judged through their causes."""
    causes = [finding for finding in findings if not finding.get("explained_by")]
    return [cause for cause in causes if cause["code"] not in SPEED_CODES or (expected and expected.matches(cause))]


def poll_until(condition: Callable[[], Any], sentence: str, seconds: int = 60) -> Any:
    """Works like `wait_until`, for a condition that is too expensive to be tested fifty times a second."""
    deadline = time.monotonic() + seconds * PATIENCE
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise CheckFailed(f"{sentence}: not within {seconds * PATIENCE} s")
        time.sleep(POLL_SECONDS)
    return result


def output_of(cluster: Any, *words: object) -> str:
    """Repeats a command that fails and prints nothing, as one does that a starved node has not answered in time."""
    def attempt() -> str:
        done: Done = cluster.command(*words)
        if done.code not in (0, 1) or (done.code == 0 and not done.out):
            raise CheckFailed(f"hedgehogctl {words[0]} prints a result, or fails with a message: {done}")
        if not done.out:
            print(f"hedgehogctl {words[0]} is repeated after {done}")
        return str(done.out)

    return str(poll_until(attempt, f"hedgehogctl {words[0]} gets an answer"))


def doctor_findings(cluster: Any) -> list[Finding]:
    return list(json.loads(output_of(cluster, "doctor", "--json"))["findings"])


class Doctor:
    """Prints each report whose verdict or faults differ from those of the one before."""

    def __init__(self, cluster: CampaignDatabase) -> None:
        self.cluster: CampaignDatabase = cluster
        self.printed: tuple[str, list[Cause]] | None = None

    def ask(self, expected: Cause | None = None, through: Sequence[Node] = ()) -> Report:
        """Gives doctor the addresses of the nodes `through`, or else of all."""
        test = self.cluster.test
        urls = ",".join(node.url for node in through or self.cluster.nodes)
        done = control(None, "doctor", "--json", "--url", urls, *self.cluster.access_options)
        answer = json.loads(done.out or "{}")
        findings = answer.get("findings", [])
        judged = findings if test.values.strict else without_machine_speed(findings, expected)
        report = Report(answer.get("verdict", NO_VERDICT), findings, judged)
        outline = (report.verdict, [cause_of(finding) for finding in findings if is_fault(finding)])
        if outline != self.printed:
            self.printed = outline
            test.say(f"    {time.strftime('%X')} doctor: {answer.get('verdict', done)}")
            for finding in findings:
                test.say(f"      {'' if finding in judged else 'set aside: '}{described(finding)}")
        has_fault = any(map(is_fault, findings))
        if answer and (done.code != int(has_fault) or (report.verdict in SICK_VERDICTS) != has_fault):
            raise CheckFailed(f"the exit code and the verdict of doctor follow from its findings: {done}")
        return report

    def wait_until_clear(self) -> None:
        poll_until(lambda: self.ask().is_clear, "doctor gives no warning", 120)
