"""Runs the pytest files in Tests/System/api on one used cluster with tokens and TLS, beside wrk.

CASE selects tests as pytest's -k does.
"""

from pathlib import Path

import pytest
from harness.loaded_cluster import LoadedCluster


class ClusterPlugin:
    """Gives the fixtures of api/conftest.py their cluster."""

    def __init__(self, cluster):
        self.cluster = cluster

    def pytest_configure(self, config):
        config.cluster = self.cluster


def run(test):
    test.wants(test.wanted_case)
    arguments = [str(Path(__file__).with_name("api")), "-q", "-p", "no:cacheprovider", "--disable-plugin-autoload"]
    cluster = LoadedCluster(test, "used", is_used=True)
    with cluster.beside_wrk("load=reads"):
        status = pytest.main([*arguments, "-k", test.wanted_case], plugins=[ClusterPlugin(cluster)])
    test.checks.expect(status == pytest.ExitCode.OK, f"pytest ends with {status!r}")
