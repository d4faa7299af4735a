"""Lambda handlers that write to the table TARGET with boto3, and know nothing of traces."""

import os

import boto3

DYNAMODB = boto3.client("dynamodb")
TARGET = os.environ["TARGET"]


def forward(event, _context):
    """Puts each item again with its `n` raised by 1. With its own table as the target, that is a loop."""
    for record in event["Records"]:
        image = record["dynamodb"]["NewImage"]
        DYNAMODB.put_item(TableName=TARGET, Item=image | {"n": {"N": str(int(image["n"]["N"]) + 1)}})


def count(event, _context):
    """Keeps the number of the other items' changes in the item `total`."""
    others = [record for record in event["Records"] if record["dynamodb"]["Keys"]["id"]["S"] != "total"]
    if others:
        DYNAMODB.update_item(TableName=TARGET, Key={"id": {"S": "total"}}, UpdateExpression="ADD n :n",
                             ExpressionAttributeValues={":n": {"N": str(len(others))}})
