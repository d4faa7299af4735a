from harness.control import put_all
from harness.feed import ACCEPT_EVENTS, Copy, Reader, make_feed
from harness.tables import attempt, refusal


def test_lost_members_stop_the_feed_only_without_a_quorum(fresh_cluster):
    first, second, third = nodes = fresh_cluster().nodes
    copy = Copy("lonely", make_feed(nodes, "lonely"))
    with Reader(third, copy.path(feed="sse")) as stream:
        next(stream.events)
        first.kill()
        put_all(second, "lonely", {"a": {}})
        stream.follow(copy, copy.live)
        second.kill()
        status, code = refusal(attempt(third, "GET", copy.path()))
        assert status == 503
        with Reader(third, copy.path(), [ACCEPT_EVENTS]) as late:
            assert (late.begin().status, late.failure()) == (200, code), "EventSource gets the refusal as an event"
        assert stream.failure() == code, "the open stream ends after its retries"
