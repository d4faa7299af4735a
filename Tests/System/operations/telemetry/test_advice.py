"""The advice of `patterns` works as printed, finds the items of the old request, and breaks no write."""

import json
import secrets
from urllib.parse import quote

import pytest
from harness.control import put_all
from harness.dynamo_values import index, item, puts, same_items, values, where
from harness.tables import build_index, call
from operations.telemetry.advice import advice_after, paste, query_as_advised

pytestmark = pytest.mark.xdist_group("advice")

ITEMS = 160
OPEN = {"FilterExpression": "#s = :s", "ExpressionAttributeNames": {"#s": "status"}, **values(s="open")}
OPEN_OF_CUSTOMER = OPEN | where("customer = :c", c="big", s="open")


@pytest.fixture(scope="module")
def node(module_cluster):
    return module_cluster(count=1)


@pytest.fixture
def orders():
    return f"orders-{secrets.token_hex(4)}"


def order(number):
    """Eight orders are open. Half of all orders, and of the open ones, have a shop and a rank."""
    ranked = {"shop": "north", "rank": number * 37 % ITEMS} if number % 40 < 20 else {}
    return {"customer": "big", "n": number, "status": "open" if number % 20 == 7 else "done", "note": "x", **ranked}


def fill(node, table, make=order, indexes=(), options=None, **types):
    listed = {"GlobalSecondaryIndexes": list(indexes)} if indexes else {}
    node.create(table, listed | (options or {}), customer="S", n="N", **types)
    node.write(table, puts(item(**make(number)) for number in range(ITEMS)))


def advice_for(node, table, operation, body):
    return advice_after(node, table, lambda: node.call(operation, table, **body))


def follow(node, table, advice, *given, **more):
    """Runs the command of the advice, if it has one, and returns the items of its Query."""
    if "`" in advice:
        paste(node, advice.split("`")[1])
    return query_as_advised(node, table, advice, *given, **more).get("Items")


@pytest.mark.parametrize(("odd", "reason"), [
    (7, "some items have N"), ({"NULL": True}, "some items have NULL"), ({"BOOL": False}, "some items have BOOL"),
    ({"L": []}, "some items have L"), ({"SS": ["open"]}, "some items have SS"), (b"open", "some items have B"),
    ("", "some items have an empty status"), ("x" * 2049, "too long for an index on status"),
], ids=["number", "null", "flag", "list", "set", "binary", "empty", "long"])
def test_no_index_is_advised_that_would_refuse_an_examined_item(node, orders, odd, reason):
    fill(node, orders, lambda number: order(number) | ({"status": odd} if number == 100 else {}))
    advice = advice_for(node, orders, "Scan", OPEN)
    assert "`" not in advice
    assert reason in advice


@pytest.mark.parametrize("place", [0, ITEMS - 1], ids=["first", "short last"])
def test_item_on_one_page_counts_for_all_pages(node, orders, place):
    fill(node, orders, lambda number: order(number) | ({"status": {"NULL": True}} if number == place else {}))
    advice = advice_after(node, orders, lambda: (
        node.pages("Scan", orders, Limit=75, **OPEN), node.call("Scan", orders, Limit=75, **OPEN,
                                                                ExclusiveStartKey=item(customer="big", n=5))))
    assert "`" not in advice
    assert "some items have NULL" in advice


@pytest.mark.parametrize("odd", [{"total": "unknown"}, {"total": "9" * 1025}], ids=["type", "length"])
def test_sort_key_of_the_advised_index_must_fit_too(node, orders, odd):
    lowest = 0 if odd["total"] == "unknown" else "0"
    fill(node, orders, lambda number: order(number) | {"total": lowest} | (odd if number == 100 else {}))
    body = OPEN | {"FilterExpression": "#s = :s AND #t >= :t", **values(s="open", t=lowest),
                   "ExpressionAttributeNames": {"#s": "status", "#t": "total"}}
    advice = advice_for(node, orders, "Scan", body)
    assert "`" not in advice
    assert "total" in advice


def test_long_key_of_the_old_index_is_not_moved_into_a_sort_key(node, orders):
    odd = {"customer": "big", "n": 0, "shop": "x" * 1500}
    fill(node, orders, lambda number: order(number) if number else odd, [index("shops", "shop")], shop="S")
    advice = advice_for(node, orders, "Scan", OPEN | {"IndexName": "shops"})
    assert "`" not in advice
    assert "too long for an index on status and shop" in advice


def test_type_that_the_table_defines_is_named(node, orders):
    fill(node, orders, indexes=[index("ranks", "shop", "rank")], shop="S", rank="N")
    body = {"FilterExpression": "#r = :r", "ExpressionAttributeNames": {"#r": "rank"}, **values(r="7")}
    advice = advice_for(node, orders, "Scan", body)
    assert "`" not in advice
    assert "compares rank with the type S, but the table defines it as N" in advice


