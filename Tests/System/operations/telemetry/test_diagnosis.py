"""`hedgehogctl doctor` and `top` on a used cluster, beside wrk at full speed."""

import json

import pytest
from harness.dynamo_values import item
from harness.findings import is_fault, poll_until, without_machine_speed
from harness.local_database import SHOP_TOKEN
from harness.node_queries import ask_json, metric
from harness.tables import call
from operations.telemetry.used_cluster import connections_to, start_used


@pytest.fixture(scope="module")
def loaded(module_cluster):
    """On a shared cluster, the failures and busy keys of other tests would be in the answers."""
    cluster = start_used(module_cluster)
    with cluster.beside_wrk():
        yield cluster


def top(cluster, *options):
    return json.loads(cluster.command("top", "--json", *options).out)


def send_share(cluster, text, percent):
    """Sends the request over enough connections to keep up with wrk, until it has this share of the last minute."""
    sent = 0
    with connections_to(cluster.first, 50) as connections:
        while sent < metric(cluster.first, "hedgehog_top_requests") * percent / 100:
            for connection in connections:
                connection.send(text * 20)
            assert {connection.receive().status for connection in connections * 20} == {200}
            sent += 1000


def test_doctor_finds_no_fault_under_load(loaded):
    def faults():
        done = loaded.command("doctor", "--json")
        answer = json.loads(done.out)
        assert (done.code == 0) == (answer["verdict"] == "healthy")
        return list(filter(is_fault, without_machine_speed(answer["findings"], None)))

    poll_until(lambda: not faults(), "the restarts and the replacement are forgotten")
    loaded.wait_for_load(10_000)
    assert faults() == []


def test_top_names_a_native_key_and_its_client(loaded):
    call(loaded.first, "PUT", "shop/items/caf%C3%A9", {})
    read = loaded.first.request("GET", "/api/v1/tables/shop/items/caf%C3%A9", None, ["User-Agent: till/2 (x)"])
    send_share(loaded, read, 5)
    rows = ask_json(loaded.nodes[1], "/api/v1/cluster/top?limit=3")["keys"]
    assert ("shop", "café", "all at 127.0.0.1 (till/2)") in [(row["table"], row["key"], row["client"]) for row in rows]
    assert metric(loaded.first, "hedgehog_top_key_requests") > 0.01 * metric(loaded.first, "hedgehog_top_requests")

    with loaded.acting_as(SHOP_TOKEN):
        limited = ask_json(loaded.nodes[1], "/api/v1/cluster/top?limit=100")
        assert loaded.first.ask("GET", "/api/v1/cluster/health").status == 403
        assert loaded.first.ask("GET", "/api/v1/debug/evidence").status == 403
    assert {row["table"] for row in limited["keys"] + limited["tables"]} == {"shop"}


def test_top_names_a_dynamodb_key_and_its_client(loaded):
    loaded.create("works", by="S", title="S")
    read = {"TableName": "works", "Key": item(by="Ada", title="Engine")}
    send_share(loaded, loaded.caller(loaded.first).request("GetItem", read), 5)
    report = top(loaded, "--limit", "3")
    assert ("Ada/Engine", "application") in [(row["key"], row["client"].split()[0]) for row in report["keys"]]
    assert (report["partition_keys"][0]["table"], report["partition_keys"][0]["key"]) == ("works", "Ada")


def test_top_finds_one_large_request_by_bytes(loaded):
    call(loaded.nodes[1], "POST", "", {"name": "files"})
    call(loaded.nodes[1], "PUT", "files/items/large", {"text": "x" * 900_000})
    (row,) = top(loaded, "--by", "bytes", "--table", "files")["keys"]
    assert (row["key"], row["requests"]) == ("large", 1)
    assert row["bytes"] > 900_000


@pytest.mark.parametrize("query", ["by=time", "limit=101", "table=a%20b"])
def test_top_refuses_bad_parameters(cluster, query):
    assert cluster.first.ask("GET", f"/api/v1/cluster/top?{query}").status == 400
