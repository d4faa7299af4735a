"""The orders of bench-dynamodb, and the requests for them in both APIs."""

import json
import random

from harness import dynamo
from harness.http_client import request
from traffic import FILL, ITEMS_PATH, key_of

ORDERS_PER_CUSTOMER = 10
FILL_BYTES = 135
BATCH_ITEMS = 25
# dynamodb.lua replaces this by an id of the same length. A write with a repeated id would be answered as a retry.
INVOCATION = "00000000-0000-4000-8000-############"
SDK_HEADERS = {
    "accept-encoding": "identity", "amz-sdk-invocation-id": INVOCATION, "amz-sdk-request": "attempt=1",
    "user-agent": "Boto3/1.40.0 md/Botocore#1.40.0 ua/2.1 os/linux#6.1.0 md/arch#x86_64 lang/python#3.13.5 "
                  "md/pyimpl#CPython m/Z,b,D,N cfg/retry-mode#legacy Botocore/1.40.0",
}


class TextSet(list):
    """Is a set of strings in the DynamoDB API, and a list in all other stores."""


def compact(value):
    return json.dumps(value, separators=(",", ":")).encode()


def order_key(number):
    customer, placed = divmod(number, ORDERS_PER_CUSTOMER)
    return {"customer": f"c{customer:010d}", "placed": 1_000_000_000 + placed}


def order(number):
    start = number * 7919 % (len(FILL) - FILL_BYTES)
    return {**order_key(number), "fill": FILL[start:start + FILL_BYTES].decode(), "views": 0}


def typed(attributes):
    return {name: typed_value(value) for name, value in attributes.items()}


def typed_value(value):
    if isinstance(value, dict):
        return {"M": typed(value)}
    if isinstance(value, TextSet):
        return {"SS": value}
    if isinstance(value, list):
        return {"L": [typed_value(each) for each in value]}
    return {"S" if isinstance(value, str) else "N": str(value)}


def untyped(attributes):
    return {name: untyped_value(value) for name, value in attributes.items()}


def untyped_value(value):
    (kind, content), = value.items()
    if kind == "L":
        return [untyped_value(each) for each in content]
    return {"M": untyped, "N": json.loads, "S": str, "SS": sorted}[kind](content)


PARAMETERS = {
    "GetItem": lambda number: {"Key": typed(order_key(number)), "ConsistentRead": True},
    "PutItem": lambda number: {"Item": typed(order(number))},
    "UpdateItem": lambda number: {
        "Key": typed(order_key(number)), "UpdateExpression": "SET #v = #v + :one",
        "ExpressionAttributeNames": {"#v": "views"}, "ExpressionAttributeValues": typed({":one": 1})},
    "Query": lambda number: {
        "KeyConditionExpression": "customer = :c", "Limit": ORDERS_PER_CUSTOMER,
        "ExpressionAttributeValues": typed({":c": order_key(number)["customer"]})},
}


# The statement for each plain request, and the number of key attributes that are its parameters.
STATEMENTS = {
    "GetItem as statement": ("SELECT * FROM {} WHERE customer = ? AND placed = ?", 2),
    "Query as statement": ("SELECT * FROM {} WHERE customer = ?", 1),
    "UpdateItem as statement": ("UPDATE {} SET views = views + 1 WHERE customer = ? AND placed = ?", 2),
}


def statement(case, table, number):
    text, count = STATEMENTS[case]
    return "ExecuteStatement", {"Statement": text.format(table), "Limit": ORDERS_PER_CUSTOMER,
                                "Parameters": list(typed(order_key(number)).values())[:count]}


def batch(table, items):
    """Each put changes its item, because it has the id of its request."""
    orders = [typed(order(number) | {"mark": INVOCATION[-12:]}) for number in random.sample(range(items), BATCH_ITEMS)]
    return {"RequestItems": {table: [{"PutRequest": {"Item": each}} for each in orders]}}


def transaction(case, table, number, items):
    """Returns the operation and the parameters for this order and a random other one."""
    pair = number, (number + random.randrange(1, items)) % items
    if case == "TransactGetItems":
        return case, {"TransactItems": [{"Get": {"TableName": table, "Key": typed(order_key(each))}} for each in pair]}
    actions = [{"Update": {"TableName": table, **PARAMETERS["UpdateItem"](each)}} for each in pair]
    token = {"ClientRequestToken": INVOCATION} if case.endswith("token") else {}
    return "TransactWriteItems", {"TransactItems": actions, **token}


def request_for(node, operation, table, number, items):
    if operation == "strong GET":
        return request("GET", f"{ITEMS_PATH}/{key_of(number)}?consistency=strong")
    if operation == "conditional PUT":
        return request("PUT", f"{ITEMS_PATH}/{key_of(number)}", compact(order(number)), ["If-Match: *"])
    if operation.startswith("Transact"):
        operation, parameters = transaction(operation, table, number, items)
    elif operation in STATEMENTS:
        operation, parameters = statement(operation, table, number)
    elif operation == "BatchWriteItem":
        parameters = batch(table, items)
    else:
        parameters = {"TableName": table, **PARAMETERS[operation](number)}
    return sdk_request(node, operation, parameters)


def sdk_request(node, operation, parameters):
    body = json.dumps(parameters).encode()
    return dynamo.encoded(dynamo.signed(dynamo.Caller(node).headers(operation), body, dynamo.DUMMY) | SDK_HEADERS, body)


def scattered(items, count, seed):
    return random.Random(seed).sample(range(items), min(items, count))
