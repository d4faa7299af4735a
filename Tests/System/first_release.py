"""Programs that were written for release 409589e still work, some with the setting that restores its behaviour.

The check of the default ports needs a network namespace, and is left out where the machine permits none.
"""

import os
import subprocess
import tarfile
from pathlib import Path

from faults import network
from harness.certificates import write_secret
from harness.checks import wait_until
from harness.node import BINARY, Node
from harness.node_queries import ask_json

PATHS = ["/", "/console", "/console/cluster.js", "/api/v1/health", "/livez", "/readyz", "/metrics"]
SECRET = "the-secret"


def requests(test):
    expect = test.checks.expect
    node = Node(test.folder, ["--cluster-secret-file", write_secret(os.path.join(test.folder, "secret"), SECRET)])
    test.at_end(node.end)

    def command(secret):
        return node.connect().ask("POST", "/internal/v1/admin/accept-data-loss", b'{"node":"node-1"}',
                                  [f"X-Cluster-Secret: {secret}"])

    node.start_and_wait()
    expect(ask_json(node, "/readyz")["checks"]["catalog"] == {"ok": True}, "/readyz has the check of the catalog")
    for path in PATHS:
        statuses = {node.ask("GET", path + query).status for query in ("", "?t=1&verbose", "?share=100%")}
        expect(statuses == {200}, f"{path} ignores unknown parameters: {statuses}")
    expect(node.ask("GET", "/api/v1/tables?t=1").status == 400, "the API refuses them")
    node.ask("POST", "/api/v1/tables", b'{"name":"t"}')
    node.ask("PUT", "/api/v1/tables/t/items/k", b"{}")
    answer = node.ask("DELETE", "/api/v1/tables/t")
    expect(answer.status == 409 and b"--confirm-table-deletion off" in answer.body, "the 409 names the setting")
    expect(b"--plain-cluster-secret on" in command(SECRET).body, "the refusal of a plain secret names the setting")
    node.terminate()
    node.flags += ["--confirm-table-deletion", "off", "--plain-cluster-secret", "on"]
    node.start_and_wait()
    statuses = [node.ask("DELETE", "/api/v1/tables/t" + query).status for query in ("?confirm=u", "", "")]
    expect(statuses == [400, 200, 404], f"with it, a table with items is deleted without confirm: {statuses}")
    statuses = [command(secret).status for secret in (SECRET, SECRET[:-1], SECRET + "x")]
    expect(statuses == [409, 403, 403], f"only the right plain secret reaches the command: {statuses}")


def served_port(test, directory, *flags):
    probes = [Node(test.folder, address=("127.0.0.1", port)) for port in (8080, 8081, 8090)]
    with subprocess.Popen([BINARY, "--data-dir", directory, *flags], stdout=subprocess.DEVNULL) as process:
        try:
            return wait_until(lambda: [probe.address[1] for probe in probes if probe.readiness()[:1] in "{"],
                              "the node listens")[0]
        finally:
            process.terminate()


def ports(test):
    if os.environ.get(network.INSIDE) != "namespaces":
        return test.say("  not checked: the default ports, because there is no network namespace")
    network.run("ip", "link", "set", "lo", "up")
    with tarfile.open(Path(__file__).with_name("fixtures") / "storage-format-1.tar.gz") as archive:
        archive.extractall(Path(test.folder, "old"))
    old = min(Path(test.folder, "old").rglob("CURRENT")).parent
    served = [served_port(test, old, *flags) for flags in ([], [], ["--bind", "127.0.0.1:8090"], [])]
    test.checks.expect(served == [8080, 8080, 8090, 8081], f"an old directory keeps 8080 until it moves: {served}")
    test.checks.expect(served_port(test, Path(test.folder, "new")) == 8081, "a new directory is served on 8081")


def run(test):
    test.run_cases(ports, requests, given=[test])
