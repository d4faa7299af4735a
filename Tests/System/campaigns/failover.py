"""Installs three nodes and haproxy from the folder of `hedgehogctl init-cluster`, with TLS and signatures.

Eight boto3 clients with default retries count up while each node in turn is killed, frozen and restarted cleanly. No
error reaches them, and the sum is exact. As a benchmark, the test prints their longest wait.
"""

import re
import signal
import ssl
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import boto3
from botocore.exceptions import BotoCoreError, ClientError
from harness.checks import figure, require, wait_until
from harness.control import control
from harness.dynamo import definition
from harness.http_client import Connection
from harness.installation import start_balancer
from harness.node import BINARY, ROOT, free_port

CLIENTS = 8
GOAL_SECONDS = 5
SHARED_NAME = "localhost"


class Site:
    """The nodes are children of the test, so that it can signal them and see their exit codes."""

    def __init__(self, test):
        self.test = test
        self.folder = Path(test.folder, "cluster")
        self.ports = {number: free_port() for number in (1, 2, 3)}
        self.port = free_port()
        done = control(None, "init-cluster", *(f"127.0.0.1:{port}" for port in self.ports.values()),
                       "--balancer", f"{SHARED_NAME}:{self.port}", "--folder", self.folder,
                       "--config-dir", self.folder, "--data-dir", Path(test.folder, "data"))
        require(done.code == 0, f"init-cluster writes its folder {done.err}")
        self.authority = str(self.folder / "authority.pem")
        self.tls = ssl.create_default_context(cafile=self.authority)
        self.token = (self.folder / "admin.token").read_text().strip()
        self.nodes = {}

    def spawn(self, name, *command):
        with open(Path(self.test.folder, f"{name}.log"), "ab") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log, cwd="/")
        self.test.at_end(process.wait)
        self.test.at_end(process.kill)
        return process

    def start(self, number):
        self.nodes[number] = self.spawn(f"node-{number}", BINARY, "--config",
                                        self.folder / f"node-{number}/config.json")

    def start_balancer(self):
        start_balancer(self.test.at_end, self.test.folder, self.folder / "balancer")

    def ask(self, method, target, body=None, port=None):
        connection = Connection(("127.0.0.1", port or self.port), 120, self.tls)
        try:
            return connection.ask(method, target, body, [f"Authorization: Bearer {self.token}"])
        finally:
            connection.close()

    def serving(self):
        """Returns the ids of the nodes that the balancer uses."""
        try:
            answers = [self.ask("GET", "/") for _ in range(12)]
        except OSError:
            return set()
        return {answer.json()["node_id"] for answer in answers if answer.status == 200}

    def wait_for_all(self):
        wait_until(lambda: len(self.serving()) == 3, "the balancer uses all nodes")

    def client(self):
        key = dict(line.lower().split("=")[:1] + line.split("=", 1)[1:]
                   for line in (self.folder / "application.aws").read_text().splitlines())
        return boto3.client("dynamodb", endpoint_url=f"https://{SHARED_NAME}:{self.port}", verify=self.authority, **key)


class Counter(threading.Thread):
    def __init__(self, client, number):
        super().__init__(daemon=True)
        self.client = client
        self.key = {"id": {"S": f"counter-{number}"}}
        self.count = 0
        self.errors = []
        self.longest_seconds = 0
        self.stopping = threading.Event()

    def run(self):
        while not self.stopping.wait(0.02):
            began = time.monotonic()
            try:
                self.client.update_item(TableName="counters", Key=self.key, UpdateExpression="ADD n :one",
                                        ExpressionAttributeValues={":one": {"N": "1"}})
                self.count += 1
            except (BotoCoreError, ClientError) as error:
                self.errors.append(str(error))
            self.longest_seconds = max(self.longest_seconds, time.monotonic() - began)

    def stored(self):
        return int(self.client.get_item(TableName="counters", Key=self.key)["Item"]["n"]["N"])


def wait_for_progress(counters):
    goals = {counter: counter.count + 20 for counter in counters}
    wait_until(lambda: all(counter.count >= goal for counter, goal in goals.items()), "all clients go on")


def killed(site, number, counters):
    site.nodes[number].kill()
    site.nodes[number].wait()
    wait_for_progress(counters)
    site.start(number)


