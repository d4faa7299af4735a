"""Identity and order of keys, pages, segments, and many queries at once."""

import contextlib
from collections import Counter
from decimal import Decimal

from faults.slow_parts import frozen
from harness.dynamo import result_of
from harness.dynamo_values import deletes, item, puts, same_items, values, where

ASCENDING = ["-9.9E125", "-10", "-9", "-1E-130", "0", "1E-130", "9", "10", "1" * 38, "1" * 37 + "2", "9.9E125"]


def test_identity_of_keys_and_names_is_that_of_their_bytes(cluster, name):
    cluster.create(name, p="S", r="S")
    items = [item(p="a", r="bc"), item(p="ab", r="c"), item(p="\xe9", r="a"),
             item(p="e\u0301", r="a", **{"\xe9": 1, "e\u0301": 2})]
    cluster.write(name, puts(items))
    for each in items:
        assert cluster.items("Query", name, **where("p = :p", p=each["p"])) == [each]


def test_identity_of_keys_that_are_numbers_is_that_of_their_values(cluster, name):
    cluster.create(name, p="N", r="N")
    for spelling in "1", "1.0", "10E-1":
        cluster.write(name, puts(item(p={"N": spelling}, r={"N": text}) for text in ASCENDING))
    found = [(each["p"]["N"], Decimal(each["r"]["N"])) for each in cluster.items("Scan", name, Limit=2)]
    assert found == [("1", Decimal(text)) for text in ASCENDING]


def test_binary_prefixes_are_complete_in_both_directions(cluster, name):
    cluster.create(name, p="B", r="B")
    keys = [b"\0", b"a", b"a\0", b"a\xff", b"a\xff\xff\1", b"b", b"\xfe", b"\xff", b"\xff\xff"]
    cluster.write(name, puts(item(p=partition, r=key) for key in keys for partition in (b"\xfe", b"\xff")))
    for prefix in b"a", b"a\xff", b"\xff":
        query = where("p = :p AND begins_with(r, :r)", p=b"\xff", r=prefix)
        for step in 1, -1:
            found = cluster.items("Query", name, Limit=2, ScanIndexForward=step == 1, **query)
            assert found == [item(p=b"\xff", r=key) for key in keys[::step] if key.startswith(prefix)]


def test_limit_behind_deletes_counts_live_items_before_the_filter(cluster, name):
    cluster.create(name, p="S", r="N")
    jobs = [item(p="jobs", r=number) for number in range(603)]
    cluster.write(name, puts(jobs))
    cluster.write(name, deletes(jobs[:300] + jobs[303:]))
    query = where("p = :p", p="jobs")
    for operation, body, job in [("Query", query, 300), ("Query", query | {"ScanIndexForward": False}, 302),
                                 ("Scan", {}, 300)]:
        assert cluster.call(operation, name, Limit=1, **body) == {
            "Items": [jobs[job]], "Count": 1, "ScannedCount": 1, "LastEvaluatedKey": jobs[job]}
    assert cluster.call("Query", name, Limit=2, FilterExpression="attribute_exists(x)", **query) == {
        "Items": [], "Count": 0, "ScannedCount": 2, "LastEvaluatedKey": jobs[301]}


def test_page_size_is_1_mb_before_the_filter(cluster, name):
    cluster.create(name, p="S", r="N")
    cluster.write(name, puts(item(p="a", r=number, x="x" * 100000) for number in range(15)))
    for operation, body in ("Query", where("p = :p", p="a")), ("Scan", values(p="a")):
        pages = cluster.pages(operation, name, FilterExpression="x = :p", **body)
        assert [page["ScannedCount"] for page in pages] in ([10, 5], [11, 4]), operation


def test_segments_have_each_item_once(cluster, name):
    cluster.create(name, p="N", r="N")
    items = [item(p=max(number, 60), r=number) for number in range(200)]
    cluster.write(name, puts(items))
    for total in 1, 2, 7:
        parts = [cluster.items("Scan", name, Segment=number, TotalSegments=total, Limit=17) for number in range(total)]
        assert [] not in parts
        assert same_items(sum(parts, []), items)
    assert cluster.items("Scan", name, Segment=999999, TotalSegments=1000000) == []


def test_one_node_serves_200_concurrent_queries(cluster, name):
    cluster.create(name, p="N", r="N")
    cluster.write(name, puts(item(p=number % 5, r=number) for number in range(50)))
    caller = cluster.caller()
    requests = [caller.request("Query", {"TableName": name, **where("p = :p", p=n % 5)}) for n in range(200)]
    with contextlib.ExitStack() as stack:
        stack.callback(cluster.settle)
        connections = [stack.enter_context(contextlib.closing(caller.node.connect())) for _ in requests]
        with frozen(caller.node):  # so that the node finds all requests at once
            for connection, request in zip(connections, requests, strict=True):
                connection.send(request)
        answers = [connection.receive() for connection in connections]
    assert Counter((result_of(answer), answer.json().get("Count")) for answer in answers) == {("ok", 10): 200}
