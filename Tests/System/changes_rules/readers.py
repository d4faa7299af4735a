"""Long polls and streams, and the resources that they hold."""

import contextlib
import time

from harness.checks import wait_until
from harness.control import delete_all, put_all
from harness.feed import ACCEPT_EVENTS, Copy, Reader, feed_path, make_feed, poll
from harness.node_queries import metric
from harness.tables import attempt, call, refusal

MAXIMUM_READERS = 256
LARGE_ITEMS, LARGE_BYTES, STALLED_READERS = 128, 256 << 10, 8


def wait_for_readers(node, count):
    wait_until(lambda: metric(node, "hedgehog_feed_readers") == count, f"{node.node_id} has {count} readers")


def long_polls(db):
    token, node = make_feed(db.nodes, "polled"), db.nodes[0]
    page = poll(node, "polled", since=token, wait=1)
    db.equal((page["changes"], page["more"]), ([], False), "a long poll without changes ends with an empty page")
    for key, query in ("a", {"wait": 300}), ("b", {"feed": "longpoll"}):
        with Reader(node, feed_path("polled", since=page["next"], prefix=key, **query)) as reader:
            wait_for_readers(node, 1)
            for written in "other", key:
                put_all(db.nodes[-1], "polled", {written: {}})
            db.equal([change["key"] for change in reader.begin().json()["changes"]], [key],
                     f"{query} waits for a change within its prefix")


def streams(db):
    make_feed(db.nodes, "streamed")
    copy, items = Copy("streamed", limit=7), {f"line\n{n}": {"text": "é\n\ndata: x"} for n in range(20)}
    put_all(db.next_node, "streamed", items)
    with Reader(db.next_node, copy.path(feed="sse")) as stream:
        first = next(stream.events)
        db.equal((first.name, first.data), ("progress", {"next": first.id}), "a stream begins with its token")
        batch = [next(stream.events) for _ in range(7)]
        db.equal([bool(event.id) for event in batch], [False] * 6 + [True], "the last event of a batch has the id")
    with Reader(db.next_node, copy.path(), [ACCEPT_EVENTS]) as stream:
        stream.follow(copy, lambda: copy.live() == items)
        call(db.next_node, "PUT", "streamed/items/spaced", b'{\r\n\n\n"n":\r1}')
        stream.follow(copy, lambda: "spaced" in copy.last)
    delete_all(db.next_node, "streamed", items)
    fields = [ACCEPT_EVENTS, f"Last-Event-ID: {copy.token}"]
    with Reader(db.next_node, feed_path("streamed", since="now", include="item"), fields) as stream:
        stream.follow(copy, lambda: len(copy.live()) == 1)
    db.equal(copy.live(), {"spaced": {"n": 1}}, "Last-Event-ID overrides since, and line breaks do not split events")


def silence(db):
    stream = Reader(db.next_node, feed_path("first", feed="sse"))
    next(stream.events)
    return lambda: db.equal(next(stream.events).name, "progress", "a silent stream repeats its token")


def many_readers(db):
    node = db.next_node
    wait_for_readers(node, 0)
    with contextlib.ExitStack() as stack:
        for query in [{"wait": 300}, {"feed": "sse"}] * (MAXIMUM_READERS // 2):
            stack.enter_context(Reader(node, feed_path("first", **query)))
        wait_for_readers(node, MAXIMUM_READERS)
        db.equal(refusal(attempt(node, "GET", "first/changes")), (503, "overloaded"), "one more reader is refused")
        stream = stack.enter_context(Reader(node, "first/changes", [ACCEPT_EVENTS]))
        db.equal((stream.begin().status, stream.failure()), (200, "overloaded"), "EventSource gets that as an event")
    wait_for_readers(node, 0)
    db.equal(attempt(node, "GET", "first/changes").status, 200, "readers that disconnect are released")


def stalled_readers(db):
    def sent():
        return metric(node, "hedgehog_feed_changes_total")

    def is_paused():
        earlier = sent()
        time.sleep(0.5)
        return sent() == earlier > sent_before

    copy, node = Copy("large", make_feed(db.nodes, "large")), db.next_node
    for number in range(LARGE_ITEMS):
        call(node, "PUT", f"large/items/{number}?consistency=strong", {"fill": "x" * LARGE_BYTES})
    sent_before, bytes_before = sent(), node.resident_bytes()
    with contextlib.ExitStack() as stack:
        stalled = [stack.enter_context(Reader(node, copy.path(feed="sse"))) for _ in range(STALLED_READERS)]
        wait_until(is_paused, "readers that do not read are paused")
        count, growth, due = sent() - sent_before, node.resident_bytes() - bytes_before, STALLED_READERS * LARGE_ITEMS
        db.expect(count < due / 2 and growth < due * LARGE_BYTES / 2,
                  f"they are sent {count:.0f} of {due} changes, and hold {growth >> 20} MiB")
        put_all(node, "large", {f"later{n}": {} for n in range(100)})
        stalled[0].follow(copy, lambda: len(copy.live()) == LARGE_ITEMS + 100)
    wait_for_readers(node, 0)


PARTS = [long_polls, streams, many_readers, stalled_readers]
