"""A cluster with a collector that is used beside wrk; on request a used one that requires tokens and TLS."""

import contextlib
import hashlib
import os
import signal
import subprocess

from faults.network import Host
from harness.certificates import Certificates
from harness.checks import wait_until
from harness.control import control, delete_all, put_all
from harness.dynamo_cluster import SHORT_GRACE, DynamoCluster
from harness.http_client import Access
from harness.node import ROOT
from harness.node_queries import metric

# The token of a client that may read the tables whose names begin with `shop`.
SHOP_TOKEN = "example-of-the-shop"


class LoadedCluster(DynamoCluster):
    """`prepare` is called with each node before its first start. Traces have their default cap."""

    def __init__(self, test, name, is_used=False, flags=(), prepare=lambda node: None):
        flags = [*(SHORT_GRACE if is_used else []), "--trace-max-per-second", "100", *flags]
        super().__init__(test, name, has_tokens=is_used, flags=flags, sampler="parentbased_always_on")
        self.prepare, self.certificates, self.environment = prepare, None, dict(os.environ)
        if is_used:
            self._require_tls()
        for node in self.nodes:
            self._furnish(node)
        self.start()
        self.cluster.make_table("shop")
        if is_used:
            put_all(self.nodes[0], "shop", {f"old-{number}": {} for number in range(50)})
            delete_all(self.nodes[0], "shop", [f"old-{number}" for number in range(25)])
            self.age("shop")

    def _require_tls(self):
        self.certificates = Certificates(self.folder / "tls", [f"node-{number},127.0.0.1" for number in range(1, 5)])
        Access.tls = self.certificates.context()
        authority = self.certificates.path("authority.pem")
        self.environment.update(HEDGEHOG_TOKEN_FILE=str(self.token[1]), CURL_CA_BUNDLE=authority)
        self.token += ["--ca-file", authority]
        with self.tokens.open("a") as file:
            file.write(f"shop read {hashlib.sha256(SHOP_TOKEN.encode()).hexdigest()} shop\n")

    def _furnish(self, node):
        if self.certificates:
            node.flags += self.certificates.flags(node.node_id)
        self.prepare(node)

    def start_replacement(self):
        return self.cluster.start_candidate(Host(4), self._furnish)

    def end(self):
        super().end()
        Access.tls, Access.fields = None, ()

    @property
    def first(self):
        return self.nodes[0]

    @property
    def url(self):
        return f"{'https' if self.certificates else 'http'}://{self.first.host_port}"

    def command(self, *words):
        return control(None, *words, "--url", self.url, *self.token)

    def served(self):
        return metric(self.first, "hedgehog_http_requests_total", table="wrk")

    def wait_for_load(self, requests):
        goal = self.served() + requests
        wait_until(lambda: self.served() >= goal, f"wrk sends {requests} requests", 300)

    @contextlib.contextmanager
    def beside_wrk(self, *options):
        """Loads the first node with the script of `make wrk`."""
        command = ["wrk", "-t1", "-c16", "-d1h", "--timeout", "60s", "-s", f"{ROOT}/scripts/load.lua", self.url, "--",
                   "keys=1000", *options]
        with subprocess.Popen(command, env=self.environment, stdout=subprocess.DEVNULL) as wrk:
            try:
                self.wait_for_load(2000)
                yield
            finally:
                wrk.send_signal(signal.SIGKILL)
