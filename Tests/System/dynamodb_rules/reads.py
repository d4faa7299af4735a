"""Identity and order of keys, pages, segments, and many queries at once."""

import contextlib
from collections import Counter
from decimal import Decimal

from harness.dynamo import result_of
from harness.dynamo_cluster import deletes, item, puts, same_items, values, where

ASCENDING = ["-9.9E125", "-10", "-9", "-1E-130", "0", "1E-130", "9", "10", "1" * 38, "1" * 37 + "2", "9.9E125"]


def identity_of_keys(db):
    db.create("texts", p="S", r="S")
    items = [item(p="a", r="bc"), item(p="ab", r="c"), item(p="\xe9", r="a"),
             item(p="e\u0301", r="a", **{"\xe9": 1, "e\u0301": 2})]
    db.write("texts", puts(items))
    db.equal([db.items("Query", "texts", **where("p = :p", p=each["p"])) for each in items], [[each] for each in items],
             "keys and names are equal only if their bytes are")
    db.create("numbers", p="N", r="N")
    for spelling in "1", "1.0", "10E-1":
        db.write("numbers", puts(item(p={"N": spelling}, r={"N": text}) for text in ASCENDING))
    db.equal([(each["p"]["N"], Decimal(each["r"]["N"])) for each in db.items("Scan", "numbers", Limit=2)],
             [("1", Decimal(text)) for text in ASCENDING], "numbers are normalised, and sorted by value")


def binary_prefixes(db):
    db.create("binaries", p="B", r="B")
    keys = [b"\0", b"a", b"a\0", b"a\xff", b"a\xff\xff\1", b"b", b"\xfe", b"\xff", b"\xff\xff"]
    db.write("binaries", puts(item(p=partition, r=key) for key in keys for partition in (b"\xfe", b"\xff")))
    for prefix in b"a", b"a\xff", b"\xff":
        for step in 1, -1:
            db.equal(db.items("Query", "binaries", Limit=2, ScanIndexForward=step == 1,
                              **where("p = :p AND begins_with(r, :r)", p=b"\xff", r=prefix)),
                     [item(p=b"\xff", r=key) for key in keys[::step] if key.startswith(prefix)],
                     f"begins_with {prefix} is complete in direction {step}")


def limit_behind_deletes(db):
    db.create("queue", p="S", r="N")
    jobs = [item(p="jobs", r=number) for number in range(603)]
    db.write("queue", puts(jobs))
    db.write("queue", deletes(jobs[:300] + jobs[303:]))
    query = where("p = :p", p="jobs")
    for operation, body, job in ("Query", query, 300), ("Query", query | {"ScanIndexForward": False}, 302), (
            "Scan", {}, 300):
        db.equal(db.call(operation, "queue", Limit=1, **body),
                 {"Items": [jobs[job]], "Count": 1, "ScannedCount": 1, "LastEvaluatedKey": jobs[job]},
                 f"{operation} with Limit 1 finds the item behind 300 deleted ones")
    db.equal(db.call("Query", "queue", Limit=2, FilterExpression="attribute_exists(x)", **query),
             {"Items": [], "Count": 0, "ScannedCount": 2, "LastEvaluatedKey": jobs[301]}, "Limit precedes the filter")


def page_size(db):
    db.create("pages", p="S", r="N")
    db.write("pages", puts(item(p="a", r=number, x="x" * 100000) for number in range(15)))
    for operation, body in ("Query", where("p = :p", p="a")), ("Scan", values(p="a")):
        counts = [page["ScannedCount"] for page in db.pages(operation, "pages", FilterExpression="x = :p", **body)]
        db.expect(counts in ([10, 5], [11, 4]), f"a page of {operation} ends at 1 MB before the filter: {counts}")


def segments(db):
    db.create("spread", p="N", r="N")
    items = [item(p=max(number, 60), r=number) for number in range(200)]
    db.write("spread", puts(items))
    for total in 1, 2, 7:
        parts = [db.items("Scan", "spread", Segment=number, TotalSegments=total, Limit=17) for number in range(total)]
        db.expect(all(parts) and same_items(sum(parts, []), items), f"{total} segments have each item once")
    db.equal(db.items("Scan", "spread", Segment=999999, TotalSegments=1000000), [], "the last of a million is empty")


def concurrent_queries(db):
    db.create("busy", p="N", r="N")
    db.write("busy", puts(item(p=number % 5, r=number) for number in range(50)))
    caller = db.caller()
    requests = [caller.request("Query", {"TableName": "busy", **where("p = :p", p=n % 5)}) for n in range(200)]
    with contextlib.ExitStack() as stack:
        connections = [stack.enter_context(contextlib.closing(caller.node.connect())) for _ in requests]
        caller.node.pause()  # so that the node finds all requests at once
        for connection, request in zip(connections, requests, strict=True):
            connection.send(request)
        caller.node.resume()
        answers = [connection.receive() for connection in connections]
    db.equal(Counter((result_of(answer), answer.json().get("Count")) for answer in answers), {("ok", 10): 200},
             "one node serves 200 queries at once")


PARTS = [identity_of_keys, binary_prefixes, limit_behind_deletes, page_size, segments, concurrent_queries]
