"""Runs the pytest files in Tests/System/api on one used cluster with tokens and TLS, beside wrk.

CASE selects tests as pytest's -k does.
"""

from pathlib import Path

import pytest
from harness.loaded_cluster import LoadedCluster
from harness.tables import call


class Fixtures:
    def __init__(self, test):
        self.test = test

    @pytest.fixture(scope="session")
    def cluster(self):
        cluster = LoadedCluster(self.test, "used", is_used=True)
        with cluster.beside_wrk("load=reads"):
            yield cluster

    @pytest.fixture
    def name(self, request):
        """A table name that no other test uses."""
        return "".join(letter if letter.isalnum() else "-" for letter in request.node.name)[-60:].strip("-")

    @pytest.fixture
    def table(self, cluster, name):
        call(cluster.first, "POST", "", {"name": name, "changes": True})
        return name


def run(test):
    test.wants(test.wanted_case)
    arguments = [str(Path(__file__).with_name("api")), "-q", "-p", "no:cacheprovider", "--disable-plugin-autoload"]
    status = pytest.main([*arguments, "-k", test.wanted_case], plugins=[Fixtures(test)])
    test.checks.expect(status == pytest.ExitCode.OK, f"pytest ends with {status!r}")
