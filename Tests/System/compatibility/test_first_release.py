"""Programs that were written for release 409589e still work, some with the setting that restores its behaviour."""

import subprocess
import tarfile

import pytest
from harness.certificates import write_secret
from harness.checks import wait_until
from harness.node import BINARY, FIXTURES, Node
from harness.node_queries import ask_json

PATHS = ["/", "/console", "/console/cluster.js", "/api/v1/health", "/livez", "/readyz", "/metrics"]
SECRET = "the-secret"


@pytest.fixture
def start(fresh_cluster, tmp_path):
    """Starts a node that has a secret, and the table `t` with an item."""
    def with_flags(*flags):
        secret = write_secret(tmp_path / "secret", SECRET)
        node = fresh_cluster(count=1, base_flags=["--cluster-secret-file", secret, *flags], sampler=None).first
        node.ask("POST", "/api/v1/tables", b'{"name":"t"}')
        node.ask("PUT", "/api/v1/tables/t/items/k", b"{}")
        return node

    return with_flags


def command(node, secret):
    return node.ask("POST", "/internal/v1/admin/accept-data-loss", b'{"node":"node-1"}',
                    [f"X-Cluster-Secret: {secret}"])


def test_requests_for_readiness_show_the_check_of_the_catalog(cluster):
    assert ask_json(cluster.first, "/readyz")["checks"]["catalog"] == {"ok": True}


@pytest.mark.parametrize("path", PATHS)
def test_requests_outside_the_api_ignore_unknown_parameters(cluster, path):
    for query in "", "?t=1&verbose", "?share=100%":
        assert cluster.first.ask("GET", path + query).status == 200, query


def test_requests_of_the_api_refuse_unknown_parameters(cluster):
    assert cluster.first.ask("GET", "/api/v1/tables?t=1").status == 400


def test_requests_that_are_refused_now_name_their_setting(start):
    node = start()
    answer = node.ask("DELETE", "/api/v1/tables/t")
    assert answer.status == 409
    assert b"--confirm-table-deletion off" in answer.body
    assert b"--plain-cluster-secret on" in command(node, SECRET).body


def test_requests_of_the_first_release_work_with_these_settings(start):
    node = start("--confirm-table-deletion", "off", "--plain-cluster-secret", "on")
    assert [node.ask("DELETE", "/api/v1/tables/t" + query).status for query in ("?confirm=u", "", "")] == [
        400, 200, 404]
    assert [command(node, secret).status for secret in (SECRET, SECRET[:-1], SECRET + "x")] == [409, 403, 403]


def served_port(directory, *flags):
    probes = [Node(directory.parent, address=("127.0.0.1", port)) for port in (8080, 8081, 8090)]
    with subprocess.Popen([BINARY, "--data-dir", directory, *flags], stdout=subprocess.DEVNULL) as process:
        try:
            return wait_until(lambda: [probe.address[1] for probe in probes if probe.readiness()[:1] in "{"],
                              "the node listens")[0]
        finally:
            process.terminate()


@pytest.mark.usefixtures("network")
def test_ports_are_8080_for_an_old_directory_until_it_moves_and_8081_for_a_new_one(tmp_path):
    with tarfile.open(FIXTURES / "storage-format-1.tar.gz") as archive:
        archive.extractall(tmp_path / "old")
    old = min((tmp_path / "old").rglob("CURRENT")).parent
    served = [served_port(old, *flags) for flags in ([], [], ["--bind", "127.0.0.1:8090"], [])]
    assert served == [8080, 8080, 8090, 8081]
    assert served_port(tmp_path / "new") == 8081
