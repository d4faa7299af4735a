import pytest
from faults.monitoring_faults import Disk
from harness.prometheus_server import PrometheusServer


@pytest.fixture
def small_disk(tmp_path):
    """A file system that a test can fill. Name it before the cluster, so that the nodes end before it does."""
    disk = Disk(tmp_path / "small")
    if not disk.is_mounted:
        pytest.skip("this machine allows no file system to be mounted")
    yield disk
    disk.release()


@pytest.fixture
def prometheus(tmp_path):
    """A Prometheus that is not started yet."""
    server = PrometheusServer(tmp_path / "prometheus")
    yield server
    server.end()
