"""The part of the console's test that uses a table of the DynamoDB API."""

import json

from operations.console_tables import text_of
from harness.dynamo import Caller, definition, wait_for_api
from harness.dynamo_values import index
from harness.hands import Pointer

ARTIST, DIGITS = "<i>Nina</i>", "1234567890123456789012345678901234567"
# Each attribute with its typed value and its text in the console.
ATTRIBUTES = {
    "artist": ({"S": ARTIST}, ARTIST), "track": ({"N": "0"}, "0"), "cover": ({"B": "AP8="}, "base64(AP8=)"),
    "list": ({"L": [{"BOOL": False}, {"NULL": True}, {"M": {"S": {"S": "\u202e"}}}]},
             r'[false, null, {"S": "\u202e"}]'),
    "numbers": ({"NS": [DIGITS]}, f"set({DIGITS})"), "strings": ({"SS": ["a"]}, 'set("a")'),
    "binaries": ({"BS": ["AA=="]}, "set(base64(AA==))"),
}
ITEM = {name: value for name, (value, _) in ATTRIBUTES.items()}


def rows_of(user, part):
    return user.browser.evaluate(f"[...document.querySelectorAll('{part} tr')]"
                                 ".map((row) => [...row.cells].map((cell) => cell.innerText.trim()))")


def columns_of(user):
    return rows_of(user, ".sheet thead")[0]


def see_column(user, name, texts):
    """Fails unless the results come to have exactly these texts in a column, in this order."""
    user.browser.wait_for(f"""document.querySelector(".tally") && ((head, ...rows) => JSON.stringify(rows.map((row) =>
        row[head.indexOf({json.dumps(name)})])) === JSON.stringify({json.dumps(texts)}))(
        ...[...document.querySelectorAll(".sheet tr")].map((row) => [...row.cells].map((cell) => cell.textContent)))""",
                          f"{texts} in the column {name}")


def controls(user):
    return user.browser.evaluate("[...document.querySelectorAll('main :is(button, .button, input, .tabs a)')]"
                                 ".filter((one) => one.checkVisibility()).map((one) => one.innerText)")


def use_table(test, user):
    """Requires that editing is on."""
    wait_for_api([user.node])
    caller = Caller(user.node)
    table = definition("songs", artist="S", track="N")
    table["AttributeDefinitions"].append({"AttributeName": "plays", "AttributeType": "N"})
    caller.call("CreateTable", **table, DeletionProtectionEnabled=True,
                GlobalSecondaryIndexes=[index("by-plays", "plays")])
    caller.call("UpdateTimeToLive", TableName="songs",
                TimeToLiveSpecification={"AttributeName": "due", "Enabled": True})
    caller.call("PutItem", TableName="songs", Item=ITEM)
    for track in range(1, 52):
        caller.call("PutItem", TableName="songs",
                    Item={"artist": ITEM["artist"], "track": {"N": str(track)}, "plays": {"N": DIGITS}})
    list_items(test, user)
    open_item(test, user)
    query(test, user)
    edit(test, user, caller)
    run_statements(test, user)
    caller.call("TransactGetItems", TransactItems=[
        {"Get": {"TableName": "songs", "Key": {name: ITEM[name] for name in ("artist", "track")}}}])
    user.open("top")
    user.see("Transactions: ")
    user.see("Partition keys", "top")
    user.open("tables/songs")
    user.see("TTL attribute\ndue")
    test.checks.expect("Delete table" not in controls(user), "a protected table offers no deletion")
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
    user.see("1 index, TTL by due, protected from deletion")
    user.browser.click("songs")
    user.see("50 items returned", "dynamodb-items")
    user.browser.click("Next page")
    user.see("Previous page")
    wanted = [["artist", "track", "plays"], [ARTIST, "50", DIGITS], [ARTIST, "51", DIGITS]]
    test.checks.expect(rows_of(user, "main") == wanted,
                       "the items of a DynamoDB table are listed page by page, by their key attributes")
    user.browser.click("Previous page")


