"""Causes the faults of one step after another, records them, and says what the cluster must serve meanwhile."""

import contextlib
import random
import time

from nemesis import faults, lost_disks
from nemesis.kinds import CHANGES, CLOCKS, KINDS, WIPES
from workloads.mixed_workload import now
from workloads.workload import Need


class Fault:
    """The record of one fault. Times are microseconds of `now`."""

    def __init__(self, kind, node, phase):
        self.kind = kind
        self.node = node
        self.details = ""
        # The nodes that need not answer clients meanwhile.
        self.excused = set() if kind in ("clock-jump", "clocks-apart") else {node}
        # The fault has taken effect between the first two times. At the third, its node was ready again.
        self.started = now()
        self.struck = None
        self.ended = None
        # Only a change of the members uses these.
        self.phase = phase
        self.change = None
        self.joining = None
        self.leaving = None
        self.proposer = None

    def __repr__(self):
        return f"{self.kind} {self.node.node_id} {self.details}".strip()

    @property
    def is_change(self):
        return self.kind in CHANGES

    @property
    def loses_disk(self):
        return KINDS[self.kind].loses_disk


class Nemesis:
    def __init__(self, members, seed, say):
        self.members = members
        self.chance = random.Random(f"{seed}/nemesis")
        self.say = say
        self.faults = []
        self.active = []
        members.processes.make_table(lost_disks.TABLE)

    @property
    def is_changing(self):
        return any(fault.is_change for fault in self.active)

    @property
    def staying(self):
        """A node that joins or leaves may never become ready."""
        return self.members.others(*(node for fault in self.active for node in (fault.joining, fault.leaving)))

    @property
    def available(self):
        """The most that an operation may need, and must still get an answer."""
        impaired = {fault.node for fault in self.active if KINDS[fault.kind].impairs}
        if len(impaired) > 1:
            return Need.NODE
        return Need.TIME if 2 * len({*impaired, *self.members.wrong_clocks}) < len(self.staying) else Need.QUORUM

    @contextlib.contextmanager
    def cause(self, step):
        """The faults of the step last for the `with` block, and at least for their random time."""
        kinds = {strike.kind for strike in step.strikes}
        if kinds & CLOCKS.keys() or self.chance.random() < 0.5:
            faults.correct_clocks(self.members)
        # With three replicas, the loss of a disk while another node lacks data can destroy an acknowledged write.
        if kinds & {*WIPES, *CHANGES}:
            self.members.wait_until_in_sync()
        with contextlib.ExitStack() as stack:
            for kind, victim, phase in step.strikes:
                # The copying goes on under the second fault, unless that has to meet the request.
                if self.is_changing and self.active[0].phase == "copying":
                    self.active[0].change.speed_up()
                elif self.active and not self.is_changing:
                    time.sleep(self.chance.uniform(0, 2.5))
                stack.enter_context(self.strike(kind, self._choose(victim), phase))
            end = time.monotonic() + max(map(self._seconds, sorted(kinds)))
            yield
            time.sleep(max(0, end - time.monotonic()))
        self.members.wait_until_alive()

    def _seconds(self, kind):
        plan = self.members.plan
        least, most = plan.freeze_seconds if kind == "freeze" else KINDS[kind].seconds
        return self.chance.uniform(least, min(most, plan.longest_seconds))

    def _choose(self, victim):
        if victim:
            return getattr(self.active[0], victim)
        return self.chance.choice(self.members.others(*(each.node for each in self.active if not each.is_change)))

    @contextlib.contextmanager
    def strike(self, kind, node, phase=None):
        fault = Fault(kind, node, phase)
        self.faults.append(fault)
        self.active.append(fault)
        with contextlib.contextmanager(KINDS[kind].stage)(self, fault):
            fault.struck = now()
            self.say(f"  {fault}, at {time.strftime('%H:%M:%S', time.gmtime())} or {fault.started} us")
            yield
        self.active.remove(fault)
        # A node may need the end of another outage to become ready.
        if all(each.is_change for each in self.active):
            self.members.wait_until_ready(self.staying)
            for each in self.faults:
                if not each.ended and each not in self.active:
                    each.ended = now()
