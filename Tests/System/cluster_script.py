"""Uses the targets for a local cluster behind a proxy, with other addresses, without rights, and interrupted."""

import os
import shutil
import signal
from pathlib import Path

from harness.checks import wait_until
from harness.node import BINARY, ROOT
from harness.shell import Shell
from manual import free_ports


def addresses(shell, port):
    shell.require(f"make run-cluster NODES=2 FIRST_PORT={port}")
    shell.require("make run-cluster BIND=0.0.0.0", "is restarted", f"listens on 0.0.0.0:{port}")
    shell.require("make add-node")
    for number in range(3):
        shell.require(f"hedgehogctl status --url 127.0.0.2:{port + number}")
    shell.require("make run-cluster BIND=127.0.0.1")
    for number in range(3):
        shell.require(f"hedgehogctl status --url 127.0.0.2:{port + number}", "no node answers", fails=True)


def load(test, shell):
    command = shell.require("make wrk SECONDS=1 KEYS=100 LOAD=writes CONSISTENCY=strong").splitlines()[0]
    shell.require("make wrk LOAD=all", "reads, writes or mix", fails=True)
    folder = Path(shell.data, "node-1")
    beginnings = set()

    def has_rotated_twice():
        shell.require(command.replace("writes", "reads").replace("strong", "eventual"), "Requests/sec")
        beginnings.update(path.read_bytes()[:100] for path in folder.glob("log.1"))
        return len(beginnings) > 1

    wait_until(has_rotated_twice, "the log is rotated", 300)
    size = sum(path.stat().st_size for path in folder.glob("log*"))
    errors = os.readlink(f"/proc/{int((folder / 'pid').read_text())}/fd/2")
    test.checks.expect(size <= 1 << 20 and errors == str(folder / "log"), f"logs of {size} bytes; errors in {errors}")


def interruption(shell, port):
    adding = shell.start("make add-node")
    wait_until(lambda: "node-4" in shell.run(f"hedgehogctl cluster-status --url 127.0.0.1:{port}")[1], "a node joins")
    os.killpg(adding.pid, signal.SIGKILL)
    adding.wait()
    shell.require("make stop-cluster run-cluster")
    shell.require(f"hedgehogctl ready --all --url 127.0.0.1:{port}", "node-4")
    shell.require("make remove-node NODE=4", "node-4 has left")


def tokens(shell, port):
    shell.require("umask 077; hedgehogctl token me admin $DATA/me.token >$DATA/mine")
    shell.require('make run-cluster TLS=1 FLAGS="$FLAGS --auth-token-file $DATA/mine"', "is restarted")
    shell.require("make add-node", "HEDGEHOG_TOKEN_FILE", fails=True)
    shell.require("HEDGEHOG_TOKEN_FILE=$DATA/me.token make add-node seed", "node-4 is a member")
    shell.require(f"hedgehogctl list-tables --url https://127.0.0.1:{port + 3} --ca-file $DATA/tls/authority.pem",
                  "requires a token", fails=True)
    shell.require(f"hedgehogctl create-table t --url https://127.0.0.1:{port + 3}", "--ca-file", fails=True)


def forgotten_member(shell, port):
    """The script has not seen the end of a join, and the only node that it can ask has lost its store. Then it
    finds a join whose node is no member."""
    shell.require(f"make reset-cluster run-cluster add-node stop-cluster NODES=1 FIRST_PORT={port}")
    shell.require("echo 2 0 >$DATA/change; echo 1 >$DATA/nodes; rm -r $DATA/node-1/store")
    shell.require("make run-cluster")
    shell.require(f"hedgehogctl ready --all --url 127.0.0.1:{port}", "node-2")
    shell.require("mkdir $DATA/node-3; touch $DATA/node-3/joined; echo 3 0 >$DATA/change")
    shell.require("make run-cluster", "its data is kept")
    shell.require("ls $DATA/former/*/node-3/store", "CURRENT")


def zones(shell, port):
    shell.require("make kill ZONE=b", "there is no zone 'b'", fails=True)
    shell.require("make reset-cluster run-cluster NODES=2 ZONES=3", "at most NODES", fails=True)
    shell.require(f"make run-cluster NODES=6 ZONES=3 FIRST_PORT={port}", "zone a", "zone c")
    shell.require("make run-cluster ZONES=2", "a cluster of 3 zones", fails=True)
    shell.require("make kill ZONE=b", "node-2 (pid", "node-5 (pid")
    shell.require("make start ZONE=b", "node-2 is ready", "node-5 is ready")
    shell.require("make replace-node NODE=5", "node-7 is a member")
    shell.require("make status | grep node-7", "zone b")
    shell.require(f"hedgehogctl cluster-status --json --url 127.0.0.1:{port} | tr '{{' '\\n' | grep '\"id\":\"node-7'",
                  '"zone":"b"')


def first_look(test, shell, port):
    """In a copy of the scripts, both builds are links to the program under test, so nothing is compiled."""
    clone = Path(test.folder, "clone")
    shutil.copytree(Path(ROOT, "scripts"), clone / "scripts")
    for build in clone / ".build/release", clone / "elsewhere/debug":
        build.parent.mkdir()
        build.symlink_to(Path(BINARY).resolve().parent)

    def require(command, *words):
        return shell.require(f"cd {clone}; unset HEDGEHOGDB; {command}", *words)

    def builds():
        commands = [Path(f"/proc/{int(pid.read_text())}/cmdline").read_text()
                    for pid in Path(shell.data).glob("node-*/pid")]
        return [Path(command.split("\0")[0]).parent.name for command in commands]

    require("scripts/cluster reset")
    require(f"OPTIMIZE=0 SWIFTPM_BUILD_DIR=elsewhere NODES=2 FIRST_PORT={port} scripts/cluster run", "not optimized",
            " elsewhere/debug/hedgehogctl trace")
    require(f"hedgehogctl create-table kept --url 127.0.0.1:{port}")
    require("NODE=2 scripts/cluster kill")
    wait_until(lambda: "node-2  down" in shell.run("make status")[1], "the killed node has ended")
    require("NODE=2 scripts/cluster start; scripts/cluster add")
    test.checks.expect(builds() == ["debug"] * 3, f"later commands start the same build: {builds()}")
    require("DURATION=1 KEYS=100 scripts/wrk", "Requests/sec", "these figures mean nothing")

    output = require("scripts/cluster run", "node-3 is restarted", " .build/release/hedgehogctl trace")
    test.checks.expect(builds() == ["release"] * 3, f"a start without OPTIMIZE=0 replaces the nodes: {builds()}")
    require(f"hedgehogctl list-tables --url 127.0.0.1:{port}", "kept")
    output += require("DURATION=1 KEYS=100 scripts/wrk", "Requests/sec")
    test.checks.expect("optimiz" not in output, "nothing warns of optimized nodes")


def run(test):
    shell = Shell(test, HEDGEHOG_LOG_MAX_SIZE="1MiB", FLAGS="--partitions 16", OTEL_TRACES_EXPORTER="none")
    port = free_ports() * 10
    if test.wants("members"):
        addresses(shell, port)
        load(test, shell)
        interruption(shell, port)
        tokens(shell, port)
        forgotten_member(shell, port)
    if test.wants("zones"):
        zones(shell, port)
    if test.wants("first_look"):
        first_look(test, shell, port)
