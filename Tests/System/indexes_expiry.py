"""The part of the test `indexes` that sets, keeps and extends expiry over HTTP, and lets items expire."""

import json
import time

from harness.checks import wait_until
from harness.node_queries import metric
from harness.tables import (CENTURY_AHEAD, CLOCK_TOLERANCE_SECONDS, attempt, build_index, call, expiry_of, queried_keys,
                            rows_of, seconds_of)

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


def has_lifetime(expiry, lifetime, began):
    """Whether a write between `began` and now gives this expiry."""
    if expiry is None or not isinstance(lifetime, int):
        return expiry == (seconds_of(lifetime) if isinstance(lifetime, str) else lifetime)
    return began - CLOCK_TOLERANCE_SECONDS <= expiry - lifetime <= time.time() + CLOCK_TOLERANCE_SECONDS


def set_lifetimes(used):
    used.call("POST", "", {"name": "sessions", "ttl": DEFAULT, "consistency": "strong"})
    expiry = None
    for lifetime, method, path, *rest in WRITES:
        before, began = expiry, time.time()
        used.call(method, f"sessions/{path}", *rest)
        expiry = expiry_of(used.next_node, "sessions", "k")
        used.expect(expiry == before if lifetime == KEPT else has_lifetime(expiry, lifetime, began),
                    f"{method} {path} {rest} leaves the lifetime {lifetime}")
    build_index(used.nodes, "sessions", "user", ["/user"])
    used.call("PATCH", "sessions/items/k", {"user": "ann"}, MERGE)
    rows = [*used.call("GET", "sessions/items").json()["items"],
            *used.call("GET", "sessions/batch?keys=k").json()["results"],
            *used.call("POST", "sessions/indexes/user/query", {}).json()["items"]]
    used.expect([seconds_of(row.get("expires_at")) for row in rows] == [expiry] * 3,
                "scans, batches and queries show the expiry")
    for ttl in None, 7200:
        began = time.time()
        used.call("PATCH", "sessions", {"ttl": ttl})
        used.call("PUT", f"sessions/items/{ttl}", {"user": "bob"})
        used.expect(has_lifetime(expiry_of(used.next_node, "sessions", ttl), ttl, began)
                    and expiry_of(used.next_node, "sessions", "k") == expiry,
                    f"the default {ttl} applies to the next write at another node, and not to stored items")


def extend(used):
    """Returns whether a new item was touched before it expired, which a slow machine may need several tries for."""
    used.call("PUT", "brief/items/extended?consistency=strong&ttl=2", {"n": 1})
    return attempt(used.next_node, "POST", "brief/items/extended/touch?ttl=3600", b"").status == 200


def expire(used):
    used.call("POST", "", {"name": "brief", "ttl": 2})
    build_index(used.nodes, "brief", "n", ["/n"])
    wait_until(lambda: extend(used), "an item is extended")
    swept = used.total("hedgehog_expired_items_total")
    used.call("POST", "brief/import", b"".join(line(key=f"e{n}", item={"n": n}) for n in range(EXPIRING)))
    # A replica that anti-entropy reaches before its sweep does not count the item, so only one count is certain.
    wait_until(lambda: used.total("hedgehog_expired_items_total") >= swept + EXPIRING, "items are swept without reads")
    wait_until(lambda: all(call(node, "GET", "brief").json()["item_count"] == 1
                           and metric(node, "hedgehog_expiry_lag_seconds") == 0 for node in used.nodes),
               "each replica has only the extended item left")
    for node in used.nodes:
        for level in "consistency=eventual", "consistency=strong":
            used.expect(attempt(node, "GET", f"brief/items/e0?{level}").status == 404
                        and call(node, "GET", f"brief/batch?keys=e1&{level}").json()["results"][0]["status"] == 404
                        and call(node, "GET", f"brief/items?{level}").json()["count"] == 1
                        and call(node, "GET", f"brief/count?{level}").json()["count"] == 1,
                        f"expired items are absent from reads, scans and counts at {node.node_id} with {level}")
        used.expect(queried_keys(node, "brief", "n", ge=0) == list(rows_of(node, "brief")) == ["extended"],
                    "queries and exports have only the extended item")
    used.expect(attempt(used.next_node, "POST", "brief/items/e2/touch", b"").status == 404, "touch revives no item")
    used.expect(attempt(used.next_node, "PUT", "brief/items/e3?ttl=none", {}, ["If-None-Match: *"]).status == 200,
                "the key of an expired item is free")
    used.expect(used.call("POST", "brief/items/e4/increment?ttl=none", ADD).json()["value"] == 1,
                "an expired counter starts again")


def check(used):
    set_lifetimes(used)
    expire(used)
