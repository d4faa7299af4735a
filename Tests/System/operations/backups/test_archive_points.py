"""An operator runs the archive beside a cluster with tokens, and restores from it."""

import json
import math
import os
import shlex
import shutil
import tarfile
from types import SimpleNamespace

import pytest

from harness.archive_agent import Agent, listed
from harness.checks import wait_until
from harness.control import control, delete_all, exported, put_all
from harness.node import FIXTURES, PATIENT
from harness.tables import seconds_of
from operations.backups.archives import ITEMS, fill, refusal, restored, start_agent, token_of, wait_for_gauge

CHANGED = {key: value for key, value in ITEMS.items() if key not in ("eu:1", "eu:2")} | {"eu:3": {"n": "new"}}


@pytest.fixture(scope="module")
def carts(request, db):
    """An archive of the table `carts`, which has ITEMS at the point `before`, and CHANGED at `after`."""
    fill(db, "carts")
    agent = start_agent(request, db)
    before = agent.next_point()
    delete_all(db.first, "carts", ["eu:1", "eu:2"])
    put_all(db.first, "carts", {"eu:3": {"n": "new"}})
    after = agent.next_point()
    agent.stop()
    return SimpleNamespace(folder=agent.folder, points=agent.points, before=before, after=after)


def test_any_minute_holds_only_the_changed_keys(carts):
    later = [point for point in carts.points if point["point"] > carts.before["point"]]
    assert [point for point in later if "full_comparison" in point] == []
    assert 3 <= sum(point["rows"] for point in later) < 20


def test_any_minute_is_restored_by_its_time_or_number_and_the_newest_by_default(db, carts):
    assert restored(db, carts.folder, "carts", "--at", carts.before["at"]) == ITEMS
    assert restored(db, carts.folder, "carts", "--at", carts.after["at"]) == CHANGED
    assert restored(db, carts.folder, "carts", "--point", carts.before["point"]) == ITEMS
    assert restored(db, carts.folder, "carts") == CHANGED


def test_any_minute_of_the_list_chooses_its_point_and_is_sound(carts):
    """The list rounds up to seconds. After a slow snapshot, the next point may fall into the same second."""
    seconds = [math.ceil(seconds_of(point["at"])) for point in carts.points]
    number = seconds.count(seconds[0])
    shown = " ".join(control(None, "archive", "list", carts.folder).out.splitlines()[number].split()[1:4])
    assert json.loads(control(None, "verify", carts.folder, "--at", shown, "--json").out)["point"] == number
    assert control(None, "verify", carts.folder).code == 0


@pytest.mark.parametrize(("options", "reason"), [
    (("--at", "3d ago"), "the oldest is of"),
    (("--at", "8"), "is ambiguous"),
    (("--point", 9999), "has no point 9999"),
    (("--point", 1, "--at", "now"), "either"),
])
def test_any_minute_must_exist_and_be_unambiguous(db, carts, options, reason):
    assert reason in refusal(db.command("restore", carts.folder, *options))


def test_any_minute_needs_the_folder_of_an_archive(db):
    assert "has no point of an archive" in refusal(db.command("restore", db.folder, "--at", "now"))


def test_any_minute_that_the_cluster_has_had_twice_gets_no_later_writes(db, carts, tmp_path):
    folder = shutil.copytree(carts.folder, tmp_path / "archive")
    # The name of a link with a higher number and a moment in 1970 stands for clocks that have stepped back.
    (folder / f"{9999:010}-1000-{1:016}-{0:016}-{0:08}.json").touch()
    assert restored(db, folder, "carts", "--at", carts.before["at"]) == ITEMS


