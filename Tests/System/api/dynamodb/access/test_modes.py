"""The DynamoDB API without tokens, with --auth-mode warn and with TLS, and how its refusals are counted."""

import re

import pytest
from api.dynamodb.logs import logged_request
from harness.checks import wait_until
from harness.dynamo import DUMMY, Caller, Credentials, client, definition, result_of
from harness.dynamo_values import arn, item
from harness.reloading import reload

KEY = item(p="a")


@pytest.mark.clusters("one", "three", "five")
@pytest.mark.parametrize("headers, result", [
    ({}, "ok"), ({"authorization": "AWS4-HMAC-SHA256 nonsense"}, "ok"),
    ({"host": "db.example.com"}, "AccessDeniedException"),
    ({"origin": "https://app.example.com"}, "AccessDeniedException")])
def test_without_tokens_only_foreign_hosts_and_origins_are_refused(cluster, name, headers, result):
    cluster.create(name, p="S")
    for caller in cluster.caller(), Caller(cluster.next_node, DUMMY):
        assert result_of(caller.attempt("PutItem", {"TableName": name, "Item": KEY}, headers)) == result


def test_warn_mode_serves_and_counts_requests_without_the_right(fresh_cluster):
    cluster = fresh_cluster(count=1, has_tokens=True, flags=["--auth-mode", "warn"], sampler=None)
    node = cluster.first
    keys = [None, DUMMY, cluster.credentials._replace(secret="wrong"), cluster.add_key("reader", "read"),
            cluster.add_key("shopper", "write", "shop-")]
    assert "settings reloaded" in reload(node)
    cluster.create("tolerant", p="S")
    for count, key in enumerate(keys, 1):
        assert result_of(Caller(node, key).attempt("PutItem", {"TableName": "tolerant", "Item": KEY})) == "ok"
        assert cluster.total("hedgehog_access_tolerated_total") == count
    wait_until(lambda: node.has_logged("served only because of --auth-mode warn"), "the log names its sender", 5)


def test_encrypted_requests_still_need_their_signature(fresh_cluster):
    cluster = fresh_cluster(count=1, has_tokens=True, has_tls=True, sampler=None)
    sdk = client(cluster.first, cluster.credentials, authority=cluster.authority, region_name="eu-north-1")
    created = sdk.create_table(**definition("secure", p="S"))["TableDescription"]
    assert created["TableArn"] == arn("secure", "eu-north-1")
    of_many_records = KEY | item(x="x" * 300000)
    sdk.put_item(TableName="secure", Item=of_many_records)
    assert sdk.get_item(TableName="secure", Key=KEY)["Item"] == of_many_records
    assert result_of(Caller(cluster.first).attempt("ListTables", {})) == "MissingAuthenticationTokenException"


def test_outcomes_count_signatures_tokens_and_sizes_as_refused(fresh_cluster):
    def requests(*outcomes):
        return sum(cluster.total("hedgehog_client_requests_total", outcome=outcome) for outcome in outcomes)

    cluster = fresh_cluster(count=1, has_tokens=True, sampler=None)
    node = cluster.first
    cluster.create("counted", p="S")
    cluster.tokens.write_text(cluster.tokens.read_text() + "short read aws:SHORT:brief-secret\n")
    reload(node)
    served = requests("served", "slow")
    wrong = Caller(node, cluster.credentials._replace(secret="wrong"))
    for _ in range(38):
        wrong.attempt("ListTables", {}, {"user-agent": "till/2 (x)"})
    Caller(node, Credentials("brief-secret", "SHORT")).attempt("ListTables", {}, {"x-request-id": "short"})
    assert "key_id" not in logged_request(node, "short"), "a short secret in the place of the id is not logged"
    cluster.caller().attempt("PutItem", {"TableName": "counted", "Item": KEY | item(x="x" * 410_000)})
    for length, status in (0, 401), (99000000, 413):
        head = f"PUT /api/v1/tables/counted/items/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: {length}\r\n\r\n"
        assert Caller(node).send(head.encode()).status == status
    cluster.caller().attempt("GetItem", {"TableName": "missing", "Key": KEY})
    listing = cluster.command("top", "--by", "refused").out
    assert ", 42 refused" in listing
    assert re.search(r"\(till/2\) .* 38\n", listing)
    assert requests("refused") == 42
    assert requests("served", "slow") == served + 1, "a client's mistake is served, and top does not count"
