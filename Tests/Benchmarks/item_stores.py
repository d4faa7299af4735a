"""Servers that hold one large table and run the workloads of workload.py."""

import os
import pathlib
import shutil

from comparison import alternate
from generators import wrk
from harness.checks import CheckFailed
from servers import Hedgehog, Server
from throughput import throughput_of
from traffic import FILL, ITEMS_PATH, TABLE, key_of
from workload import CLIENTS, SCRAMBLE

SETTLE_SECONDS = 60
BATCH_KEYS = 500
# Half of a block of a table file, so that each block has an item that is read.
WARM_STRIDE_BYTES = 1024


class ItemStore(Server):
    """A subclass has `warm()`, which reads the table into the cache, and `perform(workload, seconds, seed)`, which
    returns a Throughput."""

    def load(self, items, item_bytes):
        self.items, self.item_bytes = items, item_bytes
        self.start(items, item_bytes)
        self.wait_until_idle(SETTLE_SECONDS)
        os.sync()
        return self


def compare_stores(stores, workload, values, first_seed=0):
    """Returns the runs of each store. They follow an unmeasured run, and each round has other keys."""
    def measure(store, seconds, seed):
        for other in stores:
            other.wait_until_idle()
        return store.perform(workload, seconds, first_seed + seed)

    for store in stores:
        measure(store, 1, values.rounds)
    return alternate(stores, values.rounds, lambda store, turn: measure(store, values.seconds_each, turn))


def link_or_copy(source, target):
    """Table files never change, so copies of a data directory can share them."""
    (os.link if source.endswith(".sst") else shutil.copy2)(source, target)


class HedgehogItems(ItemStore, Hedgehog):
    name = "HedgehogDB"

    def __init__(self, test, flags=()):
        super().__init__(test, flags=flags)
        self.node = self.nodes[0]
        self.fill_path = pathlib.Path(self.folder, "fill")
        self.fill_path.write_bytes(FILL)

    def start_on_copy(self, stopped, binary):
        self.items, self.item_bytes, self.node.binary = stopped.items, stopped.item_bytes, binary
        shutil.copytree(stopped.node.store, self.node.store, copy_function=link_or_copy)
        self.start_nodes()
        self.wait_until_idle(SETTLE_SECONDS)
        return self

    def warm(self):
        """Looks up an item of each block, because a scan does not fill the block cache."""
        numbers = range(0, self.items, max(1, WARM_STRIDE_BYTES // self.item_bytes))
        for start in range(0, len(numbers), BATCH_KEYS):
            keys = [key_of(number) for number in numbers[start:start + BATCH_KEYS]]
            body = self.node.ask("GET", f"/api/v1/tables/{TABLE}/batch?keys={','.join(keys)}").body
            if body.count(b'"status":200') != len(keys):
                raise CheckFailed(f"a batch did not return all items from {keys[0]} on: {body[:300]!r}")

    def perform(self, workload, seconds, seed):
        low, width, power = workload.ranks(self.items)
        return throughput_of(self, lambda: wrk(
            self.ports, None, CLIENTS, seconds, self.generator_prefix, script="workload.lua", ITEMS_PATH=ITEMS_PATH,
            ITEMS=self.items, ITEM_BYTES=self.item_bytes, FILL=self.fill_path, SEED=seed, SCRAMBLE=SCRAMBLE, LOW=low,
            WIDTH=width, POWER=power, WRITE_SHARE=workload.write_share, READS_FIRST=int(workload.reads_first),
        ), workload.requests_per_operation)
