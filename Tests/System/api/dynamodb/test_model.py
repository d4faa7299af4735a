"""Compares the operations, parameters and enums that a node takes with the model of the pinned botocore.

A node names the first parameter that it does not take. Each request here ends with an unknown one, so none has an
effect, and an error that names it shows that all others were taken.
"""

import re

import pytest
from harness.dynamo import result_of

END = "LastParameter"
ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/probed"
VALUE = {"S": "a"}

# The operations and parameters that are refused.
UNSERVED = {
    # Backups, exports and imports
    "CreateBackup", "DeleteBackup", "DescribeBackup", "DescribeExport", "DescribeImport", "ExportTableToPointInTime",
    "ImportTable", "ListBackups", "ListExports", "ListImports", "RestoreTableFromBackup", "RestoreTableToPointInTime",
    # Global tables
    "CreateGlobalTable", "DescribeGlobalTable", "DescribeGlobalTableSettings", "DescribeTableReplicaAutoScaling",
    "ListGlobalTables", "UpdateGlobalTable", "UpdateGlobalTableSettings", "UpdateTableReplicaAutoScaling",
    # Other services of AWS
    "DeleteResourcePolicy", "DescribeKinesisStreamingDestination", "DisableKinesisStreamingDestination",
    "EnableKinesisStreamingDestination", "ListContributorInsights", "PutResourcePolicy", "UpdateContributorInsights",
    "UpdateKinesisStreamingDestination",
    # Bulk operations and vectors
    "CancelBulkOperation", "DescribeBulkOperation", "ListBulkOperations", "SearchVectors", "StartBulkPutItems",
}
REFUSED = {
    "CreateTable.ResourcePolicy", "CreateTable.VectorIndexes", "UpdateTable.VectorIndexUpdates",
    # Global tables
    "CreateTable.GlobalTableSourceArn", "CreateTable.GlobalTableSettingsReplicationMode", "UpdateTable.ReplicaUpdates",
    "UpdateTable.MultiRegionConsistency", "UpdateTable.GlobalTableWitnessUpdates",
    "UpdateTable.GlobalTableSettingsReplicationMode", "UpdateTable.DisassociationProtectionEnabled",
    # All tags fit into one answer, so no client has a token.
    "ListTagsOfResource.NextToken",
}

# The values of members for which the simplest one is invalid, and the members that a structure needs beside those
# which the model requires.
SAMPLES = {
    "StreamArn": f"{ARN}/stream/2026-01-01T00:00:00.000", "ResourceArn": ARN, "Statement": "SELECT * FROM probed",
    "ShardIterator": f"{ARN}/stream/2026-01-01T00:00:00.000|0|1|1", "ShardIteratorType": "LATEST",
    "ConditionExpression": "attribute_exists(a)", "UpdateExpression": "REMOVE b", "KeyType": "HASH",
    "ComparisonOperator": "EQ", "BillingMode": "PAY_PER_REQUEST", "ProjectionType": "ALL",
}
NEEDED = {
    "CreateTableInput": ["KeySchema", "AttributeDefinitions", "BillingMode"], "QueryInput": ["KeyConditions"],
    "ExpectedAttributeValue": ["Exists"], "AttributeValueUpdate": ["Value"], "ShardFilter": ["Type", "ShardId"],
    "Update": ["UpdateExpression"], "Condition": ["AttributeValueList"], "Projection": ["ProjectionType"],
}
# The structures that have exactly one member, and the one that is usually sent.
ONE_OF = {"WriteRequest": "PutRequest", "TransactWriteItem": "Put", "GlobalSecondaryIndexUpdate": "Delete"}


@pytest.fixture(scope="module")
def models():
    import botocore.session
    session = botocore.session.get_session()
    services = [session.get_service_model(name) for name in ("dynamodb", "dynamodbstreams")]
    return {name: service.operation_model(name) for service in services for name in service.operation_names}


def element(shape):
    """Returns the shape within any lists and maps."""
    while shape.type_name in ("list", "map"):
        shape = shape.member if shape.type_name == "list" else shape.value
    return shape


def sample(shape, name="", inner=None):
    """Returns a simple value of the shape. `inner` takes the place of its element."""
    if shape.type_name == "list":
        return [sample(shape.member, name, inner)]
    if shape.type_name == "map":
        return {"probed": sample(shape.value, name, inner)}
    if inner is not None:
        return inner
    if shape.name == "AttributeValue":
        return VALUE
    if shape.type_name == "structure":
        names = [ONE_OF[shape.name]] if shape.name in ONE_OF else [*shape.required_members, *NEEDED.get(shape.name, [])]
        return {each: sample(shape.members[each], each) for each in names}
    simplest = {"boolean": False, "string": next(iter(shape.metadata.get("enum", [])), "probed")}
    return SAMPLES.get(name, simplest.get(shape.type_name, 1))


def is_taken(message):
    return f"parameter {END};" in message


def is_refused(message):
    """Other errors show that the node knows a member, and has judged its value or its companions."""
    return not is_taken(message) and ("does not support" in message or "enum value set" in message)


def differences(send, shape, path):
    """Yields the paths of all that is refused within a structure. `send` returns the message for a value of it."""
    base = sample(shape)
    message = send(base | {END: 1})
    if not is_taken(message):
        yield f"{path} cannot be probed: {message}"
        return
    for name, member in shape.members.items():
        def send_member(value, name=name, member=member):
            return send(({} if shape.name in ONE_OF else base) | {name: sample(member, name, value), END: 1})

        inner = element(member)
        if is_refused(send_member(None)):
            yield f"{path}.{name}"
        elif inner.type_name == "structure" and inner.name != "AttributeValue":
            yield from differences(send_member, inner, f"{path}.{name}")
        elif "enum" in inner.metadata:
            offered = re.search(r"enum value set: \[(.*?)\]", send_member("UNKNOWN"))
            further = set(offered[1].split(", ") if offered else []) - set(inner.enum)
            yield from (f"{path}.{name}={word}" for word in inner.enum if is_refused(send_member(word)))
            yield from (f"{path}.{name} also takes {word}" for word in further if is_taken(send_member(word)))


def test_operations(cluster, models):
    results = {name: result_of(cluster.caller().attempt(name, {END: 1})) for name in models}
    assert {name for name, result in results.items() if result == "UnknownOperationException"} == UNSERVED


@pytest.mark.clusters("one")
def test_parameters(cluster, models):
    def refused(operation):
        def send(body):
            answer = cluster.caller().attempt(operation, body).json()
            return answer.get("message") or answer["Message"]

        return differences(send, models[operation].input_shape, operation)

    assert {path for operation in sorted(set(models) - UNSERVED) for path in refused(operation)} == REFUSED
