"""The part of the console's test that follows a changes feed: by the live view, and by Chromium's EventSource."""

from operations.console_tables import LARGE, LIMITED_TOKEN, submit, text_of
from harness.checks import wait_until
from harness.control import delete_all, put_all
from harness.node_queries import count_of
from harness.tables import attempt, call

MARKUP = "<img src=x>"
EVENT_SOURCE = """
window.seen = new Set();
window.source = new EventSource("/api/v1/tables/news/changes");
source.addEventListener("progress", () => { window.hasBegun = true; });
source.onmessage = (event) => seen.add(JSON.parse(event.data).key);
"""


def turn_on(user, table, **limits):
    user.open(f"tables/{table}/changes")
    user.see("The changes feed of this table is off")
    user.browser.click("options")
    submit(user, "Save options", changes="on", **limits)
    user.see("on, kept for")
    user.browser.click("Changes")
    user.see("Watching")


def follow(test, user, cluster):
    """Requires that editing is on. Restarts the node of the page."""
    browser, other = user.browser, cluster.node(2)
    cluster.make_table("news")
    turn_on(user, "news", changes_retention=7200)
    test.checks.expect(call(user.node, "GET", "news").json()["changes_retention"] == 7200, "the form turns a feed on")
    # Duplicates of one large batch, from a slow replica, could push later changes out of the list.
    for part in range(4):
        put_all(other, "news", {f"n{30 * part + number}": {} for number in range(30)})
        wait_until(lambda count=30 * part + 30: count_of(other, "news") == (count, True), "the replicas are in sync")
        user.see(f"n{30 * part + 29}")
    user.see("The last 100 are shown")
    put_all(other, "news", {MARKUP: {"n": LARGE + 1}})
    user.see(f'{{"n": {LARGE + 1}}}')
    test.checks.expect(MARKUP in text_of(user, "tbody"), "the live view shows markup as text, and all digits")
    delete_all(other, "news", ["n1"])
    user.see("delete", "changes")
    test.checks.expect(browser.evaluate("document.querySelectorAll('tbody tr').length") == 100, "its list is bounded")
    restart(test, user, cluster)
    leave(test, user)
    browser.click("Changes")
    user.see("Watching")
    call(other, "PATCH", "news", {"changes": False})
    user.see("Reload the page to begin again")


def restart(test, user, cluster):
    """The first restart comes before any change, so EventSource has only the id of the progress event."""
    browser = user.browser
    browser.evaluate(EVENT_SOURCE)
    browser.wait_for("window.hasBegun", "the first event")
    for name, stop in ("kill", cluster.kill), ("shutdown", cluster.terminate):
        stop(1)
        keys = [f"{name}-{number}" for number in range(10)]
        for key in keys:
            target = f"news/items/{key}?consistency=strong"
            wait_until(lambda path=target: attempt(cluster.node(2), "PUT", path, {}).status == 200, f"{key} is stored")
        user.node.start_and_wait()
        browser.wait_for(f"{keys}.every((key) => seen.has(key))", f"the events of {keys}")
        for key in keys:
            user.see(key)
        test.checks.expect(True, f"EventSource and the view resume after a {name} of their node, and miss no change")
    browser.evaluate("source.close()")


def leave(test, user):
    user.browser.click("Options")
    user.see("on, kept for")
    earlier = len(user.browser.requests)
    put_all(user.node, "news", {"unseen": {}})
    user.browser.evaluate("new Promise((resolve) => setTimeout(resolve, 1500))")  # longer than the pause of a retry
    polls = [url for url in user.browser.requests[earlier:] if "/changes" in url]
    test.checks.expect(not polls and "does not answer" not in text_of(user, "body"), "a view that is left stops")


def use_limited_token(test, user):
    """Requires the state that the function of this name in console_tables leaves."""
    turn_on(user, "shop-carts")
    call(user.node, "PUT", "shop-carts/items/watched", {}, [f"Authorization: Bearer {LIMITED_TOKEN}"])
    user.see("watched")
    test.checks.expect(not user.browser.complaints, f"the live view works with a token: {user.browser.complaints}")
