"""A cluster that the test starts, and so may break."""

import contextlib
import hashlib
import subprocess
from pathlib import Path

from faults.network import HUB, Host
from harness.certificates import Certificates, write_secret
from harness.checks import CheckFailed, require, wait_until
from harness.cluster import Cluster
from harness.control import control, delete_all, put_all
from harness.convergence import wait_until_settled
from harness.database import Database
from harness.dynamo import Credentials, wait_for_api
from harness.member_changes import begin_adding, wait_for_membership
from harness.node import PATIENT, ROOT
from harness.node_queries import metric, tombstones_of
from harness.traces import Collector

FLAGS = [*PATIENT, "--heartbeat-interval-ms", "200", "--partitions", "16", "--trace-max-per-second", "0"]
SHORT_GRACE = ["--anti-entropy-interval-ms", "1000", "--gc-grace", "8s", "--hint-window", "4s"]
# The token of the client `all`, which has the role admin.
BEARER = "example-of-a-token"
# The token of the client `shop`, which may read the tables whose names begin with `shop`.
SHOP_TOKEN = "example-of-the-shop"
# The options of a cluster on which `use` can be called. Its traces have their default cap. A heartbeat has two
# intervals to connect, which must suffice for a handshake of TLS on a busy machine. It offloads as a busy node does.
USED = {"has_tokens": True, "has_tls": True, "sampler": "parentbased_always_on",
        "flags": [*SHORT_GRACE, "--trace-max-per-second", "100", "--heartbeat-interval-ms", "1000",
                  "--offload", "always"]}


def token_line(name, role, token, prefix=""):
    """Returns a line for a node's token file."""
    return f"{name} {role} {hashlib.sha256(token.encode()).hexdigest()} {prefix}".rstrip()


