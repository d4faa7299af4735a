"""`hedgehogctl patterns` names the requests with the most work, and its advice makes them cheaper."""

import contextlib
import json
import re
import secrets
from urllib.parse import quote

import pytest
from harness.bundle_content import reveals, unpacked
from harness.control import delete_all, put_all
from harness.dynamo_values import deletes, index, item, puts, values, where
from harness.findings import poll_until
from harness.local_database import SHOP_TOKEN, USED
from harness.tables import attempt, build_index, call
from operations.telemetry.advice import advice_after, paste, patterns, query_as_advised, restart

pytestmark = pytest.mark.xdist_group("patterns")

ITEMS = 300
SECRET = "a-value-of-the-customer"
STATUS = {"ExpressionAttributeNames": {"#n17": "status"}}
FILTER = {"FilterExpression": "#n17 = :s", **STATUS, **values(s=SECRET)}


@pytest.fixture(scope="module")
def used(module_cluster):
    """Costly requests have samples of their own, so their counts are exact even beside wrk."""
    cluster = module_cluster(**USED).use()
    with cluster.beside_wrk(is_paced=True):
        yield cluster


@pytest.fixture
def orders():
    return f"orders-{secrets.token_hex(4)}"


def order(number):
    return {"customer": f"c{number // 3}", "n": number, "status": SECRET if number % 100 == 7 else "done"}


def fill(cluster, table, make=order):
    cluster.create(table, customer="S", n="N")
    cluster.write(table, puts(item(**make(number)) for number in range(ITEMS)))


def fill_native(cluster, table):
    call(cluster.first, "POST", "", {"name": table})
    put_all(cluster.first, table, {f"{number:04}": order(number) for number in range(ITEMS)})


def scan(cluster, table, condition):
    return call(cluster.next_node, "GET", f"{table}/items?consistency=strong&filter={quote(condition)}").json()


def counts_as_advised(cluster, table, advice, *given):
    answer = query_as_advised(cluster, table, advice, *given)
    return answer["ScannedCount"], answer["Count"]


def test_scan_is_counted_at_all_members_and_its_index_helps(used, orders):
    fill(used, orders)
    for _ in range(4):
        used.caller().attempt("Scan", {"TableName": orders, **FILTER}, {"user-agent": "reports/1"})
    row = patterns(used, "--table", orders)[f"Scan {orders}, filter status = ?"]
    assert (row["requests"], row["examined"], row["returned"]) == (4, 4 * ITEMS, 12)
    assert row["client"] == "application at 127.0.0.1 (reports/1)"

    advice = advice_after(used, orders, lambda: used.call("Scan", orders, **FILTER))
    assert advice.startswith(f"An index of {orders} on status would read 3 items in place of 300: ")
    assert "--endpoint-url https://127.0.0.1:" in advice
    paste(used, advice.split("`")[1])
    assert counts_as_advised(used, orders, advice, SECRET) == (3, 3)
    advice = advice_after(used, orders, lambda: used.call("Scan", orders, **FILTER), "A Query of the index by-status")
    assert counts_as_advised(used, orders, advice, SECRET) == (3, 3)


@pytest.mark.parametrize(("condition", "given"), [
    ("n > :three AND :c = customer", ["c1", 3]),
    ("n >= :three AND customer = :c AND n <= :four", ["c1", 3, 4]),
    ("(customer = :c OR customer = :nobody) AND n <= :four", ["c1", 4]),
])
def test_scan_for_partition_keys_becomes_a_query(used, orders, condition, given):
    fill(used, orders)
    known = {"c": "c1", "nobody": "nobody", "three": 3, "four": 4}
    body = {"FilterExpression": condition, **values(**{name: known[name] for name in re.findall(r":(\w+)", condition)})}
    advice = advice_after(used, orders, lambda: used.call("Scan", orders, **body))
    assert advice.startswith(f"A Query of {orders} would read 2 items in place of 300")
    assert ("for each value" in advice) == (" OR " in condition)
    assert counts_as_advised(used, orders, advice, *given) == (2, 2)


