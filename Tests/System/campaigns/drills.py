"""Makes a part of a cluster slow, hung, restarting or refusing, and asks every view that an operator has.

The cluster is a used one, with tokens and TLS, beside a light load of wrk and boto3. The first finding of
`hedgehogctl doctor` must name the cause and its node. The console in a browser, an alert and a panel in a real
Prometheus must agree, and all must clear after the fault. A replica that merely came third, and the percentiles of
requests that take seconds, are cases of the test `causes`.
"""

import contextlib
import subprocess
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager

from faults.network import Network
from faults.sick_machines import disk_fault, link_rule, prepare_disk
from faults.slow_parts import frozen
from harness.checks import CheckFailed, figure
from harness.drill_cluster import DrillCluster
from harness.dynamo_values import item
from harness.findings import ANY_NODE, Cause, Doctor, Report, described, poll_until
from harness.node import PATIENT, Node
from harness.operator_views import Console, Monitoring, Panel
from harness.repetition import repeated
from harness.reloading import reloaded_file, times_logged
from harness.runner import TestRun
from harness.streams import Consumer, stream
from workloads.drill_traffic import Application, light_traffic, noticed

GOAL_SECONDS: int = 60
KILLS: int = 5
LOSS: str = "numgen random mod 100 < 20 drop"
RETRANSMISSIONS: Panel = Panel("Retransmitted segments", lambda share: share > 0.05)


@contextlib.contextmanager
def further_flags(node: Node, *flags: str) -> Iterator[None]:
    def restart(all_flags: list[str]) -> None:
        node.terminate()
        node.flags = all_flags
        node.start_and_wait()

    usual = node.flags
    restart([*usual, *flags])
    try:
        yield
    finally:
        restart(usual)


@contextlib.contextmanager
def crashes(node: Node) -> Iterator[None]:
    """Kills and starts a node five times. Rarer kills follow, so that the fault lasts as long as the checks do."""
    def crash() -> None:
        node.kill()
        node.start_and_wait()

    for _ in range(KILLS):
        crash()
        time.sleep(3)
    with repeated(crash, 40):
        yield


