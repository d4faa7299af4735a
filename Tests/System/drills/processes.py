"""The drills in which a node dies, stalls, or lacks something of its machine."""

import contextlib
import json
import os
import resource
import time

from drills.signs import Alert, Diagnosis, Metric, Panel
from faults.sick_machines import shared_cpu_quota
from faults.slow_parts import frozen
from harness.checks import CheckFailed
from harness.control import control
from harness.findings import poll_until
from harness.node_queries import metric
from harness.reloading import times_logged
from harness.repetition import repeated

KILLS = 5


@contextlib.contextmanager
def killed(cluster, *nodes):
    for node in nodes:
        cluster.processes.kill(cluster.processes.nodes.index(node) + 1)
    try:
        yield
    finally:
        for node in nodes:
            node.start()


def send_edits(node, keys):
    """Sends one batch of conditional writes, and returns its connection without waiting for the answer."""
    operations = [{"op": "put", "key": key, "item": {}, "if_none_match": '"none"'} for key in keys]
    connection = node.connect(120)
    connection.send(node.request("POST", "/api/v1/tables/users/batch", json.dumps({"operations": operations}).encode()))
    return connection


def node_down(scene):
    """One node is killed, and its address is the first that doctor gets."""
    first, _, third = scene.cluster.nodes
    with killed(scene.cluster, third):
        scene.expect(Diagnosis("member_down", "node-3", is_first=False, through=[third, first]),
                     Alert("HedgehogNodeDown", node_id="node-3"), Alert("HedgehogUnderReplicated"),
                     Alert("HedgehogReplicationFailing", target_node="node-3"),
                     Alert("HedgehogHintBacklogGrowing", target_node="node-3"),
                     Alert("HedgehogHintsDropped", target_node="node-3", lasts=True),
                     Panel("Nodes down", lambda count: count == 1),
                     Metric('hedgehog_cluster_node_up{target_node="node-3"} == 0'))
        notice = scene.alertmanager.wait_for("node-3 is down")
        scene.check(notice and "alerts.md#hedgehognodedown" in notice, f"Alertmanager notifies: {notice}")
        # HedgehogNodeDown fires first, and suppresses the alert about the writes that fail as a result.
        effects = [line for line in scene.alertmanager.lines if "writes to node-3 fail" in line]
        scene.check(not effects, f"it does not notify of failed writes to the dead node {effects or ''}")
    scene.expect(Alert("HedgehogNodeRestarted", node_id="node-3", lasts=True))


def freeze_others_during_edits(first, others):
    """Returns when the others are frozen while the first node has an undecided conditional write."""
    for attempt in range(50):
        with contextlib.closing(send_edits(first, [f"edited-{number}" for number in range(1000)])) as connection:
            time.sleep(0.01 * (1 + attempt % 10))
            for node in others:
                node.pause()
            time.sleep(0.2)
            if metric(first, "hedgehog_fences") > 0:
                return
            for node in others:
                node.resume()
            if connection.receive().status != 200:
                break
    raise CheckFailed("a conditional write is stopped half way")


def most_nodes_down(scene):
    """Two nodes are killed in the middle of conditional writes, and then the third."""
    first, *others = scene.cluster.nodes
    freeze_others_during_edits(first, others)
    with killed(scene.cluster, *others):
        scene.expect(Diagnosis("no_quorum", "node-1", advice="Two machines are gone", is_first=False),
                     Alert("HedgehogMajorityAtRisk"), Alert("HedgehogPartitionsUnavailable"),
                     Alert("HedgehogQuorumFailures", op="get", lasts=True),
                     Panel("Nodes down", lambda count: count == 2),
                     Metric('sum(hedgehog_cluster_node_up{node_id="node-1"}) == 0'))
        # These two take more than a minute.
        scene.expect(Alert("HedgehogErrorBudgetFastBurn", slo="read-availability", lasts=True),
                     Alert("HedgehogFencesOld", node_id="node-1"))
        with killed(scene.cluster, first):
            done = control(first, "doctor")
            scene.check(done.code == 1 and first.host_port in done.err, f"doctor names the address: {done}")
            scene.expect(Metric('sum(up{job="hedgehogdb"}) == 0'))


