"""The native API on a table with a key schema, export and import, backup and restore."""

import gzip
import json
import time

from harness.checks import require, wait_until
from harness.control import exported
from harness.dynamo import attributes, definition, key_schema
from harness.dynamo_cluster import ALL_TYPES, DynamoCluster, arn, index, item, puts, same_items, where
from harness.tables import attempt, call, paged

ITEMS = [item(p="ann" if number < 10 else f"p{number}", r=number, city="Rome", price=-number) | ALL_TYPES
         for number in range(40)] + [item(p="p" * 2048, r=0, x="\1" * 200000)]
TYPES = {"p": "S", "r": "N", "city": "S", "price": "N"}
TAGS = [{"Key": "team", "Value": "shop"}]


def fill(db, table):
    db.create(table, {"GlobalSecondaryIndexes": [index("place", "city", "r")], "Tags": TAGS,
                      "LocalSecondaryIndexes": [index("cheap", "p", "price")]}, **TYPES)
    db.set_ttl(table, True)
    db.write(table, puts(ITEMS))


def expect_complete(db, table, when):
    """Compares a table with what `fill` has made."""
    db.wait_for_indexes(table, "place")
    shown = db.call("DescribeTable", table)["Table"]
    db.expect(shown["KeySchema"] == key_schema("p", "r") and same_items(db.items("Scan", table), ITEMS)
              and same_items(shown["AttributeDefinitions"], attributes(**TYPES)), f"{when}, {table} has all items")
    db.equal(db.items("Query", table, IndexName="place", **where("city = :c", c="Rome")), ITEMS[:40],
             "it has its global index")
    db.equal(db.items("Query", table, IndexName="cheap", **where("p = :p", p="ann")), ITEMS[9::-1],
             "it has its local index")
    db.equal(db.caller().call("ListTagsOfResource", ResourceArn=arn(table))["Tags"], TAGS, "it has its tags")
    db.answers("ResourceInUseException", "CreateTable", definition(table, other="S"), "its name")
    db.call("PutItem", table, Item=item(p="due", r=0, due=int(time.time()) - 60))
    wait_until(lambda: db.get(table, p="due", r=0) is None, "TTL deletes a due item", 20)


def native_view(db):
    fill(db, "viewed")
    node = db.next_node
    db.caller(node).call("DescribeTable", TableName="viewed")
    listed = {table["name"]: table for table in call(node, "GET", "").json()["tables"]}
    db.equal(sorted(listed), db.caller().call("ListTables")["TableNames"], "the native list has no reserved table")
    for shown in listed["viewed"], call(node, "GET", "viewed").json():
        db.equal((shown.get("key_schema"), sorted(one["name"] for one in shown["indexes"])),
                 ([{"name": "p", "type": "S"}, {"name": "r", "type": "N"}], ["cheap", "place"]),
                 "it shows the schema and the indexes")
    rows = paged(lambda cursor: call(
        node, "GET", "viewed/items?consistency=strong&limit=1" + (f"&after={cursor}" if cursor else "")))
    db.expect(same_items([row["item"] for row in rows], ITEMS)
              and all(bytes.fromhex(row["key"])[0] == 0xFE for row in rows), "a scan has hexadecimal keys, typed items")
    db.expect(all(call(node, "GET", f"viewed/items/{row['key']}?consistency=strong").json()["item"] == row["item"]
                  for row in rows), "GET finds each item by that key")
    path = "/items/" + min((row["key"] for row in rows), key=len)
    for method, target, body in [
        ("PUT", path, {}), ("PUT", "/items/plain", {}), ("PATCH", path, {}), ("DELETE", path, None),
        ("POST", f"{path}/increment", {"pointer": "/n", "by": 1}), ("POST", f"{path}/touch?ttl=1", b""),
        ("POST", "/items", {}), ("DELETE", "/items?prefix=fe", None), ("PATCH", "", {"ttl": 1}),
        ("POST", "/batch", {"operations": [{"op": "put", "key": "k", "item": {}}]}),
        ("PUT", "/indexes/x", {"fields": ["/x"]}), ("DELETE", "/indexes/place", None),
    ]:
        db.equal(attempt(node, method, f"viewed{target}", body).status, 409, f"{method} {target} is refused")
    db.equal(exported(node, "viewed"), {row["key"]: row["item"] for row in rows}, "an export has the unchanged items")


def imports(db):
    db.create("source", p="S", r="N")
    db.write("source", puts(ITEMS))
    lines = "".join(json.dumps({"Item": each}) + "\n" for each in ITEMS).encode()
    path = db.folder / "import"
    for table, content in {"from-s3": gzip.compress(lines), "from-export": db.command("export", "source").out.encode(),
                           "from-scan": json.dumps(db.call("Scan", "source"), indent=4).encode()}.items():
        db.create(table, p="S", r="N")
        path.write_bytes(content)
        done = db.command("import", table, path)
        db.expect(done.code == 0 and same_items(db.items("Scan", table), ITEMS), f"{table} keeps all types: {done}")
    wrong = "".join(json.dumps({"Item": each}) + "\n" for each in [
        item(p="a"), item(p="a", r="1"), item(p="a", r=1, x={"SS": []}), item(p="a", r=1, x="x" * 410000)]).encode()
    for table, content, failed in [("posted-export", call(db.next_node, "GET", "source/export").body, 0),
                                   ("posted-lines", wrong + lines, 4)]:
        db.create(table, p="S", r="N")
        last = json.loads(call(db.next_node, "POST", f"{table}/import", content).body.splitlines()[-1])
        db.expect(last["failed"] == failed and same_items(db.items("Scan", table), ITEMS),
                  f"{table} has exactly the items that PutItem accepts: {last}")
    path.write_bytes(lines + wrong)
    done = db.command("import", "source", path)
    db.expect(done.code == 1 and f"line {len(ITEMS) + 1}" in done.err, f"hedgehogctl names a refused line: {done}")


def backups(db):
    fill(db, "saved")
    path = db.folder / "backup"
    done = db.command("backup", path, "--table", "saved")
    require(done.code == 0, f"a backup succeeds: {done}")
    db.call("DeleteTable", "saved")
    other = DynamoCluster(db.test, f"beside-{db.folder.name}", count=1).start()
    for target, table, when in (db, "saved", "after its deletion"), (other, "renamed", "in another cluster"):
        done = target.command("restore", path, "--table", "saved", "--as", table)
        require(done.code == 0, f"a restore succeeds: {done}")
        expect_complete(target, table, f"restored {when}")
    other.end()
    db.create("unlike", other="N")
    done = db.command("restore", path, "--table", "saved", "--as", "unlike")
    db.expect(done.code == 1 and not db.items("Scan", "unlike"), f"a table with another schema is refused: {done}")


PARTS = [native_view, imports, backups]
