"""Chains of backups, in which each saves only the differences from the one before."""

import json
import shutil
import tarfile

from harness.checks import wait_until
from harness.control import delete_all, put_all
from harness.node import FIXTURES
from harness.node_queries import metric
from harness.tables import call


def restored(cluster, backup, table, name):
    assert cluster.command("restore", backup, "--table", table, "--as", name).code == 0
    rows = map(json.loads, cluster.command("export", name).out.splitlines())
    return {row["key"]: row["item"] for row in rows if "key" in row}


def test_a_moved_chain_is_restored_unless_it_has_a_wrong_parent(fresh_cluster, tmp_path):
    def back_up(name, *more):
        done = cluster.command("backup", folder / name, *more)
        assert done.code == 0
        return done.out

    cluster = fresh_cluster(has_tokens=True)
    node, folder = cluster.first, tmp_path / "chain"
    folder.mkdir()
    items = {f"k{number:05}": {"n": number} for number in range(10_000)}
    for table in "again", "chained":
        cluster.processes.make_table(table)
    put_all(node, "chained", items)
    put_all(node, "again", {"old": {}})
    back_up("full")
    gone = [*list(items)[:5000], "k09999"]
    delete_all(node, "chained", gone)
    items = {key: items[key] for key in items.keys() - gone} | {"k07000": {}, "a": {}, "z": {}}
    put_all(node, "chained", {key: {} for key in ("k07000", "a", "z")})
    call(node, "DELETE", "again?confirm=again")
    assert ", 5004 differences" in back_up("first", "--since", folder / "full")
    cluster.processes.make_table("again")
    put_all(node, "again", {"new": {}})
    put_all(node, "chained", {"k00001": {}})
    back_up("second", "--since", folder / "first")

    folder = folder.rename(tmp_path / "moved")
    assert restored(cluster, folder / "second", "chained", "copy") == items | {"k00001": {}}
    assert restored(cluster, folder / "second", "again", "copy-2") == {"new": {}}, "a new table has no old items"
    shutil.rmtree(folder / "full")
    back_up("full")
    done = cluster.command("restore", folder / "second", "--table", "chained", "--as", "copy-3")
    assert done.code != 0
    assert "needs the earlier backup" in done.err
    wait_until(lambda: all(metric(each, "hedgehog_last_backup_timestamp_seconds") > 0 for each in cluster.nodes),
               "all members know the time of the backup")
    assert "the last complete backup ended" in cluster.command("doctor").out


def test_the_fixture_of_format_4_is_restored(cluster, name, tmp_path):
    with tarfile.open(FIXTURES / "backup-format-4.tar.gz") as archive:
        archive.extractall(tmp_path)
    found = restored(cluster, tmp_path / "backup-format-4/increment", "old", name)
    assert found == {"kept": {"n": 1}, "changed": {"n": 2}, "added": {"n": 2}}
