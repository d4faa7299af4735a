"""hedgehogctl stops the TTL of a DynamoDB table, and creates and deletes its global indexes."""

from harness.dynamo import Caller, result_of
from harness.dynamo_values import item, where
from harness.local_database import BEARER, SHOP_TOKEN
from harness.tables import call


def test_update_table_stops_the_ttl_and_changes_nothing_else(cluster, name):
    cluster.create(name, id="S")
    cluster.set_ttl(name, True)
    for options in (["--ttl", "1h"], ["--ttl", "none", "--consistency", "strong"]):
        assert "only stop its TTL" in cluster.command("update-table", name, *options).err
    assert "no longer expire by the attribute due" in cluster.command("update-table", name, "--ttl", "none").out
    assert cluster.call("DescribeTimeToLive", name)["TimeToLiveDescription"]["TimeToLiveStatus"] == "DISABLED"
    assert "nothing was changed" in cluster.command("update-table", name, "--ttl", "none").out


def test_a_global_index_is_created_and_deleted(cluster, name):
    cluster.create(name, id="S")
    cluster.call("PutItem", name, Item=item(id="a", seller="ann", placed=1, total=5, note="x"))
    assert "give the type of seller" in cluster.command("create-index", name, "by-seller", "seller").err
    done = cluster.command("create-index", name, "by-seller", "seller:S", "placed:N", "--projection", "total")
    assert done.out == "index by-seller is active\n", done.err
    cluster.wait_for_indexes(name, "by-seller")
    found = cluster.items("Query", name, IndexName="by-seller", **where("seller = :s", s="ann"))
    assert found == [item(id="a", seller="ann", placed=1, total=5)]
    assert "already exists" in cluster.command("create-index", name, "by-seller", "seller").err
    assert cluster.command("delete-index", name, "by-seller").code == 0
    cluster.wait_for_indexes(name)
    assert "not found" in cluster.command("delete-index", name, "by-seller").err
    call(cluster.first, "POST", "", {"name": f"{name}-native"})
    refused = cluster.command("create-index", f"{name}-native", "by-age", "/age", "--projection", "keys")
    assert "only for DynamoDB" in refused.err


def test_a_token_cannot_end_the_protection_beside_an_allowed_change(fresh_cluster):
    def result(token, **change):
        body = {"TableName": "shop", "GlobalSecondaryIndexUpdates": [{"Delete": {"IndexName": "by-seller"}}]} | change
        return result_of(Caller(secured.first).attempt("UpdateTable", body, {"authorization": f"Bearer {token}"}))

    secured = fresh_cluster(count=1, has_tokens=True)
    secured.create("shop", {"DeletionProtectionEnabled": True}, id="S")
    assert secured.command("create-index", "shop", "by-seller", "seller:S").code == 0
    for change in ({"DeletionProtectionEnabled": False}, {"StreamSpecification": {"StreamEnabled": False}},
                   {"BillingMode": "PAY_PER_REQUEST"}):
        assert result(BEARER, **change) == "AccessDeniedException"
    assert result(SHOP_TOKEN) == "IncompleteSignatureException"
    assert result(BEARER) == "ok"
    assert secured.call("DescribeTable", "shop")["Table"]["DeletionProtectionEnabled"]
