"""Updates, returned values under contention, and the retries of SDKs."""

from concurrent.futures import ThreadPoolExecutor

from harness.dynamo import result_of
from harness.dynamo_cluster import FALSE_CONDITION, INVALID, item, values


def updates(db):
    db.create("updates", p="S")
    db.call("PutItem", "updates", Item=item(p="a", a=1, b=10**37, c={"L": [{"S": letter} for letter in "xyz"]}))
    key = {"TableName": "updates", "Key": item(p="a")}
    db.caller().call("UpdateItem", **key, UpdateExpression="SET a = b, b = a REMOVE c[0], c[1]")
    for expression, case in ("ADD b :v, a :v", "an inexact sum"), ("SET b = c + :v", "an operand of another type"):
        db.answers(INVALID, "UpdateItem", key | {"UpdateExpression": expression, **values(v={"N": "0.1"})}, case)
    db.answers(FALSE_CONDITION, "DeleteItem", key | {"Expected": {"a": {"Exists": False}}}, "a legacy condition")
    db.equal(db.get("updates", p="a"), item(p="a", a=10**37, b=1, c={"L": [{"S": "z"}]}),
             "operands and positions are those of the old item, and refused writes change nothing")
    db.equal(db.call("DeleteItem", "updates", Key=item(p="none"), ReturnValues="ALL_OLD"), {},
             "deleting a missing item succeeds")


def replaced_items(db):
    def replace(number):
        operation, body = ("PutItem", {"Item": item(p="a", n=number)}) if number % 2 else (
            "UpdateItem", {"Key": item(p="a"), "UpdateExpression": "SET n = :n", **values(n=number)})
        return number, db.caller().attempt(operation, {"TableName": "hot", "ReturnValues": "ALL_OLD", **body})

    db.create("hot", p="S")
    db.call("PutItem", "hot", Item=item(p="a", n=0))
    with ThreadPoolExecutor(8) as pool:
        answers = dict(pool.map(replace, range(1, 81)))
    db.equal(set(map(result_of, answers.values())) - {"ThrottlingException"}, {"ok"}, "racing writes get no 500")
    old = {number: answer.json()["Attributes"] for number, answer in answers.items() if answer.status == 200}
    db.equal(sorted(int(each["n"]["N"]) for each in [*old.values(), db.get("hot", p="a")]), [0, *old],
             "ALL_OLD returns each replaced item exactly once")


def retries(db):
    def send(invocation, operation, **body):
        answer = db.caller().attempt(operation, {"TableName": "retries", **body},
                                     invocation and {"amz-sdk-invocation-id": invocation})
        return answer.json().get("Attributes", result_of(answer))

    def add(invocation, returned, by=1):
        return send(invocation, "UpdateItem", Key=item(p="n"), UpdateExpression="ADD n :n", ReturnValues=returned,
                    **values(n=by))

    db.create("retries", p="S")
    for operation, body in [("PutItem", {"Item": item(p="lock"), "ConditionExpression": "attribute_not_exists(p)"}),
                            ("DeleteItem", {"Key": item(p="lock"), "ConditionExpression": "attribute_exists(p)"})]:
        db.equal([send(invocation, operation, **body) for invocation in ("a", "a", "b", None)],
                 ["ok", "ok", FALSE_CONDITION, FALSE_CONDITION], f"the retry of {operation} passes its own condition")
    before = db.total("hedgehog_dynamodb_reexecutions_total")
    db.equal([add("a", "NONE"), add("b", "UPDATED_NEW"), add("b", "UPDATED_NEW"), add("a", "NONE")],
             ["ok", item(n=2), item(n=2), "ok"], "retries without values, or with current ones, count once")
    db.equal(add("b", "UPDATED_NEW", by=10), item(n=12), "the same id with another body is another request")
    db.equal(add("b", "UPDATED_NEW"), item(n=13), "a retry whose new values are outdated is executed again")
    db.equal([add("c", "UPDATED_OLD") for _ in range(2)], [item(n=13), item(n=14)], "so is one for old values")
    db.equal([add(None, "UPDATED_NEW") for _ in range(2)], [item(n=16), item(n=17)], "requests without an id all count")
    db.equal(db.total("hedgehog_dynamodb_reexecutions_total") - before, 2, "a metric counts repeated executions")


PARTS = [updates, replaced_items, retries]
