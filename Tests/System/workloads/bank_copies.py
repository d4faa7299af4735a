"""Backups and restore points of the bank's tables. They are restored at the end, and judged as states of the bank."""

import bisect
import time
from pathlib import Path

from harness.archive_agent import Agent, listed
from harness.checks import CheckFailed
from harness.tables import seconds_of
from workloads.bank import CLIENTS, TABLES, Bank
from workloads.mixed_workload import now
from workloads.workload import Goal, Unserved, Workload

# A fault lasts until a copy is made, and by default the commands wait for 30 s before they leave a frozen node.
TIMEOUT = "--timeout", "8s"


class BankCopies(Workload):
    requires = ("bank",)
    violations = staticmethod(Bank.violations)
    forgeries = staticmethod(Bank.forgeries)

    @property
    def bank(self):
        return self.campaign.workloads["bank"]

    def restore(self, name, least, *source, announced=""):
        for table in TABLES:
            done = self.members.operate(self.members.first, "restore", *source, "--table", table, "--as", table + name)
            if done.code != 0 or announced not in done.err:
                raise CheckFailed(f"{name} is restored: {done}")
        return self.bank.state(name, least, suffix=name)


class Backups(BankCopies):
    """Three of four backups are increments."""

    promise = "each backup has the total, and all transfers that were acknowledged before it"
    goals = {"back_up": Goal(1)}

    def start(self):
        self.backups = []
        self.began = time.monotonic()
        self.spawn(self.back_up, 0.02)

    def back_up(self, client):
        """Makes a backup if the goal requires one, or if one of the planned number is due."""
        is_due = len(self.backups) < min(self.plan.backups, (time.monotonic() - self.began) / self.plan.backup_seconds)
        if not self.lacking and not is_due:
            raise Unserved
        folder = Path(self.campaign.test.folder, f"backup-{len(self.backups)}")
        since = ["--since", self.backups[-1][0]] if len(self.backups) % 4 else []
        before = list(self.bank.transfers)
        done = self.members.operate(client.any_node(), "backup", folder, *since, *TIMEOUT)
        if done.code != 0:
            self.last_refusal = str(done)
            raise Unserved
        self.backups.append((folder, before))

    def stop(self):
        self.wait_until(lambda: len(self.backups) >= self.plan.backups, f"{self.plan.backups} backups are made", 600)
        super().stop()

    def history(self):
        return [self.restore(folder.name, before, folder) for folder, before in self.backups]


class Archive(BankCopies):
    """An agent makes restore points, and is killed after every other fault."""

    promise = "each restore point has the total, and all transfers that were acknowledged before it"
    goals = {"point": Goal(1)}
    intolerable = {"clocks-apart": "the moments of restore points are right only while most clocks are"}

    def start(self):
        # The wall time, and each client's transfers that were acknowledged before it.
        self.samples = [(0.0, [0] * CLIENTS)]
        self.agent = Agent(self.campaign.test.at_end, Path(self.campaign.test.folder, "archive"), self.members.nodes,
                           "--every", f"{self.plan.backup_seconds}s", *TIMEOUT, *self.members.operator_options).start()
        self.seen = 0
        self.spawn(self.sample, 0.01)

    def sample(self, _):
        counts = list(self.bank.transfers)
        self.samples.append((time.time(), counts))
        for point in self.agent.points[self.seen:]:
            self.seen += 1
            self.acknowledged.append(("point", now() - 1000 * point["duration_ms"]))
        self.last_refusal = self.agent.errors[-1:]
        raise Unserved

    def after_fault(self, number):
        if number % 2 == 0:
            self.agent.kill()
            self.agent.words[self.agent.words.index("--url") + 1] = ",".join(node.url for node in self.members.nodes)
            self.agent.start()

    def stop(self):
        self.agent.next_point()
        self.agent.stop()
        super().stop()

    def history(self):
        made = {point["point"]: point for point in self.agent.points}
        points = listed(self.agent.folder)
        self.expect(made.keys() <= {point["point"] for point in points}, f"all {len(made)} points are listed")
        self.expect(any("full_comparison" not in point for point in made.values()), "some have read only the changes")
        states = []
        for point in points[::-self.plan.restored_point_stride]:
            # An agent that was killed may not have printed its last point, which then began within the timeout.
            seconds = made.get(point["point"], {"duration_ms": 30000})["duration_ms"] / 1000
            _, before = self.samples[bisect.bisect(self.samples, (seconds_of(point["at"]) - seconds - 0.01,)) - 1]
            states.append(self.restore(f"point-{point['point']}", before, self.agent.folder, "--at", point["at"],
                                       announced=f"restoring point {point['point']},"))
        return states
