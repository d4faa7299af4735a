"""A cluster with its clients and all views of an operator, on which drills are carried out one after the other.

A drill is a function of a scene. It stages a fault in a `with` block, in which it calls `expect` with the signs that
the views must show. Afterwards the scene waits until the cluster is healthy and these signs are gone.
"""

import contextlib
import time

from drills.signs import Diagnosis
from drills.views import Console, Monitoring
from faults.sick_machines import NotPermitted, file_system
from harness.checks import CheckFailed, figure
from harness.findings import Doctor, described, poll_until
from workloads.drill_traffic import noticed

GOAL_SECONDS = 60
RECOVERY_SECONDS = 120


class Scene:
    """A subclass starts the cluster, `monitoring` and the clients, and then calls `open_views`."""

    # The deadline for a view to show a fault.
    seconds = 90

    def __init__(self, cluster):
        self.cluster = cluster
        self.test = cluster.test
        self.check = cluster.expect
        self.doctor = Doctor(cluster)
        self.monitoring = Monitoring(cluster)
        self.console = None
        self.applications = []
        # The folder of the sick node's own file system, if it has one.
        self.disk = None
        self.drill_began = 0
        # The signs that have been expected since the last recovery.
        self.signs = []
        self.skipped = []
        # A drill enters here what must go on until the cluster has recovered.
        self.until_recovered = contextlib.ExitStack()

    @property
    def sick(self):
        """The node that a fault of one node hits."""
        return self.cluster.nodes[1]

    def mount_disk(self, options):
        """Puts the store of the sick node, which is not started yet, on a tmpfs, if the machine permits that."""
        with contextlib.suppress(NotPermitted):
            self.disk = self.test.stack.enter_context(file_system(self.cluster.folder / "disk", options))
            self.sick.store = f"{self.disk}/store"

    def open_views(self):
        self.console = Console(self.cluster)
        self.doctor.wait_until_clear()

    def run(self, *drills):
        """Carries out those of the drills that CASE selects, and then expects the recovery from all of them. One that
        fails does not stop the others."""
        wanted = [drill for drill in drills if self.test.wants(drill.__name__)]
        self.signs = []
        with self.until_recovered:
            for step in [*wanted, Scene._expect_recovery] if wanted else []:
                try:
                    self._carry_out(step)
                except NotPermitted as lack:
                    self.skipped.append(f"{step.__name__}, because it needs {lack}")
                    self.test.say(f"SKIPPED: {self.skipped[-1]}")
                except CheckFailed as failure:
                    self.check(False, f"{step.__name__}: {failure}")

    def _carry_out(self, step):
        self.cluster.settle()
        self.test.say(f"{step.__name__.lstrip('_')}, from {time.strftime('%X')}: {step.__doc__}")
        self._describe_clients("before")
        self.drill_began = time.time()
        step(self)

    def expect(self, *signs):
        """Waits until the views show all signs. Returns the report of doctor that had the last `Diagnosis`."""
        report = None
        for sign in signs:
            if isinstance(sign, Diagnosis):
                report = self._expect_finding(sign)
        self.signs += signs
        self.expect_soon({f"{sign} shows": lambda sign=sign: sign.is_shown(self) for sign in signs})
        return report

    def expect_soon(self, conditions, seconds=None):
        """Checks that each condition holds at some time before one deadline. The keys are their sentences."""
        def have_all_held():
            for sentence, condition in list(waiting.items()):
                if condition():
                    self.check(True, sentence)
                    del waiting[sentence]
            return not waiting

        waiting = dict(conditions)
        try:
            poll_until(have_all_held, "in time", seconds or self.seconds)
        except CheckFailed:
            fired = sorted({labels["alertname"] for labels in self.monitoring.fired(since=self.drill_began)})
            for sentence in waiting:
                self.check(False, f"{sentence}; the alerts of this drill were {', '.join(fired)}")

    def _expect_finding(self, diagnosis):
        def report_with_finding():
            report = self.doctor.ask(diagnosis.cause, diagnosis.through)
            diagnosis.finding = diagnosis.find_in(report)
            return diagnosis.finding and report

        sentence = f"doctor finds {diagnosis.cause}{' first' if diagnosis.is_first else ''} {diagnosis.advice}".strip()
        try:
            report = poll_until(report_with_finding, sentence, self.seconds)
            seconds = time.time() - self.drill_began
        finally:
            self._describe_clients("noticed")
            self.cluster.save_evidence(str(diagnosis.cause).replace(" ", "-"))
        figure(f"{sentence} after {seconds:.0f} s", f"{GOAL_SECONDS} s", seconds <= GOAL_SECONDS)
        finding = diagnosis.finding
        self.check(finding["impact"] and finding["advice"], f"{described(finding)}\n    advice: {finding['advice']}")
        for name in diagnosis.names:
            self.check(name in finding["summary"], f"the summary has '{name}'")
        return report

    def _expect_recovery(self):
        """No fault is left."""
        self.doctor.wait_until_clear()
        self.expect_soon({f"{sign} is gone": lambda sign=sign: sign.is_gone(self)
                          for sign in self.signs if not sign.lasts}, RECOVERY_SECONDS)

    def _describe_clients(self, when):
        if self.applications:
            self.test.say(f"  clients {when}: {noticed(self.applications)}")
