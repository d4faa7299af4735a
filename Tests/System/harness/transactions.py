"""Transactions in both APIs."""

import contextlib
import json
import time

from harness.checks import CheckFailed, wait_until
from harness.dynamo_values import item, values
from harness.node_queries import metric

PATH = "/api/v1/transactions"
CANCELLED = "TransactionCanceledException"


def op(name, table, key, **members):
    return {"op": name, "table": table, "key": key, **members}


def add(table, key, by):
    return op("increment", table, key, pointer="/n", by=by, initial=0)


def encoded(operations):
    return json.dumps({"operations": operations}).encode()


def transact(node, operations, *fields):
    with contextlib.closing(node.connect(60)) as connection:
        return connection.ask("POST", PATH, encoded(operations), fields)


def numbers(node, table, *keys):
    answer = transact(node, [op("get", table, key) for key in keys])
    return [result.get("item", {}).get("n") for result in answer.json()["results"]] if answer.status == 200 else None


def update(table, key, by, **more):
    return {"Update": {"TableName": table, "Key": item(id=key), "UpdateExpression": "ADD n :by", **values(by=by),
                       **more}}


def get(table, key, **more):
    return {"Get": {"TableName": table, "Key": item(id=key), **more}}


def freeze_in_transfer(coordinator, witnesses, table, rows):
    """Freezes the coordinator later and later in transfers from a to b, until each witness has `rows` unfinished rows
    of one. Returns the number of that transfer, whose idempotency key and request id are TABLE-NUMBER."""
    def hold(count):
        return all(metric(witness, "hedgehog_intents") == count for witness in witnesses)

    for number in range(1, 600):
        wait_until(lambda: hold(0), "no intent is left")
        fields = [f"{name}: {table}-{number}" for name in ("Idempotency-Key", "X-Request-ID")]
        with contextlib.closing(coordinator.connect()) as connection:
            transfer = encoded([add(table, "a", -1), add(table, "b", 1)])
            connection.send(coordinator.request("POST", PATH, transfer, fields))
            time.sleep(0.0001 * 1.1 ** (number % 70))
            coordinator.pause()
            time.sleep(0.05)
            if hold(rows):
                time.sleep(0.3)
                if hold(rows):
                    return number
            coordinator.resume()
            if (answer := connection.receive()).status != 200:
                raise CheckFailed(f"transfer {number} is answered with {answer.body}")
    raise CheckFailed("no transfer has left its intents")
