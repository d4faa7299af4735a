"""boto3, the AWS CLI and the AWS SDK for Go work with only an endpoint and credentials."""

import json
import os
import shlex
import subprocess
import sys
from decimal import Decimal
from pathlib import Path

import pytest
from harness.dynamo import client, definition, environment
from harness.dynamo_values import FALSE_CONDITION, NOT_FOUND, index, item, puts, same_items, where
from harness.node import ROOT
from harness.programs import program_folder

pytestmark = pytest.mark.usefixtures("trusted_authority")

ATTEMPTS = 5
GO_CACHE = os.path.join(ROOT, ".build/go-cache")


@pytest.fixture
def sdk(cluster, trusted_authority):
    return client(cluster.next_node, cluster.credentials, ATTEMPTS)


def test_boto3_client_waits_pages_and_reads_batches(cluster, sdk, name):
    def paginated(operation, size, **parameters):
        pages = other.get_paginator(operation).paginate(**parameters, PaginationConfig={"PageSize": size})
        return pages.build_full_result()

    other, once = client(cluster.next_node, cluster.credentials, ATTEMPTS), {"MaxAttempts": 1}
    events, logins, _ = tables = [f"{name}-{kind}" for kind in ("events", "logins", "visits")]
    for table in tables:
        sdk.create_table(**definition(table, p="S", r="N"))
        other.get_waiter("table_exists").wait(TableName=table, WaiterConfig=once)
    assert [table for table in paginated("list_tables", 2)["TableNames"] if table.startswith(name)] == tables
    items = [item(p="a", r=number) for number in range(20)]
    cluster.write(events, puts(items))
    assert paginated("query", 7, TableName=events, **where("p = :p", p="a"))["Items"] == items
    assert paginated("scan", 7, TableName=events, Select="COUNT")["Count"] == 20
    found = sdk.batch_get_item(RequestItems={table: {"Keys": items[:3]} for table in tables})["Responses"]
    assert same_items(found[events], items[:3])
    assert found[logins] == []
    sdk.delete_table(TableName=events)
    other.get_waiter("table_not_exists").wait(TableName=events, WaiterConfig=once)
    with pytest.raises(getattr(other.exceptions, NOT_FOUND)):
        other.scan(TableName=events)


def test_boto3_client_raises_the_exceptions_of_dynamodb(cluster, sdk, name):
    cluster.create(name, p="S", r="N")
    stored = item(p="a", r=0)
    sdk.put_item(TableName=name, Item=stored)
    with pytest.raises(getattr(sdk.exceptions, FALSE_CONDITION)) as error:
        sdk.put_item(TableName=name, Item=stored, ConditionExpression="p = r",
                     ReturnValuesOnConditionCheckFailure="ALL_OLD")
    assert error.value.response["Item"] == stored
    with pytest.raises(sdk.exceptions.ClientError) as error:
        sdk.create_backup(TableName=name, BackupName=name)
    assert error.value.response["Error"]["Code"] == "UnknownOperationException"
    assert error.value.response["ResponseMetadata"]["RetryAttempts"] == 0


def test_boto3_client_needs_a_signature_only_with_a_token_file(cluster):
    from botocore import UNSIGNED
    unsigned = client(cluster.next_node, signature_version=UNSIGNED)
    if cluster.credentials:
        with pytest.raises(unsigned.exceptions.ClientError, match="MissingAuthenticationTokenException"):
            unsigned.list_tables()
    else:
        assert "TableNames" in unsigned.list_tables()


def test_boto3_resource_keeps_all_types_and_builds_conditions(cluster, name):
    from boto3.dynamodb.conditions import Attr, Key
    table = client(cluster.next_node, cluster.credentials, ATTEMPTS, kind="resource").create_table(
        **definition(name, p="S", r="N", state="S"), GlobalSecondaryIndexes=[index("by-state", "state", "r")])
    table.wait_until_exists()
    key = {"p": "bob", "r": 1}
    order = key | {"price": Decimal("0.1"), "photo": b"\0\xff", "paid": False, "note": None, "tags": {"é", "🦔"},
                   "sizes": {1, Decimal("2.5")}, "codes": {b"a", b"\xfe"}, "lines": [1, ""], "to": {"city": "Rome"}}
    table.put_item(Item=order, ConditionExpression=Attr("p").not_exists())
    assert table.get_item(Key=key)["Item"] == order
    changed = table.update_item(
        Key=key, UpdateExpression="SET price = price + :more DELETE tags :tags", ReturnValues="UPDATED_NEW",
        ConditionExpression=Attr("to.city").begins_with("Ro") & Attr("lines").size().eq(2),
        ExpressionAttributeValues={":more": Decimal("0.2"), ":tags": {"é"}})
    assert changed["Attributes"] == {"price": Decimal("0.3"), "tags": {"🦔"}}
    with table.batch_writer() as writer:
        for number in range(60):
            writer.put_item({"p": "ann", "r": number, "state": "sent" if number % 2 else "open", "n": number})
        writer.delete_item({"p": "ann", "r": 12})
    assert table.scan(FilterExpression=Attr("p").eq("ann"))["Count"] == 59
    found = table.query(IndexName="by-state", KeyConditionExpression=Key("state").eq("open") & Key("r").between(9, 18),
                        FilterExpression=~Attr("n").is_in([16]), ScanIndexForward=False)
    assert [each["r"] for each in found["Items"]] == [18, 14, 10]


def execute(cluster, *command):
    return subprocess.run(command, env=environment(cluster.next_node, cluster.credentials), capture_output=True,
                          text=True, timeout=300)


@pytest.mark.clusters("five", "used")
def test_aws_cli_names_exceptions_and_its_scan_is_imported(cluster, ctl, name, tmp_path):
    def aws(words, is_refused=False):
        done = execute(cluster, sys.executable, "-m", "awscli", "dynamodb", *shlex.split(words), "--table-name", name,
                       "--endpoint-url", cluster.next_node.url)
        assert bool(done.returncode) == is_refused, done.stderr
        return done.stderr if is_refused else done.stdout

    aws("create-table --attribute-definitions AttributeName=p,AttributeType=S --billing-mode PAY_PER_REQUEST "
        "--key-schema AttributeName=p,KeyType=HASH")
    aws("wait table-exists")
    songs = [item(p=f"é{number}", plays=number) for number in range(5)]
    put = f"put-item --item '{json.dumps(songs[0])}' --condition-expression attribute_not_exists(p)"
    aws(put)
    assert FALSE_CONDITION in aws(put, is_refused=True)
    cluster.write(name, puts(songs[1:]))
    path = tmp_path / "songs.json"
    path.write_text(aws("scan --page-size 2"))
    assert same_items(json.loads(path.read_text())["Items"], songs)
    cluster.create(f"{name}-copy", p="S")
    assert ctl("import", f"{name}-copy", path).code == 0
    assert same_items(cluster.items("Scan", f"{name}-copy"), songs)


@pytest.mark.clusters("five", "used")
def test_go_sdk_waits_pages_verifies_checksums_and_recognises_errors(cluster, name):
    program = program_folder() / "go-client"
    subprocess.run(["go", "build", "-o", program, Path(__file__).with_name("client.go")], check=True,
                   env={**os.environ, "GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "GOCACHE": GO_CACHE})
    done = execute(cluster, program, name)
    assert done.stderr == ""
    assert done.stdout.splitlines() == [
        "false condition: true", "sum: 42", "page: 2", "page: 2", "page: 1", "missing table: true"]
