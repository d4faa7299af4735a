"""The contents of pages, and the parameters that select them."""

import random
import re

import pytest
from harness.checks import wait_until
from harness.control import delete_all, exported, put_all, random_items
from harness.feed import Copy, feed_path, make_feed, poll
from harness.tables import CENTURY_AHEAD, attempt, call, refusal, seconds_of

# Successive writes of one key, each after the item that it leaves.
WRITES = [
    ({"n": 1}, "PUT", "items/a", {"n": 1}), ({"n": 1, "m": 0}, "PATCH", "items/a", {"m": 0}),
    ({"n": 2, "m": 0}, "POST", "items/a/increment", {"pointer": "/n"}), (None, "DELETE", "items/a", None),
    ({"n": 3}, "POST", "import", b'{"key":"a","item":{"n":3}}\n'),
    ({}, "POST", "batch", {"operations": [{"op": "put", "key": "a", "item": {}}]}),
]
ITEMS = random_items(random.Random(1), 1100)


@pytest.fixture(scope="module")
def filled(cluster, module_name):
    """Returns a table with ITEMS, and a token from before them."""
    token = make_feed(cluster.nodes, module_name)
    put_all(cluster.next_node, module_name, ITEMS)
    return module_name, token


def test_all_kinds_of_writes_are_changes(cluster, name):
    first = make_feed(cluster.nodes, name)
    assert re.fullmatch(r"[\w.~-]+", first, re.ASCII), "a token is URL-safe"
    copy, versions = Copy(name, first), []
    for item, method, path, body in WRITES:
        fields = ["Content-Type: application/merge-patch+json"] if method == "PATCH" else []
        call(cluster.next_node, method, f"{name}/{path}?consistency=strong", body, fields)
        change = dict(copy.catch_up(cluster.nodes).last["a"])
        versions.append(change.pop("version"))
        assert change == {"key": "a", **({"op": "delete"} if item is None else {"op": "put", "item": item})}
        assert re.fullmatch("[0-9a-f]{32}", versions[-1])
    assert versions == sorted(set(versions))
    assert attempt(cluster.next_node, "PUT", f"{name}/items/a", {"n": 9}, ["If-None-Match: *"]).status == 412
    assert copy.catch_up(cluster.nodes).live() == {"a": {}}
    newest = {"key": "a", "version": exported(cluster.next_node, name, "version")["a"], "op": "put"}
    for node in cluster.nodes:
        assert poll(node, name, since=first)["changes"] == [newest], "an old token yields only the newest state"
        assert poll(node, name, since="now")["changes"] == []
        assert poll(node, name)["changes"] == []
    call(cluster.next_node, "PUT", f"{name}/items/b?consistency=eventual", {})
    wait_until(lambda: "b" in copy.catch_up(cluster.nodes).live(), "an eventual write is a change")


def test_a_put_has_its_expiry_and_a_marked_delete_follows(cluster, name):
    copy = Copy(name, make_feed(cluster.nodes, name))
    call(cluster.next_node, "PUT", f"{name}/items/a?consistency=strong&expires_at={CENTURY_AHEAD}", {})
    for each in copy, Copy(name):
        assert seconds_of(each.catch_up(cluster.nodes).last["a"].get("expires_at")) == seconds_of(CENTURY_AHEAD)
    version = copy.last["a"]["version"]
    call(cluster.next_node, "POST", f"{name}/items/a/touch?ttl=1", b"")
    wait_until(lambda: not copy.catch_up(cluster.nodes).live(), "an item that no client reads expires in the copy")
    assert copy.last["a"].get("expired") is True
    assert copy.last["a"]["version"] > version


@pytest.mark.parametrize("query", [{}, {"prefix": "10", "limit": 25}, {"prefix": "7:", "limit": 1}, {"prefix": "é /"}],
                         ids=str)
@pytest.mark.parametrize("since", ["0", "token"])
def test_paging_keeps_to_prefix_and_limit(cluster, filled, since, query):
    table, token = filled
    copy = Copy(table, token if since == "token" else 0, **query).catch_up(cluster.nodes)
    assert copy.live() == {key: item for key, item in ITEMS.items() if key.startswith(query.get("prefix", ""))}
    assert max(copy.page_sizes) <= query.get("limit", 1000)


def test_paging_since_0_has_the_writes_on_both_sides_of_its_position(cluster, name):
    make_feed(cluster.nodes, name)
    put_all(cluster.next_node, name, ITEMS)
    copy, keys = Copy(name, limit=400), sorted(ITEMS)
    while not copy.last:
        copy.apply_page(call(cluster.next_node, "GET", copy.path()).json())
    delete_all(cluster.next_node, name, [keys[0], keys[-1]])
    put_all(cluster.next_node, name, {key: {"is_new": True} for key in ("!", keys[1], keys[-2], "~")})
    assert copy.catch_up(cluster.nodes).live("version") == exported(cluster.next_node, name, "version")


def test_damaged_tokens_are_bad_parameters(cluster, filled):
    table, token = filled
    damaged = [token[:n] + ("B" if token[n] == "A" else "A") + token[n + 1:] for n in range(len(token) - 1)]
    for since in [*damaged, *(token[:n] for n in range(2, len(token))), token + "AAAA", token * 2]:
        assert refusal(attempt(cluster.next_node, "GET", feed_path(table, since=since))) == (400, "invalid_parameter")


@pytest.mark.parametrize("query", [
    "since=", "since=1", "since=%ff", "since=0&since=now", "feed=fast", "wait=0", "wait=301", "wait=x", "limit=0",
    "limit=1001", "limit=-1", "include=all", "feed=sse&wait=1", "feed=sse&since=x"])
def test_bad_parameters_are_refused(cluster, filled, query):
    assert refusal(attempt(cluster.next_node, "GET", f"{filled[0]}/changes?{query}")) == (400, "invalid_parameter")


def test_bad_parameters_in_the_path_method_and_head_have_their_statuses(cluster, table):
    assert attempt(cluster.next_node, "GET", f"{table}-absent/changes").status == 404
    assert attempt(cluster.next_node, "POST", f"{table}/changes", {}).status == 405
    assert attempt(cluster.next_node, "HEAD", f"{table}/changes?feed=sse").status == 200
    assert attempt(cluster.next_node, "GET", f"{table}/changes?feed=sse", None, ["Last-Event-ID: x"]).status == 400
