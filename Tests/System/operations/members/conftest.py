"""Clusters with the default timeouts and heartbeat interval, a secret, and the table `t` with its changes feed."""

import pytest

from faults.wall_clock import attach_clock
from harness.certificates import write_secret
from harness.feed import make_feed


@pytest.fixture
def secret(tmp_path):
    return ["--cluster-secret-file", write_secret(tmp_path / "secret", "only-an-example")]


@pytest.fixture
def start(request, fresh_cluster, secret):
    """Starts such a cluster. With `has_clock`, its `clock` moves both clocks of the first node."""
    def started(has_clock=False, **options):
        cluster = fresh_cluster(start=False, base_flags=["--partitions", "16", *secret], **options)
        if has_clock:
            cluster.clock = attach_clock(cluster.first, request.addfinalizer, moves_both=True)
        make_feed(cluster.start().nodes, "t")
        return cluster

    return started
