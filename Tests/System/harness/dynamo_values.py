"""Short forms for the values in requests of the DynamoDB API."""

import base64

from harness.dynamo import key_schema

INVALID, NOT_FOUND = "ValidationException", "ResourceNotFoundException"
FALSE_CONDITION = "ConditionalCheckFailedException"
ALL_TYPES = {
    "s": {"S": 'é🦔"\n\0'}, "n": {"N": "-1." + "3" * 37}, "b": {"B": "AP/+"}, "yes": {"BOOL": True},
    "nil": {"NULL": True}, "ss": {"SS": ["a"]}, "ns": {"NS": ["7"]}, "bs": {"BS": ["/w=="]},
    "l": {"L": [{"S": ""}, {"L": []}]}, "m": {"M": {"S": {"N": "0"}}},
}


def typed(value):
    """Converts a string, an integer or bytes. A dictionary is typed already."""
    if isinstance(value, bytes):
        return {"B": base64.b64encode(value).decode()}
    return value if isinstance(value, dict) else {"S" if isinstance(value, str) else "N": str(value)}


def item(**members):
    return {name: typed(value) for name, value in members.items()}


def values(**members):
    return {"ExpressionAttributeValues": {f":{name}": value for name, value in item(**members).items()}}


def where(condition, **members):
    return {"KeyConditionExpression": condition, **values(**members)}


def index(name, *keys, projection="ALL", **more):
    return {"IndexName": name, "KeySchema": key_schema(*keys), "Projection": {"ProjectionType": projection, **more}}


def puts(items):
    return [{"PutRequest": {"Item": each}} for each in items]


def deletes(keys):
    return [{"DeleteRequest": {"Key": key}} for key in keys]


def arn(table, region="us-east-1"):
    return f"arn:aws:dynamodb:{region}:000000000000:table/{table}"


def same_items(found, wanted):
    """Compares without regard to order. The wanted items differ from each other."""
    return len(found) == len(wanted) and all(each in found for each in wanted)
