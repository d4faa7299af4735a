"""The table with a changes feed that the fixtures have from feature level 4 on, and a token within its log."""

from harness.checks import require, wait_until
from harness.control import delete_all, put_all
from harness.feed import Copy, make_feed, poll, wait_for_feed_options
from harness.node_queries import count_of

TABLE = "followed"
# The fixtures are written with clocks of ten years ago, so the default retention would empty the log.
LIMITS = {"changes_retention": 100 * 365 * 86400, "changes_max_bytes": 1 << 20}


def fill(nodes):
    """Returns the token."""
    make_feed(nodes, TABLE, **LIMITS)
    put_all(nodes[0], TABLE, {"before": {}, "deleted": {}})
    wait_until(lambda: count_of(nodes[0], TABLE) == (2, True), "all replicas have the first items")
    token = poll(nodes[0], TABLE)["next"]
    put_all(nodes[0], TABLE, {"after": {"n": 1}})
    delete_all(nodes[0], TABLE, ["deleted"])
    return token


def check(nodes, token):
    wait_for_feed_options(nodes, TABLE, changes=True, **LIMITS)
    put_all(nodes[0], TABLE, {"new": {"n": 2}})
    for node in nodes:
        found = {key: change.get("item") for key, change in Copy(TABLE, token).catch_up([node]).last.items()}
        require(found == {"after": {"n": 1}, "deleted": None, "new": {"n": 2}},
                f"{node.node_id} continues the feed at the saved token: {found}")