def test_history_has_commands_that_undo_deletions(request, db):
    for table in "dropped", "narrowed":
        fill(db, table)
    agent = start_agent(request, db)
    agent.next_point()
    wait_for_gauge(db, "hedgehog_archive_point_age_seconds", lambda age: age < 5)
    agent.next_point()
    assert db.first.ask("DELETE", "/api/v1/tables/narrowed/items?prefix=eu:&consistency=strong").status == 200
    assert db.command("delete-table", "dropped", "--yes").code == 0
    agent.next_point()
    lines = [line.split("to undo it: ")[1] for line in db.command("history").out.splitlines() if "to undo it" in line]
    assert len(lines) == 2
    for line in lines:
        assert db.command(*shlex.split(line)[1:]).code == 0
    assert exported(db.first, "dropped") == ITEMS
    assert exported(db.first, "narrowed") == ITEMS
    agent.stop()


def test_a_backup_since_another_reads_only_the_changes(db, tmp_path):
    def read_bytes(name, *options):
        # The pages of metrics count, too.
        first, before = (db.total("hedgehog_http_response_bytes_sum") for _ in range(2))
        done = db.command("backup", tmp_path / name, "--table", "large", *options)
        assert done.code == 0, done
        return db.total("hedgehog_http_response_bytes_sum") - before - (before - first), done.out

    db.processes.make_table("large")
    put_all(db.first, "large", {f"k{number}": {"text": os.urandom(5000).hex()} for number in range(600)})
    assert control(db.first, "archive", tmp_path / "archive", "--once", *token_of(db, "backup")).code == 0
    full, _ = read_bytes("full")
    delete_all(db.first, "large", ["k1", "never"])
    put_all(db.first, "large", {"k2": {}, "new": {}, "newer": {}})
    fast, text = read_bytes("fast", "--since", tmp_path / "full")
    assert "601 items, 4 differences" in text
    assert fast < full / 4
    assert restored(db, tmp_path / "fast", "large") == exported(db.first, "large")


def test_points_go_on_without_the_dead_zone_of_the_agents_only_node(request, fresh_cluster, tmp_path):
    db = fresh_cluster(count=6, base_flags=[*PATIENT[:2], "--partitions", "16"], sampler=None, start=False)
    for number, node in enumerate(db.nodes):
        node.flags += ["--zone", f"zone-{number % 3}"]
    db.start().processes.make_table("t")
    first, survivor, _, fourth, *_ = db.nodes
    agent = Agent(request.addfinalizer, tmp_path / "archive", [first], "--every", "1s").start()
    wait_until(lambda: not agent.next_point()["missing"], "a point has all members")
    agent.next_point()
    count = len(agent.points)
    for node in first, fourth:
        node.kill()
    put_all(survivor, "t", ITEMS)
    point = agent.next_point()
    assert point["missing"] == ["node-1", "node-4"]
    assert agent.next_point()["rows"] == 0, "keys that two of three replicas hold are saved only once"
    for node in first, fourth:
        node.start_and_wait()
    wait_until(lambda: not agent.next_point()["missing"], "the zone returns")
    agent.stop()
    assert [each for each in agent.points[count:] if "full_comparison" in each] == []
    done = control(survivor, "restore", agent.folder, "--at", point["at"], "--table", "t", "--as", "copy")
    assert exported(survivor, "copy") == ITEMS, done


def test_an_archive_of_format_1_is_restored(cluster, name, tmp_path):
    """The fixture has a full point, one with changes, and one in which `gone` is dropped and `again` is new."""
    with tarfile.open(FIXTURES / "archive-format-1.tar.gz") as packed:
        packed.extractall(tmp_path)
    folder = tmp_path / "archive"
    first, second, third = (point["at"] for point in listed(folder))
    for table, at, items in (
            ("plain", first, {"a": {"n": 1}, "b": {"n": 2}}), ("plain", second, {"b": {"n": 3}, "c": {}}),
            ("gone", second, {"x": {}}), ("again", second, {"old": {}}), ("again", third, {"new": {}})):
        assert restored(cluster, folder, table, "--at", at, prefix=name) == items
    assert "has no table" in refusal(cluster.command("restore", folder, "--table", "gone"))
