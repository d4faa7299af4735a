"""The faults of check-monitoring, and the alerts that each must cause."""

import itertools
import json
import os
import subprocess
import time

from harness.http_client import Connection, Unanswered, request
from harness.member_changes import CHANGE_SECONDS
from harness.node import CONTROL, NodeFailure
from harness.node_queries import metric

DISK_MEBIBYTES = 320  # RocksDB reserves about 75 of them for its log
BALLAST_BYTES = 64 << 20
CONNECTIONS = 620
TOO_MANY_CONNECTIONS = 720
TABLES_SHOWN = 8
HINT_BUDGET = "100KiB"
COPY_RATE = "1KiB"  # one item per second
FREEZES, FREEZE_SECONDS, THAW_SECONDS = 30, 0.2, 0.1
RECOVERY_SECONDS = 40
EDITORS = 550


class Disk:
    """A small file system for the store of one node, where the machine permits to mount one."""

    def __init__(self, folder):
        self.folder = folder
        self.ballast = os.path.join(folder, "ballast")
        os.makedirs(folder, exist_ok=True)
        self.is_mounted = os.geteuid() == 0 and subprocess.run(
            ["mount", "-t", "tmpfs", "-o", f"size={DISK_MEBIBYTES}m", "hedgehog", folder], capture_output=True,
            check=False).returncode == 0
        if self.is_mounted:
            with open(self.ballast, "wb") as file:
                file.write(b"\0" * BALLAST_BYTES)

    def release(self):
        if self.is_mounted:
            subprocess.run(["umount", self.folder], check=False)


class Fault:
    """`alerts` are names, with @node, @objective or @operation where the alert names one. `end` None: the next fault
    starts in this state."""

    def __init__(self, name, alerts, begin, end, lasts_seconds=0):
        self.name, self.alerts, self.begin, self.end = name, alerts, begin, end
        self.lasts_seconds = lasts_seconds


