import json

import pytest
from harness.checks import wait_until
from harness.control import exported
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
