"""Forgets flags, names wrong folders and lets all clocks leap. What was stored before must still be there."""

import subprocess
import time
from pathlib import Path

from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import exported, put_all
from harness.dynamo import Caller, definition, wait_for_api
from harness.node import PATIENT, Node
from harness.node_queries import metric, tombstones_of
from harness.shell import Shell
from harness.tables import call
from manual import free_ports

DAY = 86_400
# Both sweeps run several times in this period.
SWEEP_SECONDS = 4
FLAGS = ["--partitions", "16"]


def history_size(test):
    node = Node(f"{test.folder}/history", [*FLAGS, *PATIENT])
    test.at_end(node.end)
    folder = Path(node.store, "history")

    def limit_and_old_files(*flags):
        node.flags = [*FLAGS, *PATIENT, *flags]
        node.start_and_wait()
        wait_until(lambda: metric(node, "hedgehog_history_written_bytes_total") > 0, "the history is written")
        limit = metric(node, "hedgehog_history_limit_bytes")
        node.terminate()
        return limit / (1 << 20), len(list(folder.glob("samples-*-0")))

    limit_and_old_files("--history-size", "1GiB")
    for number in range(100, 400):
        with (folder / f"samples-{number}-0").open("wb") as file:
            file.truncate(1 << 20)
    found = limit_and_old_files()
    require(found == (1024, 300), f"an absent flag keeps the limit and the files: {found}")
    require(node.has_logged("--history-size is not given"), "the node warns")
    (folder / "limit").unlink()
    guessed = limit_and_old_files()
    require(guessed[1] == 300, f"the history of a release that stored no limit stays: {guessed}")
    found = limit_and_old_files()
    require(found == guessed, f"the guess does not grow with each start: {found}")
    found = limit_and_old_files("--history-size", "100MiB")
    require(found[0] == 100 and found[1] < 100, f"the flag still shrinks the history: {found}")


def leap(test, count):
    cluster = Cluster(f"{test.folder}/leap-{count}", count=count, clocks=True, flags=[*FLAGS, *PATIENT])
    test.at_end(cluster.end)
    cluster.start_all()
    node, db = cluster.node(1), Caller(cluster.node(1))
    wait_for_api(cluster.nodes)
    cluster.wait_for_conditional_writes()
    call(node, "POST", "", {"name": "month", "ttl": 30 * DAY})
    put_all(node, "month", {f"key-{number}": {} for number in range(50)})
    db.call("CreateTable", **definition("sessions", id="S"))
    db.call("UpdateTimeToLive", TableName="sessions", TimeToLiveSpecification={"Enabled": True, "AttributeName": "end"})
    db.call("PutItem", TableName="sessions", Item={"id": {"S": "a"}, "end": {"N": str(int(time.time()) + 30 * DAY)}})
    for clock in cluster.clocks:
        clock.set(40 * DAY)
    wait_until(lambda: all(exported(each, "month") == {} for each in cluster.nodes), "reads follow the clocks")
    time.sleep(SWEEP_SECONDS)
    for clock in cluster.clocks:
        clock.set(0)
    wait_until(lambda: len(exported(node, "month") or {}) == 50, f"the items of {count} nodes are back", 20)
    require("Item" in db.call("GetItem", TableName="sessions", Key={"id": {"S": "a"}}), "so is the DynamoDB item")
    call(node, "PUT", "month/items/brief?ttl=1", {})
    wait_until(lambda: tombstones_of(node, "month") == 1, "the sweep goes on")
    cluster.end()


def leaping_clocks(test):
    leap(test, 1)
    leap(test, 3)


def adopt(node):
    subprocess.run([node.binary, "adopt-backup", "--data-dir", node.store], check=True, stdout=subprocess.DEVNULL)


def adoption(test):
    """The directory of a single node is started with the flags of a larger cluster, and then with its own."""
    cluster = Cluster(f"{test.folder}/adopted", count=4, flags=FLAGS)
    test.at_end(cluster.end)
    node, items = cluster.node(1), {f"key-{number}": {} for number in range(200)}
    wrong_flags, node.flags = node.flags, FLAGS
    node.start_and_wait()
    call(node, "POST", "", {"name": "kept"})
    put_all(node, "kept", items)
    node.terminate()
    adopt(node)
    node.flags = wrong_flags
    cluster.start_all()
    wait_until(lambda: node.has_logged("so items may be missing") or metric(node, "hedgehog_unreleased_rows") == 0,
               "the node has dealt with the rows of other members")
    cluster.end()
    adopt(node)
    node.flags = FLAGS
    node.start_and_wait()
    found = exported(node, "kept")
    require(found == items, f"{len(found)} of {len(items)} items are left")
    node.end()


def wrong_folder(test):
    shell = Shell(test, DATA=f"{test.folder}/foreign")
    kept = ["node-1/CURRENT", "node-2/store/CURRENT", "node-red/flows.json", "tls/authority.key", "credentials/mine"]
    for name in kept:
        Path(test.folder, "foreign", name).parent.mkdir(parents=True)
        Path(test.folder, "foreign", name).touch()
    output = shell.require("make reset-cluster")
    lost = [name for name in kept if not Path(test.folder, "foreign", name).exists()]
    require(not lost and "node-1 stays" in output, f"a reset leaves what the script has not made: {lost}")


def local_cluster(test):
    shell = Shell(test, FLAGS=" ".join(FLAGS), OTEL_TRACES_EXPORTER="none")
    port = free_ports() * 10
    expect = test.checks.expect
    shell.require(f"make run-cluster NODES=2 FIRST_PORT={port}")
    url = f"--url 127.0.0.1:{port + 1}"
    shell.require(f"hedgehogctl create-table users --consistency strong {url}")
    shell.require(f"""hedgehogctl put users user-001 '{{"name":"mine"}}' {url}""")
    shell.require("make seed seed")
    expect("mine" in shell.require(f"hedgehogctl get users user-001 {url}"), "sample items overwrite nothing")
    shell.require(f"hedgehogctl get users user-002 {url}", "example.com")
    expect("down" not in shell.require("make status DATA=$DATA/../cluster/"), "another spelling finds the nodes")
    output = shell.require("make remove-node")
    is_kept = any(Path(shell.data).glob("former/*/node-1/store/CURRENT"))
    expect(is_kept and "NODE is not set" in output, "a removal without NODE warns, and keeps the data")
    shell.require("make reset-cluster; test ! -e $DATA", "deleted the data")


def certificates(test):
    shell, folder = Shell(test, TLS_FOLDER=f"{test.folder}/tls"), Path(test.folder, "tls")
    shell.require("scripts/certificates $TLS_FOLDER node-1")
    for command in ("scripts/certificates $TLS_FOLDER node-1,10.0.0", "scripts/certificates $TLS_FOLDER authority",
                    "mv $TLS_FOLDER/authority.key $TLS_FOLDER/away; scripts/certificates $TLS_FOLDER node-2"):
        before = {path.read_bytes() for path in folder.iterdir()}
        status, output = shell.run(command)
        is_unchanged = before == {path.read_bytes() for path in folder.iterdir()}
        test.checks.expect(status != 0 and is_unchanged, f"{command} is refused, and replaces no file: {output}")


def run(test):
    test.run_cases(history_size, leaping_clocks, adoption, wrong_folder, local_cluster, certificates, given=(test,))
