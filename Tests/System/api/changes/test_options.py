"""The table options of the feed, and the table to which a token belongs."""

import pytest
from api.changes.feeds import assert_gone
from harness.control import put_all
from harness.feed import Copy, Reader, feed_options, feed_path, make_feed, wait_for_feed_options
from harness.tables import attempt, call, refusal

LIMITS = {"changes_retention": 600, "changes_max_bytes": 8192}


@pytest.mark.parametrize("body", [
    {"changes": "yes"}, {"changes_retention": -1}, {"changes_retention": 1.5}, {"changes_retention": "1h"},
    {"changes": False, "changes_max_bytes": 4095}, {"changes_max_bytes": 2**64}], ids=str)
def test_bad_values_are_refused(cluster, name, body):
    make_feed(cluster.nodes, name, **LIMITS)
    assert attempt(cluster.next_node, "PATCH", name, body).status == 400
    assert attempt(cluster.next_node, "POST", "", {"name": f"{name}-new", **body}).status == 400
    assert feed_options(cluster.next_node, name) == {"changes": True, **LIMITS}


def test_the_values_null_and_zero_remove_a_limit(cluster, name):
    make_feed(cluster.nodes, name, **LIMITS)
    call(cluster.next_node, "PATCH", name, {"changes_retention": None, "changes_max_bytes": 0})
    wait_for_feed_options(cluster.nodes, name, changes=True)


def test_a_dynamodb_table_takes_no_values_of_the_feed(cluster, name):
    cluster.create(name, p="S")
    assert attempt(cluster.next_node, "PATCH", name, {"changes": True}).status == 409


def test_a_token_of_another_cluster_is_gone(cluster, name, fresh_cluster):
    make_feed(cluster.nodes, name)
    assert_gone(cluster, name, make_feed(fresh_cluster(count=1).nodes, name))


def test_a_token_of_another_table_is_gone(cluster, name):
    make_feed(cluster.nodes, name)
    assert_gone(cluster, name, make_feed(cluster.nodes, f"{name}-other"))


def test_turning_the_feed_off_and_on_ends_its_streams_and_tokens(cluster, name):
    token = make_feed(cluster.nodes, name)
    with Reader(cluster.next_node, feed_path(name, feed="sse")) as stream:
        next(stream.events)
        call(cluster.next_node, "PATCH", name, {"changes": False})
        assert stream.failure() == "changes_gone"
    wait_for_feed_options(cluster.nodes, name)
    assert_gone(cluster, name, token)
    for since in "now", 0:
        assert refusal(attempt(cluster.next_node, "GET", feed_path(name, since=since))) == (409, "wrong_state")
    put_all(cluster.next_node, name, {"unlogged": {}})
    call(cluster.next_node, "PATCH", name, {"changes": True})
    assert Copy(name).catch_up(cluster.nodes).live() == {"unlogged": {}}
    assert_gone(cluster, name, token)


def test_deleting_the_table_ends_streams_and_tokens_like_off_and_on(cluster, name):
    make_feed(cluster.nodes, name)
    with Reader(cluster.next_node, feed_path(name, feed="sse")) as stream:
        token = next(stream.events).id
        call(cluster.next_node, "DELETE", f"{name}?confirm={name}")
        assert stream.failure() == "table_not_found"
    wait_for_feed_options(cluster.nodes, name)
    make_feed(cluster.nodes, name)
    assert_gone(cluster, name, token)


def test_a_table_from_a_backup_has_a_new_feed(cluster, ctl, name, tmp_path):
    token, restored = make_feed(cluster.nodes, name, **LIMITS), f"{name}-restored"
    put_all(cluster.next_node, name, {"a": {"n": 1}})
    secret = ["--cluster-secret-file", cluster.folder / "secret"] if cluster.token_file else []
    assert ctl("backup", tmp_path / "backup", "--table", name, *secret).code == 0
    assert ctl("restore", tmp_path / "backup", "--table", name, "--as", restored, *secret).code == 0
    wait_for_feed_options(cluster.nodes, restored, changes=True, **LIMITS)
    assert Copy(restored).catch_up(cluster.nodes).live() == {"a": {"n": 1}}
    assert_gone(cluster, restored, token)
