"""Lambda handlers that write to the table TARGET with boto3, and know nothing of traces."""

import os
import uuid

import boto3

DYNAMODB = boto3.client("dynamodb")
TARGET = os.environ["TARGET"]


def forward(event, _context):
    """Puts each item again with its `n` raised by 1. With its own table as the target, that is a loop."""
    for record in event["Records"]:
        image = record["dynamodb"]["NewImage"]
        DYNAMODB.put_item(TableName=TARGET, Item=image | {"n": {"N": str(int(image["n"]["N"]) + 1)}})


def forward_o17(event, context):
    """Loops on one item. A client without the trace header, as an application is, writes others around it."""
    for record in event["Records"]:
        if record["dynamodb"]["Keys"]["id"]["S"] != "o17":
            continue
        write_as_application()
        forward({"Records": [record]}, context)
        write_as_application()


def write_as_application():
    """Writes enough keys to reach every shard."""
    header = os.environ.pop("_X_AMZN_TRACE_ID")
    requests = [{"PutRequest": {"Item": {"id": {"S": f"other-{number}"}, "at": {"S": uuid.uuid4().hex}}}}
                for number in range(20)]
    DYNAMODB.batch_write_item(RequestItems={TARGET: requests})
    os.environ["_X_AMZN_TRACE_ID"] = header


def count(event, _context):
    """Keeps the number of the other items' changes in the item `total`."""
    others = [record for record in event["Records"] if record["dynamodb"]["Keys"]["id"]["S"] != "total"]
    if others:
        DYNAMODB.update_item(TableName=TARGET, Key={"id": {"S": "total"}}, UpdateExpression="ADD n :n",
                             ExpressionAttributeValues={":n": {"N": str(len(others))}})
