"""The native API on a table with a key schema, export and import, backup and restore."""

import gzip
import json

import pytest
from api.dynamodb.tables import ITEMS, expect_complete, fill
from harness.control import exported
from harness.dynamo_values import item, same_items
from harness.tables import attempt, call, paged


def lines(items):
    return "".join(json.dumps({"Item": each}) + "\n" for each in items).encode()


WRONG_LINES = lines([item(p="a"), item(p="a", r="1"), item(p="a", r=1, x={"SS": []}), item(p="a", r=1, x="x" * 410000)])


@pytest.fixture(scope="module")
def source(cluster, module_name):
    fill(cluster, module_name)
    return module_name


def test_native_view_shows_the_schema_and_the_indexes(cluster, source):
    node = cluster.next_node
    cluster.caller(node).call("DescribeTable", TableName=source)
    listed = {table["name"]: table for table in call(node, "GET", "").json()["tables"]}
    for shown in listed[source], call(node, "GET", source).json():
        assert shown["key_schema"] == [{"name": "p", "type": "S"}, {"name": "r", "type": "N"}]
        assert sorted(one["name"] for one in shown["indexes"]) == ["cheap", "place"]


def test_native_view_reads_by_hexadecimal_keys_and_refuses_writes(cluster, source):
    node = cluster.next_node
    rows = paged(lambda cursor: call(
        node, "GET", f"{source}/items?consistency=strong&limit=1" + (f"&after={cursor}" if cursor else "")))
    assert same_items([row["item"] for row in rows], ITEMS)
    assert {bytes.fromhex(row["key"])[0] for row in rows} == {0xFE}
    for row in rows:
        assert call(node, "GET", f"{source}/items/{row['key']}?consistency=strong").json()["item"] == row["item"]
    path = "/items/" + min((row["key"] for row in rows), key=len)
    for method, target, body in [
        ("PUT", path, {}), ("PUT", "/items/plain", {}), ("PATCH", path, {}), ("DELETE", path, None),
        ("POST", f"{path}/increment", {"pointer": "/n", "by": 1}), ("POST", f"{path}/touch?ttl=1", b""),
        ("POST", "/items", {}), ("DELETE", "/items?prefix=fe", None), ("PATCH", "", {"ttl": 1}),
        ("POST", "/batch", {"operations": [{"op": "put", "key": "k", "item": {}}]}),
        ("PUT", "/indexes/x", {"fields": ["/x"]}), ("DELETE", "/indexes/place", None),
    ]:
        assert attempt(node, method, source + target, body).status == 409
    assert exported(node, source) == {row["key"]: row["item"] for row in rows}


@pytest.mark.parametrize("origin", ["s3", "export", "scan"])
def test_imports_keep_all_types(cluster, ctl, source, name, tmp_path, origin):
    contents = {"s3": lambda: gzip.compress(lines(ITEMS)), "export": lambda: ctl("export", source).out.encode(),
                "scan": lambda: json.dumps(cluster.call("Scan", source), indent=4).encode()}
    cluster.create(name, p="S", r="N")
    (tmp_path / origin).write_bytes(contents[origin]())
    assert ctl("import", name, tmp_path / origin).code == 0
    assert same_items(cluster.items("Scan", name), ITEMS)


def test_posted_imports_store_exactly_what_put_item_accepts(cluster, source, name):
    export = call(cluster.next_node, "GET", f"{source}/export").body
    for content, failed in (export, 0), (WRONG_LINES + lines(ITEMS), 4):
        table = f"{name}-{failed}"
        cluster.create(table, p="S", r="N")
        last = json.loads(call(cluster.next_node, "POST", f"{table}/import", content).body.splitlines()[-1])
        assert last["failed"] == failed
        assert same_items(cluster.items("Scan", table), ITEMS)


def test_imports_name_a_refused_line(cluster, ctl, name, tmp_path):
    cluster.create(name, p="S", r="N")
    (tmp_path / "lines").write_bytes(lines(ITEMS) + WRONG_LINES)
    done = ctl("import", name, tmp_path / "lines")
    assert done.code == 1
    assert f"line {len(ITEMS) + 1}" in done.err


def test_backups_restore_a_deleted_table_but_not_into_another_schema(cluster, ctl, name, tmp_path):
    fill(cluster, name)
    assert ctl("backup", tmp_path / "backup", "--table", name).code == 0
    cluster.call("DeleteTable", name)
    assert ctl("restore", tmp_path / "backup", "--table", name, "--as", name).code == 0
    expect_complete(cluster, name)
    cluster.create(f"{name}-unlike", other="N")
    assert ctl("restore", tmp_path / "backup", "--table", name, "--as", f"{name}-unlike").code == 1
    assert cluster.items("Scan", f"{name}-unlike") == []


def test_backups_restore_a_table_in_another_cluster(ctl, source, fresh_cluster, tmp_path):
    assert ctl("backup", tmp_path / "backup", "--table", source).code == 0
    other = fresh_cluster(count=1, sampler=None)
    assert other.command("restore", tmp_path / "backup", "--table", source, "--as", "renamed").code == 0
    expect_complete(other, "renamed")
