"""Runs a node as a container would, and puts it under load.

The node is process 1 of its process namespace, has the user 65534 without a name, no HOME, a read-only root file system
and MEBIBYTES of memory. It must serve, stay within its memory, and stop in time with status 0. Where the machine allows
no control group for the limit, the memory that the node used is compared with it.
"""

import os
import shutil
import signal
import subprocess
import time

from harness.http_client import ask_once
from harness.node import BINARY, PATIENT, NodeFailure, free_port
from workloads.counting_clients import CountingClients

USER = 65534
CLIENTS = 16
START_SECONDS = 60
STOP_SECONDS = 30
LARGE_ITEMS = 200
CONTROL_GROUPS = [("/sys/fs/cgroup/memory", "memory.limit_in_bytes"), ("/sys/fs/cgroup", "memory.max")]

# Makes a file system like that of a container for the tested node: this machine's files, which are read-only, and a
# folder for the data.
PREPARE = r"""
set -euo pipefail
mount --make-rprivate /
mount --bind / "$ROOT"
mount -t tmpfs tmpfs "$ROOT/mnt"
cp "$BINARY" "$ROOT/mnt/hedgehogdb"
mkdir "$ROOT/mnt/data"
mount --bind "$DATA" "$ROOT/mnt/data"
mount -t proc proc "$ROOT/proc"
mount --rbind /dev "$ROOT/dev"
mount -o remount,ro "$ROOT/mnt"
mount -o remount,bind,ro "$ROOT"
exec chroot "$ROOT" /usr/bin/env -i setpriv --reuid "$USER_ID" --regid "$USER_ID" --clear-groups \
    /mnt/hedgehogdb --data-dir /mnt/data --bootstrap-expect 1 --bind "$BIND" "$@"
"""


class ControlGroup:
    """Limits the memory of the processes that are started in it. Without permission, `folder` is None."""

    def __init__(self, limit_bytes):
        self.folder = None
        for parent, limit in CONTROL_GROUPS:
            folder = os.path.join(parent, f"hedgehog-test-{os.getpid()}")
            try:
                os.mkdir(folder)
            except OSError:
                continue
            try:
                with open(os.path.join(folder, limit), "w", encoding="ascii") as file:
                    file.write(str(limit_bytes))
                self.folder = folder
                return
            except OSError:
                os.rmdir(folder)

    def enter(self):
        """Puts the calling process into the group. For a process that is about to execute another program."""
        if self.folder:
            with open(os.path.join(self.folder, "cgroup.procs"), "w", encoding="ascii") as file:
                file.write("0")

    def remove(self):
        if self.folder:
            os.rmdir(self.folder)


class Container:
    def __init__(self, test):
        self.address = ("127.0.0.1", free_port())
        self.log = os.path.join(test.folder, "log")
        data, root = (os.path.join(test.folder, name) for name in ("data", "root"))
        os.mkdir(root)
        os.mkdir(data, 0o700)
        os.chown(data, USER, USER)
        self.group = ControlGroup(test.values.mebibytes << 20)
        test.at_end(self.group.remove)
        environment = {**os.environ, "ROOT": root, "DATA": data, "BINARY": BINARY, "USER_ID": str(USER),
                       "BIND": f"127.0.0.1:{self.address[1]}"}
        with open(self.log, "wb") as log:
            self.process = subprocess.Popen(
                ["unshare", "--mount", "--pid", "--fork", "--kill-child", "bash", "-c", PREPARE, "bash", *PATIENT],
                env=environment, stdout=log, stderr=log, preexec_fn=self.group.enter)
        test.at_end(self.end)

    def end(self):
        if self.process.poll() is None:
            self.process.kill()
            self.process.wait()

    def wait_until_ready(self):
        deadline = time.monotonic() + START_SECONDS
        while time.monotonic() < deadline and self.process.poll() is None:
            try:
                if ask_once(self.address, "GET", "/readyz").status == 200:
                    return
            except OSError:
                time.sleep(0.05)
        with open(self.log, encoding="utf-8", errors="replace") as file:
            raise NodeFailure(f"the node in the container is not ready:\n{file.read()[-3000:]}")

    @property
    def node_pid(self):
        with open(f"/proc/{self.process.pid}/task/{self.process.pid}/children", encoding="ascii") as file:
            return int(file.read().split()[0])

    def facts(self):
        """Returns what the system knows about the node's process, by the names in /proc/PID/status."""
        with open(f"/proc/{self.node_pid}/status", encoding="ascii") as file:
            return dict(line.rstrip("\n").split(":\t", 1) for line in file if ":\t" in line)


def run(test):
    permitted = subprocess.run(["unshare", "--mount", "--pid", "--fork", "mount", "-t", "tmpfs", "none", "/mnt"],
                               capture_output=True, check=False).returncode == 0 and shutil.which("setpriv")
    if not permitted:
        test.say("SKIPPED: mounts and process namespaces are not permitted here")
        return
    container = Container(test)
    container.wait_until_ready()
    facts = container.facts()
    test.checks.expect(facts["NSpid"].split()[-1] == "1" and facts["Uid"].split()[0] == str(USER),
                       f"the node is process 1 of its namespace and has the user {USER}")
    ask_once(container.address, "POST", "/api/v1/tables", b'{"name":"items"}')
    with CountingClients(CLIENTS, "items", [container.address]) as clients:
        ends = time.monotonic() + test.values.seconds
        large = b'{"fill":"' + b"x" * 1_000_000 + b'"}'
        failed = [status for status in (
            ask_once(container.address, "PUT", f"/api/v1/tables/items/items/large-{number}", large).status
            for number in range(LARGE_ITEMS)) if status != 200]
        while time.monotonic() < ends:
            time.sleep(0.1)
    test.checks.expect(not clients.failures and not failed,
                       f"{clients.requests} requests and {LARGE_ITEMS} items of 1 MB succeed {clients.failures[:3]}")
    used = int(container.facts()["VmHWM"].split()[0]) / 1024
    kind = "enforced" if container.group.folder else "not enforced here"
    test.checks.expect(used <= test.values.mebibytes,
                       f"the node has used {used:.0f} of {test.values.mebibytes} MiB ({kind})")
    began = time.monotonic()
    os.kill(container.node_pid, signal.SIGTERM)
    status = container.process.wait(STOP_SECONDS)
    test.checks.expect(status == 0, f"it stops with status {status} after {time.monotonic() - began:.1f} s")
