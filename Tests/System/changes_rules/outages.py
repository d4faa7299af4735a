"""Readers whose nodes stop."""

from changes_rules.readers import wait_for_readers
from harness.control import put_all
from harness.feed import ACCEPT_EVENTS, Copy, Reader, make_feed
from harness.tables import attempt, refusal


def shutdown(db):
    copy, node = Copy("stopped", make_feed(db.nodes, "stopped")), db.nodes[0]
    with Reader(node, copy.path(feed="sse")) as stream, Reader(node, copy.path(wait=300)) as waiting:
        copy.apply_event(next(stream.events))
        wait_for_readers(node, 2)
        db.equal(node.terminate(), 0, "a node with readers shuts down")
        db.equal(refusal(waiting.begin()), (503, stream.failure()), "its long poll and its stream get the reason")
    node.start_and_wait()
    db.settle()
    put_all(node, "stopped", {"a": {}})
    node.kill()
    node.start_and_wait()
    db.settle()
    db.equal(copy.catch_up([node]).live(), {"a": {}}, "the token outlasts the shutdown and a crash")


def lost_members(db):
    copy, (first, second, third) = Copy("lonely", make_feed(db.nodes, "lonely")), db.nodes
    stream = Reader(third, copy.path(feed="sse"))
    next(stream.events)
    first.kill()
    put_all(second, "lonely", {"a": {}})
    stream.follow(copy, copy.live)
    second.kill()
    status, code = refusal(attempt(third, "GET", copy.path()))
    db.equal(status, 503, f"the feed works with two of three nodes, and not with one: {code}")
    with Reader(third, copy.path(), [ACCEPT_EVENTS]) as late:
        db.equal((late.begin().status, late.failure()), (200, code), "EventSource gets that as an event")
    return lambda: db.equal(stream.failure(), code, "a stream without a quorum ends after its retries")
