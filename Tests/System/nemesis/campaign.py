"""Runs workloads on one cluster under the faults of a plan, and judges their histories.

Each fault lasts until every workload has reached its goals, as far as the cluster must be able to serve them. The
goals must be reached again after the fault. At the end, each workload's judge must accept the recorded history, and
reject each forgery of it.
"""

import itertools
import time
from collections import Counter, defaultdict
from dataclasses import dataclass, field

from harness.checks import PATIENCE, CheckFailed
from harness.node import BINARY
from nemesis import faults
from nemesis.kinds import CUTS
from nemesis.members import Members
from nemesis.nemesis import Nemesis
from workloads.mixed_workload import now

GOAL_SECONDS = 90
BETWEEN = "(between)"
SHOWN = 3


@dataclass
class Plan:
    # The classes of the workloads, by name.
    workloads: dict
    steps: list
    # The steps are repeated until this time has passed.
    seconds: int = 0
    members: int = 3
    flags: list = field(default_factory=list)
    # Whether the nodes require TLS and tokens.
    access: bool = False
    # The --gc-grace in `flags`, if the workloads have to wait for the purge of tombstones.
    grace_seconds: int | None = None
    # The time after the start of an outage in which requests to other nodes may fail.
    detection_seconds: int = 2
    # These limit the random times for which faults last.
    longest_seconds: int = 30
    freeze_seconds: tuple = (1, 20)
    clock_errors_seconds: tuple = (5, -5, 300, -300, 3600, -3600, 31_536_000, -31_536_000)
    steady_items: int = 3000
    # Whether their copies are also counted after each fault. That takes as long as both timeouts after a change.
    counts_copies: bool = False
    # The least number of backups, and the seconds between two backups or restore points.
    backups: int = 4
    backup_seconds: float = 2
    # One of so many restore points is restored, counted from the last.
    restored_point_stride: int = 1
    binary: str = BINARY
    environment: tuple = ()

    @property
    def kinds(self):
        return {strike.kind for step in self.steps for strike in step.strikes}


class Campaign:
    def __init__(self, test, plan):
        self.test = test
        self.plan = plan
        plan.flags = [*plan.flags, *(flag for workload in plan.workloads.values() for flag in workload.flags)]
        self.members = Members(test, plan)
        self.nemesis = None
        self.workloads = {}
        # For each name of a step, the acknowledged operations of each workload.
        self.counts = defaultdict(Counter)

    def run(self):
        self.members.start()
        self.nemesis = Nemesis(self.members, self.test.values.seed, self.test.say)
        self.workloads = {name: workload(name, self) for name, workload in self.plan.workloads.items()}
        for workload in self.workloads.values():
            workload.start()
        self._reach_goals("before the faults")
        steps = self._possible_steps()
        end = time.monotonic() + self.plan.seconds
        for number, step in enumerate(itertools.cycle(steps), 1):
            if number > len(steps) and time.monotonic() > end:
                break
            self._take(number, step)
        faults.correct_clocks(self.members)
        for workload in reversed(self.workloads.values()):
            workload.stop()
        for workload in reversed(self.workloads.values()):
            self._judge(workload)
        self._print_counts()

    def _possible_steps(self):
        """This machine may lack nft, or forbid namespaces."""
        impossible = {*(() if self.members.network.can_cut else CUTS),
                      *(() if self.members.has_small_disks else ["full-disk"])} & self.plan.kinds
        if impossible:
            self.test.say(f"  LEFT OUT, because this machine does not permit them: {', '.join(sorted(impossible))}")
        return [step._replace(strikes=strikes) for step in self.plan.steps
                if (strikes := [strike for strike in step.strikes if strike.kind not in impossible])]

    def _take(self, number, step):
        self.test.say(f"fault {number}: {step.name}, with {len(self.members.nodes)} members")
        for workload in self.workloads.values():
            workload.before_fault(number)
        with self.nemesis.cause(step):
            began = now()
            self._reach_goals(f"under {self.nemesis.active}")
        self._count(step.name, began)
        began = now()
        self._reach_goals(f"after {step.name}")
        for workload in self.workloads.values():
            workload.after_fault(number)
        self._count(BETWEEN, began)

    def _reach_goals(self, when):
        began = now()
        available = self.nemesis.available
        late = []
        while waiting := [each for each in self.workloads.values() if each.missing(began, available)]:
            late = [f"{each.name} {each.lacking}" for each in waiting]
            if now() - began > GOAL_SECONDS * PATIENCE * 1e6:
                raise CheckFailed(f"the goals are reached {when}, but not those of {', '.join(late)}; the last "
                                  f"refusals were {[each.last_refusal for each in waiting]}")
            time.sleep(0.1)
        if late:
            self.test.say(f"  goals reached {when} in {(now() - began) / 1e6:.1f} s, last by {', '.join(late)}")

    def _count(self, row, began):
        self.counts[row].update({name: each.count_since(began).total() for name, each in self.workloads.items()})

    def _judge(self, workload):
        self.test.say(workload.name)
        history = workload.history()
        found = list(itertools.islice(workload.violations(history), SHOWN))
        if self.test.checks.expect(not found, f"{workload.promise} {found or ''}"):
            verdicts = {name: any(workload.violations(forged)) for name, forged in workload.forgeries(history)}
            accepted = [name for name, is_rejected in verdicts.items() if not is_rejected]
            self.test.checks.expect(verdicts and not accepted,
                                    f"the judge rejects {', '.join(verdicts)} {accepted or ''}")

    def _print_counts(self):
        self.test.say("acknowledged operations\n" + " " * 15 + "".join(f"{name:>12}" for name in self.workloads))
        for row, counts in sorted(self.counts.items()):
            self.test.say(f"  {row:13}" + "".join(f"{counts[name]:12}" for name in self.workloads))
