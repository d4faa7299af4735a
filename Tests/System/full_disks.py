"""Writes fail on two full disks but reach the third, which then fills up too. Their items can be read and deleted.

The file systems are mounted in a namespace of this process, so they end with it.
"""

import subprocess
from collections import Counter
from pathlib import Path

from disk_states import enter_namespace, fill_with
from harness.checks import wait_until
from harness.dynamo import result_of
from harness.dynamo_cluster import DynamoCluster, item, puts
from harness.node_queries import metric
from harness.tables import attempt

KEYS = [f"key-{number:02d}" for number in range(40)]
BATCHED = [f"batched-{number}" for number in range(10)]
FILL = "x" * 1000


def mount(test, node):
    folder = Path(node.folder) / "disk"
    folder.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "none", folder], check=True)
    test.at_end(lambda: subprocess.run(["umount", "--lazy", folder], check=False))
    node.store = str(folder / "store")


def fill(node):
    with open(Path(node.store).with_name("ballast"), "ab", buffering=0) as file:
        fill_with(file, bytes(1 << 16))
    wait_until(lambda: metric(node, "hedgehog_storage_writable") == 0, f"the disk of {node.node_id} is full")


def results(db, node, operation, bodies):
    return Counter(result_of(db.caller(node).attempt(operation, {"TableName": "typed", **body})) for body in bodies)


def read_natively(db, holder):
    """If the two other replicas answer first, a read rightly misses a failed write that no read has returned yet."""
    def status(node, key):
        return attempt(node, "GET", f"plain/items/{key}?consistency=strong").status

    statuses = {key: status(holder, key) for key in KEYS}
    db.equal(set(statuses.values()) - {404}, {200}, "also through the native API")
    found = [key for key in KEYS if statuses[key] == 200]
    db.equal({status(node, key) for node in db.nodes for key in found}, {200},
             f"each node then returns these {len(found)} items")


def run(test):
    if not enter_namespace():
        test.say("SKIPPED: mounting file systems in a namespace of its own is not permitted here")
        return
    db = DynamoCluster(test, "full")
    for node in db.nodes:
        mount(test, node)
    db.start()
    db.create("typed", id="S")
    db.cluster.make_table("plain")
    db.call("PutItem", "typed", Item=item(id="acknowledged"))
    *others, last = db.nodes
    for node in others:
        fill(node)
    writes = [{"Item": item(id=key, fill=FILL)} for key in KEYS]
    db.equal(results(db, last, "PutItem", writes), {"InternalServerError": 40}, "writes fail on two full disks")
    db.equal(results(db, last, "PutItem", writes[:20]), {"InternalServerError": 20}, "so do their repetitions")
    statuses = Counter(attempt(last, "PUT", f"plain/items/{key}?consistency=strong", {}).status for key in KEYS)
    db.equal(statuses, {503: 40}, "and native writes")
    batches = Counter(result_of(db.caller(last).attempt("BatchWriteItem", {"RequestItems": {"typed": [put]}}))
                      for put in puts(item(id=key) for key in BATCHED))
    db.equal(batches, {"InternalServerError": 10}, "and batch writes")
    fill(last)

    keys = [{"Key": item(id=key)} for key in KEYS]
    db.equal(results(db, last, "DeleteItem", keys[:5]), {"ok": 5}, "items that only one disk holds can be deleted")
    answers = [db.caller(last).attempt("GetItem", {"TableName": "typed", **key}) for key in keys[5:25]]
    db.equal(Counter(map(result_of, answers)), {"ok": 20}, "they can be read")
    # A settle may drop a failed conditional write. Batch writes are plain ones, which stay on their disk.
    plain = [found for key in BATCHED
             if (found := db.caller(last).call("GetItem", TableName="typed", Key=item(id=key)).get("Item"))]
    db.expect(plain, f"reads return {len(plain)} of the items of the failed batches")
    read_natively(db, last)
    scans = [db.caller(node).attempt("Scan", {"TableName": "typed"}) for node in reversed(db.nodes)]
    db.equal([result_of(scan) for scan in scans], ["ok"] * 3, "the table can be scanned through each node")
    # A failed write may take effect or not, but a read that has returned it decides that.
    read = [item(id="acknowledged"), *plain, *(found for answer in answers if (found := answer.json().get("Item")))]
    db.expect(all(each in scan.json().get("Items", []) for scan in scans for each in read),
              f"the scans have the {len(read)} items that were acknowledged or read")
    db.expect(all(metric(node, "hedgehog_storage_writable") == 0 for node in db.nodes), "all disks are still full")
    db.equal(results(db, last, "PutItem", writes[:1]).keys() & {"ok"}, set(), "and refuse writes")