def test_scan_of_a_sparse_index_keeps_its_items(node, orders):
    fill(node, orders, indexes=[index("ranks", "shop", "rank")], shop="S", rank="N")
    body = OPEN | {"IndexName": "ranks"}
    wanted = node.items("Scan", orders, **body)
    assert len(wanted) == 4
    assert same_items(follow(node, orders, advice_for(node, orders, "Scan", body), "open"), wanted)


def test_present_index_that_is_less_sparse_gets_a_filter(node, orders):
    fill(node, orders, indexes=[index("shops", "shop"), index("states", "status")], shop="S", status="S")
    body = OPEN | {"IndexName": "shops"}
    advice = advice_for(node, orders, "Scan", body)
    assert advice.startswith("A Query of the index states")
    assert same_items(follow(node, orders, advice, "open"), node.items("Scan", orders, **body))


@pytest.mark.parametrize("is_forward", [True, False])
@pytest.mark.parametrize("projection", [{}, {"projection": "INCLUDE", "NonKeyAttributes": ["status"]}],
                         ids=["all", "some"])
def test_query_of_a_sparse_index_keeps_its_items_and_their_order(node, orders, is_forward, projection):
    fill(node, orders, indexes=[index("ranks", "shop", "rank", **projection)], shop="S", rank="N")
    body = OPEN | where("shop = :shop", shop="north", s="open") | {"IndexName": "ranks", "ScanIndexForward": is_forward}
    advice = advice_for(node, orders, "Query", body)
    assert follow(node, orders, advice, "north", "open") == node.items("Query", orders, **body)


def test_descending_query_and_statement_keep_their_order(node, orders):
    fill(node, orders)
    body = OPEN_OF_CUSTOMER | {"ScanIndexForward": False}
    wanted = node.items("Query", orders, **body)
    assert follow(node, orders, advice_for(node, orders, "Query", body), "big", "open") == wanted

    other = f"{orders}-2"
    fill(node, other)
    statement = f"""SELECT * FROM "{other}" WHERE customer = 'big' AND status = 'open' ORDER BY n DESC"""
    advice = advice_after(node, other, lambda: node.caller().call("ExecuteStatement", Statement=statement))
    assert follow(node, other, advice, "big", "open") == wanted


def test_range_that_changes_the_order_has_a_warning(node, orders):
    fill(node, orders, lambda number: order(number) | {"price": number * 37 % ITEMS})
    body = where("customer = :c", c="big", low=150) | {"FilterExpression": "price > :low"}
    advice = advice_for(node, orders, "Query", body)
    assert "another order" in advice
    assert same_items(follow(node, orders, advice, "big", 150), node.items("Query", orders, **body))


@pytest.mark.parametrize("attribute", ["status", "a.b", "a-b", "a b", 'a"b', "a'b", "a\\b", "größe", "x" * 255],
                         ids=lambda name: ascii(name[:8]))
def test_advice_works_with_any_name(node, orders, attribute):
    fill(node, orders, lambda number: order(number) | {attribute: order(number)["status"]})
    body = OPEN | {"ExpressionAttributeNames": {"#s": attribute}}
    assert same_items(follow(node, orders, advice_for(node, orders, "Scan", body), "open"),
                      node.items("Scan", orders, **body))


def test_advice_works_on_a_provisioned_table_whose_index_has_the_name(node, orders):
    capacity = {"ProvisionedThroughput": {"ReadCapacityUnits": 5, "WriteCapacityUnits": 5}}
    fill(node, orders, order, [index("by-status", "shop") | capacity], {"BillingMode": "PROVISIONED", **capacity},
         shop="S")
    advice = advice_for(node, orders, "Scan", OPEN)
    assert same_items(follow(node, orders, advice, "open"), node.items("Scan", orders, **OPEN))


def test_table_with_twenty_indexes_gets_no_command(node, orders):
    fill(node, orders, indexes=[index(f"index-{number}", "absent") for number in range(20)], absent="S")
    advice = advice_for(node, orders, "Scan", OPEN)
    assert "`" not in advice
    assert "no room for a further index" in advice


@pytest.mark.parametrize(("present", "selection"), [
    (index("states", "status", "note"), {}),
    (index("states", "status", "note", projection="KEYS_ONLY"), {"ProjectionExpression": "n, note"}),
], ids=["further key", "enough attributes"])
def test_index_that_would_serve_is_not_repeated(node, orders, present, selection):
    fill(node, orders, indexes=[present], status="S", note="S")
    advice = advice_for(node, orders, "Scan", OPEN | selection)
    assert advice.startswith("A Query of the index states")
    assert "omits items that lack note" in advice
    assert same_items(follow(node, orders, advice, "open", **selection),
                      node.items("Scan", orders, **OPEN, **selection))


