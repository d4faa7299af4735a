"""Changes of the members, made with hedgehogctl. They yield in the phase `fault.phase`, as those of faults.py do.

The nodes copy about one item a second, so a change lasts until its rate is raised. In the phase `requested`, the
command has just returned. In `copying`, a member has copied items, and in `copied`, all its partitions.
"""

import contextlib

from harness.checks import wait_until
from harness.node_queries import ask_json

PHASES = ("requested", "copying", "copied")
# At this rate, copying takes some seconds, so that a fault can meet it.
COPY_RATE = "512KiB"


def status_of(node):
    return ask_json(node, "/api/v1/cluster/status")


class Change:
    """`words` are the command, and `is_done` says whether the status of a member shows its result."""

    def __init__(self, members, fault, words, is_done):
        self.members = members
        self.fault = fault
        self.words = words
        self.is_done = is_done
        self.staying = members.others(fault.joining, fault.leaving)
        listed = members.named(each["id"] for each in status_of(self.staying[0])["nodes"])
        fault.proposer = next(node for node in listed if node in self.staying)
        self.asked = next((node for node in self.staying if node is not fault.proposer), fault.proposer)

    def request(self):
        """Repeats the command, because a new node may not be known yet, or a failed one not count as dead."""
        def has_begun():
            if self.members.operate(self.asked, *self.words).code == 0:
                return True
            status = status_of(self.asked)
            return status["change"] or self.is_done(status)

        wait_until(has_begun, f"hedgehogctl {' '.join(self.words)} is accepted")

    def speed_up(self, rate=COPY_RATE):
        self.members.operate(self.asked, "set-copy-rate", rate)

    def wait_for_copy(self, condition):
        def holds():
            change = status_of(self.asked)["change"]
            return not change or any(map(condition, change["copying"]))

        wait_until(holds, f"the change reaches the phase {self.fault.phase}")

    def begin(self):
        self.request()
        if self.fault.phase != "requested":
            self.wait_for_copy(lambda copy: copy["copied_items"])
        if self.fault.phase == "copied":
            self.speed_up()
            self.wait_for_copy(lambda copy: copy["copied_partitions"] == copy["partitions"] > 0)

    def finish(self):
        """Waits for all members that stay, because one with the former record could lack a quorum in the next fault."""
        def has_ended():
            statuses = [status_of(node) for node in self.staying]
            # The rate 0 also ends the pauses for clients. A member that restarts may lose the rate.
            if any(status["change"] and status["change"].get("bytes_per_second") != 0 for status in statuses):
                self.speed_up("0")
            return all(not status["change"] and self.is_done(status) for status in statuses)

        wait_until(has_ended, f"hedgehogctl {' '.join(self.words)} takes effect")


def has_members(wanted):
    return lambda status: {each["id"] for each in status["nodes"]} == {node.node_id for node in wanted}


def expect_gone(members, node):
    def refuses():
        with contextlib.suppress(ConnectionRefusedError):  # a fault may just have restarted the node
            return node.ask("GET", "/api/v1/tables").status == 503

    wait_until(refuses, f"{node.node_id} serves no clients after it has left")
    members.discard(node)


def prepare(members, fault, joins, leaves):
    """Starts the node that joins, and returns the change."""
    words = ["remove-node", fault.node.node_id, "--yes"]
    fault.leaving = fault.node if leaves else None
    if joins:
        fault.joining = members.start_new()
        fault.details = f"by {fault.joining.node_id}" if leaves else ""
        fault.node = fault.leaving or fault.joining
        # A single node needs its second member in the last phase of the join.
        fault.excused = {fault.joining, fault.leaving, *(members.nodes if len(members.nodes) == 1 else ())}
        members.nodes = [*members.nodes, fault.joining]
        words = ["add-node", fault.joining.node_id, *(["--replace", fault.node.node_id] if leaves else [])]
    return Change(members, fault, words, has_members(members.others(fault.leaving)))


def change_members(nemesis, fault, joins=False, leaves=False, is_dead=False):
    members = nemesis.members
    if is_dead:
        members.kill(fault.node)
    change = fault.change = prepare(members, fault, joins, leaves)
    change.begin()
    yield
    # At first, only the proposer has the request on its disk (docs/internals/membership.md).
    if fault.phase == "requested" and (nemesis.faults[-1].kind, nemesis.faults[-1].node) == ("wipe", fault.proposer):
        change.request()
    change.finish()
    if is_dead:
        members.discard(fault.node)
    elif leaves:
        expect_gone(members, fault.node)


def cancel_join(nemesis, fault):
    members = nemesis.members
    change = prepare(members, fault, joins=True, leaves=False)
    change.begin()
    yield
    change.words = ["cancel-change"]
    change.is_done = has_members(change.staying)
    wait_until(lambda: members.operate(change.asked, *change.words).code == 0, "the change is cancelled")
    change.finish()
    expect_gone(members, fault.joining)


def set_replication(members, fault, replicas, read, write):
    wanted = {"replication_n": replicas, "read_quorum": read, "write_quorum": write}
    words = ["set-replication", str(replicas), "--read-quorum", str(read), "--write-quorum", str(write), "--yes"]
    change = Change(members, fault, words, lambda status: wanted.items() <= status.items())
    change.request()
    change.finish()


def lower_replication(nemesis, fault):
    fault.excused = set()
    set_replication(nemesis.members, fault, replicas=2, read=1, write=2)
    yield
    set_replication(nemesis.members, fault, replicas=3, read=2, write=2)


def offer_misfit(nemesis, fault):
    """Tries to add a node with another number of partitions."""
    def is_refused():
        done = nemesis.members.operate(fault.node, "add-node", misfit.node_id)
        return done.code == 1 and "--partitions is 8" in done.err

    fault.excused = set()
    misfit = nemesis.members.start_new("--partitions", "8")
    wait_until(is_refused, "a node with other partitions is refused")
    yield
    nemesis.members.discard(misfit)
