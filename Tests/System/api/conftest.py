"""Fixtures of the tests that `make api-rules` runs."""

import pytest
from harness.tables import call


@pytest.fixture
def cluster(request):
    return request.config.cluster


@pytest.fixture
def name(request):
    """A table name that no other test uses."""
    return "".join(letter if letter.isalnum() else "-" for letter in request.node.name)[-60:].strip("-")


@pytest.fixture
def table(cluster, name):
    call(cluster.first, "POST", "", {"name": name, "changes": True})
    return name