def open_item(test, user):
    user.browser.click("0")
    user.see("newest", "dynamodb-item")
    wanted = [[name, *value, text] for name, (value, text) in ATTRIBUTES.items()]
    test.checks.expect(sorted(rows_of(user, "[aria-label=Item] tbody")) == sorted(wanted), "all ten types are readable")
    Pointer(user.browser).press("DynamoDB JSON")
    user.see('"BOOL"')
    typed = json.loads(user.browser.evaluate("document.querySelector('pre').textContent"))
    test.checks.expect((text_of(user, "h1"), typed, controls(user)) == (f"{ARTIST} · 0", ITEM, ["Edit", "Delete"]),
                       "an item has its key as the heading, and its typed JSON")


def find(user, *values):
    user.browser.wait_for("document.querySelector('[name=key0]') !== null", "the form of a Query")
    for place, value in enumerate(values):
        user.browser.fill(f"[name=key{place}]", value)
    user.browser.click("Query")


def query(test, user):
    user.open("tables/songs/indexes")
    user.see("plays (N)", "dynamodb-indexes")
    user.browser.click("by-plays")
    find(user, DIGITS)
    user.browser.click("Next page")
    user.see("Previous page", "dynamodb-query")
    test.checks.expect(len(rows_of(user, "main tbody")) == 1, "a Query of an index has 51 items on two pages")
    user.open("tables/songs")
    user.see("50 items returned")
    find(user, ARTIST, "7")
    user.browser.wait_for("document.querySelectorAll('main tbody tr').length === 1", "the item with this key")
    user.browser.click("7")


def run_statements(test, user):
    def run(text, result):
        user.browser.fill("textarea", text)
        user.browser.click("Run")
        user.see(result)

    user.open("tables/songs/partiql")
    user.see("Run")
    run("SELECT track FORM songs", "expected FROM")
    run(f"UPDATE songs SET stars = 3 WHERE artist = '{ARTIST}' AND track = 51", "Done.")
    run("SELECT track, stars FROM songs", "Next page")
    user.browser.click("Next page")
    user.see("2 items", "dynamodb-statement")
    test.checks.expect(rows_of(user, "main") == [["track", "stars"], ["50", ""], ["51", "3"]],
                       "statements change items, and list them page by page, with their number")
    run("SELECT * FROM songs WHERE stars = 3", "1 item")
    user.browser.click("51")
    user.see(f"{ARTIST} · 51")


def edit(test, user, caller):
    def set_elsewhere(name, number):
        caller.call("UpdateItem", TableName="songs", Key=key, AttributeUpdates={name: {"Value": {"N": number}}})

    def stored():
        return caller.call("GetItem", TableName="songs", Key=key).get("Item")

    key = {"artist": ITEM["artist"], "track": {"N": "7"}}
    user.browser.click("Edit")
    user.browser.fill("textarea", json.dumps({"artist": ARTIST, "track": 7, "plays": 1}))
    set_elsewhere("plays", "2")
    user.browser.click("Save")
    user.see("Somebody else has changed", "dynamodb-edit")
    set_elsewhere("plays", DIGITS)
    set_elsewhere("stars", "5")
    user.browser.click("Save")
    user.see("Saved.")
    test.checks.expect(stored() == {**key, "plays": {"N": "1"}, "stars": {"N": "5"}}, "an edit keeps other changes")
    user.browser.click("Delete")
    user.browser.evaluate("document.querySelector('dialog .danger').click()")
    user.see("Deleted.")
    user.open("tables/songs/new")
    user.see("Create")
    user.browser.fill("textarea", json.dumps({"artist": ARTIST, "track": 7}))
    user.browser.click("Create")
    user.see(f"{ARTIST} · 7")
    test.checks.expect(stored() == key, "an item is deleted and created")
