"""Ten faults of the kinds that public post-mortems describe, chosen without a look at the rules of the diagnosis.

Each hits node-2 of a new cluster with tokens and TLS, beside wrk and boto3. The test prints the true cause, what the
clients noticed, and what `hedgehogctl doctor` found. The verdict must not be healthy, and where the table has an
expected cause, that must be the first finding.
"""

import contextlib
import os
import resource
import shutil
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from pathlib import Path
from typing import NamedTuple

from faults.network import Network
from faults.sick_machines import (NotPermitted, disk_fault, file_system, limited_bandwidth, link_rule, packet_rule,
                                  prepare_disk, shared_cpu_quota)
from harness.checks import figure
from harness.drill_cluster import DrillCluster
from harness.findings import POLL_SECONDS, Cause, Doctor, Report, described
from harness.node import Node
from harness.repetition import repeated
from harness.runner import TestRun
from workloads.drill_traffic import light_traffic, noticed

MAX_CONNECTIONS: int = 64
LEAKED_CONNECTIONS: int = 300
# The clients work for this long before the fault, for comparison.
CALM_SECONDS: int = 5
SICK_VERDICTS: set[str] = {"degraded", "critical"}
# A symptom may show before its cause, so a case without an expected cause goes on until the warnings are this old.
SETTLE_SECONDS: int = 20


