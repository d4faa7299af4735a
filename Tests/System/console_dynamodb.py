"""The part of the console's test that reads a table of the DynamoDB API."""

import json

from console_tables import text_of
from harness.dynamo import Caller, definition, wait_for_api

ARTIST, DIGITS = "<i>Nina</i>", "1234567890123456789012345678901234567"
# Each attribute with its typed value and its text in the console.
ATTRIBUTES = {
    "artist": ({"S": ARTIST}, f'"{ARTIST}"'), "track": ({"N": "0"}, "0"), "cover": ({"B": "AP8="}, "base64(AP8=)"),
    "list": ({"L": [{"BOOL": False}, {"NULL": True}, {"M": {"S": {"S": "\u202e"}}}]},
             r'[false, null, {"S": "\u202e"}]'),
    "numbers": ({"NS": [DIGITS]}, f"set({DIGITS})"), "strings": ({"SS": ["a"]}, 'set("a")'),
    "binaries": ({"BS": ["AA=="]}, "set(base64(AA==))"),
}
ITEM = {name: value for name, (value, _) in ATTRIBUTES.items()}


def rows_of(user, part):
    return user.browser.evaluate(
        f"[...document.querySelectorAll('{part} tr')].map((row) => [...row.cells].map((cell) => cell.innerText))")


def controls(user):
    return user.browser.evaluate("[...document.querySelectorAll('main :is(button, .button, input, .tabs a)')]"
                                 ".filter((one) => one.checkVisibility()).map((one) => one.innerText)")


def use_table(test, user):
    """Requires that editing is on."""
    wait_for_api([user.node])
    caller = Caller(user.node)
    caller.call("CreateTable", **definition("songs", artist="S", track="N"), DeletionProtectionEnabled=True)
    caller.call("PutItem", TableName="songs", Item=ITEM)
    for track in range(1, 52):
        caller.call("PutItem", TableName="songs",
                    Item={"artist": ITEM["artist"], "track": {"N": str(track)}, "plays": {"N": DIGITS}})
    list_items(test, user)
    open_item(test, user)
    for view in ("new", "options", "indexes", "indexes/any"):
        user.open("tables")
        user.see("Created")
        user.open(f"tables/songs/{view}")
        user.see("Other attributes")
        test.checks.expect(controls(user) == ["Next 50"], f"/{view} of a protected DynamoDB table offers no change")
    trace = caller.attempt("UpdateTable", {"TableName": "songs", "DeletionProtectionEnabled": False})
    user.open(f"traces/{trace.header('X-Trace-ID')}")
    user.see("POST DynamoDB.UpdateTable at")
    user.open("tables/songs")
    user.browser.click("Delete table")
    user.browser.fill("dialog input", "songs")
    user.browser.click("Delete table")
    user.see("Created")
    test.checks.expect(caller.call("ListTables")["TableNames"] == [], "without its protection, the table is deleted")


def list_items(test, user):
    user.open("tables")
    user.see("DynamoDB table with the key artist (S) and track (N)")
    user.browser.click("songs")
    user.see("Other attributes", "dynamodb-items")
    user.browser.click("Next 50")
    user.see("Previous page")
    rows = [row[:3] for row in rows_of(user, "main")]
    test.checks.expect(rows == [["artist", "track", "Other attributes"],
                                *([ARTIST, track, f'{{"plays": {DIGITS}}}'] for track in ("50", "51"))],
                       "the items of a DynamoDB table are listed page by page, by their key attributes")
    user.browser.click("Previous page")


def open_item(test, user):
    user.browser.click("0")
    user.see("newest", "dynamodb-item")
    wanted = [[name, *value, text] for name, (value, text) in ATTRIBUTES.items()]
    test.checks.expect(sorted(rows_of(user, "[aria-label=Item] tbody")) == sorted(wanted), "all ten types are readable")
    typed = json.loads(user.browser.evaluate("document.querySelector('pre').textContent"))
    test.checks.expect((text_of(user, "h1"), typed, controls(user)) == (f"{ARTIST} · 0", ITEM, []),
                       "an item has its key as the heading, its typed JSON, and nothing that changes it")