class Drills:
    def __init__(self, test: TestRun) -> None:
        self.test: TestRun = test
        self.expect: Callable[[object, str], bool] = test.checks.expect
        flags = [*PATIENT, "--failure-timeout-ms", "30000"] if test.values.patient else []
        self.cluster: DrillCluster = DrillCluster(test, "used", Network(4), flags, prepare_disk)
        self.cluster.start_used()
        self.sick: Node = self.cluster.nodes[1]
        self.doctor: Doctor = Doctor(self.cluster)
        self.monitoring: Monitoring = Monitoring(self.cluster)
        self.console: Console = Console(self.cluster)
        self.applications: list[Application] = test.stack.enter_context(light_traffic(self.cluster))
        self.doctor.wait_until_clear()

    def expect_soon(self, condition: Callable[[], object], sentence: str) -> None:
        try:
            self.expect(poll_until(condition, sentence, 90), sentence)
        except CheckFailed as failure:
            self.expect(False, str(failure))

    @contextlib.contextmanager
    def drill(self, fault: AbstractContextManager, cause: Cause, alert: str, panel: Panel) -> Iterator[Report]:
        """Checks all views during a fault and after it. The block runs while the fault lasts."""
        self.test.say(f"  clients before: {noticed(self.applications)}")
        began = time.monotonic()
        with fault:
            try:
                report = self.doctor.wait_for(cause)
                seconds = time.monotonic() - began
            finally:
                self.test.say(f"  clients noticed: {noticed(self.applications)}")
                self.cluster.save_evidence(str(cause).replace(" ", "-"))
            finding = report.judged[0]
            figure(f"the first finding is {cause} after {seconds:.0f} s", f"{GOAL_SECONDS} s", seconds <= GOAL_SECONDS)
            self.expect(finding["impact"] and finding["advice"], described(finding))
            yield report
            self.expect_views_to_agree(cause, alert, panel)
        self.doctor.wait_until_clear(cause)
        self.expect_soon(lambda: not self.console.shows(finding), f"doctor and the console are clear of {cause}")
        self.expect_soon(lambda: not self.monitoring.nodes_in_alert(alert) & self.concerned(cause), f"{alert} ends")
        if not panel.keeps_history:
            self.expect_soon(lambda: not self.monitoring.nodes_in_panel(panel) & self.concerned(cause),
                             f'the panel "{panel.title}" is clear')

    def concerned(self, cause: Cause) -> set[str]:
        """Returns the node of the cause, or all nodes if it has none."""
        if cause.node_id in (None, ANY_NODE):
            return {node.node_id for node in self.cluster.nodes}
        return {cause.node_id}

    def expect_views_to_agree(self, cause: Cause, alert: str, panel: Panel) -> None:
        def console_agrees() -> bool:
            return any(map(self.console.shows, filter(cause.matches, self.doctor.ask(cause).findings)))

        self.expect_soon(console_agrees, f"the console shows {cause}")
        self.expect_soon(lambda: self.monitoring.nodes_in_alert(alert) & self.concerned(cause),
                         f"{alert} is pending or firing")
        self.expect_soon(lambda: self.monitoring.nodes_in_panel(panel) & self.concerned(cause),
                         f'the panel "{panel.title}" shows it')

    def hung_disk(self) -> None:
        def fails_storage_check() -> bool:
            answer = self.sick.ask("GET", "/readyz")
            return answer.status == 503 and not answer.json()["checks"]["storage"]["ok"]

        cause = Cause("disk_hung", self.sick.node_id)
        panel = Panel("Longest running disk operation", lambda seconds: seconds >= 5)
        with self.drill(disk_fault("hung", self.sick), cause, "HedgehogDiskHung", panel):
            self.expect_soon(fails_storage_check, "/readyz fails the check of the storage")
            text = self.cluster.command("doctor").out
            self.expect(text and "bring back" not in text.lower(), f"no advice asks for replicas that are up:\n{text}")

    def slow_disks(self) -> None:
        fault = disk_fault("slow", *self.cluster.nodes)
        panel = Panel("Mean fsync time", lambda seconds: seconds > 0.1)
        with self.drill(fault, Cause("disk_slow", None), "HedgehogFsyncSlow", panel):
            self.expect_soon(lambda: len(self.monitoring.nodes_in_panel(panel)) == 3, "the panel shows all three disks")

    def stalled_writes(self) -> None:
        @contextlib.contextmanager
        def full_write_buffers() -> Iterator[None]:
            # A stall counts as a hung disk after a minute, so doctor is asked while the buffers fill.
            with ThreadPoolExecutor(1) as pool, disk_fault("slow-tables", self.sick):
                # RocksDB stops writes when three buffers of 16 MiB are full.
                filling = pool.submit(self.cluster.fill_write_buffers, 60)
                yield
            filling.result()

        cause = Cause("writes_stalled", self.sick.node_id)
        panel = Panel("Stalled writes", lambda share: share > 0.25)
        with self.drill(full_write_buffers(), cause, "HedgehogWritesStalled", panel) as report:
            self.expect(not any(map(Cause("disk_hung", ANY_NODE).matches, report.judged)), "no disk is called hung")

    def stalled_node(self) -> None:
        def freeze() -> None:
            with frozen(self.sick):
                time.sleep(0.45)

        cause = Cause("node_stalled", self.sick.node_id)
        panel = Panel("Time lost in stalls", lambda share: share > 0.5)
        with self.drill(repeated(freeze, 0.05), cause, "HedgehogNodeStalled", panel) as report:
            self.expect_names(report, self.sick.node_id)

    def expect_names(self, report: Report, *names: str) -> None:
        summary = report.judged[0]["summary"]
        self.expect(all(name in summary for name in names), f"the summary names {' and '.join(names)}")

    def lossy_link(self) -> None:
        other = self.cluster.nodes[0]
        fault = link_rule(self.cluster.host(self.sick), [self.cluster.host(other)], LOSS)
        with self.drill(fault, Cause("link_lossy", ANY_NODE), "HedgehogLinkLossy", RETRANSMISSIONS) as report:
            self.expect_names(report, self.sick.node_id, other.node_id)

    def lossy_node(self) -> None:
        fault = link_rule(self.cluster.host(self.sick), self.cluster.other_hosts(self.sick), LOSS)
        with self.drill(fault, Cause("link_lossy", self.sick.node_id), "HedgehogLinkLossy", RETRANSMISSIONS) as report:
            self.expect_names(report, self.sick.node_id)

    def other_secret(self) -> None:
        key_id, secret = self.cluster.credentials
        fault = reloaded_file([self.sick], "tokens", self.cluster.tokens.read_text().replace(secret, secret[::-1]))
        panel = Panel("Requests not served in time", lambda rate: rate > 0.1, outcome="refused")
        with self.drill(fault, Cause("key_mismatch", self.sick.node_id), "HedgehogClientsRefused", panel):
            self.expect_soon(lambda: self.sick.has_logged(f'"key_id":"{key_id}"'), "the log has the id of the key")

    def other_setting(self) -> None:
        fault = further_flags(self.sick, "--max-item-bytes", "512KiB")
        panel = Panel("Settings that differ", lambda rows: rows > 0)
        with self.drill(fault, Cause("settings_differ", self.sick.node_id), "HedgehogSettingsDiffer", panel) as report:
            self.expect_names(report, "max-item-bytes")

    def old_authority(self) -> None:
        """The authority keeps its key and ends in three days, while the certificates of the nodes last for years."""
        authority = subprocess.run(
            ["openssl", "x509", "-in", self.cluster.authority, "-days", "3",
             "-signkey", self.cluster.certificates.path("authority.key")], capture_output=True, text=True, check=True)
        fault = reloaded_file(self.cluster.nodes, "authority.pem", authority.stdout)
        panel = Panel("Certificate validity left", lambda seconds: 2 * 86400 < seconds < 4 * 86400)
        with self.drill(fault, Cause("certificate_expires", ANY_NODE), "HedgehogCertificateExpires", panel) as report:
            self.expect_names(report, "authority")

    def stopped_consumer(self) -> None:
        arn = self.cluster.create("events", stream(), id="N")["LatestStreamArn"]
        consumer = Consumer(self.cluster.caller, arn)

        def write(numbers: range) -> None:
            for number in numbers:
                self.cluster.call("PutItem", "events", Item=item(id=number))

        @contextlib.contextmanager
        def unread_records() -> Iterator[None]:
            write(range(10, 20))
            try:
                yield
            finally:
                consumer.read(20)
                reading.enter_context(repeated(consumer.poll, 2))

        write(range(10))
        consumer.read(10)
        cause = Cause("stream_reader_behind", None)
        panel = Panel("Stream reader lag", lambda seconds: seconds >= 30)
        with contextlib.ExitStack() as reading:
            with self.drill(unread_records(), cause, "HedgehogStreamReaderBehind", panel) as report:
                self.expect_names(report, "events")

    def crash_loop(self) -> None:
        def logged_kills() -> int:
            return times_logged(self.sick, "the last run was killed")

        before = logged_kills()
        panel = Panel("Starts after a kill", lambda starts: starts >= KILLS, keeps_history=True)
        with self.drill(crashes(self.sick), Cause("crash_loop", self.sick.node_id), "HedgehogCrashLoop", panel):
            self.expect(logged_kills() >= before + KILLS, "after each kill, the log says that the last run was killed")


def run(test: TestRun) -> None:
    drills = Drills(test)
    test.run_cases(drills.other_secret, drills.old_authority, drills.other_setting, drills.hung_disk, drills.slow_disks,
                   drills.stalled_writes, drills.stalled_node, drills.stopped_consumer)
    for case in drills.lossy_link, drills.lossy_node:
        if drills.cluster.network.can_cut:
            test.run_cases(case)
        elif test.wants(case.__name__):
            test.say(f"SKIPPED: {case.__name__}, because it needs network namespaces")
    # This comes last, because a node counts its kills for ten minutes.
    test.run_cases(drills.crash_loop)