@contextlib.contextmanager
def no_descriptors(cluster: DrillCluster, node: Node) -> Iterator[None]:
    """The process cannot open another file or socket."""
    _, hard_limit = resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)
    open_count = len(os.listdir(f"/proc/{node.process.pid}/fd"))
    resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (open_count // 2, hard_limit))
    yield


@contextlib.contextmanager
def no_inodes(cluster: DrillCluster, node: Node) -> Iterator[None]:
    """Small files of another program have used all inodes of the disk, which still has free space."""
    disk = Path(node.store).parent
    with contextlib.suppress(OSError):
        for number in range(os.statvfs(disk).f_files):
            (disk / f"small-{number}").touch()
    yield


def read_only_disk(cluster: DrillCluster, node: Node) -> AbstractContextManager:
    """The file system has become read-only after an error."""
    return disk_fault("read-only", node)


@contextlib.contextmanager
def deleted_directory(cluster: DrillCluster, node: Node) -> Iterator[None]:
    """An operator has deleted the data directory of the running node, which writes on into files without a name."""
    # Under its own name, the node would create files in it while it is being deleted.
    shutil.rmtree(Path(node.store).rename(Path(node.folder, "deleted")))
    yield


def no_new_connections(cluster: DrillCluster, node: Node) -> AbstractContextManager:
    """The firewall's table of connections is full: open connections work, and new ones to the node are dropped."""
    return packet_rule(cluster.host(node), "tcp flags & (syn | ack) == syn drop")


def mtu_black_hole(cluster: DrillCluster, node: Node) -> AbstractContextManager:
    """Packets of more than 1,400 bytes between the node and its peers vanish, and smaller ones pass."""
    return link_rule(cluster.host(node), cluster.other_hosts(node), "meta length > 1400 drop")


def narrow_link(cluster: DrillCluster, node: Node) -> AbstractContextManager:
    """The traffic to the node takes a route with less bandwidth than it needs."""
    return limited_bandwidth(cluster.host(node), "128kbit")


def corrupted_packets(cluster: DrillCluster, node: Node) -> AbstractContextManager:
    """A byte changes in a tenth of the packets between the node and its peers, and TCP does not detect it."""
    rule = "meta l4proto tcp meta length > 130 numgen random mod 10 == 0 @th,800,8 set 0x55"
    return link_rule(cluster.host(node), cluster.other_hosts(node), rule)


@contextlib.contextmanager
def leaked_connections(cluster: DrillCluster, node: Node) -> Iterator[None]:
    """An application abandons its uploads and leaves their connections open, up to the limit of the node."""
    leaked = []

    def leak() -> None:
        if len(leaked) == LEAKED_CONNECTIONS:
            leaked.pop(0).close()
        with contextlib.suppress(OSError):
            leaked.append(node.connect(1))
            leaked[-1].send(node.request("PUT", "/api/v1/tables/shop/items/abandoned", b"{}")[:-1])

    try:
        with repeated(leak, 0.03):
            yield
    finally:
        for connection in leaked:
            connection.close()


def busy_neighbour(cluster: DrillCluster, node: Node) -> AbstractContextManager:
    """Batch jobs in the container of the node use up its processor quota."""
    return shared_cpu_quota(node, percent=5, neighbours=8)


class Drill(NamedTuple):
    """The docstring of `stage` is the true cause. With `disk_options`, the store is on a tmpfs with these options.
    `advice` is a part of the advice of the first finding."""

    stage: Callable[[DrillCluster, Node], AbstractContextManager]
    expected: Cause | None
    disk_options: str = ""
    advice: str = ""


DRILLS: list[Drill] = [
    Drill(no_descriptors, expected=Cause("descriptors_low", "node-2")),
    Drill(no_inodes, expected=Cause("writes_refused", "node-2"), disk_options="size=8g,nr_inodes=500",
          advice="Free space or inodes"),
    Drill(read_only_disk, expected=Cause("writes_refused", "node-2"), advice="make the file system writable"),
    Drill(deleted_directory, expected=Cause("writes_refused", "node-2"), advice="restart the node"),
    Drill(no_new_connections, expected=Cause("connections_refused", "node-2")),
    Drill(mtu_black_hole, expected=Cause("link_lossy", "node-2")),
    Drill(narrow_link, expected=Cause("link_lossy", "node-2")),
    Drill(corrupted_packets, expected=Cause("link_lossy", "node-2")),
    Drill(leaked_connections, expected=Cause("connections_refused", "node-2")),
    # The node is too starved to send evidence, so only the advice can name the CPU limit.
    Drill(busy_neighbour, expected=Cause("member_down", "node-2"), advice="CPU limit"),
]


def first_advice(report: Report) -> str:
    return report.judged[0]["advice"] if report.judged else ""


def observe(doctor: Doctor, drill: Drill, seconds: int) -> Report:
    """Returns the report that has the expected cause and advice, or else the last one."""
    expected = drill.expected
    began = time.monotonic()
    last_healthy = began
    while True:
        report = doctor.ask(expected)
        now = time.monotonic()
        if report.verdict not in SICK_VERDICTS:
            last_healthy = now
        elif expected and report.begins_with(expected) and drill.advice in first_advice(report):
            figure(f"doctor names the cause after {now - began:.0f} s", "60 s", now - began <= 60)
            return report
        if now - began > seconds or (not expected and now - last_healthy > SETTLE_SECONDS):
            return report
        time.sleep(POLL_SECONDS)


def carry_out(test: TestRun, network: Network, drill: Drill) -> None:
    name = drill.stage.__name__
    cluster = DrillCluster(test, name, network, ["--max-connections", str(MAX_CONNECTIONS)], prepare_disk)
    node = cluster.nodes[1]
    doctor = Doctor(cluster)
    with contextlib.ExitStack() as stack:
        stack.callback(cluster.end)
        if drill.disk_options:
            stack.enter_context(file_system(Path(node.folder, "disk"), drill.disk_options))
            node.store = f"{node.folder}/disk/store"
        cluster.start_new()
        applications = stack.enter_context(light_traffic(cluster))
        time.sleep(CALM_SECONDS)
        doctor.wait_until_clear()
        test.say(f"  clients before: {noticed(applications)}")
        test.say(f"  true cause, at {node.node_id} from {time.strftime('%X')}: {drill.stage.__doc__}")
        stack.enter_context(drill.stage(cluster, node))
        report = observe(doctor, drill, test.values.seconds)
        test.say(f"  clients noticed: {noticed(applications)}")
        if node.process.poll() is not None:
            test.say(f"  {node.node_id} has ended with status {node.process.returncode}")
        for finding in report.findings[:3]:
            test.say(f"  finding: {described(finding)}\n    advice: {finding['advice']}")
        cluster.save_evidence(name)
        test.checks.expect(report.verdict in SICK_VERDICTS, f"{name} gives a warning: the verdict is {report.verdict}")
        if drill.expected:
            test.checks.expect(report.begins_with(drill.expected), f"{name}: the first finding is {drill.expected}")
        if drill.advice:
            test.checks.expect(drill.advice in first_advice(report), f"{name}: its advice says: {drill.advice}")


def run(test: TestRun) -> None:
    network = Network(3)
    for drill in DRILLS:
        name = drill.stage.__name__
        if not test.wants(name):
            continue
        test.say(name)
        try:
            carry_out(test, network, drill)
        except NotPermitted as lack:
            test.say(f"SKIPPED: {name}, because it needs {lack}")
        except Exception as error:  # The next case has a cluster of its own.
            traceback.print_exc()
            test.checks.expect(False, f"{name}: {error}")