@pytest.mark.parametrize(("present", "reason"), [
    (index("states", "status", "rank"), "states omits wanted items, which lack rank"),
    (index("states", "status", projection="KEYS_ONLY"), "states lacks attributes"),
], ids=["sparse", "keys only"])
def test_index_that_would_give_other_items_is_not_advised(node, orders, present, reason):
    fill(node, orders, indexes=[present, index("ranks", "rank")], status="S", rank="N")
    advice = advice_for(node, orders, "Scan", OPEN)
    assert reason in advice
    assert same_items(follow(node, orders, advice, "open"), node.items("Scan", orders, **OPEN))


def test_local_index_fetches_the_attributes_that_it_lacks(node, orders):
    local = {"LocalSecondaryIndexes": [index("states", "customer", "status", projection="KEYS_ONLY")]}
    fill(node, orders, options=local, status="S")
    advice = advice_for(node, orders, "Query", OPEN_OF_CUSTOMER)
    assert advice.startswith("A Query of the index states")
    assert follow(node, orders, advice, "big", "open") == node.items("Query", orders, **OPEN_OF_CUSTOMER)


def fill_native(node, table, make=order, **indexes):
    call(node.first, "POST", "", {"name": table})
    put_all(node.first, table, {f"{number:04}": make(number) for number in range(ITEMS)})
    for name, fields in indexes.items():
        build_index(node.nodes, table, name, fields)


def scan(node, table, condition, more=""):
    return call(node.first, "GET", f"{table}/items?filter={quote(condition, safe='')}{more}").json()["items"]


def query(node, table, name, **body):
    return call(node.first, "POST", f"{table}/indexes/{name}/query", body).json()["items"]


def created_index(node, table, advice):
    """Runs the command of the advice, and returns the name of the new index."""
    def names():
        return {each["name"] for each in call(node.first, "GET", f"{table}/indexes").json()["indexes"]}

    before = names()
    paste(node, advice.split("`")[1])
    [name] = names() - before
    return name


@pytest.mark.parametrize("field", ["a.b", 'a"b', "a'b", "a/b~", "a`b", "größe"], ids=ascii)
def test_native_advice_works_with_any_name(node, orders, field):
    fill_native(node, orders, lambda number: {field: order(number)["status"]})
    condition = f'/{field.replace("~", "~0").replace("/", "~1")} eq "open"'
    advice = advice_after(node, orders, lambda: scan(node, orders, condition, "&reverse=true"))
    assert "in equals, and reverse." in advice
    found = query(node, orders, created_index(node, orders, advice), equals=["open"], reverse=True)
    assert found == scan(node, orders, condition, "&reverse=true")


@pytest.mark.parametrize("fields", [["/shop", "/rank"], ["/shop", "/rank", "/status"]], ids=["other", "own"])
def test_native_query_keeps_its_items_and_their_order(node, orders, fields):
    fill_native(node, orders, ranks=fields)
    body = {"equals": ["north"], "ge": 1, "reverse": True, "filter": '/status eq "open"'}
    advice = advice_after(node, orders, lambda: query(node, orders, "ranks", **body))
    assert advice.endswith("the values of /status and /shop in equals, and the value of /rank in ge, and reverse.\n")
    found = query(node, orders, created_index(node, orders, advice), equals=["open", "north"], ge=1, reverse=True)
    assert found == query(node, orders, "ranks", **body)


@pytest.mark.parametrize(("fields", "condition", "equals", "warning"), [
    (["/status", "/note"], '/status eq "open"', ["open"], "omits items that lack /note"),
    (["/note", "/status"], '/status eq "open" and /note eq "x"', ["x", "open"], "values of /note and /status"),
    (["/state/name"], '/state/name eq "open"', ["open"], "value of /state/*"),
], ids=["further field", "other order", "nested"])
def test_native_index_that_would_serve_is_not_repeated(node, orders, fields, condition, equals, warning):
    fill_native(node, orders, lambda number: order(number) | {"state": {"name": order(number)["status"]}},
                present=fields)
    advice = advice_after(node, orders, lambda: scan(node, orders, condition))
    assert advice.startswith("A query of the index present")
    assert warning in advice
    assert query(node, orders, "present", equals=equals) == scan(node, orders, condition)


def test_native_table_with_all_its_indexes_gets_no_command(node, orders):
    fill_native(node, orders)
    for number in range(25):
        call(node.first, "PUT", f"{orders}/indexes/index-{number}", {"fields": [f"/absent-{number}"]})
    advice = advice_after(node, orders, lambda: scan(node, orders, '/status eq "open"'))
    assert "`" not in advice
    assert "no room for a further index" in advice


def test_native_value_that_no_query_takes_gets_no_command(node, orders):
    fill_native(node, orders)
    advice = advice_after(node, orders, lambda: scan(node, orders, f"/status eq {json.dumps('x' * 2049)}"))
    assert "`" not in advice
