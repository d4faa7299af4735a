"""boto3 clients transfer money for SECONDS, while nodes are killed, frozen and cut off, and one is replaced.

An agent makes a restore point every EVERY seconds, and is killed now and then. The test fails if a point restores
another total, or lacks a transfer that was acknowledged before the point began. The checks of `transaction-faults`
hold, too.
"""

import bisect
import itertools
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

from harness.archive_agent import Agent, listed
from harness.checks import require
from harness.control import control
from campaigns.transaction_faults import CLIENTS, TABLES, TOTAL, Bank


class ArchivedBank(Bank):
    def __init__(self, test):
        super().__init__(test)
        # The wall time, and each client's transfers that were acknowledged before it.
        self.samples = [(0.0, [0] * CLIENTS)]
        self.agent = Agent(
            test.at_end, Path(test.folder, "archive"), self.members, "--every", f"{test.values.every}s", *self.secret)

    def sample(self):
        while not self.stopping.wait(0.01):
            counts = list(self.transfers)
            self.samples.append((time.time(), counts))

    def restart_agent(self, _):
        self.agent.kill()
        self.agent.start()

    def cause_faults(self):
        kinds = [self.kill, self.freeze, *([self.cut] if self.network.can_cut else []), self.restart_agent]
        end = time.monotonic() + self.test.values.seconds
        self.wait_for_progress()
        for count, fault in enumerate(itertools.chain(kinds, [self.replace], itertools.cycle(kinds))):
            if count > len(kinds) and time.monotonic() > end:
                return
            self.test.say(f"{fault.__name__} after {self.progress()} acknowledged writes")
            fault(self.chance.choice(self.members))
            self.wait_for_progress()

    def judge_points(self):
        made = {point["point"]: point for point in self.agent.points}
        points = listed(self.agent.folder)
        self.expect(made.keys() <= {point["point"] for point in points}, "all points that the agent made are listed")
        compared = [point["full_comparison"] for point in made.values() if "full_comparison" in point]
        self.test.say(f"{len(points)} points, of which these have read all items: {compared}")
        self.expect(len(compared) < len(made), "some points have read only the changes")
        for point in points:
            suffix = f"-{point['point']}"
            for table in TABLES:
                done = control(self.members[0], "restore", self.agent.folder, "--at", point["at"], "--table", table,
                               "--as", table + suffix, *self.secret)
                require(f"restoring point {point['point']}," in done.err and done.code == 0, f"{point} restores {done}")
            # An agent that was killed may not have printed its last point, which then began within the timeout.
            seconds = made.get(point["point"], {"duration_ms": 30000})["duration_ms"] / 1000
            began = datetime.fromisoformat(point["at"].replace("Z", "+00:00")).timestamp() - seconds - 0.01
            _, before = self.samples[bisect.bisect(self.samples, (began,)) - 1]
            total, counts = self.contents(suffix)
            self.expect(total == TOTAL and all(count >= least for count, least in zip(counts, before, strict=True)),
                        f"point {point['point']} has the total {total}, and {counts} of at least {before} transfers")


def run(test):
    bank = ArchivedBank(test)
    bank.agent.start().next_point()
    with ThreadPoolExecutor(CLIENTS + 2) as pool:
        try:
            clients = [pool.submit(bank.audit), pool.submit(bank.sample),
                       *(pool.submit(bank.transfer, number) for number in range(CLIENTS))]
            bank.cause_faults()
            bank.stopping.set()
            for client in clients:
                client.result(120)
        finally:
            bank.stopping.set()
            bank.has_ended = True
    bank.agent.next_point()
    bank.agent.stop()
    bank.judge()
    bank.judge_points()
