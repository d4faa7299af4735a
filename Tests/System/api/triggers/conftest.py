"""The fixtures of the triggers' tests that break no node."""

import pytest
from api.triggers.steps import trigger_on


@pytest.fixture(scope="module")
def single(module_cluster):
    """One node, which the tests of a file share."""
    return module_cluster(count=1)


@pytest.fixture
def trigger(single, tmp_path):
    """A trigger on a new table of that node."""
    with trigger_on(single, tmp_path) as made:
        yield made
    single.delete_tables(made.table)
