"""One node with default flags imports items of 2 KB that do not compress, and is measured at each of GIGABYTES.

Bytes for a GET are all that the process reads meanwhile, from the disk or the page cache, background work included. At
the last size the node is started after a kill and after a clean stop, and then gets random overwrites.
"""

import base64
import json
import random
import re
import shutil
import time
from pathlib import Path

from generators import wrk
from harness.checks import figure, require
from harness.cluster import Cluster
from harness.node_queries import metric
from harness.process_use import loop_read_bytes
from harness.tables import attempt

ITEM_BYTES = 2000
IMPORT_ITEMS = 20_000
CLIENTS = 16
FILL = base64.b64encode(random.Random(1).randbytes(3 << 20))
FILL_BYTES = ITEM_BYTES - len('{"fill":""}')
# Multiplying by this number shuffles the numbers below KEYS.
SCRAMBLE, KEYS = 48_271_007, 100_000_000


def fills():
    """Returns the texts of the items of one import."""
    starts = random.Random(2).sample(range(len(FILL) - FILL_BYTES), IMPORT_ITEMS)
    return [FILL[at:at + FILL_BYTES] for at in starts]


def sizes_of(test):
    """Returns the sizes in GB, if the disk has room for the last one."""
    sizes = [int(size) for size in test.values.gigabytes.split(",")]
    require(shutil.disk_usage(test.folder).free > 1.3e9 * sizes[-1], f"the disk has room for {sizes[-1]} GB")
    return sizes


class LargeStore:
    def __init__(self, test):
        self.test = test
        self.cluster = Cluster(test.folder, count=1, prefix=["env", "OTEL_TRACES_EXPORTER=none"])
        test.at_end(self.cluster.end)
        self.cluster.start_all()
        self.cluster.make_table("t")
        self.node = self.cluster.node(1)
        self.scramble = SCRAMBLE if test.values.shuffled else 1
        self.items = 0
        self.lines = b"".join(b'{"key":"item-%%08d","item":{"fill":"%s"}}\n' % fill for fill in fills())

    def grow(self, gigabytes):
        """Returns the megabytes a second since the last size."""
        began, first = time.monotonic(), self.items
        while self.items * ITEM_BYTES < gigabytes * 1e9:
            keys = tuple(number * self.scramble % KEYS for number in range(self.items, self.items + IMPORT_ITEMS))
            result = attempt(self.node, "POST", "t/import", self.lines % keys, timeout_seconds=600).body
            if json.loads(result.splitlines()[-1]).get("saved") != IMPORT_ITEMS:
                require(False, f"an import ends with {result[-600:]}")
            self.items += IMPORT_ITEMS
        return (self.items - first) * ITEM_BYTES / 1e6 / (time.monotonic() - began)

    def read_bytes(self):
        return int(re.search(r"rchar: (\d+)", Path(f"/proc/{self.node.process.pid}/io").read_text())[1])

    def load(self, seconds, body=b""):
        return wrk([self.node.address[1]], None, CLIENTS, seconds, [], script="random_items.lua", ITEMS=self.items,
                   SCRAMBLE=self.scramble, KEYS=KEYS, BODY=body.decode()).checked()

    def read(self):
        """Returns the KiB for each GET."""
        before, on_loop = self.read_bytes(), loop_read_bytes(self.node)
        gets = self.load(self.test.values.read_seconds)
        on_loop = (loop_read_bytes(self.node) - on_loop) / gets.responses
        require(on_loop < 200, f"the event loop reads only the requests: {on_loop:.0f} bytes for each")
        kibibytes = (self.read_bytes() - before) / gets.responses / 1024
        self.test.say(f"    {gets.rate:.0f} GETs a second, {kibibytes:.1f} KiB each; {self.state()}")
        return kibibytes

    def state(self):
        files = len(list(Path(self.node.store).glob("*.sst")))
        level_zero = metric(self.node, "hedgehog_rocksdb_level_zero_files")
        return f"{files} files, {level_zero:.0f} in level 0, {self.node.resident_bytes() >> 20} MiB resident"

    def overwrite(self):
        puts = self.load(self.test.values.overwrite_seconds, b'{"fill":"%s"}' % FILL[:FILL_BYTES])
        self.test.say(f"  overwrites: {puts.rate:.0f} a second, p99 {puts.p99_milliseconds:.0f} ms, p99.9 "
                      f"{puts.p999_milliseconds:.0f} ms; {self.state()}")


def run(test):
    sizes = sizes_of(test)
    store = LargeStore(test)
    rates, reads = [], []
    for size in sizes:
        rates.append(store.grow(size))
        test.say(f"  {size} GB: import at {rates[-1]:.0f} MB/s")
        reads.append(store.read())
    figure(f"the last import has {rates[-1] / rates[0]:.2f} of the first rate", "0.7", rates[-1] >= 0.7 * rates[0])
    figure(f"a GET reads {reads[-1] / reads[0]:.2f} times the bytes", "2 times", reads[-1] <= 2 * reads[0])
    for stop in (store.cluster.kill, store.cluster.terminate):
        stop(1)
        test.say(f"  ready {store.cluster.start_all():.1f} s after a start that follows {stop.__name__}")
    store.read()
    store.overwrite()
    store.read()
