"""The contents of pages, and the parameters that select them."""

import random
import re

from harness.checks import wait_until
from harness.control import delete_all, exported, put_all, random_items
from harness.feed import Copy, feed_path, make_feed, poll
from harness.tables import CENTURY_AHEAD, attempt, call, refusal, seconds_of


def kinds_of_writes(db):
    first = make_feed(db.nodes, "kinds")
    db.expect(re.fullmatch(r"[\w.~-]+", first, re.ASCII), "a token is URL-safe")
    copy, versions = Copy("kinds", first), []
    for item, method, path, body in [
        ({"n": 1}, "PUT", "items/a", {"n": 1}), ({"n": 1, "m": 0}, "PATCH", "items/a", {"m": 0}),
        ({"n": 2, "m": 0}, "POST", "items/a/increment", {"pointer": "/n"}), (None, "DELETE", "items/a", None),
        ({"n": 3}, "POST", "import", b'{"key":"a","item":{"n":3}}\n'),
        ({}, "POST", "batch", {"operations": [{"op": "put", "key": "a", "item": {}}]}),
    ]:
        fields = ["Content-Type: application/merge-patch+json"] if method == "PATCH" else []
        call(db.next_node, method, f"kinds/{path}?consistency=strong", body, fields)
        change = dict(copy.catch_up(db.nodes).last["a"])
        versions.append(change.pop("version"))
        db.equal(change, {"key": "a", **({"op": "delete"} if item is None else {"op": "put", "item": item})},
                 f"{method} {path} is a change")
    db.expect(versions == sorted(set(versions)) and all(re.fullmatch("[0-9a-f]{32}", each) for each in versions),
              "versions have 32 hex digits, and grow as text")
    db.equal(attempt(db.next_node, "PUT", "kinds/items/a", {"n": 9}, ["If-None-Match: *"]).status, 412, "a PUT fails")
    db.equal(copy.catch_up(db.nodes).live(), {"a": {}}, "the copy does not have its item")
    newest = {"key": "a", "version": exported(db.next_node, "kinds", "version")["a"], "op": "put"}
    for node in db.nodes:
        db.equal(poll(node, "kinds", since=first)["changes"], [newest], "an old token yields the newest state, no item")
        db.equal([poll(node, "kinds", **query)["changes"] for query in ({}, {"since": "now"})], [[], []],
                 "since=now is the default, and skips the past")
    call(db.next_node, "PUT", "kinds/items/b?consistency=eventual", {})
    wait_until(lambda: "b" in copy.catch_up(db.nodes).live(), "an eventual write is a change")


def expiry(db):
    copy = Copy("brief", make_feed(db.nodes, "brief"))
    call(db.next_node, "PUT", f"brief/items/a?consistency=strong&expires_at={CENTURY_AHEAD}", {})
    for each in copy, Copy("brief"):
        db.equal(seconds_of(each.catch_up(db.nodes).last["a"].get("expires_at")), seconds_of(CENTURY_AHEAD),
                 "a put has its expiry")
    version = copy.last["a"]["version"]
    call(db.next_node, "POST", "brief/items/a/touch?ttl=1", b"")
    wait_until(lambda: not copy.catch_up(db.nodes).live(), "an item that no client reads expires in the copy")
    db.expect(copy.last["a"].get("expired") is True and copy.last["a"]["version"] > version,
              f"the delete is marked as an expiry: {copy.last['a']}")


def paging(db):
    first, items = make_feed(db.nodes, "paged"), random_items(random.Random(1), 1100)
    put_all(db.next_node, "paged", items)
    for name, since in ("0", 0), ("a token", first):
        for query in {}, {"prefix": "10", "limit": 25}, {"prefix": "7:", "limit": 1}, {"prefix": "é /"}:
            copy = Copy("paged", since, **query).catch_up(db.nodes)
            wanted = {key: item for key, item in items.items() if key.startswith(query.get("prefix", ""))}
            db.expect(copy.live() == wanted and max(copy.page_sizes) <= query.get("limit", 1000),
                      f"since {name} with {query}, {len(wanted)} items come in pages of {copy.page_sizes}")
    copy, keys = Copy("paged", limit=400), sorted(items)
    while not copy.last:
        copy.apply_page(call(db.next_node, "GET", copy.path()).json())
    delete_all(db.next_node, "paged", [keys[0], keys[-1]])
    put_all(db.next_node, "paged", {key: {"is_new": True} for key in ("!", keys[1], keys[-2], "~")})
    db.equal(copy.catch_up(db.nodes).live("version"), exported(db.next_node, "paged", "version"),
             "since=0 has the writes between its pages, on both sides of its position")


def bad_parameters(db):
    token = make_feed(db.nodes, "strict")
    damaged = [token[:n] + ("B" if token[n] == "A" else "A") + token[n + 1:] for n in range(len(token) - 1)]
    damaged += [token[:n] for n in range(2, len(token))] + [token + "AAAA", token * 2]
    db.equal({refusal(attempt(db.next_node, "GET", feed_path("strict", since=each))) for each in damaged},
             {(400, "invalid_parameter")}, f"{len(damaged)} damaged tokens are refused")
    for query in ("since=", "since=1", "since=%ff", "since=0&since=now", "feed=fast", "wait=0", "wait=301", "wait=x",
                  "limit=0", "limit=1001", "limit=-1", "include=all", "feed=sse&wait=1", "feed=sse&since=x"):
        db.equal(refusal(attempt(db.next_node, "GET", f"strict/changes?{query}")), (400, "invalid_parameter"),
                 f"{query} is refused")
    for status, *request in [(404, "GET", "none/changes"), (405, "POST", "strict/changes", {}),
                             (200, "HEAD", "strict/changes?feed=sse"),
                             (400, "GET", "strict/changes?feed=sse", None, ["Last-Event-ID: x"])]:
        db.equal(attempt(db.next_node, *request).status, status, f"{request} is {status}")


PARTS = [kinds_of_writes, expiry, paging, bad_parameters]
