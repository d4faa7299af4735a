"""Runs boto3, the AWS CLI, PynamoDB and the AWS SDK for Go against three nodes, with only an endpoint and credentials.

The first cluster ignores signatures, and the second requires them.
"""

import json
import os
import shlex
import subprocess
import sys
from decimal import Decimal
from pathlib import Path

from boto3.dynamodb.conditions import Attr, Key
from botocore import UNSIGNED
from botocore.exceptions import ClientError

from dynamodb_models import pynamodb_models
from harness.checks import require
from harness.dynamo import client, definition, environment
from harness.dynamo_cluster import FALSE_CONDITION, NOT_FOUND, DynamoCluster, index, item, puts, same_items, where
from harness.node import ROOT
from harness.programs import program_folder

ATTEMPTS = 5
GO_CACHE = os.path.join(ROOT, ".build/go-cache")


def error_of(method, **parameters):
    """Returns the name of the exception class that boto3 chooses, and the response."""
    try:
        return None, method(**parameters)
    except ClientError as error:
        return type(error).__name__, error.response


def boto3_client(db):
    def paginated(operation, size, **parameters):
        return other.get_paginator(operation).paginate(
            **parameters, PaginationConfig={"PageSize": size}).build_full_result()

    sdk, other = (client(db.next_node, db.credentials, ATTEMPTS) for _ in range(2))
    names, once = ["events", "logins", "visits"], {"MaxAttempts": 1}
    for name in names:
        sdk.create_table(**definition(name, p="S", r="N"))
        other.get_waiter("table_exists").wait(TableName=name, WaiterConfig=once)
    db.equal(paginated("list_tables", 2)["TableNames"], names, "the paginator lists the tables")
    items = [item(p="a", r=number) for number in range(20)]
    db.write("events", puts(items))
    db.equal(paginated("query", 7, TableName="events", **where("p = :p", p="a"))["Items"], items, "it queries")
    db.equal(paginated("scan", 7, TableName="events", Select="COUNT")["Count"], 20, "it counts")
    found = sdk.batch_get_item(RequestItems={name: {"Keys": items[:3]} for name in names})["Responses"]
    db.expect(same_items(found["events"], items[:3]) and found["logins"] == [], "a batch reads several tables")
    error, response = error_of(sdk.put_item, TableName="events", Item=items[0], ConditionExpression="p = r",
                               ReturnValuesOnConditionCheckFailure="ALL_OLD")
    db.equal((error, response.get("Item")), (FALSE_CONDITION, items[0]), "a false condition raises with the item")
    _, response = error_of(sdk.create_backup, TableName="events", BackupName="events")
    db.equal((response.get("Error", {}).get("Code"), response["ResponseMetadata"]["RetryAttempts"]),
             ("UnknownOperationException", 0), "an operation that is not served fails without retries")
    _, response = error_of(client(db.next_node, signature_version=UNSIGNED).list_tables)
    db.equal(response.get("Error", {}).get("Code"), db.credentials and "MissingAuthenticationTokenException",
             "an unsigned request is served only without a token file")
    sdk.delete_table(TableName="events")
    other.get_waiter("table_not_exists").wait(TableName="events", WaiterConfig=once)
    db.equal(error_of(other.scan, TableName="events")[0], NOT_FOUND, "a deleted table raises its exception")


def boto3_resource(db):
    table = client(db.next_node, db.credentials, ATTEMPTS, kind="resource").create_table(
        **definition("orders", p="S", r="N", state="S"), GlobalSecondaryIndexes=[index("by-state", "state", "r")])
    table.wait_until_exists()
    key = {"p": "bob", "r": 1}
    order = key | {"price": Decimal("0.1"), "photo": b"\0\xff", "paid": False, "note": None, "tags": {"é", "🦔"},
                   "sizes": {1, Decimal("2.5")}, "codes": {b"a", b"\xfe"}, "lines": [1, ""], "to": {"city": "Rome"}}
    table.put_item(Item=order, ConditionExpression=Attr("p").not_exists())
    db.equal(table.get_item(Key=key)["Item"], order, "an item keeps all ten types")
    changed = table.update_item(
        Key=key, UpdateExpression="SET price = price + :more DELETE tags :tags", ReturnValues="UPDATED_NEW",
        ConditionExpression=Attr("to.city").begins_with("Ro") & Attr("lines").size().eq(2),
        ExpressionAttributeValues={":more": Decimal("0.2"), ":tags": {"é"}})
    db.equal(changed["Attributes"], {"price": Decimal("0.3"), "tags": {"🦔"}}, "an update returns exact values")
    with table.batch_writer() as writer:
        for number in range(60):
            writer.put_item({"p": "ann", "r": number, "state": "sent" if number % 2 else "open", "n": number})
        writer.delete_item({"p": "ann", "r": 12})
    db.equal(table.scan(FilterExpression=Attr("p").eq("ann"))["Count"], 59, "batch_writer puts and deletes")
    found = table.query(IndexName="by-state", KeyConditionExpression=Key("state").eq("open") & Key("r").between(9, 18),
                        FilterExpression=~Attr("n").is_in([16]), ScanIndexForward=False)
    db.equal([each["r"] for each in found["Items"]], [18, 14, 10], "built conditions query an index")


def execute(db, *command):
    return subprocess.run(command, env=environment(db.next_node, db.credentials), capture_output=True, text=True,
                          timeout=300)


def aws_cli(db):
    def aws(words, is_refused=False):
        done = execute(db, sys.executable, "-m", "awscli", "dynamodb", *shlex.split(words), "--table-name", "songs",
                       "--endpoint-url", db.next_node.url)
        require(bool(done.returncode) == is_refused, f"aws dynamodb {words[:40]}: {done.stderr.strip()}")
        return done.stderr if is_refused else done.stdout

    aws("create-table --attribute-definitions AttributeName=p,AttributeType=S --billing-mode PAY_PER_REQUEST "
        "--key-schema AttributeName=p,KeyType=HASH")
    aws("wait table-exists")
    songs = [item(p=f"é{number}", plays=number) for number in range(5)]
    put = f"put-item --item '{json.dumps(songs[0])}' --condition-expression attribute_not_exists(p)"
    aws(put)
    db.expect(FALSE_CONDITION in aws(put, is_refused=True), "the CLI names the exception")
    db.write("songs", puts(songs[1:]))
    path = db.folder / "songs.json"
    path.write_text(aws("scan --page-size 2"))
    db.expect(same_items(json.loads(path.read_text())["Items"], songs), "the CLI joins the pages of a scan")
    db.create("copied", p="S")
    done = db.command("import", "copied", path)
    db.expect(done.code == 0 and same_items(db.items("Scan", "copied"), songs), f"its output is imported: {done}")


def build_go_client():
    source = Path(__file__).with_name("dynamodb_client.go")
    subprocess.run(["go", "build", "-o", program_folder() / "go-client", source], check=True,
                   env={**os.environ, "GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "GOCACHE": GO_CACHE})


def go_sdk(db):
    done = execute(db, program_folder() / "go-client")
    db.equal((done.stderr, done.stdout.splitlines()),
             ("", ["false condition: true", "sum: 42", "page: 2", "page: 2", "page: 1", "missing table: true"]),
             "the SDK for Go creates, waits, writes, pages, verifies checksums and recognises errors")


def run(test):
    build_go_client()
    for name in "open", "signed":
        db = DynamoCluster(test, name, has_tokens=name == "signed").start()
        db.check(boto3_client, boto3_resource, aws_cli, pynamodb_models, go_sdk)
        db.end()
