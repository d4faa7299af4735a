"""A single node goes back to a copy of its directory, after consumers have read later changes."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from api.streams.steps import TRIMMED, iterator_result
from api.streams.streamed_table import StreamedTable, read
from faults.slow_parts import frozen


class Rollback:
    """The consumer `unused` has read nothing, `slow` the changes that the copy has, and `fast` also later ones."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.node = cluster.first
        self.table = StreamedTable(self.node, "single")
        self.unused, self.slow, self.fast = (self.table.consumer() for _ in range(3))
        self.kept = read(self.slow, self.table.write("kept"))
        self.copy = f"{self.node.store}-copy"
        with frozen(self.node):
            subprocess.run(["cp", "-a", "--sparse=always", self.node.store, self.copy], check=True)
        read(self.fast, self.table.write("lost"))
        assert self.watch().code == 0
        self.node.kill()

    def watch(self):
        return self.cluster.command("watch", "single", "--no-follow", "--state-file", self.cluster.folder / "position")

    def go_back(self):
        shutil.rmtree(self.node.store)
        shutil.move(self.copy, self.node.store)

    def run(self, *words):
        return subprocess.run([self.node.binary, *words, "--data-dir", self.node.store], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, check=False).stdout

    def expect_readers_of_lost_records_to_fail(self):
        """Starts the node. Returns the keys of later changes, which are more than were lost."""
        self.cluster.start()
        new = self.table.consumer("LATEST")
        later = self.table.write("later", 100)
        assert read(new, later) == sorted(later)
        assert self.table.results(self.fast) == {TRIMMED}
        assert iterator_result(self.cluster, self.table.arn, self.fast.records[-1], "AFTER") == TRIMMED
        done = self.watch()
        assert done.code == 1
        assert "lost writes" in done.err
        return later

    def expect_all_older_readers_to_fail(self):
        later = self.expect_readers_of_lost_records_to_fail()
        assert self.table.results(self.unused) == {TRIMMED}
        assert read(self.table.consumer(), later) == sorted(later), "the horizon follows the loss"


@pytest.fixture
def rollback(fresh_cluster):
    return Rollback(fresh_cluster(count=1))


@pytest.fixture
def unsynced(fresh_cluster):
    """A node with --sync interval creates no stream, so it gets that flag later."""
    cluster = fresh_cluster(count=1)
    StreamedTable(cluster.first, "single")
    cluster.first.terminate()
    cluster.first.flags += ["--sync", "interval"]
    return Rollback(cluster.start())


def test_a_power_failure_stops_only_the_readers_of_lost_records(unsynced):
    unsynced.go_back()
    remaining = sorted(unsynced.kept + unsynced.expect_readers_of_lost_records_to_fail())
    for consumer in unsynced.slow, unsynced.unused, unsynced.table.consumer():
        assert read(consumer, remaining) == remaining


def test_an_accepted_crash_stops_the_readers_of_lost_records(unsynced):
    unsynced.go_back()
    unsynced.run("accept-data-loss")
    unsynced.expect_readers_of_lost_records_to_fail()


def test_an_adopted_copy_stops_all_older_readers(rollback):
    rollback.go_back()
    assert "belongs to no cluster now" in rollback.run("adopt-backup")
    rollback.expect_all_older_readers_to_fail()
    listed = {shard["ShardId"] for shard in rollback.table.consumer().describe()["Shards"]}
    assert rollback.fast.records[-1]["shard"] not in listed, "a shard that may have closed does not open again"


def test_a_rescued_copy_stops_all_older_readers(rollback):
    rollback.go_back()
    words = "rescue", "--survivors", "node-1"
    advice = re.findall(r"--accept-data-loss [0-9a-f]{32}", rollback.run(*words))
    assert "belongs to the new cluster" in rollback.run(*words, *advice[0].split())
    rollback.expect_all_older_readers_to_fail()


def test_a_log_cut_short_stops_all_older_readers(rollback):
    shutil.copy(Path(rollback.node.store, "SYNCED"), rollback.copy)
    rollback.go_back()
    assert "no longer expects" in rollback.run("accept-data-loss")
    rollback.expect_all_older_readers_to_fail()
