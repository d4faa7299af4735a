"""The part of the console's test that edits DynamoDB items as plain JSON, and shows awkward ones."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING
from urllib.parse import quote

from harness.dynamo_values import ALL_TYPES, item
from harness.hands import Keyboard, Pointer
from harness.local_database import LocalDatabase
from operations.console_dynamodb import columns_of

if TYPE_CHECKING:
    from harness.runner import TestRun
    from operations.console import User

MARKUP = "<img src=x onerror='attacked = 1'>\u202e"
BINARY, STRINGS, NUMBERS = {"B": "AP8="}, {"SS": ["a"]}, {"NS": ["9" * 38]}
TEXT = {"S": "AP8="}


def listed(*values: dict) -> dict:
    return {"L": list(values)}


def mapped(**members: dict | int) -> dict:
    return {"M": item(**members)}


# The value of an attribute, its new plain JSON, and the value that is stored then, or a part of the error.
EDITS = [
    (mapped(b=BINARY, s=STRINGS, n=NUMBERS, x=1), f'{{"b": "AP8=", "s": ["a"], "n": [{"9" * 38}], "x": 2}}',
     mapped(b=BINARY, s=STRINGS, n=NUMBERS, x=2)),
    (STRINGS, '["b"]', {"SS": ["b"]}),
    (mapped(old=BINARY), '{"new": "AP8="}', mapped(new=BINARY)),
    (listed(BINARY, STRINGS), '["x", "AP8=", ["a"]]', listed({"S": "x"}, BINARY, STRINGS)),
    (listed(mapped(s=STRINGS, x=1)), '[{"s": ["a"], "x": 2}]', listed(mapped(s=STRINGS, x=2))),
    (listed(mapped(s=STRINGS, x=1)), '[0, {"s": ["a"], "x": 2}]', "cannot tell which elements of v"),
    (listed(TEXT, BINARY), '["AP8="]', "cannot tell which elements of v"),
    (mapped(old=mapped(b=BINARY, x=1)), '{"new": {"b": "AP8=", "x": 2}}', "whether a set or binary of v has moved"),
    (mapped(m=mapped(s=STRINGS)), '{"m": {}, "s": ["a"]}', "a set or binary that has moved loses its type"),
    (mapped(x=1), '{"x": 2, "x": 1}', 'The name "x" occurs twice'),
    (STRINGS, '["a", 1]', "v is a set of one or more strings"),
    (STRINGS, '["a"', "This is not valid JSON"),
]


def edit(test: TestRun, user: User, cluster: LocalDatabase) -> None:
    """Requires that editing is on."""
    stream = {"StreamSpecification": {"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"}}
    cluster.create("odd", stream, id="S")
    show_awkward_items(test, user, cluster)
    for number, (before, text, wanted) in enumerate(EDITS):
        open_editor(user, cluster, item(id=f"edit-{number}", v=before))
        user.browser.fill("textarea", f'{{"id": "edit-{number}", "v": {text}}}')
        Keyboard(user.browser).save()
        is_refused = isinstance(wanted, str)
        user.see(wanted if is_refused else "Saved.")
        stored = cluster.get("odd", id=f"edit-{number}")["v"]
        test.checks.expect(stored == (before if is_refused else wanted), f"{before} edited to {text} is {stored}")
    switch_forms(test, user, cluster)
    delete_only_what_is_shown(test, user, cluster)


def delete_only_what_is_shown(test: TestRun, user: User, cluster: LocalDatabase) -> None:
    def ask_to_delete(stored: dict) -> None:
        open_editor(user, cluster, stored)
        user.browser.click("Cancel")
        user.browser.click("Delete")
        user.browser.wait_for("document.querySelector('dialog')?.open", "the question")

    def confirm() -> None:
        user.browser.evaluate("document.querySelector('dialog .danger').click()")

    ask_to_delete(item(id="left"))
    user.browser.evaluate("location.hash = '#/tables/odd/items/types'")
    user.browser.wait_for("!document.querySelector('dialog')?.open", "the question ends with its view")
    ask_to_delete(item(id="grown"))
    cluster.call("PutItem", "odd", Item=item(id="grown", paid="yes"))
    confirm()
    user.see("Not deleted")
    ask_to_delete(item(id="wide", **{f"a{number}": 1 for number in range(1_100)}))
    confirm()
    user.see("Deleted.")
    are_gone = [cluster.get("odd", id=key) is None for key in ("left", "grown", "wide")]
    test.checks.expect(are_gone == [False, False, True], "only the item that is shown, and unchanged, is deleted")


def open_editor(user: User, cluster: LocalDatabase, stored: dict) -> str:
    cluster.call("PutItem", "odd", Item=stored)
    key = stored["id"]["S"]
    user.open(f"tables/odd/items/{quote(key, safe='')}")
    user.browser.wait_for(f"document.querySelector('h1')?.innerText.startsWith({json.dumps(key[:20])})", key)
    user.browser.click("Edit")
    return text_in_editor(user)


def text_in_editor(user: User) -> str:
    return user.browser.evaluate("document.querySelector('textarea').value")


def switch_forms(test: TestRun, user: User, cluster: LocalDatabase) -> None:
    hands = Pointer(user.browser)
    stored = item(id="types", **ALL_TYPES)
    hands.enter("Item as JSON", open_editor(user, cluster, stored).replace('"yes": true', '"yes": false'))
    hands.press("DynamoDB JSON")
    edited = stored | {"yes": {"BOOL": False}}
    test.checks.expect(json.loads(text_in_editor(user)) == edited, "the switch shows an edit with all ten types")
    hands.enter("Item as JSON", json.dumps(edited | {"more": {"N": 1}}))
    hands.press("DynamoDB JSON")
    user.see("more is no typed value", "typed-editor")
    hands.enter("Item as JSON", json.dumps(edited | {"more": BINARY}))
    hands.press("DynamoDB JSON")
    hands.save()
    user.see("Saved.")
    test.checks.expect(cluster.get("odd", id="types") == edited | {"more": BINARY}, "a type survives the way back")


def show_awkward_items(test: TestRun, user: User, cluster: LocalDatabase) -> None:
    hands = Pointer(user.browser)
    names = [MARKUP, "__proto__", "constructor"]
    awkward = {
        "large": item(id="large", step=1, text="word " * 45_000, numbers=listed(*[{"N": "7"}] * 60_000)),
        "wide": item(id="wide", step=1, **{f"attribute{number:03}": number for number in range(198)}),
        "markup": item(id=MARKUP, step=1, **{name: mapped(**{name: {"S": MARKUP}}) for name in names}),
    }
    for name, stored in awkward.items():
        user.browser.fill("textarea", open_editor(user, cluster, stored).replace('"step": 1', '"step": 2'))
        hands.save()
        user.see("Saved.", f"item-{name}")
        test.checks.expect(cluster.get("odd", id=stored["id"]) == stored | item(step=2), f"the {name} item is edited")
    user.open("tables/odd")
    hands.press("13 of 205 columns")
    user.see("attribute197", "columns")
    hands.press("All")
    heights = user.browser.evaluate("[...document.querySelectorAll('.sheet tbody tr')].map((row) => row.offsetHeight)")
    test.checks.expect(len(columns_of(user)) == 205 and max(heights) < 40, f"each item has one line: {heights}")
    for label in "None", "numbers", "text", MARKUP.replace("\u202e", r"\u202e"):
        hands.press(label, place=0)
    hands.press("4 of 205 columns")
    user.browser.evaluate("for (const summary of document.querySelectorAll('.sheet summary')) summary.click()")
    user.see("Show more of the other 59,800", "unfolded")
    user.browser.click("Show all 225,000 characters")
    page = user.browser.evaluate("document.querySelector('main').innerHTML")
    test.checks.expect("word " * 30_000 in page, "nested and long values unfold")
    has_image = user.browser.evaluate("document.querySelector('main img') !== null")
    test.checks.expect(not has_image and "\u202e" not in page, "markup in names and values stays text")
    user.open("tables/odd/changes")
    user.see("changed", "awkward-changes")
