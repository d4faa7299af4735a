"""Creation, deletion and options of tables."""

from concurrent.futures import ThreadPoolExecutor

from harness.dynamo import definition, key_schema, result_of
from harness.dynamo_cluster import INVALID, NOT_FOUND, arn, index, item, where
from harness.tables import attempt

IN_USE = "ResourceInUseException"
RIVALS = 6


def concurrent_creations(db):
    def create(key):
        return result_of(db.caller().attempt("CreateTable", definition("race", **{key: "S"})))

    for turn in range(5):
        keys = [f"key-{turn}-{number}" for number in range(RIVALS)]
        with ThreadPoolExecutor(RIVALS) as pool:
            results = list(pool.map(create, keys))
        db.equal(sorted(results), [IN_USE] * (RIVALS - 1) + ["ok"], "exactly one creation of a name succeeds")
        winners = [key for key, result in zip(keys, results, strict=True) if result == "ok"]
        db.equal([db.call("DescribeTable", "race")["Table"]["KeySchema"] for _ in db.nodes],
                 [key_schema(*winners)] * len(db.nodes), "every node shows its schema")
        db.call("DeleteTable", "race")


def creation_after_deletion(db):
    for kind, value in ("S", "1"), ("N", 1), ("B", b"1"):
        db.equal(db.create("again", p=kind)["TableStatus"], "ACTIVE", f"a table with a key of type {kind} is active")
        db.equal(db.items("Scan", "again"), [], "it has no item of its predecessor")
        for _ in db.nodes:
            db.call("PutItem", "again", Item=item(p=value))
        db.answers(IN_USE, "CreateTable", definition("again", p=kind), "the same definition again")
        db.equal(db.call("DeleteTable", "again")["TableDescription"]["TableStatus"], "DELETING", "it is deleted")
        for operation, body in ("GetItem", {"Key": item(p=value)}), ("DescribeTable", {}), ("DeleteTable", {}):
            db.answers(NOT_FOUND, operation, {"TableName": "again", **body}, "a deleted table")


def repeated_creation(db):
    results = [result_of(db.caller().attempt("CreateTable", definition("retried", p="S"),
                                             {"amz-sdk-invocation-id": invocation})) for invocation in "aab"]
    db.equal(results, ["ok", "ok", IN_USE], "only the retry of a creation succeeds again")


def longest_names(db):
    names, key = ["n" * 254 + last for last in "ab"], "k" * 255
    indexes = {"GlobalSecondaryIndexes": [index(names[0], "r"), index(names[1], "r", projection="KEYS_ONLY")]}
    for name in names:
        db.create(name, indexes, **{key: "S", "r": "N"})
        db.call("PutItem", name, Item=item(**{key: name}, r=1, x=1))
    for name, more in zip(names, (item(x=1), {}), strict=True):
        db.equal(db.items("Query", name, IndexName=name, **where("r = :r", r=1)), [item(**{key: name}, r=1) | more],
                 "tables and indexes whose names differ in byte 255 are distinct")
    backup = db.folder / "longest"
    done = [db.command("backup", backup, "--table", names[0])]
    db.call("DeleteTable", names[0])
    done.append(db.command("restore", backup))
    db.equal([str(each) for each in done if each.code], [], "such a table is backed up and restored")
    db.equal(db.call("Scan", names[0])["Count"], 1, "it has its item")
    for name in "n" * 256, "ab", "a b c":
        db.answers(INVALID, "CreateTable", definition(name, p="S"), f"the name {name[:9]}")
        db.answers(INVALID, "CreateTable", definition("refused", p="S") | {
            "GlobalSecondaryIndexes": [index(name, "p")]}, f"the index name {name[:9]}")


def native_tables(db):
    db.equal(attempt(db.next_node, "POST", "", {"name": "native"}).status, 201, "a native table is created")
    db.answers(NOT_FOUND, "Scan", {"TableName": "native"}, "a native table")
    db.answers(NOT_FOUND, "DeleteTable", {"TableName": "native"}, "a native table")
    db.answers(IN_USE, "CreateTable", definition("native", p="S"), "the name of a native table")
    db.expect("native" not in db.caller().call("ListTables")["TableNames"], "ListTables leaves it out")
    for kind in "SN":
        db.equal(attempt(db.next_node, "DELETE", "native?confirm=native").status, 200, "the native API drops it")
        db.answers("ok", "CreateTable", definition("native", p=kind), "a name that the native API has freed")


def deletion_protection(db):
    capacity = {"ReadCapacityUnits": 1, "WriteCapacityUnits": 2}
    db.create("guarded", {"BillingMode": "PROVISIONED", "ProvisionedThroughput": capacity}, p="S")
    db.call("UpdateTable", "guarded", DeletionProtectionEnabled=True)
    for node in db.nodes:
        db.equal(attempt(node, "DELETE", "guarded?confirm=guarded").status, 409, "a native DELETE is refused")
        db.answers(INVALID, "DeleteTable", {"TableName": "guarded"}, "a protected table")
    shown = db.call("DescribeTable", arn("guarded", "eu-west-1"))["Table"]
    db.expect(shown["DeletionProtectionEnabled"] and capacity.items() <= shown["ProvisionedThroughput"].items(),
              "the table shows its protection and its capacity")
    db.call("UpdateTable", "guarded", DeletionProtectionEnabled=False)
    db.answers("ok", "DeleteTable", {"TableName": "guarded"}, "the protection is lifted")


PARTS = [concurrent_creations, creation_after_deletion, repeated_creation, longest_names, native_tables,
         deletion_protection]
