"""PartiQL: the rules in which statements differ from plain requests, batches and transactions."""

import json

from harness.dynamo_cluster import FALSE_CONDITION, INVALID, NOT_FOUND, index, item, puts, typed
from harness.transactions import CANCELLED


def statement(text, *parameters):
    return {"Statement": text, **({"Parameters": list(map(typed, parameters))} if parameters else {})}


def execute(db, text, *parameters, **more):
    """Returns the items of all pages."""
    items, token = [], None
    while True:
        page = db.caller().call("ExecuteStatement", **statement(text, *parameters), **more, NextToken=token)
        items += page["Items"]
        if not (token := page.get("NextToken")):
            return items


def statements_on_items(db):
    db.create("trees", id="S")
    insert = "insert into trees value {'id': 'o''k', 'n': -1.5e1, 'm': {'l': [true, null, ?]}, 's': <<1>>}; -- done"
    db.equal(execute(db, insert, b"\xff"), [], "a write has no items")
    db.equal(execute(db, 'SELECT n, m.l[2], "s", absent FROM trees WHERE id = ?', "o'k"),
             [{"n": {"N": "-15"}, "l[2]": typed(b"\xff"), "s": {"NS": ["1"]}}], "columns are named by their last step")
    db.equal(execute(db, "SELECT * FROM trees WHERE id = ?", "' OR id <> '"), [], "a parameter stays a value")
    db.answers("DuplicateItemException", "ExecuteStatement", statement(insert, 1), "for a key that exists")
    for result, text in [
        (FALSE_CONDITION, "UPDATE trees SET n = 1 WHERE id = 'absent'"),
        (FALSE_CONDITION, "DELETE FROM trees WHERE id = 'o''k' AND n = 0"),
        ("ok", "DELETE FROM trees WHERE id = 'absent' AND n = 0"), (INVALID, "DELETE FROM trees"),
        (INVALID, "UPDATE trees SET n = 1 WHERE id = 'a' OR n = 2"), (INVALID, "INSERT INTO trees VALUE {'id': 1}"),
        (INVALID, "UPDATE trees SET id = 'b' WHERE id = 'o''k'"), (NOT_FOUND, "SELECT * FROM nowhere"),
        (INVALID, "SELECT * FROM trees.nowhere"), (INVALID, "SELECT * FROM trees ORDER BY id"),
        (INVALID, "UPDATE trees SET n = 1 WHERE id = 'o''k' AND attribute_exists('absent')"),
        (INVALID, "UPDATE trees SET n = 1 WHERE id = 'o''k' AND 'absent' IS NOT MISSING"),
        (INVALID, "EXISTS(SELECT * FROM trees WHERE id = 'a')"), (INVALID, "SELECT * FROM trees" + " " * 8192),
    ]:
        db.answers(result, "ExecuteStatement", statement(text), text[:60])
    done = db.command("partiql", "UPDATE trees SET l = ? WHERE id = ? RETURNING MODIFIED NEW *", '[1,"a"]', "o'k")
    db.equal(done.out, '{"l":{"L":[{"N":"1"},{"S":"a"}]}}\n', "hedgehogctl runs a statement")
    done = db.command("partiql", "SELECT * FORM trees")
    db.expect(done.code == 1 and "expected FROM at: FORM trees" in done.err, f"it shows a mistake: {done}")


