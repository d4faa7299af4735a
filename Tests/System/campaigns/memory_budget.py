"""A node with `--memory BUDGET` imports FACTOR times as many bytes, and then serves random reads, writes and scans.

The peak of its resident memory, which the kernel records, stays within the budget plus OVERHEAD. Items are random text.
Only the random bytes that this text encodes count as data, so no compression makes the data smaller.
"""

import base64
import json
import random
import re
import time

from harness.arguments import bytes_of
from harness.bulk_requests import perform
from harness.checks import CheckFailed
from harness.cluster import Cluster
from harness.http_client import ask_once
from harness.node import PATIENT
from harness.node_queries import count_of

TABLE = "budget"
TABLE_PATH = f"/api/v1/tables/{TABLE}"
RANDOM_BYTES = 768  # 1 KiB in Base64
IMPORT_ITEMS, SCAN_ITEMS = 8000, 100
WRITE_SHARE, SCAN_SHARE = 0.3, 0.02


def key_of(number):
    return f"item-{number:09d}"


def new_item(generator):
    return b'{"fill":"%s"}' % base64.b64encode(generator.randbytes(RANDOM_BYTES))


def load(node, items, generator):
    for start in range(0, items, IMPORT_ITEMS):
        lines = [b'{"key":"%s","item":%s}\n' % (key_of(number).encode(), new_item(generator))
                 for number in range(start, min(items, start + IMPORT_ITEMS))]
        # An import that reports its progress before its body has ended closes its connection.
        answer = ask_once(node.address, "POST", f"{TABLE_PATH}/import", b"".join(lines), timeout_seconds=300)
        last_line = answer.body.splitlines()[-1]
        if json.loads(last_line).get("saved") != len(lines):
            raise CheckFailed(f"an import of {len(lines)} items ended with {last_line!r}")


def random_requests(items, seconds, generator):
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        key, choice = key_of(generator.randrange(items)), generator.random()
        if choice < WRITE_SHARE:
            yield "PUT", f"{TABLE_PATH}/items/{key}", new_item(generator)
        elif choice < WRITE_SHARE + SCAN_SHARE:
            yield "GET", f"{TABLE_PATH}/items?limit={SCAN_ITEMS}&start={key}", None
        else:
            yield "GET", f"{TABLE_PATH}/items/{key}", None


def peak_bytes(node):
    with open(f"/proc/{node.process.pid}/status", encoding="ascii") as file:
        return int(re.search(r"VmHWM:\s*(\d+) kB", file.read()).group(1)) << 10


def run(test):
    values, generator = test.values, random.Random(test.values.seed)
    items = values.factor * bytes_of(values.budget) // RANDOM_BYTES
    cluster = Cluster(test.folder, count=1, flags=["--memory", values.budget, *PATIENT])
    test.at_end(cluster.end)
    cluster.start_all()
    cluster.make_table(TABLE)
    node = cluster.node(1)
    test.say(f"  peak after the start: {peak_bytes(node) >> 20} MiB")
    load(node, items, generator)
    test.say(f"  peak after the import of {items * RANDOM_BYTES >> 20} MiB: {peak_bytes(node) >> 20} MiB")
    statuses, refusals = perform([node], random_requests(items, values.seconds, generator))
    test.checks.expect(set(statuses) == {200}, f"all reads, writes and scans succeed: {statuses} {refusals or ''}")
    test.checks.expect(count_of(node, TABLE)[0] == items, f"the table has {items:,} items")
    peak = peak_bytes(node)
    test.checks.expect(peak <= bytes_of(values.budget) + bytes_of(values.overhead),
                       f"the peak resident memory, {peak / (1 << 20):.1f} MiB, is within the budget of {values.budget} "
                       f"plus {values.overhead}")
