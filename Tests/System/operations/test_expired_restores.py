import json
import time

import pytest
from faults.all_clocks import DAY, set_clocks
from harness.checks import wait_until
from harness.control import exported
from harness.dynamo_values import item
from harness.tables import call


@pytest.mark.clusters("used")
def test_restore_counts_expired_items(cluster, table, tmp_path):
    lines = "".join(json.dumps({"key": f"k{number}", "item": {}, "ttl": 10}) + "\n" for number in range(200))
    call(cluster.first, "POST", f"{table}/import?consistency=strong", lines.encode())
    assert cluster.command("backup", tmp_path / "saved", "--table", table).code == 0
    wait_until(lambda: not exported(cluster.first, table), "the items expire")

    done = cluster.command("restore", tmp_path / "saved", "--missing")
    assert "restored 0 rows; 200 have expired since the backup" in done.out + done.err
    counts = json.loads(cluster.command("restore", tmp_path / "saved", "--missing", "--json").out)
    assert (counts["expired"], counts["identical"]) == (200, 0)


@pytest.mark.clusters("one", "used")
def test_overwrite_removes_the_newer_value_of_an_expired_item(cluster, table, tmp_path):
    typed = f"{table}-typed"
    cluster.create(typed, id="S")
    cluster.call("PutItem", typed, Item=item(id="a", due=int(time.time()) - 60))
    call(cluster.first, "PUT", f"{table}/items/a?consistency=strong&ttl=10", {"saved": True})
    call(cluster.first, "PUT", f"{table}/items/witness?consistency=strong&ttl=10", {})
    assert cluster.command("backup", tmp_path / "saved", "--table", table, "--table", typed).code == 0
    call(cluster.first, "PUT", f"{table}/items/a?consistency=strong", {"wrong": True})
    cluster.call("PutItem", typed, Item=item(id="a", wrong=1))
    cluster.set_ttl(typed, True)
    wait_until(lambda: list(exported(cluster.first, table)) == ["a"], "the saved items expire")
    assert cluster.command("restore", tmp_path / "saved", "--missing").code == 0
    assert exported(cluster.first, table) == {"a": {"wrong": True}}

    done = cluster.command("restore", tmp_path / "saved", "--overwrite", "--json")
    assert done.code == 0
    assert call(cluster.first, "GET", f"{table}/items?consistency=strong").json()["items"] == []
    assert "Item" not in cluster.call("GetItem", typed, Key=item(id="a"))
    assert json.loads(done.out)["removed"] == 2


def test_overwrite_removes_nothing_while_the_clocks_are_ahead(fresh_cluster, tmp_path):
    cluster = fresh_cluster(count=1, clocks=True)
    call(cluster.first, "POST", "", {"name": "month"})
    call(cluster.first, "PUT", f"month/items/a?ttl={30 * DAY}", {"saved": True})
    assert cluster.command("backup", tmp_path / "saved").code == 0
    call(cluster.first, "PUT", "month/items/a", {"wrong": True})
    set_clocks(cluster, 40 * DAY)
    done = cluster.command("restore", tmp_path / "saved", "--overwrite")
    assert exported(cluster.first, "month") == {"a": {"wrong": True}}
    assert done.code == 1
    assert "does not trust its clocks" in done.err

    set_clocks(cluster, 0)
    assert cluster.command("restore", tmp_path / "saved", "--overwrite").code == 0
    assert exported(cluster.first, "month") == {"a": {"saved": True}}
