"""Long polls and streams, and the resources that they hold."""

import contextlib
import time

import pytest
from api.changes.feeds import wait_for_readers
from harness.checks import wait_until
from harness.control import delete_all, put_all
from harness.feed import ACCEPT_EVENTS, Copy, Reader, feed_path, make_feed, poll
from harness.node_queries import metric
from harness.tables import attempt, call, refusal

MAXIMUM_READERS = 256
LARGE_ITEMS, LARGE_BYTES, STALLED_READERS = 128, 256 << 10, 8


def test_long_polls_wait_for_a_change_within_their_prefix(cluster, name):
    token, node = make_feed(cluster.nodes, name), cluster.first
    page = poll(node, name, since=token, wait=1)
    assert (page["changes"], page["more"]) == ([], False)
    for key, query in ("a", {"wait": 300}), ("b", {"feed": "longpoll"}):
        with Reader(node, feed_path(name, since=page["next"], prefix=key, **query)) as reader:
            wait_for_readers(node, 1)
            for written in "other", key:
                put_all(cluster.nodes[-1], name, {written: {}})
            assert [change["key"] for change in reader.begin().json()["changes"]] == [key]


def test_streams_send_batches_and_resume_at_the_last_event_id(cluster, name):
    make_feed(cluster.nodes, name)
    copy, items = Copy(name, limit=7), {f"line\n{n}": {"text": "é\n\ndata: x"} for n in range(20)}
    put_all(cluster.next_node, name, items)
    with Reader(cluster.next_node, copy.path(feed="sse")) as stream:
        first = next(stream.events)
        assert (first.name, first.data) == ("progress", {"next": first.id})
        assert [bool(next(stream.events).id) for _ in range(7)] == [False] * 6 + [True]
    with Reader(cluster.next_node, copy.path(), [ACCEPT_EVENTS]) as stream:
        stream.follow(copy, lambda: copy.live() == items)
        call(cluster.next_node, "PUT", f"{name}/items/spaced", b'{\r\n\n\n"n":\r1}')
        stream.follow(copy, lambda: "spaced" in copy.last)
    delete_all(cluster.next_node, name, items)
    fields = [ACCEPT_EVENTS, f"Last-Event-ID: {copy.token}"]
    with Reader(cluster.next_node, feed_path(name, since="now", include="item"), fields) as stream:
        stream.follow(copy, lambda: len(copy.live()) == 1)
    assert copy.live() == {"spaced": {"n": 1}}


@pytest.mark.clusters("one")
def test_a_stream_repeats_its_token_in_silence(cluster, table):
    with Reader(cluster.first, feed_path(table, feed="sse")) as stream:
        assert [next(stream.events).name for _ in range(2)] == ["progress"] * 2


def test_too_many_readers_are_refused_until_some_disconnect(cluster, name):
    make_feed(cluster.nodes, name)
    node = cluster.next_node
    wait_for_readers(node, 0)
    with contextlib.ExitStack() as stack:
        for query in [{"wait": 300}, {"feed": "sse"}] * (MAXIMUM_READERS // 2):
            stack.enter_context(Reader(node, feed_path(name, **query)))
        wait_for_readers(node, MAXIMUM_READERS)
        assert refusal(attempt(node, "GET", f"{name}/changes")) == (503, "overloaded")
        stream = stack.enter_context(Reader(node, f"{name}/changes", [ACCEPT_EVENTS]))
        assert (stream.begin().status, stream.failure()) == (200, "overloaded")
    wait_for_readers(node, 0)
    assert attempt(node, "GET", f"{name}/changes").status == 200


def test_a_client_that_holds_all_places_makes_way_for_another(cluster, name):
    make_feed(cluster.nodes, name)
    node, leaking = cluster.next_node, ["User-Agent: leaking/1"]
    wait_for_readers(node, 0)
    with contextlib.ExitStack() as stack:
        oldest = stack.enter_context(Reader(node, feed_path(name, wait=300), leaking))
        wait_for_readers(node, 1)
        for _ in range(MAXIMUM_READERS - 1):
            stack.enter_context(Reader(node, feed_path(name, wait=300), leaking))
        wait_for_readers(node, MAXIMUM_READERS)
        assert "(leaking/1) has 256 of them" in attempt(node, "GET", f"{name}/changes", None, leaking).json()["error"]
        assert attempt(node, "GET", f"{name}/changes").status == 200
        assert refusal(oldest.begin()) == (503, "overloaded")


def test_stalled_readers_are_paused_and_can_go_on(cluster, name):
    def sent():
        return metric(node, "hedgehog_feed_changes_total")

    def is_paused():
        earlier = sent()
        time.sleep(0.5)
        return sent() == earlier > sent_before

    copy, node = Copy(name, make_feed(cluster.nodes, name)), cluster.next_node
    for number in range(LARGE_ITEMS):
        call(node, "PUT", f"{name}/items/{number}?consistency=strong", {"fill": "x" * LARGE_BYTES})
    sent_before, bytes_before = sent(), node.resident_bytes()
    with contextlib.ExitStack() as stack:
        stalled = [stack.enter_context(Reader(node, copy.path(feed="sse"))) for _ in range(STALLED_READERS)]
        wait_until(is_paused, "readers that do not read are paused")
        due = STALLED_READERS * LARGE_ITEMS
        assert sent() - sent_before < due / 2
        assert node.resident_bytes() - bytes_before < due * LARGE_BYTES / 2
        put_all(node, name, {f"later{n}": {} for n in range(100)})
        stalled[0].follow(copy, lambda: len(copy.live()) == LARGE_ITEMS + 100)
    wait_for_readers(node, 0)