class LocalDatabase(Database):
    """`nodes` are the members, and `processes` has all nodes that were ever started.

    `flags` follow `base_flags`, and so override them. With a `sampler`, the nodes send their spans to `collector`.
    `clocks` gives each node a wall clock of its own. With a `network`, the nodes run on its first hosts. `prepare` is
    called with each node before its first start.
    """

    def __init__(self, folder, count=3, has_tokens=False, has_tls=False, flags=(), base_flags=FLAGS,
                 sampler="parentbased_always_off", clocks=False, network=None, prepare=lambda node: None):
        super().__init__(nodes=[])
        self.folder = Path(folder)
        self.folder.mkdir(parents=True, exist_ok=True)
        self.network = network
        self.prepare = prepare
        self.collector = None
        self.certificates = None
        flags = [*base_flags, *flags, *(self._require_tokens() if has_tokens else [])]
        self.processes = Cluster(self.folder, network and network.hosts[:count], count, clocks, flags=flags,
                                 prefix=self._collect_spans(sampler) if sampler else [])
        self.nodes = self.processes.nodes
        tls = self._require_tls() if has_tls else None
        self.processes.connect_with(tls, BEARER if has_tokens else None)
        for node in self.nodes:
            self._furnish(node)

    def __repr__(self):
        return f"<the cluster in {self.folder}>"

    def _collect_spans(self, sampler):
        """Starts the collector, and returns the first words of a node's command line."""
        self.collector = Collector(self.folder, HUB if self.network and self.network.can_cut else "127.0.0.1")
        return ["env", f"OTEL_EXPORTER_OTLP_ENDPOINT={self.collector.url}", f"OTEL_TRACES_SAMPLER={sampler}",
                "OTEL_BSP_SCHEDULE_DELAY=100"]

    def _require_tokens(self):
        """Writes `tokens`, the token file of all nodes, and returns their flags."""
        lines = [token_line("all", "admin", BEARER), token_line("shop", "read", SHOP_TOKEN, "shop")]
        self.tokens = write_secret(self.folder / "tokens", "\n".join(lines))
        self.token_file = write_secret(self.folder / "token", BEARER)
        self.credentials = self.add_key("application", "write")
        secret = write_secret(self.folder / "secret", "only-an-example")
        return ["--auth-token-file", self.tokens, "--cluster-secret-file", secret]

    def _require_tls(self):
        self.certificates = Certificates(self.folder / "tls", [self._names_of(node) for node in self.nodes])
        self.authority = self.certificates.path("authority.pem")
        return self.certificates.context()

    @staticmethod
    def _names_of(node):
        return f"{node.node_id},{node.address[0]}"

    def _furnish(self, node):
        if self.certificates:
            if not Path(self.certificates.path(f"{node.node_id}.pem")).exists():
                self.certificates.make([self._names_of(node)])
            node.flags += self.certificates.flags(node.node_id)
        self.prepare(node)

    def add_key(self, name, role, prefix=""):
        """Appends a key of the DynamoDB API to the token file, and returns its credentials."""
        path = self.folder / f"{name}.env"
        done = control(None, "token", name, role, path, "--aws", *(["--tables", prefix] if prefix else []))
        require(done.code == 0, f"hedgehogctl makes the key {name} {done.err}")
        self.tokens.write_text(self.tokens.read_text() + done.out)
        return Credentials.read(path)

    def start(self):
        for node in self.nodes:
            node.start()
        for node in self.nodes:
            node.wait_until_ready()
        self.settle()
        return self

    def settle(self):
        problem = wait_until_settled(self, 60)
        require(not problem, f"the cluster {self.folder.name} settles {problem}")
        wait_for_api(self.nodes, self.credentials)

    def start_replacement(self):
        """Starts a further node, which waits until it is added. A network needs a spare host for it."""
        number = len(self.processes.nodes) + 1
        host = self.network.hosts[number - 1] if self.network else Host(number)
        return self.processes.start_candidate(host, self._furnish)

    def age(self, table):
        """Kills and starts all nodes, replaces the first, and waits for the purge of the table's tombstones."""
        for node in self.nodes:
            node.kill()
        self.start()
        first, *others = self.nodes
        new = self.start_replacement()
        begin_adding(others[0], new, replaced=first)
        self.nodes = [*others, new]
        new.wait_until_ready()
        wait_for_membership(self.nodes, first, is_member=False)
        first.end()
        wait_until(lambda: all(tombstones_of(node, table) == 0 for node in self.nodes), "tombstones are purged")
        self.settle()

    def use(self):
        """Gives the cluster a past: the table `shop` with deleted items, and what `age` does. Requires: SHORT_GRACE."""
        self.processes.make_table("shop")
        put_all(self.first, "shop", {f"old-{number}": {} for number in range(50)})
        delete_all(self.first, "shop", [f"old-{number}" for number in range(25)])
        self.age("shop")
        return self

    def served(self):
        return metric(self.first, "hedgehog_http_requests_total", table="wrk")

    def wait_for_load(self, requests):
        goal = self.served() + requests
        wait_until(lambda: self.served() >= goal, f"wrk sends {requests} requests", 300)

    @contextlib.contextmanager
    def beside_wrk(self, *options, connections=16, is_paced=False):
        """Loads the first node with the script of `make wrk`. A paced connection sends ten requests a second."""
        def has_begun():
            if wrk.poll() is not None:
                raise CheckFailed(f"wrk has ended with status {wrk.returncode}")
            return self.served() >= goal

        script = "Tests/System/workloads/paced.lua" if is_paced else "scripts/load.lua"
        command = ["wrk", "-t1", f"-c{connections}", "-d24h", "--timeout", "60s", "-s", script, self.url, "--",
                   "keys=1000", *options]
        goal = self.served() + (20 if is_paced else 2000)
        with subprocess.Popen(command, cwd=ROOT, env=self.environment, stdout=subprocess.DEVNULL) as wrk:
            try:
                wait_until(has_begun, "wrk sends requests", 300)
                yield
            finally:
                wrk.kill()

    def end(self):
        self.processes.end()
        if self.collector:
            self.collector.end()
