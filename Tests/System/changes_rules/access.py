"""Access tokens of readers."""

import hashlib
import signal

from changes_rules.readers import wait_for_readers
from harness.checks import wait_until
from harness.control import put_all
from harness.feed import Copy, Reader, feed_path, make_feed
from harness.http_client import token
from harness.tables import attempt, refusal


def roles_and_withdrawal(db):
    def reload(text):
        db.tokens.write_text(text)
        node.process.send_signal(signal.SIGHUP)

    copy, node, usual = Copy("public", make_feed(db.nodes, "public")), db.next_node, db.tokens.read_text()
    reload(f"{usual}\nreader read {hashlib.sha256(b'reader').hexdigest()} pub\n")
    with token("wrong"):
        db.equal(attempt(node, "GET", copy.path()).status, 401, "the feed needs an access token")
    with token("reader"):
        wait_until(lambda: attempt(node, "GET", copy.path()).status == 200, "the role read follows a feed")
        db.equal(attempt(node, "GET", feed_path("first")).status, 403, "a table beyond the prefix is forbidden")
        db.equal(attempt(node, "PATCH", "public", {"changes": False}).status, 403, "a reader changes no option")
        stream, waiting = Reader(node, copy.path(feed="sse")), Reader(node, copy.path(wait=300))
    with stream, waiting, Reader(node, copy.path(feed="sse")) as other:
        next(stream.events)
        wait_for_readers(node, 3)
        reload(usual)
        db.equal(refusal(waiting.begin()), (401, stream.failure()), "a withdrawn token ends its poll and its stream")
        put_all(node, "public", {"later": {}})
        other.follow(copy, copy.live)


PARTS = [roles_and_withdrawal]