def statements_read_only_their_keys(db):
    db.create("groves", {"GlobalSecondaryIndexes": [index("kinds", "kind", "r", projection="KEYS_ONLY")]},
              p="S", r="N", kind="S")
    db.write("groves", puts(item(p=p, r=r, kind=p * 2, more=1) for p in "abc" for r in range(10)))
    for rest, wanted in {
        " WHERE p = 'b' AND r > 3 AND 6 >= r ORDER BY r DESC": "b6 b5 b4",
        " WHERE p IN ['a', 'c', 'a'] AND r IN (7, 1) ORDER BY p DESC, r": "c1 c7 a1 a7",
        " WHERE p = 'c' AND r < 2 OR p = 'a' AND r = 9 OR p = 'c' AND r BETWEEN 1 AND 2": "c0 c1 c2 a9",
        ".kinds WHERE kind = 'bb' AND r >= 8": "b8 b9", " WHERE p = 'a' AND r > 5 AND r < 2": "",
    }.items():
        text, keys = "SELECT * FROM groves" + rest, wanted.split()
        page = db.caller().call("ExecuteStatement", Statement=text, Limit=len(keys) + 1)
        db.expect("LastEvaluatedKey" not in page, f"{text} examines only its {len(keys)} items")
        db.equal([each["p"]["S"] + each["r"]["N"] for each in execute(db, text, Limit=1)], keys, "also in pages of one")
    token = db.caller().call("ExecuteStatement", Statement="SELECT * FROM groves", Limit=1)["NextToken"]
    db.answers(INVALID, "ExecuteStatement", {"Statement": "SELECT p FROM groves", "NextToken": token},
               "a foreign token")
    db.answers(INVALID, "ExecuteStatement", statement("SELECT more FROM groves.kinds"), "beyond the projection")


def statements_in_batches(db):
    def batch(*texts):
        answers = db.caller().call("BatchExecuteStatement", Statements=list(map(statement, texts)))["Responses"]
        return [each.get("Error", {}).get("Code") or each.get("Item") for each in answers]

    db.create("bushes", id="N")
    put, get = "INSERT INTO bushes VALUE {'id': %d}", "SELECT * FROM bushes WHERE id = %d"
    db.equal(batch(put % 1, "nonsense", "DELETE FROM nowhere WHERE id = 1", "UPDATE bushes SET n = 1 WHERE id = 2"),
             [None, "ValidationError", "ResourceNotFound", "ConditionalCheckFailed"], "each write has its own outcome")
    db.equal(batch(put % 1) + batch("nonsense"), ["DuplicateItem", "ValidationError"], "also if none succeeds")
    db.equal(batch(get % 2, "SELECT * FROM bushes", get % 1), [None, "ValidationError", item(id=1)], "and each read")
    for texts in [put % 3, get % 1], [put % 3] * 2, [put % number for number in range(3, 29)]:
        db.answers(INVALID, "BatchExecuteStatement", {"Statements": list(map(statement, texts))}, texts[:2])
    db.equal(len(execute(db, "SELECT * FROM bushes")), 1, "a refused batch writes nothing")


def statements_in_transactions(db):
    def body(*texts, **more):
        return {"TransactStatements": list(map(statement, texts)), **more}

    db.create("hedges", id="N")
    db.write("hedges", puts(item(id=number, n=0) for number in (1, 2)))
    add, get = "UPDATE hedges SET n = n + 1 WHERE id = 1", "SELECT n FROM hedges WHERE id = %d"
    check = "EXISTS(SELECT * FROM hedges WHERE id = 2 AND n = %d)"
    for _ in range(2):
        db.equal(db.caller().call("ExecuteTransaction", **body(add, check % 0, ClientRequestToken="hedges")),
                 {"Responses": []}, "a transaction commits, and is recognised by its token")
    answer = db.caller().attempt("ExecuteTransaction", body(add, check % 1)).json()
    db.expect(CANCELLED in answer["__type"] and "[None, ConditionalCheckFailed]" in json.dumps(answer), f"{answer}")
    for _ in range(2):
        db.equal(db.caller().call("ExecuteTransaction",
                                  **body(get % 1, get % 3, ClientRequestToken="read"))["Responses"],
                 [{"Item": item(n=1)}, {}], "it has taken effect once")
    for texts in [add, get % 2], [add, add], [add + " RETURNING ALL NEW *"], ["SELECT * FROM hedges"]:
        db.answers(INVALID, "ExecuteTransaction", body(*texts), texts)


PARTS = statements_on_items, statements_read_only_their_keys, statements_in_batches, statements_in_transactions
