"""Tries one node on small file systems that are full, in every combination of who filled them and what happened next.

In each state reads are served, /readyz names the figures from the first answer on, and the way out is open: items can
be deleted and tables dropped, after which writes are accepted again. Further states: no free inodes, a file system that
became read-only, a data directory that was removed, and a log file that was removed or emptied. Prints one table.

The file systems are mounted in a namespace of this process, so they end with it.
"""

import ctypes
import os
import shutil
import subprocess
import time
from collections import namedtuple

from harness.checks import CheckFailed
from harness.node import Node, NodeFailure
from harness.programs import fault_library

CLONE_NEWNS = 0x20000
VALUE_BYTES = 30_000
HANG_SECONDS = 60
ITEMS = "/api/v1/tables/{}/items/item-{:05d}"

Row = namedtuple("Row", "disk filled_by then items seconds")


def enter_namespace():
    """Moves this process to a mount namespace of its own. Returns whether that is permitted."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        return False
    return subprocess.run(["mount", "--make-rprivate", "/"], capture_output=True, check=False).returncode == 0


class Disk:
    """A small file system, and a node whose data directory is on it. The log of the node is elsewhere."""

    def __init__(self, test, name, kind, mebibytes, inodes=None):
        self.test = test
        self.folder = os.path.join(test.folder, name)
        self.mount = os.path.join(self.folder, "disk")
        os.makedirs(self.mount)
        if kind == "ext4":
            image = os.path.join(self.folder, "image")
            with open(image, "wb") as file:
                file.truncate(mebibytes << 20)
            subprocess.run(["mkfs.ext4", "-q", "-m", "0", "-J", "size=1", *(["-N", str(inodes)] if inodes else []),
                            image], check=True)
            command = ["mount", "-o", "loop,errors=remount-ro", image, self.mount]
        else:
            command = ["mount", "-t", "tmpfs", "-o", f"size={mebibytes}m", "none", self.mount]
        subprocess.run(command, check=True, capture_output=True)
        self.node = Node(self.folder, flags=["--log-format", "text", "--access-log", "off"])
        self.node.store = os.path.join(self.mount, "store")

    def end(self):
        self.node.end()
        subprocess.run(["umount", self.mount], check=False)
        if not self.test.keeps_folder:
            shutil.rmtree(self.folder, ignore_errors=True)

    def put(self, number, table="big"):
        body = b'{"number":%d,"fill":"%s"}' % (number, os.urandom(VALUE_BYTES // 2).hex().encode())
        return self.node.ask("PUT", ITEMS.format(table, number), body)

    def start(self):
        self.node.start_and_wait()
        for table in (b"big", b"other"):
            self.node.ask("POST", "/api/v1/tables", b'{"name":"%s"}' % table)

    def fill_by_writes(self):
        """Puts items until one is refused. Returns how many were stored, and the refusal."""
        number = 0
        while (answer := self.put(number)).status == 200:
            number += 1
        return number, answer

    def fill_by_others(self):
        """Occupies the last byte of the disk with a file that the node does not know."""
        with open(os.path.join(self.mount, "ballast"), "ab", buffering=0) as file:
            try:
                for piece in (1 << 20, 1 << 16, 1 << 12, 1):
                    fill_with(file, bytes(piece))
            finally:
                os.fsync(file.fileno())

    def restart(self, how):
        if how == "runs on":
            return
        if how == "kill -9":
            self.node.kill()
        else:
            self.node.terminate()
        self.node.start()
        wait_for(lambda: answers(self.node), "the node answers after its restart")


def fill_with(file, piece):
    try:
        while file.write(piece) == len(piece):
            pass
    except OSError:
        pass


def answers(node):
    """Whether the node answers; one that has ended says why."""
    if node.process.poll() is not None:
        raise NodeFailure(f"the node ended with status {node.process.returncode}\n{node.log_tail()}")
    try:
        return node.ask("GET", "/livez").status == 200
    except OSError:
        return False


def wait_for(condition, sentence):
    """Returns the seconds until `condition` holds."""
    began = time.monotonic()
    while not condition():
        if time.monotonic() - began > HANG_SECONDS:
            raise CheckFailed(f"within {HANG_SECONDS} s: {sentence}")
        time.sleep(0.02)
    return time.monotonic() - began


class DiskStates:
    def __init__(self, test):
        self.test = test
        self.rows = []

    def run(self, name, kind, mebibytes, state, inodes=None):
        """Runs `state` with a disk of its own. `state` returns the last three columns of its row."""
        if not self.test.wants(name):
            return
        disk = Disk(self.test, f"{kind}-{mebibytes}-{len(self.rows)}", kind, mebibytes, inodes)
        try:
            disk.start()
            self.rows.append(Row(f"{kind} {mebibytes} MiB", name, *state(disk)))
        except (CheckFailed, NodeFailure, OSError) as error:
            self.test.checks.expect(False, f"{kind} {mebibytes} MiB, {name}: {error}\n{disk.node.log_tail()}")
        finally:
            disk.end()

    def expect(self, condition, sentence):
        if not condition:
            raise CheckFailed(sentence)

    def full(self, filled_by, then):
        """The disk is full: reads, deletes and drops are served, and lead back to a disk that takes writes."""
        def state(disk):
            node = disk.node
            disk.put(0, "other")
            stored, refusal = disk.fill_by_writes()
            self.expect(refusal.status == 503 and b"drop" in refusal.body, f"a write is refused: {refusal.body}")
            self.expect(b'"code":"storage_unavailable"' in refusal.body, f"with the documented code: {refusal.body}")
            self.expect(stored * VALUE_BYTES > disk_bytes(disk) / 3, f"a third of the disk takes items, not {stored}")
            if filled_by == "others":
                disk.fill_by_others()
            disk.restart(then)
            if filled_by == "others":
                # In this test, files of another program fill the disk, so it is still full after the restart. If the
                # node itself had filled it, the restart or a compaction might have made room again.
                ready = node.ask("GET", "/readyz")
                self.expect(ready.status == 503 and b"KiB" in ready.body and b"inodes" in ready.body,
                            f"readyz names the figures: {ready.status} {ready.body}")
            for number in range(0, stored, 7):
                answer = node.ask("GET", ITEMS.format("big", number))
                self.expect(answer.status == 200 and answer.json()["item"]["number"] == number,
                            f"reading item {number} answers {answer.status} {answer.body[:300]}")
            # The test deletes every other item, so that no table file loses all of its items, and only compactions can
            # free disk space.
            for number in range(0, stored, 2):
                answer = node.ask("DELETE", ITEMS.format("big", number))
                self.expect(answer.status in (200, 204), f"deleting item {number}: {answer.status} {answer.body}")
            seconds = wait_for(lambda: disk.put(0, "other").status == 200, "writes after deletes")
            disk.fill_by_writes()
            answer = node.ask("DELETE", "/api/v1/tables/big?confirm=big")
            self.expect(answer.status in (200, 204), f"dropping the table: {answer.status} {answer.body}")
            seconds = max(seconds, wait_for(node.is_ready, "ready after the drop of a table"))
            self.expect(disk.put(1, "other").status == 200, "a write succeeds after the drop")
            return then, stored, seconds
        return state

    def no_inodes(self, disk):
        """Other files use all inodes. Reads go on, and the node recovers once they are removed."""
        disk.put(0)
        folder = os.path.join(disk.mount, "files")
        os.mkdir(folder)
        count = 0
        while True:
            try:
                with open(f"{folder}/{count}", "xb"):
                    count += 1
            except OSError:
                break
        wait_for(lambda: disk.put(1).status == 503, "writes are refused without inodes")
        self.check_reads(disk, 3)
        self.expect(disk.node.ask("DELETE", ITEMS.format("big", 0)).status in (200, 204), "a delete without inodes")
        shutil.rmtree(folder)
        return "files removed", 1, wait_for(lambda: disk.put(2).status == 200, "writes with inodes")

    def check_reads(self, disk, seconds):
        """Reads an item again and again while the node tries to reopen its database."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            answer = disk.node.ask("GET", ITEMS.format("big", 0))
            self.expect(answer.status == 200, f"a read answers {answer.status} {answer.body}")
            time.sleep(0.02)

    def read_only(self, disk):
        """An error makes ext4 read-only. Reads go on, and the refusal names the way out."""
        disk.put(0)
        device = subprocess.run(["findmnt", "-no", "SOURCE", disk.mount], capture_output=True, text=True, check=True)
        with open(f"/sys/fs/ext4/{os.path.basename(device.stdout.strip())}/trigger_fs_error", "w",
                  encoding="ascii") as file:
            file.write("test")
        seconds = wait_for(lambda: disk.put(1).status == 503, "writes are refused")
        self.check_reads(disk, 3)
        ready = disk.node.ask("GET", "/readyz")
        self.expect(b"remount" in ready.body, f"readyz names the way out: {ready.body}")
        return "runs on", 1, seconds

    def failing_syncs(self, disk):
        """Every sync fails with EIO. Reads go on, and the node takes writes again when the disk does."""
        library = fault_library("failing_sync")
        switch = os.path.join(disk.folder, "broken")
        disk.node.terminate()
        disk.node.command_prefix = ["env", f"LD_PRELOAD={library}", f"FAIL_SYNCS_WHILE={switch}"]
        disk.node.start_and_wait()
        disk.put(0)
        os.mkdir(switch)
        refusal = disk.put(1)
        self.expect(refusal.status == 503 and b"Input/output" in refusal.body, f"a write is refused: {refusal.body}")
        self.check_reads(disk, 3)
        os.rmdir(switch)
        return "disk works", 1, wait_for(lambda: disk.put(2).status == 200, "writes after EIO")

    def removed(self, disk):
        """Somebody removes the data directory. The node notices it within a second."""
        disk.put(0)
        shutil.rmtree(disk.node.store)
        seconds = wait_for(lambda: disk.put(1).status == 503, "writes are refused")
        ready = disk.node.ask("GET", "/readyz")
        self.expect(b"removed" in ready.body and ready.status == 503, f"readyz names the reason: {ready.body}")
        return "runs on", 1, seconds

    def lost_log(self, damage):
        """The log file is damaged while the node is down. The node refuses to start until the file is back."""
        def state(disk):
            node = disk.node
            for number in range(20):
                disk.put(number)
            node.kill()
            names = [name for name in os.listdir(node.store) if name.endswith(".log")]
            for name in names:
                path = os.path.join(node.store, name)
                shutil.copy(path, disk.folder)
                if damage == "removed":
                    os.remove(path)
                else:
                    os.truncate(path, 0)
            node.start()
            status = node.process.wait(HANG_SECONDS)
            text = node.log_tail()
            named = any(name in text for name in names) or ".log or a later one is missing" in text
            self.expect(status != 0 and named and "accept-data-loss" in text, f"refused with {status}: {text}")
            for name in names:
                shutil.copy(os.path.join(disk.folder, name), node.store)
            seconds = node.start_and_wait()
            count = node.ask("GET", "/api/v1/tables/big/count").json()["count"]
            self.expect(count == 20, f"{count} of 20 items are there once the log is back")
            return "log put back", count, seconds
        return state

    def print_table(self):
        self.test.say(f"  {'disk':<14} {'state':<22} {'then':<14} {'items':>6} {'seconds':>8}")
        for row in self.rows:
            self.test.say(f"  {row.disk:<14} {row.filled_by:<22} {row.then:<14} {row.items:>6} {row.seconds:>8.2f}")
        self.test.checks.expect(self.rows, f"{len(self.rows)} states")