def test_index_for_a_filtered_query_keeps_its_key_condition(used, orders):
    fill(used, orders, lambda number: order(number) | {"customer": "big"})
    body = FILTER | where("customer = :c AND n >= :n", c="big", n=10, s=SECRET)
    advice = advice_after(used, orders, lambda: used.call("Query", orders, **body))
    paste(used, advice.split("`")[1])
    assert counts_as_advised(used, orders, advice, "big", SECRET, 10) == (2, 2)


def test_statement_loses_its_literals_and_gets_an_index(used, orders):
    fill(used, orders)
    statement = f"""SELECT * FROM "{orders}" WHERE status = '{SECRET}'"""
    advice = advice_after(used, orders, lambda: used.caller().call("ExecuteStatement", Statement=statement))
    assert f"ExecuteStatement {orders}, SELECT WHERE status = ?" in patterns(used, "--table", orders)
    paste(used, advice.split("`")[1])
    assert counts_as_advised(used, orders, advice, SECRET) == (3, 3)


def test_filter_that_no_key_serves_gets_a_sparse_index(used, orders):
    fill(used, orders, lambda number: order(number) | {"paid": {"BOOL": number > 1}})
    body = {"FilterExpression": "paid = :no", **values(no={"BOOL": False})}
    assert "give the wanted items a string attribute" in advice_after(
        used, orders, lambda: used.call("Scan", orders, **body))
    used.write(orders, puts(each | item(unpaid="yes") for each in used.items("Scan", orders, **body)))
    used.call("UpdateTable", orders, AttributeDefinitions=[{"AttributeName": "unpaid", "AttributeType": "S"}],
              GlobalSecondaryIndexUpdates=[{"Create": index("unpaid", "unpaid")}])
    used.wait_for_indexes(orders, "unpaid")
    assert used.call("Scan", orders, IndexName="unpaid")["ScannedCount"] == 2


def test_hostile_name_stays_text_and_its_advice_works(used, orders):
    name = "it's `touch owned` $(touch owned)\n\x1b[2J\u202e<b>"
    fill(used, orders, lambda number: order(number) | {name: order(number)["status"]})
    body = FILTER | {"ExpressionAttributeNames": {"#n17": name}}
    advice = advice_after(used, orders, lambda: used.call("Scan", orders, **body))
    assert advice.strip().isprintable()
    assert advice.count("`") == 2
    paste(used, advice.split("`")[1])
    assert not (used.folder / "owned").exists()
    assert counts_as_advised(used, orders, advice, SECRET) == (3, 3)


def test_native_scan_gets_an_index_that_replaces_no_other(used, orders):
    fill_native(used, orders)
    build_index(used.nodes, orders, "by-status", ["/customer"])
    advice = advice_after(used, orders, lambda: scan(used, orders, f'/status eq "{SECRET}"'))
    assert advice.startswith(f"An index of {orders} on /status would read 3 items in place of 300: ")
    assert "query it with the value of /status in equals" in advice
    paste(used, advice.split("`")[1])
    before = used.total("hedgehog_range_items_total", kind="examined")
    assert call(used.first, "POST", f"{orders}/indexes/by-status-2/query", {"equals": [SECRET]}).json()["count"] == 3
    assert used.total("hedgehog_range_items_total", kind="examined") == before + 3
    assert call(used.first, "GET", f"{orders}/indexes/by-status").json()["fields"] == ["/customer"]


def test_native_scan_of_a_range_is_sent_to_the_index_that_exists(used, orders):
    fill_native(used, orders)
    build_index(used.nodes, orders, "numbers", ["/n"])
    advice = advice_after(used, orders, lambda: scan(used, orders, "/n ge 3 and /n lt 5"))
    assert advice == (f"A query of the index numbers of {orders} would read 2 items in place of 300: give the values "
                      "of /n in ge and lt. The items come in another order.\n")
    before = used.total("hedgehog_range_items_total", kind="examined")
    assert call(used.first, "POST", f"{orders}/indexes/numbers/query", {"ge": 3, "lt": 5}).json()["count"] == 2
    assert used.total("hedgehog_range_items_total", kind="examined") == before + 2