def frozen(site, number, counters):
    site.nodes[number].send_signal(signal.SIGSTOP)
    time.sleep(site.test.values.freeze_seconds)
    wait_for_progress(counters)
    site.nodes[number].send_signal(signal.SIGCONT)


def restarted(site, number, _):
    site.nodes[number].terminate()
    require(site.nodes[number].wait(60) == 0, f"node-{number} stops cleanly")
    site.start(number)


def count_through_faults(site):
    counters = [Counter(site.client(), number) for number in range(CLIENTS)]
    counters[0].client.create_table(**definition("counters", id="S"))
    for counter in counters:
        site.test.at_end(counter.stopping.set)
        counter.start()
    for fault in (killed, frozen, restarted):
        for number in site.ports:
            fault(site, number, counters)
            site.wait_for_all()
            wait_for_progress(counters)
        longest = max(counter.longest_seconds for counter in counters)
        figure(f"longest wait while nodes are {fault.__name__}: {longest:.2f} s", f"{GOAL_SECONDS} s",
               longest <= GOAL_SECONDS)
        for counter in counters:
            counter.longest_seconds = 0
    for counter in counters:
        counter.stopping.set()
        counter.join()
    errors = [error for counter in counters for error in counter.errors]
    counts = [counter.count for counter in counters]
    site.test.checks.expect(not errors, f"{len(errors)} errors reach the clients {errors[:3]}")
    site.test.checks.expect([counter.stored() for counter in counters] == counts, f"the sum of {sum(counts)} is exact")


def drain_cuts_no_request(site):
    """One poll waits at each node. A balancer that took a draining node for down would cut its poll."""
    site.ask("POST", "/api/v1/tables", b'{"name":"feed","changes":true}')
    token = site.ask("GET", "/api/v1/tables/feed/changes").json()["next"]
    with ThreadPoolExecutor() as pool:
        polls = [pool.submit(site.ask, "GET", f"/api/v1/tables/feed/changes?since={token}&wait=100") for _ in range(3)]
        wait_until(lambda: b"hedgehog_feed_readers 1" in site.ask("GET", "/metrics", port=site.ports[1]).body,
                   "a poll waits at node-1")
        site.nodes[1].terminate()
        wait_until(lambda: "node-1" not in site.serving(), "the balancer leaves the draining node alone")
        site.ask("PUT", "/api/v1/tables/feed/items/a", b"{}")
        site.test.checks.expect(all(poll.result().header("X-Request-ID") for poll in polls), "nodes answer all polls")
    site.nodes[1].wait(60)
    site.start(1)
    site.wait_for_all()


def health_check_of_image(site):
    command = re.search(r"CMD (hedgehogctl status.*)", Path(ROOT, "packaging/docker/Dockerfile").read_text())[1]
    for port, status in ((site.ports[2], 0), (free_port(), 1)):
        variables = {"PATH": f"{Path(BINARY).parent}:/usr/bin:/bin", "HEDGEHOG_URL": f"http://127.0.0.1:{port}"}
        done = subprocess.run(["sh", "-c", command], env=variables, capture_output=True, check=False)
        site.test.checks.expect(done.returncode == status, f"the image's health check ends with {status}")


def last_node_serves(site):
    for number in (1, 2):
        site.nodes[number].kill()
    wait_until(lambda: b"cut off" in site.ask("GET", "/readyz", port=site.ports[3]).body, "node-3 is cut off")
    wait_until(lambda: "nodes/node-3 is stopping" in Path(site.test.folder, "haproxy.log").read_text().rpartition(
        " nodes/node-3 is UP")[2], "the balancer no longer prefers node-3")
    wait_until(lambda: site.serving() == {"node-3"}, "the balancer uses the last node")


def run(test):
    site = Site(test)
    for number in site.ports:
        site.start(number)
    members = ",".join(f"https://127.0.0.1:{port}" for port in site.ports.values())
    access = ("--url", members, "--ca-file", site.authority, "--token-file", site.folder / "admin.token")
    require(control(None, "ready", "--all", "--wait", *access).code == 0, "all nodes are ready")
    site.start_balancer()
    site.wait_for_all()
    test.run_cases(count_through_faults, drain_cuts_no_request, health_check_of_image, last_node_serves, given=[site])
