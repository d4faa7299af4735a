"""A transaction needs the rights for each of its tables."""

import pytest
from harness.dynamo import Caller, result_of
from harness.local_database import SHOP_TOKEN
from harness.transactions import add, get, op, transact, update

DENIED = "AccessDeniedException"


@pytest.fixture(scope="module")
def callers(module_cluster):
    cluster = module_cluster(has_tokens=True, start=False)
    keys = {"limited": cluster.add_key("limited", "write", "own-"), "reader": cluster.add_key("reader", "read"),
            "unlimited": cluster.credentials}
    cluster.start()
    for table in "own-a", "other":
        cluster.create(table, id="S")
    return {name: Caller(cluster.next_node, key) for name, key in keys.items()}


@pytest.mark.parametrize("key, operation, actions, result", [
    ("limited", "TransactWriteItems", [update("own-a", "a", 1)], "ok"),
    ("limited", "TransactWriteItems", [update("other", "a", 1), update("own-a", "a", 1)], DENIED),
    ("limited", "TransactGetItems", [get("own-a", "a"), get("other", "a")], DENIED),
    ("reader", "TransactGetItems", [get("other", "a")], "ok"),
    ("reader", "TransactWriteItems", [update("other", "a", 1)], DENIED)])
def test_a_key_needs_its_role_for_every_table(callers, key, operation, actions, result):
    assert result_of(callers[key].attempt(operation, {"TransactItems": actions})) == result


def test_each_table_prefix_has_its_own_transaction_tokens(callers):
    for key, table, result in [("limited", "own-a", "ok"), ("unlimited", "other", "ok"),
                               ("unlimited", "own-a", "IdempotentParameterMismatchException")]:
        body = {"TransactItems": [update(table, "b", 1)], "ClientRequestToken": "shared"}
        assert result_of(callers[key].attempt("TransactWriteItems", body)) == result


@pytest.mark.clusters("used")
def test_token_needs_its_role_for_every_table(cluster, table):
    allowed = op("get", "shop", "a")
    with cluster.acting_as(SHOP_TOKEN):
        for others, status in ([], 200), ([op("get", table, "a")], 403), ([add("shop", "b", 1)], 403):
            assert transact(cluster.first, [*others, allowed]).status == status
