"""Access tokens of readers."""

import signal

import pytest
from api.changes.feeds import wait_for_readers
from harness.checks import wait_until
from harness.control import put_all
from harness.feed import Copy, Reader, feed_path, make_feed
from harness.local_database import SHOP_TOKEN, token_line
from harness.tables import attempt, refusal


@pytest.fixture(scope="module")
def guarded(module_cluster):
    cluster = module_cluster(has_tokens=True)
    for table in "shop", "public":
        make_feed(cluster.nodes, table)
    return cluster


def test_roles_and_withdrawal_limit_a_reader_to_its_tables(guarded):
    with guarded.acting_as("wrong"):
        assert attempt(guarded.first, "GET", feed_path("shop")).status == 401
    with guarded.acting_as(SHOP_TOKEN):
        assert attempt(guarded.first, "GET", feed_path("shop")).status == 200
        assert attempt(guarded.first, "GET", feed_path("public")).status == 403
        assert attempt(guarded.first, "PATCH", "shop", {"changes": False}).status == 403


def test_roles_and_withdrawal_end_only_the_readers_of_a_withdrawn_token(guarded):
    def reload(text):
        guarded.tokens.write_text(text)
        node.process.send_signal(signal.SIGHUP)

    copy, node, usual = Copy("public").catch_up(guarded.nodes), guarded.first, guarded.tokens.read_text()
    reload(f"{usual}\n{token_line('reader', 'read', 'reader', 'pub')}\n")
    with guarded.acting_as("reader"):
        wait_until(lambda: attempt(node, "GET", copy.path()).status == 200, "the new token follows the feed")
        stream, waiting = Reader(node, copy.path(feed="sse")), Reader(node, copy.path(wait=300))
    with stream, waiting, Reader(node, copy.path(feed="sse")) as other:
        next(stream.events)
        wait_for_readers(node, 3)
        reload(usual)
        assert refusal(waiting.begin()) == (401, stream.failure())
        put_all(node, "public", {"later": {}})
        other.follow(copy, copy.live)
