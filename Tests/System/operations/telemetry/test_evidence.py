"""Nodes know how their last runs ended, need no history to start, and give their evidence to each other."""

import shutil
from pathlib import Path

import pytest
from harness.checks import wait_until
from harness.control import control, put_all
from harness.node_queries import ask_json, metric
from harness.tables import call

HINTS = "hedgehog_replication_hints_stored_total"


@pytest.fixture
def three(fresh_cluster):
    # A recovery waits for the sum of these timeouts.
    timeouts = ["--operation-timeout-ms", "8000", "--replica-timeout-ms", "4000"]
    cluster = fresh_cluster(start=False, sampler=None, flags=timeouts)
    cluster.nodes[2].flags += ["--max-item-bytes", "2MiB"]
    cluster.start().processes.make_table("t")
    put_all(cluster.first, "t", {"a": {}})
    return cluster


@pytest.fixture
def node(fresh_cluster):
    return fresh_cluster(count=1, sampler=None).first


def evidence(node):
    return ask_json(node, "/api/v1/debug/evidence")


def start(node, ending):
    Path(node.log_path).unlink()
    node.start_and_wait()
    wait_until(lambda: node.has_logged(f"the last run {ending}"), f"the log says that the last run {ending}")


def test_members_report_their_settings_and_uptimes(three):
    wait_until(lambda: len(ask_json(three.first, "/api/v1/cluster/health")["members"]) == 3, "all give evidence")
    assert "max-item-bytes,2097152" in evidence(three.nodes[2])["metrics"]["gauges"]["hedgehog_setting_info"]
    status = control(three.first, "cluster-status").out
    assert "UPTIME" in status
    assert "--max-item-bytes" in status


def test_endings_of_earlier_runs_are_known(node):
    node.terminate()
    start(node, "stopped in order")
    node.kill()
    start(node, "was killed")
    assert [restart["followsKill"] for restart in evidence(node)["condition"]["restarts"]] == [False, True]
    assert [metric(node, "hedgehog_recent_starts", previous=word) for word in ("stopped", "killed")] == [1, 1]


def test_stored_counters_of_an_earlier_run_are_no_growth(three):
    first, _, third = three.nodes
    # The first sample of a new node has no counters of hints yet, so it shows no growth of them.
    third.terminate()
    start(third, "stopped in order")
    first.terminate()
    put_all(third, "t", {"missed": {}})
    wait_until(lambda: HINTS in evidence(third)["metrics"]["increases"], "hints grow")
    third.terminate()
    start(third, "stopped in order")
    assert HINTS not in evidence(third)["metrics"]["increases"]
    assert metric(third, HINTS) > 0


def test_refused_start_leaves_the_record_of_runs(node, fresh_cluster):
    runs = Path(node.store, "history/runs")
    before = runs.read_bytes()
    rival = fresh_cluster(count=1, start=False, sampler=None).first
    rival.store = node.store
    rival.start()
    assert rival.process.wait(60) != 0
    assert runs.read_bytes() == before


def test_directory_with_only_history_is_a_new_store(three):
    node = three.nodes[2]
    node.kill()
    start(node, "was killed")
    node.kill()
    kept = shutil.move(Path(node.store, "history"), node.folder)
    three.processes.lose_disk(3)
    shutil.copytree(kept, Path(node.store, "history"))
    node.start_and_wait()
    assert call(node, "GET", "t/items/a").status == 200
    assert evidence(node)["condition"]["restarts"] == []
    assert Path(node.store).stat().st_mode & 0o077 == 0


def test_broken_history_hinders_no_start_and_no_stop(three):
    node = three.nodes[2]
    history = Path(node.store, "history")
    node.kill()
    (history / "runs").write_bytes(b"\xff" * 10_000)
    start(node, "left no record")
    node.kill()
    shutil.rmtree(history)
    history.touch()
    start(node, "left no record")
    assert node.terminate() == 0
