"""Sets, keeps and extends expiry over HTTP, and lets items expire."""

import json
import time

import pytest
from api.indexes.examples import assert_lifetime, wait_for_options
from harness.checks import wait_until
from harness.node_queries import metric
from harness.tables import CENTURY_AHEAD, attempt, build_index, call, expiry_of, queried_keys, rows_of, seconds_of

DEFAULT, KEPT = 3600, "kept"
MERGE = ["Content-Type: application/merge-patch+json"]
ADD = {"pointer": "/n", "initial": 0}
EXPIRING = 40


def batch(**members):
    return {"operations": [{"op": "put", "key": "k", "item": {}, **members}]}


def line(**members):
    return json.dumps({"key": "k", "item": {}, **members}).encode() + b"\n"


# Successive writes of one item, each after the lifetime that it must leave: seconds, a time, KEPT, or None for ever.
WRITES = [
    (DEFAULT, "POST", "items/k/increment", ADD),
    (1000, "PUT", "items/k?ttl=1000", {}),
    (KEPT, "PATCH", "items/k", {"a": 1}, MERGE),
    (KEPT, "POST", "items/k/increment", ADD),
    (DEFAULT, "PUT", "items/k", {}),
    (None, "PUT", "items/k?ttl=none", {}),
    (KEPT, "PATCH", "items/k", {"a": 2}, MERGE),
    (CENTURY_AHEAD, "PUT", f"items/k?expires_at={CENTURY_AHEAD}", {}),
    (2000, "PUT", "items/k?ttl=2000", {}, ["If-Match: *"]),
    (DEFAULT, "PUT", "items/k", {}, ["If-Match: *"]),
    (3000, "PATCH", "items/k?ttl=3000", {"a": 3}, MERGE),
    (4000, "POST", "items/k/increment?ttl=4000", ADD),
    (5000, "POST", "items/k/touch?ttl=5000", b""),
    (None, "POST", "items/k/touch?ttl=none", b""),
    (CENTURY_AHEAD, "POST", f"items/k/touch?expires_at={CENTURY_AHEAD}", b""),
    (DEFAULT, "POST", "items/k/touch", b""),
    (6000, "POST", "batch?ttl=1000", batch(ttl=6000)),
    (7000, "POST", "batch", {**batch(), "ttl": 7000}),
    (8000, "POST", "batch?ttl=8000", batch()),
    (CENTURY_AHEAD, "POST", "batch", batch(expires_at=CENTURY_AHEAD)),
    (DEFAULT, "POST", "batch", batch()),
    (9000, "POST", "import?ttl=1000", line(ttl=9000)),
    (1000, "POST", "import?ttl=1000", line()),
    (DEFAULT, "POST", "import", line()),
    (CENTURY_AHEAD, "POST", "import", line(expires_at=CENTURY_AHEAD)),
]


@pytest.fixture
def sessions(cluster, name):
    call(cluster.next_node, "POST", "", {"name": name, "ttl": DEFAULT, "consistency": "strong"})
    return name


def test_the_next_node_finds_each_new_item_with_the_default_lifetime(cluster, sessions):
    for number in range(60):
        call(cluster.next_node, "PUT", f"{sessions}/items/{number}", {})
        assert attempt(cluster.next_node, "GET", f"{sessions}/items/{number}").header("X-Expires-At")
    call(cluster.next_node, "PATCH", sessions, {"ttl": None})
    wait_for_options(cluster, sessions, consistency="strong")


def test_each_write_sets_or_keeps_the_lifetime(cluster, sessions):
    expiry = None
    for lifetime, method, path, *rest in WRITES:
        print(method, path, rest)
        before, began = expiry, time.time()
        call(cluster.next_node, method, f"{sessions}/{path}", *rest)
        expiry = expiry_of(cluster.next_node, sessions, "k")
        if lifetime == KEPT:
            assert expiry == before
        else:
            assert_lifetime(expiry, lifetime, began)


