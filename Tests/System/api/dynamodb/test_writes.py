"""Updates, returned values under contention, and the retries of SDKs."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from harness.dynamo import result_of
from harness.dynamo_values import FALSE_CONDITION, INVALID, item, values


@pytest.fixture
def send(cluster, name):
    """Creates the table `name`. Sends a request with an invocation id, and returns its attributes or its result."""
    def run(invocation, operation, **body):
        answer = cluster.caller().attempt(operation, {"TableName": name, **body},
                                          invocation and {"amz-sdk-invocation-id": invocation})
        return answer.json().get("Attributes", result_of(answer))

    cluster.create(name, p="S")
    return run


def test_updates_read_the_old_item_and_refused_ones_change_nothing(cluster, name):
    cluster.create(name, p="S")
    cluster.call("PutItem", name, Item=item(p="a", a=1, b=10**37, c={"L": [{"S": letter} for letter in "xyz"]}))
    key, tenth = {"TableName": name, "Key": item(p="a")}, values(v={"N": "0.1"})
    cluster.caller().call("UpdateItem", **key, UpdateExpression="SET a = b, b = a REMOVE c[0], c[1]")
    assert cluster.result("UpdateItem", key | tenth | {"UpdateExpression": "ADD b :v, a :v"}) == INVALID, "inexact"
    assert cluster.result("UpdateItem", key | tenth | {"UpdateExpression": "SET b = c + :v"}) == INVALID
    assert cluster.result("DeleteItem", key | {"Expected": {"a": {"Exists": False}}}) == FALSE_CONDITION
    assert cluster.get(name, p="a") == item(p="a", a=10**37, b=1, c={"L": [{"S": "z"}]})
    assert cluster.call("DeleteItem", name, Key=item(p="none"), ReturnValues="ALL_OLD") == {}


def test_replaced_items_are_each_returned_once(cluster, name):
    def replace(number):
        operation, body = ("PutItem", {"Item": item(p="a", n=number)}) if number % 2 else (
            "UpdateItem", {"Key": item(p="a"), "UpdateExpression": "SET n = :n", **values(n=number)})
        return number, cluster.caller().attempt(operation, {"TableName": name, "ReturnValues": "ALL_OLD", **body})

    cluster.create(name, p="S")
    cluster.call("PutItem", name, Item=item(p="a", n=0))
    with ThreadPoolExecutor(8) as pool:
        answers = dict(pool.map(replace, range(1, 81)))
    assert set(map(result_of, answers.values())) - {"ThrottlingException"} == {"ok"}
    old = {number: answer.json()["Attributes"] for number, answer in answers.items() if answer.status == 200}
    assert sorted(int(each["n"]["N"]) for each in [*old.values(), cluster.get(name, p="a")]) == [0, *old]


def test_retries_pass_their_own_condition(send):
    for operation, body in [("PutItem", {"Item": item(p="lock"), "ConditionExpression": "attribute_not_exists(p)"}),
                            ("DeleteItem", {"Key": item(p="lock"), "ConditionExpression": "attribute_exists(p)"})]:
        results = [send(invocation, operation, **body) for invocation in ("a", "a", "b", None)]
        assert results == ["ok", "ok", FALSE_CONDITION, FALSE_CONDITION], operation


def test_retries_run_again_only_if_their_values_are_gone(cluster, send):
    def add(invocation, returned, by=1):
        return send(invocation, "UpdateItem", Key=item(p="n"), UpdateExpression="ADD n :n", ReturnValues=returned,
                    **values(n=by))

    before = cluster.total("hedgehog_dynamodb_reexecutions_total")
    assert [add("a", "NONE"), add("b", "UPDATED_NEW")] == ["ok", item(n=2)]
    assert [add("b", "UPDATED_NEW"), add("a", "NONE")] == [item(n=2), "ok"]
    assert add("b", "UPDATED_NEW", by=10) == item(n=12), "the same id with another body is another request"
    assert add("b", "UPDATED_NEW") == item(n=13)
    assert [add("c", "UPDATED_OLD") for _ in range(2)] == [item(n=13), item(n=14)]
    assert [add(None, "UPDATED_NEW") for _ in range(2)] == [item(n=16), item(n=17)]
    assert cluster.total("hedgehog_dynamodb_reexecutions_total") - before == 2


@pytest.mark.parametrize("header", ["amz-sdk-invocation-id", "aws-sdk-invocation-id"])
def test_repeated_add_counts_once(cluster, name, header):
    cluster.create(name, id="S")
    add = {"TableName": name, "Key": item(id="a"), "UpdateExpression": "ADD n :one", **values(one=1)}
    for node in cluster.first, *cluster.nodes:
        assert cluster.caller(node).attempt("UpdateItem", add, {header: "same"}).status == 200
    assert cluster.get(name, id="a") == item(id="a", n=1)