def crash_loop(scene):
    """A node is killed and started five times. Rarer kills follow, so that the fault lasts as long as the checks."""
    def crash():
        scene.sick.kill()
        scene.sick.start_and_wait()

    def logged_kills():
        return times_logged(scene.sick, "the last run was killed")

    sick = scene.sick.node_id
    before = logged_kills()
    for _ in range(KILLS):
        crash()
        time.sleep(3)
    with repeated(crash, 40):
        scene.expect(Diagnosis("crash_loop", sick), Alert("HedgehogCrashLoop", node_id=sick),
                     Panel("Starts after a kill", lambda starts: starts >= KILLS, node_id=sick, lasts=True))
    scene.check(logged_kills() >= before + KILLS, "after each kill, the log says that the last run was killed")


def stalled_node(scene):
    """A node is frozen for nine tenths of each half second."""
    def freeze():
        with frozen(scene.sick):
            time.sleep(0.45)

    sick = scene.sick.node_id
    with repeated(freeze, 0.05):
        scene.expect(Diagnosis("node_stalled", sick, names=[sick]), Alert("HedgehogNodeStalled", node_id=sick),
                     Alert("HedgehogEventLoopStalled", node_id=sick, lasts=True),
                     Panel("Time lost in stalls", lambda share: share > 0.5, node_id=sick))


def busy_neighbour(scene):
    """Batch jobs in the container of the node use up its processor quota."""
    sick = scene.sick.node_id
    with shared_cpu_quota(scene.sick, percent=5, neighbours=8):
        # The node is too starved to send evidence, so only the advice can name the CPU limit.
        scene.expect(Diagnosis("member_down", sick, advice="CPU limit"), Alert("HedgehogNodeDown", node_id=sick),
                     Panel("Nodes up, as seen by Prometheus", lambda is_up: is_up == 0, node_id=sick))


def no_descriptors(scene):
    """The process cannot open another file or socket."""
    sick = scene.sick.node_id
    pid = scene.sick.process.pid
    soft_limit, hard_limit = resource.prlimit(pid, resource.RLIMIT_NOFILE)
    resource.prlimit(pid, resource.RLIMIT_NOFILE, (len(os.listdir(f"/proc/{pid}/fd")) // 2, hard_limit))
    try:
        scene.expect(Diagnosis("descriptors_low", sick), Alert("HedgehogFdsHigh", node_id=sick),
                     Panel("File descriptors", lambda share: share > 0.8, node_id=sick))
    finally:
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (soft_limit, hard_limit))


def wrong_clock(scene):
    """The clock of one node is two seconds ahead, and then five minutes."""
    clock = scene.cluster.processes.clock(2)
    try:
        clock.set(2)
        scene.expect(Alert("HedgehogClockSkew", node_id="node-2"))
        clock.set(300)
        scene.expect(Metric('hedgehog_clock_ahead_seconds{node_id="node-2"} > 290'))
        scene.expect(Diagnosis("clock_wrong", None, names=["the wall clock of node-2 is"], is_first=False),
                     Panel("Wall clocks against cluster time", lambda seconds: seconds > 290, node_id="node-2"))
    finally:
        clock.set(0)


def dead_candidate(scene):
    """A node that one member cannot reach is killed while it joins."""
    def command_until(epoch, *words):
        # The exit status does not decide: a new node may not be known yet, and a command that has timed out may still
        # take effect.
        def has_epoch():
            cluster.administer(*words)
            return metric(cluster.first, "hedgehog_cluster_epoch") == epoch

        poll_until(has_epoch, f"node-1 has epoch {epoch} after hedgehogctl {words[0]}")

    cluster = scene.cluster
    signs = [Diagnosis("member_down", "node-4", is_first=False), Alert("HedgehogJoiningNodeDown", target_node="node-4"),
             Panel("Members behind or joining", lambda is_so: is_so == 1, target_node="node-4")]
    with contextlib.ExitStack() as stack:
        if cluster.network.can_cut:
            stack.enter_context(cluster.network.split([3], [4]))
            signs.append(Alert("HedgehogMemberBehind", target_node="node-4"))
        else:
            scene.test.say("SKIPPED: HedgehogMemberBehind, because it needs network namespaces")
        command_until(2, "add-node", cluster.start_replacement().node_id)
        stack.callback(command_until, 3, "cancel-change")
        cluster.processes.discard_last()
        scene.expect(*signs)
