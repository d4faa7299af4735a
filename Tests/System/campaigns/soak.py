"""Three nodes with a short gc grace serve a job queue with an index, expiring items of both APIs, and feed readers.

The live data stay the same size. So in the last third of the run, memory, descriptors, disk, tombstones and the rows
that a job costs may exceed their peak in the middle third only by GROWTH, and by the swing of buffers and logs.
"""

import contextlib
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from harness.checks import figure, require
from harness.campaign_database import CampaignDatabase
from harness.dynamo_values import deletes, index, item, puts, values, where
from harness.local_database import SHORT_GRACE
from harness.feed import Copy
from harness.node_queries import tombstones_of
from harness.process_use import all_seconds, descriptors
from harness.tables import build_index, call

SAMPLES = 30
JOBS_PER_STEP = 10
GROWTH = 1.25
SWINGS = {"MiB of memory": 16, "descriptors": 16, "MiB of disk": 16, "tombstones": 1000, "rows for a job": 100}
ROWS = ("hedgehog_storage_scan_rows_total", "hedgehog_rocksdb_passed_deletions_total")


def work(db, first):
    """Adds jobs, takes the open ones through the index, and deletes half of them. The others expire."""
    numbers = range(first, first + JOBS_PER_STEP)
    db.write("jobs", puts(item(id="queue", n=n, phase="open", fill=os.urandom(100).hex()) for n in numbers))
    found = db.call("Query", "jobs", IndexName="by-phase", Limit=JOBS_PER_STEP, **where("phase = :p", p="open"))
    if [int(job["n"]["N"]) for job in found["Items"]] != list(numbers):
        require(False, f"the open jobs are {numbers}: {found}")
    db.write("jobs", deletes(item(id="queue", n=n) for n in numbers[::2]))
    for n in numbers[1::2]:
        db.call("UpdateItem", "jobs", Key=item(id="queue", n=n), UpdateExpression="SET phase = :p, due = :t",
                **values(p="done", t=int(time.time()) + 5))
    db.call("Query", "jobs", Limit=1, **where("id = :q", q="queue"))
    call(db.next_node, "POST", "sessions/batch", {"operations": [
        {"op": "put", "key": f"{n % 4}/{n}", "item": {"user": n % 100}} for n in numbers]})


def follow(db, prefix, stopping):
    copy, changes = Copy("sessions", since="now", prefix=prefix), 0
    while not stopping.wait(0.2):
        copy.apply_page(call(db.next_node, "GET", copy.path(wait=1)).json())
        changes += len(copy.last)
        copy.last.clear()
    return changes


def disk_mebibytes(node):
    total = 0
    for entry in os.scandir(node.store):
        with contextlib.suppress(FileNotFoundError):
            total += entry.stat().st_size
    return total >> 20


def take_samples(db):
    seconds, rate = db.test.values.seconds, db.test.values.rate
    began, jobs = time.monotonic(), 0
    for number in range(1, SAMPLES + 1):
        first, rows, used = jobs, sum(map(db.total, ROWS)), sum(map(all_seconds, db.nodes))
        while jobs == first or time.monotonic() < began + seconds * number / SAMPLES:
            work(db, jobs)
            jobs += JOBS_PER_STEP
            time.sleep(max(0, began + jobs / rate - time.monotonic()))
        sample = {
            "MiB of memory": max(node.resident_bytes() for node in db.nodes) >> 20,
            "descriptors": max(map(descriptors, db.nodes)),
            "MiB of disk": max(map(disk_mebibytes, db.nodes)),
            "tombstones": sum(tombstones_of(db.nodes[0], table) for table in ("jobs", "sessions")),
            "rows for a job": round((sum(map(db.total, ROWS)) - rows) / (jobs - first)),
            "ms for a job": round(1000 * (sum(map(all_seconds, db.nodes)) - used) / (jobs - first), 2),
        }
        db.test.say(f"  {jobs} jobs: {sample}")
        yield sample


def run(test):
    db = CampaignDatabase(test, "soak", flags=[*SHORT_GRACE, "--memory", "64MiB", "--access-log", "errors"]).start()
    db.create("jobs", {"GlobalSecondaryIndexes": [index("by-phase", "phase", "n")]}, id="S", n="N", phase="S")
    db.set_ttl("jobs", True)
    call(db.nodes[0], "POST", "", {"name": "sessions", "ttl": 5, "changes": True, "changes_retention": 60})
    build_index(db.nodes, "sessions", "by-user", ["/user"])
    stopping = threading.Event()
    with ThreadPoolExecutor() as pool:
        readers = [pool.submit(follow, db, prefix, stopping) for prefix in ("", "0/", "1/")]
        try:
            samples = list(take_samples(db))
        finally:
            stopping.set()
    db.expect(all(reader.result() for reader in readers), "all readers have followed the feed")
    third = SAMPLES // 3
    for name in samples[0]:
        middle, last = (max(each[name] for each in samples[start:start + third]) for start in (third, 2 * third))
        if name in SWINGS:
            db.expect(last <= GROWTH * middle + SWINGS[name], f"{name}: {middle}, and then {last}")
        else:
            figure(f"{name}: {middle}, and then {last}", f"{GROWTH} times", last <= GROWTH * middle)
