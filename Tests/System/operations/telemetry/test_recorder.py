"""With a hung or full disk, and with torn or damaged history, a node serves as it would without its recorder."""

import contextlib
import os
import shutil
from pathlib import Path

import pytest
from faults.sick_machines import disk_fault, prepare_disk
from harness.checks import wait_until
from harness.control import put_all
from harness.node_queries import ask_json, metric
from harness.tables import call


@pytest.fixture
def node(fresh_cluster):
    """A single node that is not started yet."""
    return fresh_cluster(count=1, start=False, sampler=None).first


def files(node, pattern="*-*"):
    return sorted(Path(node.store, "history").glob(pattern))


def entries(node):
    return ask_json(node, "/api/v1/debug/history?since=1h")["entries"]


def recorded_tables(node):
    return {entry["table"] for entry in entries(node) if "table" in entry}


def use_table(node, table):
    call(node, "POST", "", {"name": table})
    put_all(node, table, {"a": {}})
    call(node, "GET", f"{table}/items/a")


def unwritten_bytes(node):
    return metric(node, "hedgehog_history_bytes", state="unwritten")


def wait_until_stored(node, table):
    """An answer waits only briefly for its event, and a busy machine may need longer."""
    wait_until(lambda: table in recorded_tables(node) and unwritten_bytes(node) == 0, "the history is on the disk")


def test_hung_disk_of_the_history_holds_up_no_request_and_no_stop(node):
    prepare_disk(node)
    node.start_and_wait()
    with disk_fault("hung-history", node):
        use_table(node, "during")
        wait_until(lambda: "during" in recorded_tables(node), "memory has the event")
        before = wait_until(lambda: unwritten_bytes(node), "the event is not written")
        wait_until(lambda: unwritten_bytes(node) > before, "the node goes on taking samples")
    wait_until_stored(node, "during")
    with disk_fault("hung-history", node):
        use_table(node, "last")
        assert node.terminate() == 0
        node.start_and_wait()
        call(node, "GET", "last/items/a")
    wait_until(lambda: "during" in recorded_tables(node), "the event was written when the disk went on")


def test_full_disk_takes_the_space_of_old_samples(small_disk, node):
    node.flags += ["--history-size", "8MiB"]
    node.store = f"{small_disk}/store"
    Path(node.store, "history").mkdir(parents=True)
    for number in range(8):
        Path(node.store, "history", f"samples-{number}-0").write_bytes(bytes(512 << 10))
    node.start_and_wait()
    use_table(node, "before")
    wait_until_stored(node, "before")
    assert len(files(node, "samples-*-0")) == 8
    filler = Path(small_disk, "filler")
    with filler.open("wb", buffering=0) as file, contextlib.suppress(OSError):
        while file.write(bytes(1 << 20)):
            pass
    wait_until(lambda: len(files(node, "samples-*-0")) <= 4, "the history gives up its space")
    wait_until(lambda: unwritten_bytes(node) > 0, "samples wait in memory")
    call(node, "GET", "before/items/a")
    wait_until(lambda: "before" in recorded_tables(node), "events outlast samples")
    filler.unlink()
    wait_until(node.is_ready, "the node takes writes again")
    use_table(node, "after")
    wait_until_stored(node, "after")


def test_damage_is_skipped_and_shown_as_a_gap(node):
    node.start_and_wait()
    for table in "first", "second", "third":
        use_table(node, table)
    wait_until_stored(node, "third")
    node.kill()
    for path in files(node):
        content = bytearray(path.read_bytes()[:-1])
        content[25] ^= 1
        path.write_bytes(content)
    hour = files(node, "samples-*")[0].name.split("-")[2]
    os.mkfifo(Path(node.store, "history", f"samples-90-{hour}"))
    Path(node.store, "history", f"samples-91-{hour}").mkdir()
    node.start_and_wait()
    call(node, "GET", "first/items/a")
    use_table(node, "fourth")
    wait_until(lambda: any(entry.get("reason") == "damaged" for entry in entries(node)), "the gap is shown")
    wait_until(lambda: recorded_tables(node) - {"second"} == {"fourth"}, "damaged events are skipped")
    findings = ask_json(node, "/api/v1/cluster/health")["findings"]
    assert [finding["severity"] for finding in findings if finding["code"] == "history_incomplete"] == ["notice"]


def test_only_history_outlasts_the_loss_of_the_store(node):
    node.start_and_wait()
    use_table(node, "lost")
    wait_until_stored(node, "lost")
    node.kill()
    kept = shutil.move(Path(node.store, "history"), node.folder)
    shutil.rmtree(node.store)
    shutil.copytree(kept, Path(node.store, "history"))
    node.start_and_wait()
    assert metric(node, "hedgehog_tables") == 0
    use_table(node, "new")
    wait_until(lambda: recorded_tables(node) == {"lost", "new"}, "the history goes on")


def test_turned_off_it_writes_nothing(node):
    node.flags += ["--history-size", "0"]
    node.start_and_wait()
    use_table(node, "unseen")
    assert node.terminate() == 0
    assert files(node) == []


def test_size_that_is_neither_useful_nor_turned_off_is_refused(node):
    node.flags += ["--history-size", "1KiB"]
    node.start()
    assert node.process.wait(60) != 0
    assert "--history-size" in node.log_tail()
