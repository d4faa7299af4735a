"""The reads that controllers send for each table, of features that a cluster does not have."""

import pytest
from harness.dynamo import client
from harness.dynamo_values import INVALID, NOT_FOUND, arn, index

NO_POLICY = "PolicyNotFoundException"
STREAM = {"StreamSpecification": {"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"}}


@pytest.fixture
def sdk(cluster):
    return client(cluster.first, cluster.credentials, authority=cluster.authority and str(cluster.authority))


def test_contributor_insights_are_disabled(cluster, name, sdk):
    def described(**body):
        answer = sdk.describe_contributor_insights(**body)
        del answer["ResponseMetadata"]
        return answer

    indexes = {"GlobalSecondaryIndexes": [index("global", "a")], "LocalSecondaryIndexes": [index("local", "p", "a")]}
    cluster.create(name, indexes, p="S", r="S", a="S")
    disabled = {"TableName": name, "ContributorInsightsStatus": "DISABLED"}
    assert described(TableName=name) == disabled
    assert described(TableName=arn(name)) == disabled
    assert described(TableName=name, IndexName="global") == disabled | {"IndexName": "global"}
    for body in ({"TableName": f"{name}-missing"}, {"IndexName": "missing"}, {"IndexName": "local"}):
        assert cluster.result("DescribeContributorInsights", {"TableName": name} | body) == NOT_FOUND
    assert cluster.result("DescribeContributorInsights", {"TableName": name, "IndexName": "a"}) == INVALID


def test_tables_and_streams_have_no_policy(cluster, name, sdk):
    table = cluster.create(name, STREAM, p="S")
    for resource in (table["TableArn"], table["LatestStreamArn"]):
        with pytest.raises(sdk.exceptions.PolicyNotFoundException, match=name):
            sdk.get_resource_policy(ResourceArn=resource)
    for resource in (arn(f"{name}-missing"), f"{arn(name)}/stream/2020-01-01T00:00:00.000"):
        assert cluster.result("GetResourcePolicy", {"ResourceArn": resource}) == NOT_FOUND
    for resource in (f"{arn(name)}/index/global", "arn:aws:s3:::bucket", None):
        assert cluster.result("GetResourcePolicy", {"ResourceArn": resource}) == INVALID


def test_reads_of_a_controller_are_counted_and_not_invalid(fresh_cluster):
    cluster = fresh_cluster(count=1)
    cluster.create("orders", p="S")
    cluster.call("DescribeContributorInsights", "orders")
    assert cluster.result("GetResourcePolicy", {"ResourceArn": arn("orders")}) == NO_POLICY
    assert cluster.total("hedgehog_dynamodb_requests_total", operation="DescribeContributorInsights", result="ok") == 1
    assert cluster.total("hedgehog_dynamodb_requests_total", operation="GetResourcePolicy", result=NO_POLICY) == 1
    assert cluster.total("hedgehog_client_wasted_requests_total") == 0
