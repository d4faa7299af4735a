"""Backs up three nodes under load, kills them all, and restores the backup into new clusters of other sizes.

Writers count up in items of their own, delete some of them, and note what was acknowledged. The test fails if
  - a write that was acknowledged before the backup began is not in a restored cluster, nor a newer one of its key;
  - an item that was deleted before the backup is there;
  - `hedgehogctl verify` does not find one of 50 changes of a byte, or `restore` accepts a table that has items.
"""

import os
import random
import shutil
import subprocess
import threading
import time

from harness.checks import wait_until
from harness.cluster import Cluster
from harness.http_client import Unanswered
from harness.node import CONTROL

TABLE = "kept"
WRITERS = 6
KEYS = 40
DELETED = -1
CORRUPTIONS = 50


class Writer(threading.Thread):
    """Counts up in its items, through one node. `known` has the last acknowledged state of each key."""

    def __init__(self, number, node):
        super().__init__(daemon=True)
        self.connection = node.connect()
        self.keys = [f"{number}-{key}" for key in range(KEYS)]
        self.known = {}
        self.is_stopping = threading.Event()

    def run(self):
        count = 0
        while not self.is_stopping.is_set():
            count += 1
            for index, key in enumerate(self.keys):
                # The test writes every eighth item once, then deletes it and never writes it again. So it notices if a
                # backup brings deleted items back.
                if index % 8 == 0 and count > 2:
                    continue
                state = DELETED if index % 8 == 0 and count == 2 else count
                consistency = "strong" if index % 2 else "eventual"
                target = f"/api/v1/tables/{TABLE}/items/{key}?consistency={consistency}"
                method, body = ("DELETE", None) if state == DELETED else ("PUT", b'{"n":%d}' % count)
                try:
                    if self.connection.ask(method, target, body).status == 200:
                        self.known[key] = state
                    elif state == DELETED:
                        self.known.pop(key, None)  # it may be deleted or not
                except (OSError, Unanswered):
                    return


class Backups:
    def __init__(self, test):
        self.test = test
        self.checks = test.checks
        self.folder = os.path.join(test.folder, "backup")

    def control(self, node, *arguments):
        command = [CONTROL, *arguments, "--url", node.url]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def run(self):
        source = Cluster(os.path.join(self.test.folder, "source"))
        self.test.at_end(source.end)
        source.start_all()
        source.make_table(TABLE)
        writers = [Writer(number, source.nodes[number % 3]) for number in range(WRITERS)]
        for writer in writers:
            writer.start()
        wait_until(lambda: all(writer.known.get(writer.keys[-1], 0) >= 5 for writer in writers), "the writers write")
        known = {key: state for writer in writers for key, state in list(writer.known.items())}
        began = time.monotonic()
        done = self.control(source.nodes[0], "backup", self.folder)
        self.test.say(f"  backup under load took {time.monotonic() - began:.1f} s: {done.stdout.splitlines()[-1:]}")
        source.end()
        for writer in writers:
            writer.is_stopping.set()
            writer.join()
        if not self.checks.expect(done.returncode == 0, f"the backup succeeds {done.stderr}"):
            return
        self._corrupt(source.nodes[0])
        for size in map(int, self.test.values.sizes.split(",")):
            self._restore(size, known)

    def _corrupt(self, node):
        """Changes one byte after the other, and restores each."""
        chance = random.Random(7)
        missed = []
        for _ in range(CORRUPTIONS):
            path = os.path.join(self.folder, chance.choice(sorted(os.listdir(self.folder))))
            with open(path, "r+b") as file:
                place = chance.randrange(os.path.getsize(path))
                file.seek(place)
                byte = file.read(1)
                file.seek(place)
                file.write(bytes([byte[0] ^ (1 << chance.randrange(8))]))
                file.flush()
                if self.control(node, "verify", self.folder).returncode == 0:
                    missed.append((path, place))
                file.seek(place)
                file.write(byte)
        self.checks.expect(not missed, f"verify finds {CORRUPTIONS} changed bytes, missed {missed}")
        done = self.control(node, "verify", self.folder)
        self.checks.expect(done.returncode == 0, f"the backup is undamaged: {done.stdout}{done.stderr}")

    def _restore_cut_copy(self, node):
        copy = shutil.copytree(self.folder, self.folder + "-cut", dirs_exist_ok=True)
        os.truncate(f"{copy}/items.rows", os.path.getsize(f"{copy}/items.rows") - 1)
        done = self.control(node, "restore", copy)
        self.checks.expect(done.returncode == 1 and node.ask("GET", "/api/v1/tables").json() == {"tables": []},
                           f"a damaged backup is refused before anything is written: {done.stderr.strip()}")

    def _restore(self, size, known):
        cluster = Cluster(os.path.join(self.test.folder, f"restored-{size}"), count=size)
        self.test.at_end(cluster.end)
        cluster.start_all()
        self._restore_cut_copy(cluster.nodes[0])
        began = time.monotonic()
        done = self.control(cluster.nodes[-1], "restore", self.folder)
        seconds = time.monotonic() - began
        if not self.checks.expect(done.returncode == 0, f"restore into {size} nodes: {done.stdout}{done.stderr}"):
            return
        connection = cluster.nodes[0].connect()
        wrong = []
        for key, state in known.items():
            answer = connection.ask("GET", f"/api/v1/tables/{TABLE}/items/{key}?consistency=strong")
            found = answer.json()["item"]["n"] if answer.status == 200 else DELETED if answer.status == 404 else None
            if found is None or (found != DELETED if state == DELETED else found < state):
                wrong.append((key, state, found))
        self.checks.expect(not wrong, f"{len(known)} items are as they were, or newer: {wrong[:5]}")
        again = self.control(cluster.nodes[0], "restore", self.folder)
        self.checks.expect(again.returncode == 1 and "--continue" in again.stderr, "a table with items is refused")
        put = connection.ask("PUT", f"/api/v1/tables/{TABLE}/items/new?consistency=strong", b"{}")
        self.checks.expect(put.status == 200, f"the restored cluster takes writes: {put.status}")
        self.test.say(f"  restored into {size} nodes in {seconds:.1f} s: {len(known)} items compared")
        cluster.end()


def run(test):
    backups = Backups(test)
    backups.run()
    shutil.rmtree(backups.folder, ignore_errors=True)
