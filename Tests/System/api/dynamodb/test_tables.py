"""Creation, deletion and options of tables."""

from concurrent.futures import ThreadPoolExecutor

from harness.dynamo import definition, key_schema, result_of
from harness.dynamo_values import INVALID, NOT_FOUND, arn, index, item, where
from harness.tables import attempt

IN_USE = "ResourceInUseException"
RIVALS = 6


def test_concurrent_creations_have_one_winner(cluster, name):
    for turn in range(5):
        keys = [f"key-{turn}-{number}" for number in range(RIVALS)]
        with ThreadPoolExecutor(RIVALS) as pool:
            results = list(pool.map(lambda key: cluster.result("CreateTable", definition(name, **{key: "S"})), keys))
        assert sorted(results) == [IN_USE] * (RIVALS - 1) + ["ok"]
        for _ in cluster.nodes:
            assert cluster.call("DescribeTable", name)["Table"]["KeySchema"] == key_schema(keys[results.index("ok")])
        cluster.call("DeleteTable", name)


def test_creation_after_deletion_gives_an_empty_table(cluster, name):
    for kind, value in ("S", "1"), ("N", 1), ("B", b"1"):
        assert cluster.create(name, p=kind)["TableStatus"] == "ACTIVE"
        assert cluster.items("Scan", name) == []
        for _ in cluster.nodes:
            cluster.call("PutItem", name, Item=item(p=value))
        assert cluster.result("CreateTable", definition(name, p=kind)) == IN_USE
        assert cluster.call("DeleteTable", name)["TableDescription"]["TableStatus"] == "DELETING"
        for operation, body in ("GetItem", {"Key": item(p=value)}), ("DescribeTable", {}), ("DeleteTable", {}):
            assert cluster.result(operation, {"TableName": name, **body}) == NOT_FOUND


def test_repeated_creation_succeeds_only_as_a_retry(cluster, name):
    answers = [cluster.caller().attempt("CreateTable", definition(name, p="S"), {"amz-sdk-invocation-id": invocation})
               for invocation in "aab"]
    assert list(map(result_of, answers)) == ["ok", "ok", IN_USE]


def test_longest_names_differ_in_their_last_byte_and_are_restored(cluster, ctl, name, tmp_path):
    names, key = [name.ljust(254, "n") + last for last in "ab"], "k" * 255
    indexes = {"GlobalSecondaryIndexes": [index(names[0], "r"), index(names[1], "r", projection="KEYS_ONLY")]}
    for table in names:
        cluster.create(table, indexes, **{key: "S", "r": "N"})
        cluster.call("PutItem", table, Item=item(**{key: table}, r=1, x=1))
    for table, more in zip(names, (item(x=1), {}), strict=True):
        found = cluster.items("Query", table, IndexName=table, **where("r = :r", r=1))
        assert found == [item(**{key: table}, r=1) | more]
    assert ctl("backup", tmp_path / "backup", "--table", names[0]).code == 0
    cluster.call("DeleteTable", names[0])
    assert ctl("restore", tmp_path / "backup").code == 0
    assert cluster.call("Scan", names[0])["Count"] == 1
    for wrong in "n" * 256, "ab", "a b c":
        assert cluster.result("CreateTable", definition(wrong, p="S")) == INVALID
        indexes = {"GlobalSecondaryIndexes": [index(wrong, "p")]}
        assert cluster.result("CreateTable", definition(name, p="S") | indexes) == INVALID


def test_native_tables_are_hidden_but_take_their_names(cluster, name):
    assert attempt(cluster.next_node, "POST", "", {"name": name}).status == 201
    assert cluster.result("Scan", {"TableName": name}) == NOT_FOUND
    assert cluster.result("DeleteTable", {"TableName": name}) == NOT_FOUND
    assert cluster.result("CreateTable", definition(name, p="S")) == IN_USE
    assert name not in cluster.caller().call("ListTables")["TableNames"]
    for kind in "SN":
        assert attempt(cluster.next_node, "DELETE", f"{name}?confirm={name}").status == 200
        assert cluster.result("CreateTable", definition(name, p=kind)) == "ok"


def test_deletion_protection_holds_in_both_apis(cluster, name):
    capacity = {"ReadCapacityUnits": 1, "WriteCapacityUnits": 2}
    cluster.create(name, {"BillingMode": "PROVISIONED", "ProvisionedThroughput": capacity}, p="S")
    cluster.call("UpdateTable", name, DeletionProtectionEnabled=True)
    for node in cluster.nodes:
        assert attempt(node, "DELETE", f"{name}?confirm={name}").status == 409
        assert cluster.result("DeleteTable", {"TableName": name}) == INVALID
    shown = cluster.call("DescribeTable", arn(name, "eu-west-1"))["Table"]
    assert shown["DeletionProtectionEnabled"]
    assert capacity.items() <= shown["ProvisionedThroughput"].items()
    cluster.call("UpdateTable", name, DeletionProtectionEnabled=False)
    assert cluster.result("DeleteTable", {"TableName": name}) == "ok"
