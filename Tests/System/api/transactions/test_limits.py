"""Transactions at the limits of their size, and of the size of the items that they replace."""

import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness.checks import wait_until
from harness.dynamo import result_of
from harness.dynamo_values import INVALID, item, values
from harness.tables import attempt, call, refusal
from harness.transactions import PATH, add, encoded, get, op, transact, update

KEYS = [str(number) for number in range(100)]
DELETES = [op("delete", "heavy", key) for key in KEYS]
REPLACED_BYTES = 60 << 20
SLOWNESS = "operation_timeout", "contended", "quorum_not_reached"
NO_FAILURES = ["--failure-timeout-ms", "120000"]


def puts(letter, size):
    return [{"Put": {"TableName": "large", "Item": item(id=key, fill=letter * size)}} for key in KEYS]


@pytest.fixture(scope="module", params=[1, 3])
def large(request, module_cluster):
    """A cluster whose table `large` has 100 items of 4 MB in all."""
    cluster = module_cluster(count=request.param, has_tokens=request.param > 1, flags=NO_FAILURES)
    cluster.create("large", id="S")
    cluster.caller().call("TransactWriteItems", TransactItems=puts("a", 41_900))
    yield cluster
    cluster.end()


@pytest.mark.quiet
def test_the_largest_transactions_commit_beside_readers_that_see_them_whole(large):
    def read_singly():
        while not stopping.is_set():
            for key in KEYS[::9]:
                large.get("large", id=key)

    def read_together():
        while not stopping.is_set():
            found = large.caller().call("TransactGetItems", TransactItems=[get("large", key) for key in KEYS])
            seen.add(len({each["Item"]["fill"]["S"] for each in found["Responses"]}))

    stopping, seen = threading.Event(), set()
    with ThreadPoolExecutor() as pool:
        readers = [pool.submit(read) for read in (read_singly, read_singly, read_together)]
        try:
            for letter in "bcde":
                body = {"TransactItems": puts(letter, 41_900), "ClientRequestToken": letter}
                assert result_of(large.caller().attempt("TransactWriteItems", body)) == "ok"
        finally:
            stopping.set()
    for reader in readers:
        reader.result()
    assert seen == {1}


def test_puts_beyond_the_largest_size_are_refused_before_they_begin(large):
    before = large.total("hedgehog_transactions_total")
    assert large.result("TransactWriteItems", {"TransactItems": puts("f", 42_000)}) == INVALID
    assert large.total("hedgehog_transactions_total") == before


def test_updates_that_grow_beyond_the_largest_size_are_refused(large):
    growth = [update("large", key, 0, UpdateExpression="SET extra = :by", **values(by="x" * 100)) for key in KEYS]
    assert large.result("TransactWriteItems", {"TransactItems": growth}) == INVALID


def put_100_megabytes(cluster):
    cluster.processes.make_table("heavy")
    for key in KEYS:
        call(cluster.first, "PUT", f"heavy/items/{key}?consistency=strong", {"fill": "x" * 1_000_000})


def test_large_deletes_on_a_single_node_commit_only_up_to_its_limit(fresh_cluster):
    def left():
        return call(node, "GET", "heavy/count").json()["count"]

    def increment_until(stopping):
        while not stopping.wait(0.005):
            attempt(node, "POST", "counter/items/busy/increment", {"pointer": "/n", "initial": 0})

    cluster = fresh_cluster(count=1)
    node = cluster.first
    cluster.processes.make_table("counter")
    put_100_megabytes(cluster)
    before = cluster.total("hedgehog_storage_commit_bytes_total")
    answer = transact(node, DELETES)
    assert (answer.status, answer.json().get("limit")) == (413, REPLACED_BYTES)
    assert cluster.total("hedgehog_storage_commit_bytes_total") - before < 20e6
    assert (left(), cluster.total("hedgehog_intents")) == (100, 0)
    assert transact(node, [*DELETES[1:], op("check", "heavy", KEYS[0], if_none_match="*")]).status == 412
    stopping = threading.Event()
    with ThreadPoolExecutor() as pool:
        pool.submit(increment_until, stopping)
        try:
            assert transact(node, [*DELETES[1:], add("counter", "busy", 1)]).status == 413
        finally:
            stopping.set()
    assert transact(node, DELETES[:62], "Idempotency-Key: most").status == 200
    assert left() == 38


@pytest.mark.quiet
def test_replicated_deletes_have_no_such_limit(fresh_cluster):
    """A slow machine may need more than one request, because the sweep closes an attempt after ten seconds, but no
    request may be refused as overload or as too large."""
    def commits():
        answer = cluster.first.ask("POST", PATH, encoded(DELETES), ["Idempotency-Key: heavy"], timeout_seconds=600)
        if answer.status != 200:
            assert refusal(answer)[1] in SLOWNESS, answer
        return answer.status == 200

    cluster = fresh_cluster(flags=NO_FAILURES)
    put_100_megabytes(cluster)
    wait_until(commits, "100 MB of deletes commit on three nodes", 150)
    reads = [attempt(cluster.next_node, "GET", f"heavy/items/{key}?consistency=strong") for key in KEYS]
    assert Counter(read.status for read in reads) == {404: 100}
