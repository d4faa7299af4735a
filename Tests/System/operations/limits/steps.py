"""Steps that the tests of limits share."""

import contextlib
import json

from harness.checks import require
from harness.tables import attempt


def set_limit(cluster, *options, node=None):
    """Returns the id of the limit."""
    done = cluster.command("limit", *options, "--json", node=node)
    require(done.code == 0, f"hedgehogctl sets the limit {done.err}")
    return json.loads(done.out)["id"]


@contextlib.contextmanager
def limit(cluster, *options):
    """Sets a limit, and ends it also if the test fails, because other tests share the cluster."""
    identifier = set_limit(cluster, *options)
    try:
        yield identifier
    finally:
        cluster.command("unlimit", identifier)


def listed(cluster, node=None):
    """Returns the limits by their ids."""
    return {each["id"]: each for each in json.loads(cluster.command("limits", "--json", node=node).out)["limits"]}


def put_status(node, table, *fields):
    return attempt(node, "PUT", f"{table}/items/a", {"n": 1}, fields).status