def test_token_with_a_prefix_sees_only_its_tables(used, orders):
    for table in (orders, f"shop-{orders}"):
        fill_native(used, table)
        scan(used, table, "/n eq 1")
    for query in ("", "?since=1h"):
        with used.acting_as(SHOP_TOKEN):
            answer = used.first.ask("GET", f"/api/v1/cluster/patterns{query}").json()
        assert f"shop-{orders}" in {row["table"] for row in answer["patterns"]}
        assert all(row["table"].startswith("shop") for row in answer["patterns"])
        assert "rest" not in answer


@pytest.mark.parametrize("api", ["native", "dynamodb"])
def test_reader_of_a_queue_is_told_to_begin_behind_the_deleted_items(fresh_cluster, api):
    def read(behind=None):
        if api == "native":
            return call(cluster.first, "GET", "jobs/items?limit=1" + (f"&start={behind:04}" if behind else "")).json()
        start = {"ExclusiveStartKey": item(customer="q", n=behind)} if behind else {}
        return cluster.call("Query", "jobs", Limit=1, **where("customer = :c", c="q"), **start)

    cluster = fresh_cluster(count=1)
    if api == "native":
        fill_native(cluster, "jobs")
        delete_all(cluster.first, "jobs", [f"{number:04}" for number in range(290)])
    else:
        fill(cluster, "jobs", lambda number: {"customer": "q", "n": number})
        cluster.write("jobs", deletes(item(customer="q", n=number) for number in range(290)))
    advice = advice_after(cluster, "jobs", read)
    assert "of jobs passes 290 deleted items" in advice
    assert f"pass its key as {'start' if api == 'native' else 'ExclusiveStartKey'}" in advice
    head = read()
    before = cluster.total("hedgehog_range_items_total", kind="tombstone")
    assert read(behind=289) == head
    assert cluster.total("hedgehog_range_items_total", kind="tombstone") <= before + 1


def test_outcomes_and_forms_outlast_a_restart_and_no_value_is_recorded(fresh_cluster, tmp_path):
    cluster = fresh_cluster(count=1)
    cluster.create("carts", id="S")
    call(cluster.first, "POST", "", {"name": "notes"})
    for number in range(3):
        cluster.result("UpdateItem", {
            "TableName": "carts", "Key": item(id=SECRET), "UpdateExpression": f"SET parts.#k{number} = :v",
            "ConditionExpression": "attribute_exists(id)", **values(v=SECRET),
            "ExpressionAttributeNames": {f"#k{number}": f"{SECRET}-{number}"}})
        scan(cluster, "notes", f'/tags/{SECRET}-{number} in {json.dumps([SECRET] * (number + 1))}')
    cluster.get("carts", id=SECRET)
    cluster.result("GetItem", {"TableName": "carts", "Key": item(id=7)})
    attempt(cluster.first, "GET", f"missing/items/{SECRET}")
    live = patterns(cluster)
    assert live["UpdateItem carts, SET parts.* = ?, condition attribute_exists(id)"]["condition_failed"] == 3
    assert live["scan_items notes, filter /tags/* in [?]"]["requests"] == 3
    assert [live["GetItem carts"][name] for name in ("requests", "examined", "returned", "invalid")] == [2, 1, 0, 1]
    assert live["get_item missing"]["invalid"] == 1
    assert "(100 % with a false condition)" in cluster.command("patterns").out

    restart(cluster)
    recorded = patterns(cluster, "--since", "1h", "--table", "carts")
    assert recorded == {pattern: row for pattern, row in live.items() if row.get("table") == "carts"}
    assert cluster.command("bundle", tmp_path / "bundle.tar").code == 0
    content = unpacked((tmp_path / "bundle.tar").read_bytes())
    assert reveals(content, "SET parts.* = ?")
    assert not reveals(content, SECRET)


