"""The table of the DynamoDB API that the fixtures have from feature level 4 on, with each kind of key and option."""

import tarfile
from pathlib import Path

from harness.node import FIXTURES
from harness.checks import require, wait_until
from harness.control import control
from harness.dynamo import Caller, definition, key_schema, result_of, wait_for_api

TABLE = "typed-" + "x" * 249
BACKUP = "backup-format-3-level-4"
TAGS = [{"Key": "team", "Value": "shop"}]
ITEMS = [{"p": {"B": "AP8="}, "s": {"N": number}, "t": {"S": text}, "v": {"NS": ["1"]}}
         for number, text in (("-1.5", "c"), ("9", "b"), ("10", "a"))]


def fill(nodes):
    wait_for_api(nodes)
    call = Caller(nodes[0]).call
    index = {"KeySchema": key_schema("p", "t"), "Projection": {"ProjectionType": "INCLUDE", "NonKeyAttributes": ["v"]}}
    call("CreateTable", **definition(TABLE, p="B", s="N", t="S"), Tags=TAGS, DeletionProtectionEnabled=True,
         GlobalSecondaryIndexes=[{"IndexName": "global", **index}],
         LocalSecondaryIndexes=[{"IndexName": "local", **index}])
    call("UpdateTimeToLive", TableName=TABLE, TimeToLiveSpecification={"AttributeName": "due", "Enabled": True})
    for item in ITEMS:
        call("PutItem", TableName=TABLE, Item=item)


def restore(node, folder):
    with tarfile.open(FIXTURES / f"{BACKUP}.tar.gz") as archive:
        archive.extractall(folder)
    done = control(node, "restore", Path(folder, BACKUP))
    require(done.code == 0, f"{BACKUP} is restored: {done}")


def check(node):
    wait_for_api([node])
    caller, table = Caller(node), {"TableName": TABLE}
    query = {**table, "KeyConditionExpression": "p = :p", "ExpressionAttributeValues": {":p": ITEMS[0]["p"]}}
    wait_until(lambda: all(caller.attempt("Query", {**query, "IndexName": name}).json().get("Items") == ITEMS[::-1]
                           for name in ("global", "local")), "both indexes have the typed items")
    require(caller.call("Query", **query)["Items"] == ITEMS
            and caller.call("GetItem", **table, Key={name: ITEMS[0][name] for name in "ps"})["Item"] == ITEMS[0]
            and caller.call("ListTagsOfResource", ResourceArn=TABLE)["Tags"] == TAGS
            and caller.call("DescribeTimeToLive", **table)["TimeToLiveDescription"]["AttributeName"] == "due"
            and result_of(caller.attempt("DeleteTable", table)) == "ValidationException",
            f"{node.node_id} has the typed items under their keys, the tags, the TTL attribute and the protection")
