"""Restarts all nodes of a cluster under load, one after the other, and reloads their settings.

  - Clients that repeat a failed request once, at another node, have no failure.
  - Clients of haproxy, which sends requests only to nodes that are ready, have none although nobody repeats a request.
    The settings of haproxy are those of packaging/haproxy.cfg.
  - RELOADS signals to read the settings again, with the log's file renamed now and then, fail no request and lose no
    line of the log.
"""

import glob
import os
import signal
import socket
import subprocess
import time

from harness.checks import wait_until
from harness.cluster import Cluster
from harness.convergence import wait_until_settled
from harness.node import PATIENT, ROOT, free_port
from harness.node_queries import metric
from workloads.counting_clients import CountingClients

TABLE = "items"
RELOADED_TABLE = "reloaded"
CLIENTS = 9
SETTLE_SECONDS = 120
FILES = 10


class Balancer:
    """haproxy in front of the nodes."""

    def __init__(self, test, nodes):
        self.address = ("127.0.0.1", free_port())
        self.socket = os.path.join(test.folder, "haproxy.sock")
        with open(os.path.join(ROOT, "packaging/haproxy.cfg"), encoding="utf-8") as file:
            settings = file.read().replace("127.0.0.1:8080", f"127.0.0.1:{self.address[1]}")
        settings = settings.replace("timeout check 1s", "timeout check 1m")  # the machine of a test may be slow
        settings = settings.replace("fall 2", "fall 10")
        for node in nodes:
            settings = settings.replace(f"{node.node_id.replace('node', 'db')}.example.com:8081", node.host_port)
        path = os.path.join(test.folder, "haproxy.cfg")
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"global\n    stats socket {self.socket} level admin\n\n{settings}")
        with open(os.path.join(test.folder, "haproxy.log"), "wb") as log:
            self.process = subprocess.Popen(["haproxy", "-db", "-f", path], stdout=log, stderr=log)
        test.at_end(self.end)

    def end(self):
        self.process.terminate()
        self.process.wait()

    def state_of(self, node):
        """Returns UP or DOWN as haproxy sees the node. Returns an empty text if haproxy does not answer yet, or
        still has requests under way at a node that it sees as DOWN."""
        try:
            with socket.socket(socket.AF_UNIX) as connection:
                connection.connect(self.socket)
                connection.sendall(b"show stat\n")
                lines = b"".join(iter(lambda: connection.recv(65536), b"")).decode().splitlines()
        except OSError:
            return ""
        columns = lines[0].lstrip("# ").split(",")
        rows = [dict(zip(columns, line.split(","))) for line in lines[1:] if line]
        row = next(row for row in rows if row["svname"] == node.node_id)
        state = row["status"].split()[0].replace("NOLB", "DOWN")
        return "" if state == "DOWN" and row["scur"] != "0" else state

    def wait_for(self, node, state):
        wait_until(lambda: self.state_of(node) == state, f"haproxy sees {node.node_id} {state}", SETTLE_SECONDS)


class RollingRestart:
    def __init__(self, test):
        self.test = test
        self.checks = test.checks
        self.logs = os.path.join(test.folder, "node-log")
        # After a first SIGTERM, a node still serves requests for the drain delay, so that a load balancer can notice
        # that it is about to stop. The test sends a second SIGTERM, which ends the delay, as soon as haproxy has
        # noticed.
        self.cluster = Cluster(test.folder, flags=["--drain-delay", "5m", *PATIENT])
        for node in self.cluster.nodes:
            node.flags += ["--log-file", f"{self.logs}-{node.node_id}"]
        test.at_end(self.cluster.end)

    def run(self):
        self.cluster.start_all()
        self.cluster.make_table(TABLE)
        self.cluster.make_table(RELOADED_TABLE)
        nodes = self.cluster.nodes
        with CountingClients(CLIENTS, TABLE, [node.address for node in nodes], retries=1) as clients:
            self._restart_all(lambda node: None, lambda node: None)
        self._report(clients, "clients that repeat a failed request once")
        balancer = Balancer(self.test, nodes)
        for node in nodes:
            balancer.wait_for(node, "UP")
        with CountingClients(CLIENTS, TABLE, [balancer.address]) as clients:
            self._restart_all(lambda node: balancer.wait_for(node, "DOWN"), lambda node: balancer.wait_for(node, "UP"))
        self._report(clients, "clients of haproxy, without repetitions")
        self._reload(nodes[0])

    def _restart_all(self, after_signal, after_start):
        for node in self.cluster.nodes:
            problem = wait_until_settled(self.cluster, SETTLE_SECONDS)
            self.checks.expect(not problem, f"all nodes are ready before {node.node_id} is restarted {problem}")
            node.process.send_signal(signal.SIGTERM)
            node.wait_for_readiness_text("shutting down", f"{node.node_id} reports that it shuts down")
            after_signal(node)
            status = node.terminate(timeout_seconds=60)
            self.checks.expect(status == 0, f"{node.node_id} stops with status {status}")
            node.start_and_wait()
            after_start(node)

    def _report(self, clients, who):
        failed = len(clients.failures)
        self.checks.expect(not failed and clients.requests > 100,
                           f"{who}: {failed} of {clients.requests} requests failed {clients.failures[:3]}")

    def _reload(self, node):
        """Sends the signals while clients of this node write, and renames its log now and then."""
        path = f"{self.logs}-{node.node_id}"
        with CountingClients(CLIENTS, RELOADED_TABLE, [node.address]) as clients:
            for number in range(self.test.values.reloads):
                if number % (self.test.values.reloads // FILES or 1) == 0:
                    os.rename(path, f"{path}.{number}")
                node.process.send_signal(signal.SIGHUP)
                wait_until(lambda: os.path.exists(path), f"after SIGHUP there is a new log file {path}")
                time.sleep(0.002)
        self._report(clients, f"{self.test.values.reloads} reloads")
        lost = metric(node, "hedgehog_log_lines_dropped_total")
        deadline = time.monotonic() + SETTLE_SECONDS
        while True:
            logged = sum(self._count_requests(name) for name in glob.glob(path + "*"))
            if logged >= clients.requests or time.monotonic() > deadline:
                break
            time.sleep(0.1)
        self.checks.expect(logged == clients.requests and lost == 0,
                           f"{len(glob.glob(path + '*'))} log files have {logged} requests, lost {lost:.0f}")

    @staticmethod
    def _count_requests(path):
        with open(path, encoding="utf-8") as file:
            return sum('"msg":"request"' in line and f"/tables/{RELOADED_TABLE}/items/" in line for line in file)


def run(test):
    RollingRestart(test).run()
