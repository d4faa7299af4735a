"""A token lasts through restarts, a replacement and purges, but not beyond the limits of the log."""

from types import SimpleNamespace

import pytest
from api.changes.feeds import assert_gone, wait_for_readers
from harness.checks import wait_until
from harness.control import delete_all, exported, put_all
from harness.feed import Copy, Reader, make_feed, poll
from harness.local_database import SHORT_GRACE
from harness.tables import call, refusal


@pytest.fixture(scope="module")
def aged(module_cluster):
    """The `follower` has read the deletes whose tombstones are purged now. The `sleeper` has stopped before them."""
    cluster = module_cluster(has_tokens=True, flags=SHORT_GRACE)
    sleeper = Copy("early", make_feed(cluster.nodes, "early"))
    put_all(cluster.next_node, "early", {f"k{n}": {"n": n} for n in range(100)})
    sleeper.catch_up(cluster.nodes)
    follower = Copy("early").catch_up(cluster.nodes)
    delete_all(cluster.next_node, "early", [f"k{n}" for n in range(50)])
    follower.catch_up(cluster.nodes)
    cluster.age("early")
    put_all(cluster.next_node, "early", {"k0": {"is_back": True}})
    items = exported(cluster.next_node, "early")
    return SimpleNamespace(cluster=cluster, sleeper=sleeper, follower=follower, items=items)


@pytest.fixture(params=[1, 3, "aged"])
def own(request, fresh_cluster):
    if request.param == "aged":
        return request.getfixturevalue("aged").cluster
    return fresh_cluster(count=request.param)


def test_a_token_outlasts_restarts_a_replacement_and_purges(aged):
    assert aged.follower.catch_up(aged.cluster.nodes).live() == aged.items


def test_a_new_copy_has_no_purged_item(aged):
    assert Copy("early").catch_up(aged.cluster.nodes).live() == aged.items


def test_a_late_reader_gets_the_purged_deletes_or_410(aged):
    if aged.sleeper.catch_up(aged.cluster.nodes, may_be_gone=True):
        assert aged.sleeper.live() == aged.items


def test_retention_and_size_limits_end_only_tokens_that_missed_changes(own):
    """Each table has the name of the option that limits it. The metric is the sum of all tables."""
    items, limits = {f"k{n}": {} for n in range(300)}, {"changes_retention": 1, "changes_max_bytes": 4096}
    before, tokens = own.total("hedgehog_feed_log_bytes"), {}
    for table in limits:
        tokens[table] = make_feed(own.nodes, table)
        put_all(own.next_node, table, items)
    wait_until(lambda: all(call(node, "GET", f"{table}/count").json()["exact"] for node in own.nodes
                           for table in limits), "all replicas have the items")
    current = {table: poll(own.next_node, table)["next"] for table in limits}
    allowed = before + len(own.nodes) * 4096 * 17 / 16
    wait_until(lambda: own.total("hedgehog_feed_log_bytes") > allowed, "the logs grow")
    for table, limit in limits.items():
        call(own.next_node, "PATCH", table, {table: limit})
    wait_until(lambda: own.total("hedgehog_feed_log_bytes") <= allowed, "the logs are trimmed")
    for table, token in tokens.items():
        assert_gone(own, table, token)
        assert poll(own.next_node, table, since=current[table])["changes"] == []
        assert Copy(table).catch_up(own.nodes).live() == items


def test_a_shutdown_ends_readers_and_their_token_outlasts_it_and_a_crash(own):
    copy, node = Copy("stopped", make_feed(own.nodes, "stopped")), own.first
    with Reader(node, copy.path(feed="sse")) as stream, Reader(node, copy.path(wait=300)) as waiting:
        copy.apply_event(next(stream.events))
        wait_for_readers(node, 2)
        assert node.terminate() == 0
        assert refusal(waiting.begin()) == (503, stream.failure())
    node.start_and_wait()
    own.settle()
    put_all(node, "stopped", {"a": {}})
    node.kill()
    node.start_and_wait()
    own.settle()
    assert copy.catch_up([node]).live() == {"a": {}}
