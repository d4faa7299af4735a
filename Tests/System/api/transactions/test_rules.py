"""The rules of transactions in both APIs."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness.dynamo import attributes, result_of
from harness.dynamo_values import INVALID, NOT_FOUND, index, item, values, where
from harness.feed import Copy
from harness.tables import attempt, call, refusal
from harness.transactions import CANCELLED, add, get, numbers, op, transact, update


@pytest.fixture
def typed(cluster, name):
    cluster.create(name, {"GlobalSecondaryIndexes": [index("by-n", "n")], "KeySchema": index("", "id")["KeySchema"]},
                   id="S", n="N")
    return name


def write(cluster, *actions, **more):
    return cluster.caller().attempt("TransactWriteItems", {"TransactItems": actions, **more})


def statuses(answer):
    return answer.status, [result["status"] for result in answer.json()["results"]]


def test_all_operations(cluster, table):
    other = f"{table}-other"
    call(cluster.first, "POST", "", {"name": other})
    for key in "gcdp":
        call(cluster.first, "PUT", f"{table}/items/{key}?consistency=strong&ttl=900", {"n": 1})
    answer = transact(cluster.next_node, [
        op("get", table, "g"), op("check", table, "c", if_match="*"), op("delete", table, "d"),
        op("patch", table, "p", patch={"m": 2}), add(other, "i", 5), op("put", table, "u", item={"n": 7}, ttl=60),
        op("get", table, "none"), op("delete", table, "gone"), op("patch", table, "new", patch={"n": 3}, upsert=True)])
    assert statuses(answer) == (200, [200] * 6 + [404, 404, 200])
    results = answer.json()["results"]
    assert (results[0]["item"], results[3]["item"], results[4]["value"]) == ({"n": 1}, {"n": 1, "m": 2}, 5)
    assert numbers(cluster.next_node, table, "d", "u", "new") == [None, 7, 3]
    for result in results[3], results[5]:
        stored = call(cluster.next_node, "GET", f"{table}/items/{result['key']}?consistency=strong")
        assert stored.header("ETag") == f'"{result["version"]}"'
        assert stored.header("X-Expires-At")
    assert Copy(table).catch_up(cluster.nodes).last["u"]["item"] == {"n": 7}


@pytest.mark.parametrize("failing, status", [
    ({"op": "check", "if_match": "*"}, 412), ({"op": "delete", "if_match": "*"}, 412),
    ({"op": "patch", "patch": {}}, 404), ({"op": "increment", "pointer": "/n"}, 404)])
def test_failure_changes_nothing(cluster, table, failing, status):
    etag = call(cluster.first, "PUT", f"{table}/items/a?consistency=strong", {"n": 1}).header("ETag")
    answer = transact(cluster.first, [add(table, "a", 1), add(table, "b", 1), {"table": table, "key": "c", **failing}])
    assert statuses(answer) == (status, [424, 424, status])
    assert answer.json()["error"].startswith("operations[2]")
    assert numbers(cluster.next_node, table, "a", "b") == [1, None]
    assert attempt(cluster.next_node, "PUT", f"{table}/items/a", {}, [f"If-Match: {etag}"]).status == 200


@pytest.mark.parametrize("operations, code", [
    ([], "invalid_body"), ([7], "invalid_body"), ([op("get", "TABLE", "a")] * 2, "invalid_body"),
    ([op("get", "TABLE", str(key)) for key in range(101)], "invalid_body"),
    ([op("check", "TABLE", "a")], "invalid_body"), ([op("get", "TABLE", "a", if_match="*")], "invalid_body"),
    ([op("put", "TABLE", "a", item=1)], "invalid_body"), ([op("get", "TABLE", "")], "invalid_key"),
    ([op("get", "TABLE-absent", "a")], "table_not_found"),
    ([add("..hedgehogdb.transactions", "a", 1)], "table_not_found"),
    ([op("put", "TABLE", str(key), item={"a": "x" * 900_000}) for key in range(5)], "body_too_large")])
def test_refusals(cluster, table, operations, code):
    operations = json.loads(json.dumps(operations).replace("TABLE", table))
    assert refusal(transact(cluster.first, operations))[1] == code


def test_idempotency_key(cluster, table):
    key, nodes = f"Idempotency-Key: {table}", [cluster.next_node for _ in range(3)]
    with ThreadPoolExecutor() as pool:
        answers = list(pool.map(lambda node: transact(node, [add(table, "a", 1)], key).json(), nodes))
    assert answers.count({"repeated": True}) == 2
    assert transact(cluster.first, [dict(reversed(add(table, "a", 1).items()))], key).json() == {"repeated": True}
    assert refusal(transact(cluster.first, [add(table, "a", 2)], key)) == (422, "idempotency_key_reused")
    assert numbers(cluster.first, table, "a") == [1]


def test_command(cluster, table):
    words = "transact", json.dumps([add(table, "a", 2), op("get", table, "b")]), "--idempotency-key", table
    assert cluster.command(*words).out == f"{table}/a: 2\n{table}/b: not found\n"
    assert "earlier request" in cluster.command(*words).out
    done = cluster.command("transact", json.dumps([op("check", table, "b", if_match="*")]))
    assert done.code == 1
    assert "operations[0]: its condition is false" in done.err


def test_dynamodb_writes_and_reads(cluster, typed):
    answer = write(cluster, update(typed, "a", 5), {"Put": {"TableName": typed, "Item": item(id="b", n=5)}},
                   {"Delete": {"TableName": typed, "Key": item(id="c")}}, ReturnConsumedCapacity="TOTAL")
    assert answer.json() == {"ConsumedCapacity": [{"TableName": typed, "CapacityUnits": 10, "WriteCapacityUnits": 10}]}
    found = cluster.caller().call("TransactGetItems", TransactItems=[
        get(typed, "a"), get(typed, "c"), get(typed, "b", ProjectionExpression="n")])
    assert found == {"Responses": [{"Item": item(id="a", n=5)}, {}, {"Item": item(n=5)}]}
    found = cluster.caller().call("TransactGetItems", TransactItems=[get(typed, "a", ProjectionExpression="absent")])
    assert found == {"Responses": [{}]}
    assert len(cluster.items("Query", typed, IndexName="by-n", **where("n = :n", n=5))) == 2
    assert refusal(transact(cluster.first, [add(typed, "a", 1)])) == (409, "wrong_state")


def test_dynamodb_cancellation_reasons(cluster, typed):
    write(cluster, update(typed, "a", 1))
    check = {"TableName": typed, "Key": item(id="a"), "ConditionExpression": "n > :n", **values(n=1),
             "ReturnValuesOnConditionCheckFailure": "ALL_OLD"}
    answer = write(cluster, update(typed, "b", 1), {"ConditionCheck": check},
                   update(typed, "c", 1, UpdateExpression="SET n = n + :by"))
    assert result_of(answer) == CANCELLED
    assert answer.json()["Message"].endswith("[None, ConditionalCheckFailed, ValidationError]")
    assert answer.json()["CancellationReasons"][:2] == [
        {"Code": "None"},
        {"Code": "ConditionalCheckFailed", "Message": "The conditional request failed", "Item": item(id="a", n=1)}]
    assert cluster.get(typed, id="b") is None


def test_dynamodb_refusals_and_tokens(cluster, typed):
    one = update(typed, "a", 1)
    for actions, result in (
            ([one, one], INVALID), ([], INVALID), ([{}], INVALID), ([one | get(typed, "b")], INVALID),
            ([update(typed, str(key), 1) for key in range(101)], INVALID),
            ([one, update(f"{typed}-absent", "a", 1)], NOT_FOUND),
            ([update(typed, 7, 1)], CANCELLED), ([one], "ok"), ([one], "ok"),
            ([update(typed, "a", 2)], "IdempotentParameterMismatchException")):
        assert result_of(write(cluster, *actions, ClientRequestToken=typed)) == result, actions
    assert cluster.get(typed, id="a") == item(id="a", n=1)


def test_new_index_cancels_no_committed_token(cluster, name):
    cluster.create(name, id="S")
    put = {"Put": {"TableName": name, "Item": item(id="a", n="text")}}
    assert write(cluster, put, ClientRequestToken=name).status == 200
    cluster.call("UpdateTable", name, AttributeDefinitions=attributes(n="N"),
                 GlobalSecondaryIndexUpdates=[{"Create": index("by-n", "n")}])
    cluster.wait_for_indexes(name, "by-n")
    assert write(cluster, put, ClientRequestToken=name).status == 200
    assert write(cluster, put, ClientRequestToken=f"{name}-2").json()["Message"].endswith("[ValidationError]")