def test_scans_batches_and_queries_show_the_expiry(cluster, sessions):
    call(cluster.next_node, "PUT", f"{sessions}/items/k?expires_at={CENTURY_AHEAD}", {})
    build_index(cluster.nodes, sessions, "user", ["/user"])
    call(cluster.next_node, "PATCH", f"{sessions}/items/k", {"user": "ann"}, MERGE)
    rows = [*call(cluster.next_node, "GET", f"{sessions}/items").json()["items"],
            *call(cluster.next_node, "GET", f"{sessions}/batch?keys=k").json()["results"],
            *call(cluster.next_node, "POST", f"{sessions}/indexes/user/query", {}).json()["items"]]
    assert [seconds_of(row.get("expires_at")) for row in rows] == [seconds_of(CENTURY_AHEAD)] * 3


def test_a_new_default_applies_to_the_next_write_at_another_node_and_not_to_stored_items(cluster, sessions):
    call(cluster.next_node, "PUT", f"{sessions}/items/k", {})
    stored = expiry_of(cluster.next_node, sessions, "k")
    for ttl in None, 7200:
        began = time.time()
        call(cluster.next_node, "PATCH", sessions, {"ttl": ttl})
        call(cluster.next_node, "PUT", f"{sessions}/items/{ttl}", {})
        assert_lifetime(expiry_of(cluster.next_node, sessions, ttl), ttl, began)
        assert expiry_of(cluster.next_node, sessions, "k") == stored


@pytest.fixture
def brief(cluster, name):
    """A table whose items e0, e1, ... have expired without a read. Only the item `extended` was touched in time."""
    def extend():
        call(cluster.next_node, "PUT", f"{name}/items/extended?consistency=strong&ttl=2", {"n": 1})
        return attempt(cluster.next_node, "POST", f"{name}/items/extended/touch?ttl=3600", b"").status == 200

    call(cluster.next_node, "POST", "", {"name": name, "ttl": 2})
    build_index(cluster.nodes, name, "n", ["/n"])
    wait_until(extend, "an item is extended, which a slow machine may need several tries for")
    swept = cluster.total("hedgehog_expired_items_total")
    lines = b"".join(line(key=f"e{n}", item={"n": n}) for n in range(EXPIRING))
    call(cluster.next_node, "POST", f"{name}/import", lines)
    # A replica that anti-entropy reaches before its sweep does not count the item, so only one count is certain.
    wait_until(lambda: cluster.total("hedgehog_expired_items_total") >= swept + EXPIRING, "items are swept")
    wait_until(lambda: all(call(node, "GET", name).json()["item_count"] == 1
                           and metric(node, "hedgehog_expiry_lag_seconds") == 0 for node in cluster.nodes),
               "each replica has only the extended item left")
    return name


@pytest.mark.clusters("one", "three", "used")
def test_expired_items_are_absent_for_all_reads_and_writes(cluster, brief):
    for node in cluster.nodes:
        for level in "consistency=eventual", "consistency=strong":
            assert attempt(node, "GET", f"{brief}/items/e0?{level}").status == 404
            assert call(node, "GET", f"{brief}/batch?keys=e1&{level}").json()["results"][0]["status"] == 404
            assert call(node, "GET", f"{brief}/items?{level}").json()["count"] == 1
            assert call(node, "GET", f"{brief}/count?{level}").json()["count"] == 1
        assert queried_keys(node, brief, "n", ge=0) == ["extended"]
        assert list(rows_of(node, brief)) == ["extended"]
    assert attempt(cluster.next_node, "POST", f"{brief}/items/e2/touch", b"").status == 404
    assert attempt(cluster.next_node, "PUT", f"{brief}/items/e3?ttl=none", {}, ["If-None-Match: *"]).status == 200
    assert call(cluster.next_node, "POST", f"{brief}/items/e4/increment?ttl=none", ADD).json()["value"] == 1