def test_value_in_double_quotes_is_in_no_pattern_and_no_bundle(fresh_cluster, tmp_path):
    def execute(text):
        statement = {"Statement": text.replace("VALUE_", f'"{SECRET}"')}
        cluster.result("ExecuteStatement", statement)
        cluster.result("BatchExecuteStatement", {"Statements": [statement]})
        cluster.result("ExecuteTransaction", {"TransactStatements": [statement]})

    cluster = fresh_cluster(count=1, flags=["--slow-ms", "1"])
    fill(cluster, "orders")
    for condition in ("VALUE_ = status", "status = VALUE_", 'VALUE_ <> "status"', "'status' = VALUE_",
                      "VALUE_ IN [status, 'x']", "status IN [VALUE_]", "'status' IN [VALUE_]",
                      "VALUE_ BETWEEN status AND 'z'", "contains(VALUE_, status)", "begins_with('status', VALUE_)",
                      "VALUE_ < size(status)", "status = [VALUE_]", "attribute_type(status, VALUE_)"):
        execute(f"SELECT * FROM orders WHERE {condition}")
        execute(f"DELETE FROM orders WHERE customer = 'c0' AND n = 0 AND {condition}")
    for change in ("status = VALUE_", "VALUE_ = status", "tags = list_append(VALUE_, tags)", "tags = <<VALUE_>>"):
        execute(f"UPDATE orders SET {change} WHERE customer = 'c0' AND n = 1")
    execute("INSERT INTO orders VALUE {'customer': VALUE_, 'n': 1}")
    assert SECRET not in cluster.first.ask("GET", "/api/v1/debug/patterns?limit=100").body.decode()
    assert "ExecuteStatement orders, SELECT WHERE <attribute> = <attribute>" in patterns(cluster)

    restart(cluster)
    assert cluster.command("bundle", tmp_path / "bundle.tar").code == 0
    content = unpacked((tmp_path / "bundle.tar").read_bytes())
    assert reveals(content, "SELECT WHERE <attribute> = <attribute>")
    assert not reveals(content, SECRET)


def test_work_counts_a_set_of_values_once_and_other_tests_each(fresh_cluster):
    def work(pattern):
        """Leaves out the work for the bytes of the request and of its answer."""
        [row] = [row for text, row in patterns(cluster).items() if text.endswith(pattern)]
        return row["work"] - row["bytes"] // 64

    cluster = fresh_cluster(count=1)
    fill(cluster, "orders")
    fill_native(cluster, "notes")
    listed = [{"S": str(number)} for number in range(1000)]
    cluster.call("Scan", "orders", FilterExpression="note = :a", **values(a="a"))
    cluster.call("Scan", "orders", ScanFilter={"note": {"ComparisonOperator": "IN", "AttributeValueList": listed}})
    cluster.call("Scan", "orders", FilterExpression=" OR ".join(["contains(note, :a)"] * 21), **values(a="a"))
    assert work("filter note IN (?)") == work("filter note = ?")
    assert work("filter contains(note, ?)") == work("filter note = ?") + 20 * 2 * ITEMS
    for test in ("eq", "contains"):
        scan(cluster, "notes", " or ".join(f'/note {test} "{number}"' for number in range(21)))
    assert work("filter /note contains ?") == work("filter /note eq ?") + 20 * 2 * ITEMS


def test_running_import_counts_once(fresh_cluster):
    def row():
        return patterns(cluster).get("import notes", {})

    cluster = fresh_cluster(count=1)
    call(cluster.first, "POST", "", {"name": "notes"})
    body = b"".join(b'{"key":"%d","item":{}}\n' % number for number in range(500))
    request = cluster.first.request("POST", "/api/v1/tables/notes/import", body)
    with contextlib.closing(cluster.first.connect()) as connection:
        connection.send(request[:-5])
        assert poll_until(row, "the running import has a row")["requests"] == 0
        connection.send(request[-5:])
        assert connection.receive().status == 200
    assert (row()["requests"], row()["examined"]) == (1, 500)


def test_top_names_the_client_with_the_most_work_and_not_its_victim(fresh_cluster):
    cluster = fresh_cluster(count=1)
    fill(cluster, "orders")
    for _ in range(60):
        cluster.caller().attempt("Scan", {"TableName": "orders", **FILTER}, {"user-agent": "reports/1"})
    for _ in range(100):
        cluster.get("orders", customer="c0", n=0)
    assert "of the work is caused by 127.0.0.1 (reports/1)" in cluster.command("top").out
    ranked = json.loads(cluster.command("top", "--by", "work", "--json").out)
    assert ranked["clients"][0]["client"] == "127.0.0.1 (reports/1)"
