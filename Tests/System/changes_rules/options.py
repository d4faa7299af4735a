"""The table options of the feed, and the ways in which a token becomes useless."""

from harness.checks import require, wait_until
from harness.control import put_all
from harness.feed import GONE, Copy, Reader, feed_options, feed_path, make_feed, poll, wait_for_feed_options
from harness.tables import attempt, call, refusal

LIMITS = {"changes_retention": 600, "changes_max_bytes": 8192}


def expect_gone(db, table, token, which):
    before = db.total("hedgehog_feed_gone_total")
    answers = [attempt(node, "GET", feed_path(table, since=token)) for node in db.nodes]
    db.equal({(refusal(answer), b"since=0" in answer.body) for answer in answers}, {(GONE, True)},
             f"a token {which} is gone, and the text tells how to begin again")
    db.equal(db.total("hedgehog_feed_gone_total") - before, len(answers), "the metric counts each 410")


def values(db):
    make_feed(db.nodes, "limited", **LIMITS)
    for body in [{"changes": "yes"}, {"changes_retention": -1}, {"changes_retention": 1.5}, {"changes_retention": "1h"},
                 {"changes": False, "changes_max_bytes": 4095}, {"changes_max_bytes": 2**64}]:
        db.equal([attempt(db.next_node, "PATCH", "limited", body).status,
                  attempt(db.next_node, "POST", "", {"name": "refused", **body}).status], [400, 400], f"{body} is 400")
    db.equal(feed_options(db.next_node, "limited"), {"changes": True, **LIMITS}, "the options are unchanged")
    call(db.next_node, "PATCH", "limited", {"changes_retention": None, "changes_max_bytes": 0})
    wait_for_feed_options(db.nodes, "limited", changes=True)
    db.create("typed", p="S")
    db.equal(attempt(db.next_node, "PATCH", "typed", {"changes": True}).status, 409, "a DynamoDB table has no feed")


def off_and_on(db):
    token = make_feed(db.nodes, "switched")
    expect_gone(db, "first", token, "of another table")
    with Reader(db.next_node, feed_path("switched", feed="sse")) as stream:
        next(stream.events)
        call(db.next_node, "PATCH", "switched", {"changes": False})
        db.equal(stream.failure(), "changes_gone", "a stream ends when the feed is turned off")
    wait_for_feed_options(db.nodes, "switched")
    expect_gone(db, "switched", token, "of a feed that is off")
    db.equal({refusal(attempt(db.next_node, "GET", feed_path("switched", since=since))) for since in ("now", 0)},
             {(409, "wrong_state")}, "a feed that is off gives no token")
    put_all(db.next_node, "switched", {"unlogged": {}})
    call(db.next_node, "PATCH", "switched", {"changes": True})
    db.equal(Copy("switched").catch_up(db.nodes).live(), {"unlogged": {}}, "since=0 has items older than the feed")
    expect_gone(db, "switched", token, "from before the feed was off")
    with Reader(db.next_node, feed_path("switched", feed="sse")) as stream:
        token = next(stream.events).id
        call(db.next_node, "DELETE", "switched?confirm=switched")
        db.equal(stream.failure(), "table_not_found", "a stream ends when its table is deleted")
    wait_for_feed_options(db.nodes, "switched")
    make_feed(db.nodes, "switched")
    expect_gone(db, "switched", token, "of a former table of that name")


def retention(db):
    items, limits = {f"k{n}": {} for n in range(300)}, {"changes_retention": 1, "changes_max_bytes": 4096}
    before, tokens = db.total("hedgehog_feed_log_bytes"), {}
    for table in limits:
        tokens[table] = make_feed(db.nodes, table)
        put_all(db.next_node, table, items)
    wait_until(lambda: all(call(node, "GET", f"{table}/count").json()["exact"] for node in db.nodes
                           for table in limits), "all replicas have the items")
    current = {table: poll(db.next_node, table)["next"] for table in limits}
    allowed = before + len(db.nodes) * 4096 * 17 / 16
    wait_until(lambda: db.total("hedgehog_feed_log_bytes") > allowed, "the logs grow")
    for table, limit in limits.items():
        call(db.next_node, "PATCH", table, {table: limit})
    wait_until(lambda: db.total("hedgehog_feed_log_bytes") <= allowed, "the logs are trimmed")
    for table, token in tokens.items():
        expect_gone(db, table, token, f"beyond {table}")
        db.equal(poll(db.next_node, table, since=current[table])["changes"], [], "one that has missed nothing works")
        db.equal(Copy(table).catch_up(db.nodes).live(), items, "since=0 still has all items")


def backup(db):
    token, path = make_feed(db.nodes, "saved", **LIMITS), db.folder / "backup"
    put_all(db.next_node, "saved", {"a": {"n": 1}})
    secret = ["--cluster-secret-file", db.folder / "secret"] if db.token else []
    for words in ("backup", path), ("restore", path, "--table", "saved", "--as", "restored"):
        done = db.command(*words, *secret)
        require(done.code == 0, f"{words[0]} succeeds: {done}")
    wait_for_feed_options(db.nodes, "restored", changes=True, **LIMITS)
    db.equal(Copy("restored").catch_up(db.nodes).live(), {"a": {"n": 1}}, "the restored table has a feed")
    expect_gone(db, "restored", token, "of the saved table")


PARTS = [values, off_and_on, retention, backup]
