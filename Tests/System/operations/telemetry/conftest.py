import contextlib
from types import SimpleNamespace

import pytest
from faults.sick_machines import NotPermitted, file_system
from harness.checks import PATIENCE, Checks
from harness.prometheus_server import PrometheusServer


@pytest.fixture
def small_disk(tmp_path):
    """The folder of a file system that a test can fill. RocksDB reserves about 75 MiB of it for its log."""
    try:
        with file_system(tmp_path / "small", "size=256m") as folder:
            yield folder
    except NotPermitted:
        pytest.skip("this machine allows no file system to be mounted")


@pytest.fixture
def prometheus(tmp_path):
    """A Prometheus that is not started yet."""
    server = PrometheusServer(tmp_path / "prometheus")
    yield server
    server.end()


@pytest.fixture
def drill_run(tmp_path):
    """The parts of a script's run that a scene of drills needs. With JUDGE_TIMES=0, the machine is shared, and findings
    about its speed may be true."""
    with contextlib.ExitStack() as stack:
        yield SimpleNamespace(folder=tmp_path, stack=stack, at_end=stack.callback, checks=Checks(), say=print,
                              wants=lambda name: True, values=SimpleNamespace(strict=PATIENCE == 1))
