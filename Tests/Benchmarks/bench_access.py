"""Measures what tokens and TLS cost: GET and durable PUT throughput of wrk against one node without either, with
tokens, with TLS, and with both.

Short runs alternate, each against a new node. The benchmark prints the throughput relative to the node without either,
with a 95 % interval over paired rounds, and the difference for one request. wrk runs on one core, the node on the
other. Each run includes one handshake per connection; `make bench CASES=tls` leaves them out.
"""

import contextlib
import hashlib
import os
import secrets
import shutil
import statistics

from bench_observability import compare
from generators import wrk
from harness.certificates import Certificates, write_secret
from harness.node import Node
from load_items import put_items
from machine import pinned, print_machine
from traffic import Traffic, requests_file

ITEMS = 10000
VARIANTS = {"neither": (False, False), "tokens": (True, False), "TLS": (False, True), "both": (True, True)}


class AccessBenchmark:
    def __init__(self, test):
        self.values, self.folder = test.values, test.folder
        self.certificates = Certificates(f"{test.folder}/tls", ["node-1"])
        self.token = secrets.token_hex(32)
        digest = hashlib.sha256(self.token.encode()).hexdigest()
        # The node compares a request's token with those of all clients. So that the benchmark measures this cost, too,
        # the token file lists a hundred clients.
        others = "\n".join(f"other-{number} read {secrets.token_hex(32)}" for number in range(99))
        self.tokens = write_secret(f"{test.folder}/tokens", f"{others}\nbench write {digest}")

    @contextlib.contextmanager
    def new_node(self, has_token, has_tls):
        """Yields a new node with an empty table: the memory layout of a process changes its speed."""
        flags = [*(["--auth-token-file", self.tokens] if has_token else []),
                 *(self.certificates.flags("node-1") if has_tls else [])]
        node = Node(f"{self.folder}/node", flags=flags, command_prefix=pinned(0))
        node.tls = self.certificates.context() if has_tls else None
        node.token = self.token if has_token else None
        try:
            node.start_and_wait()
            node.ask("POST", "/api/v1/tables", b'{"name":"load"}')
            yield node
        finally:
            node.end()
            shutil.rmtree(node.folder)

    def measure(self, has_token, has_tls):
        """Returns the runs of GET and PUT."""
        with self.new_node(has_token, has_tls) as node:
            put_items(node, ITEMS)
            return [wrk([node.address[1]], requests_file(self.folder, Traffic(method, ITEMS), node.token),
                        self.values.connections, self.values.seconds_each, pinned(1),
                        "https" if has_tls else "http").checked()
                    for method in ("GET", "PUT")]


def run(test):
    print_machine(os.getloadavg()[0])
    test.say(f"wrk -t1 -c{test.values.connections}, {test.values.rounds} paired rounds of {test.values.seconds_each} "
             "s, a new node for each; 100 tokens")
    benchmark, runs = AccessBenchmark(test), {name: [] for name in VARIANTS}
    for turn in range(test.values.rounds):
        for name in list(VARIANTS) if turn % 2 == 0 else list(reversed(VARIANTS)):
            runs[name].append(benchmark.measure(*VARIANTS[name]))
    for place, method in enumerate(("GET", "PUT")):
        base = [pair[place] for pair in runs["neither"]]
        bare = statistics.median(run.rate for run in base)
        print(f"  {method} {'neither':8} {bare:9,.0f} req/s")
        for name in list(VARIANTS)[1:]:
            mean, half = compare([pair[place] for pair in runs[name]], base)
            rate = statistics.median(pair[place].rate for pair in runs[name])
            print(f"  {method} {name:8} {rate:9,.0f} req/s  {mean:.3f} of neither ({mean - half:.3f} to "
                  f"{mean + half:.3f}), {1e6 / rate - 1e6 / bare:+.1f} us for each request")