def disk_bytes(disk):
    status = os.statvfs(disk.mount)
    return status.f_blocks * status.f_frsize


def has_loop_devices(test):
    """Whether ext4 can be mounted from a file. It needs a loop device, which containers often lack."""
    folder = os.path.join(test.folder, "probe")
    os.mkdir(folder)
    image = folder + "/image"
    with open(image, "wb") as file:
        file.truncate(4 << 20)
    done = subprocess.run(f"mkfs.ext4 -q {image} && mount -o loop {image} {folder} && umount {folder}", shell=True,
                          capture_output=True, check=False)
    return done.returncode == 0


def run(test):
    if not enter_namespace():
        test.say("SKIPPED: mounting file systems in a namespace of its own is not permitted here")
        return
    states = DiskStates(test)
    kinds = ["tmpfs", "ext4"] if has_loop_devices(test) else ["tmpfs"]
    sizes = [int(size) for size in test.values.mebibytes.split(",")]
    for mebibytes in sizes:
        for kind in kinds:
            for filled_by in ("writes", "others"):
                for then in ("runs on", "restart", "kill -9"):
                    states.run(f"full by {filled_by}", kind, mebibytes, states.full(filled_by, then))
    smallest = min(sizes)
    states.run("directory removed", "tmpfs", smallest, states.removed)
    states.run("syncs fail", "tmpfs", smallest, states.failing_syncs)
    for damage in ("removed", "emptied"):
        states.run(f"log {damage}", "tmpfs", smallest, states.lost_log(damage))
    if "ext4" in kinds:
        states.run("no inodes", "ext4", smallest, states.no_inodes, inodes=256)
        states.run("read-only", "ext4", smallest, states.read_only)
    else:
        test.say("SKIPPED: ext4 and its states, because this machine has no loop devices")
    states.print_table()