class MonitoringFaults:
    def __init__(self, cluster, network, disk, collector, say):
        self.cluster, self.network, self.disk, self.collector, self.say = cluster, network, disk, collector, say
        self.connections = []

    def all(self):
        yield from self._with_fixed_members()
        # This fault comes last, because a node that is down or cut off also causes the alerts of earlier faults.
        alerts = ["HedgehogJoiningNodeDown@node-4"]
        if self.network.can_cut:
            alerts.append("HedgehogMemberBehind@node-4")
        else:
            self.say("  NOT CUT: this machine permits no network namespaces, so HedgehogMemberBehind is not tested")
        yield Fault("node-4 killed while it joins", alerts, self._kill_joining_node, self._cancel_change)

    def _with_fixed_members(self):
        yield Fault("node-2 frozen repeatedly", ["HedgehogEventLoopStalled@node-2"], self._freeze, lambda: None)
        yield Fault("too many connections", ["HedgehogRequestsShed@node-1"], self._connect, self._disconnect, 3)
        yield Fault("node-3 killed", ["HedgehogNodeDown@node-3", "HedgehogUnderReplicated",
                                      "HedgehogReplicationFailing@node-3", "HedgehogHintBacklogGrowing@node-3",
                                      "HedgehogHintsDropped@node-3"],
                    lambda: self.cluster.kill(3), None)
        yield Fault("node-3 started again", ["HedgehogNodeRestarted@node-3"], lambda: self._start(3), lambda: None)
        if self.network.can_cut:
            yield Fault("the link between node-1 and node-2 cut", ["HedgehogLivenessMismatch@node-2"],
                        lambda: self.network.cut_only({(1, 2), (2, 1)}), lambda: self.network.cut_only(set()))
        else:
            self.say("  NOT CUT: this machine permits no network namespaces, so HedgehogLivenessMismatch is not tested")
        yield Fault("the clock of node-2 two seconds ahead", ["HedgehogClockSkew@node-2"],
                    lambda: self.cluster.clock(2).set(2), lambda: self.cluster.clock(2).set(0), 2)
        if self.disk.is_mounted:
            yield Fault("the disk of node-1 full", ["HedgehogDiskLow@node-1", "HedgehogWritesRefused@node-1",
                                                     "HedgehogNotReady@node-1"],
                        self._fill, lambda: os.remove(self.disk.ballast), 2)
        else:
            self.say("  NOT FILLED: mounting a small disk needs root, so HedgehogDiskLow and others are not tested")
        yield Fault(f"more than {TABLES_SHOWN} tables", ["HedgehogMetricsSeriesLimited"], self._make_tables,
                    lambda: None)
        yield Fault("too many changes of one item", ["HedgehogContention@node-1"], self._contend, lambda: None)
        yield Fault("node-2 and node-3 killed", ["HedgehogMajorityAtRisk", "HedgehogPartitionsUnavailable",
                                                 "HedgehogQuorumFailures@get",
                                                 "HedgehogErrorBudgetFastBurn@read-availability",
                                                 "HedgehogFencesOld@node-1"],
                    self._kill_majority_during_edits, lambda: [self._start(number) for number in (2, 3)])
        yield Fault("the collector stopped", ["HedgehogTracesDropped"], self.collector.end, lambda: None)

    def wait_until_recovered(self):
        """Waits until all nodes are ready and have no pending hints."""
        deadline = time.monotonic() + RECOVERY_SECONDS
        for node in self.cluster.nodes:
            while not self._has_recovered(node):
                if time.monotonic() > deadline:
                    raise NodeFailure(f"{node.node_id} was not ready, or had pending hints, {RECOVERY_SECONDS} s "
                                      f"after the fault: {node.readiness()}\n{node.log_tail()}")
                time.sleep(0.1)

    @staticmethod
    def _has_recovered(node):
        try:
            page = node.ask("GET", "/metrics").body.decode()
        except (OSError, Unanswered):
            return False
        pending = [line for line in page.splitlines()
                   if line.startswith("hedgehog_replication_hinted_handoff_pending{") and not line.endswith(" 0")]
        return node.is_ready() and not pending

    def _start(self, number):
        self.cluster.node(number).start_and_wait()

    def _kill_joining_node(self):
        """Adds a node that node-3 cannot reach, so that it never reports the record there, and kills it. COPY_RATE
        keeps the change from ending before, also where no link can be cut."""
        host = self.network.add_host()
        if self.network.can_cut:
            self.network.cut_only({(3, host.number), (host.number, 3)})
        self._command("add-node", self.cluster.start_candidate(host).node_id, until_epoch=2)
        self.cluster.discard_last()

    def _cancel_change(self):
        self._command("cancel-change", until_epoch=3)

    def _command(self, *arguments, until_epoch):
        """Repeats a command of hedgehogctl on the machine of node-1 until that node has the epoch. The exit status does
        not decide: a new node may not be known yet, and a command that has timed out may still take effect."""
        first = self.cluster.node(1)
        command = [*self.network.hosts[0].prefix, CONTROL, *arguments, "--url", first.url]
        deadline = time.monotonic() + CHANGE_SECONDS
        while metric(first, "hedgehog_cluster_epoch") != until_epoch:
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            if time.monotonic() > deadline:
                raise NodeFailure(f"node-1 does not have epoch {until_epoch} {CHANGE_SECONDS} s after hedgehogctl "
                                  f"{' '.join(arguments)}: {done.stderr}")
            time.sleep(0.1)

    def _edit(self, keys):
        """Sends node-1 one batch of conditional writes, and returns its connection without waiting for the answer."""
        operations = [{"op": "put", "key": key, "item": {}, "if_none_match": '"none"'} for key in keys]
        connection = self.cluster.node(1).connect()
        connection.send(request("POST", "/api/v1/tables/users/batch", json.dumps({"operations": operations}).encode()))
        return connection

    def _contend(self):
        """Changes one item from more connections than may wait for it, while the other replicas stand still."""
        others = self.cluster.nodes[1:]
        for _ in range(3):
            for node in others:
                node.pause()
            connections = [self._edit(["hot"] * 3) for _ in range(EDITORS)]
            time.sleep(FREEZE_SECONDS)
            for node in others:
                node.resume()
            for connection in connections:
                connection.receive()
                connection.close()

    def _kill_majority_during_edits(self):
        others = self.cluster.nodes[1:]
        for attempt in itertools.count():
            connection = self._edit([f"edited-{number}" for number in range(1000)])
            time.sleep(0.01 * (1 + attempt % 10))
            for node in others:
                node.pause()
            time.sleep(0.2)
            if metric(self.cluster.node(1), "hedgehog_fences") > 0:
                break
            for node in others:
                node.resume()
            if connection.receive().status != 200 or attempt == 50:
                raise NodeFailure("no conditional write could be stopped half way")
            connection.close()
        for number in (2, 3):
            self.cluster.kill(number)

    def _connect(self):
        for _ in range(TOO_MANY_CONNECTIONS):
            try:
                self.connections.append(Connection(self.cluster.node(1).address, 2))
                # Only a whole request is refused. The next one is begun, because an idle client would make way.
                self.connections[-1].send(request("GET", "/api/v1/tables") + b"GET /livez HTTP/1.1\r\n")
            except OSError:
                pass

    def _disconnect(self):
        for connection in self.connections:
            connection.close()

    def _freeze(self):
        for _ in range(FREEZES):
            self.cluster.node(2).pause()
            time.sleep(FREEZE_SECONDS)
            self.cluster.node(2).resume()
            time.sleep(THAW_SECONDS)

    def _fill(self):
        """Writes to a file until the disk is full."""
        with open(self.disk.ballast, "ab", buffering=0) as file:
            try:
                while True:
                    file.write(b"\0" * 65536)
            except OSError:
                pass

    def _make_tables(self):
        for number in range(TABLES_SHOWN + 3):
            self.cluster.node(1).ask("POST", "/api/v1/tables", b'{"name":"many-%d"}' % number)
            self.cluster.node(1).ask("PUT", f"/api/v1/tables/many-{number}/items/one", b'{"n":1}')
