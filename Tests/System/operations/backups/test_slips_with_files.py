"""Files rot, go missing or return from a copy. The archive notices it, and its next point is whole."""

import json
import os
import shutil
import time
from pathlib import Path

from harness.archive_agent import Agent, listed
from harness.checks import wait_until
from harness.control import exported, put_all
from harness.node_queries import metric
from operations.backups.archives import refusal
from operations.backups.site import DAY, HOUR


def test_runs_of_cron_follow_damage_with_a_full_backup(site):
    def flip(path):
        content = bytearray(path.read_bytes())
        content[9] ^= 1
        path.write_bytes(content)

    def rot(path):
        flip(path)
        # The disk changes no time of a file, and so the notes of the last run still seem to hold.
        time.sleep(0.02)
        Path(site.archive, "agent.lock").touch()
        site.travel(DAY)

    site.once("--every", "1d")
    wait_until(lambda: metric(site.node, "hedgehog_archive_interval_seconds") == DAY, "doctor knows the schedule")
    for harm in flip, Path.unlink, rot:
        site.once()
        base = next(point["point"] for point in reversed(listed(site.archive)) if point["full"])
        harm(next(site.archive.glob(f"{base:010}-*.rows")))
        assert "damaged" in site.once().err, harm.__name__
        assert listed(site.archive)[-1]["full"], harm.__name__
        assert site.restored(site.archive) == exported(site.node, "t"), harm.__name__
    site.wait_for_finding("archive_damaged", "damaged")


def test_many_points_hide_no_wrong_password_and_no_damage(request, site):
    """Among so many points, most runs list no files."""
    right, wrong = (site.crypt(password, "off") for password in ("right", "wrong"))
    site.attempt()
    agent = Agent(request.addfinalizer, site.archive, [site.node], "--every", "1ms").start()
    while len(agent.points) <= 400:
        agent.next_point()
    agent.stop()
    for _ in range(2):
        site.once("--remote", "secret:", variables=right)
    assert "password" in refusal(site.attempt("--remote", "secret:", variables=wrong))
    for _ in range(2):
        site.once("--remote", "secret:", variables=right)
    os.truncate(min(site.archive.glob("*.rows")), 20)
    assert "was damaged" in site.once("--remote", "secret:", variables=right).err
    for place in site.archive, "secret:":
        assert site.command("verify", place, variables=right).code == 0


def test_a_node_that_returns_to_a_copied_directory_is_compared_in_full(site, tmp_path):
    def put(prefix, count):
        put_all(site.node, "t", {f"{prefix}{number}": {} for number in range(count)})

    def feed(since):
        return site.node.ask("GET", f"/api/v1/tables/t/changes?since={since}")

    assert site.command("update-table", "t", "--changes", "on").code == 0
    site.once(after=2 * HOUR)
    put("ahead", 1)
    site.travel(-2 * HOUR)
    site.cluster.terminate(1)
    shutil.copytree(site.node.store, tmp_path / "copy")
    site.node.start_and_wait()
    put("lost", 40)
    site.once()
    token = feed("now").json()["next"]
    site.cluster.terminate(1)
    shutil.rmtree(site.node.store)
    shutil.copytree(tmp_path / "copy", site.node.store)
    site.node.start_and_wait()
    put("new", 60)
    assert feed(token).status == 410
    assert "full_comparison" in site.once().out
    assert site.restored(site.archive) == exported(site.node, "t")
    time.sleep(1.1)
    assert json.loads(site.once("--compare-every", "1s").out).get("missed") == 0


def test_a_missing_manifest_is_sent_again_and_a_huge_one_is_damage(site):
    moments = [json.loads(site.once("--remote", site.remote).out)["at"] for _ in range(6)]
    next(site.bucket.glob("0000000002-*.json")).unlink()
    for options in (), ("--at", "now"), ("--at", moments[1]), ("--at", moments[4]):
        assert "--point 1 " in refusal(site.command("restore", site.remote, "--table", "t", "--as", "copy", *options))
    assert site.chosen(moments[0], site.remote) == 1
    site.once("--remote", site.remote)
    assert len(site.restored(site.remote)) == 7
    for place in site.bucket, site.archive:
        os.truncate(max(place.glob("*.json")), 3 << 30)
    for place in site.remote, site.archive:
        assert "damaged" in refusal(site.command("restore", place, "--table", "t", "--as", "copy"))
        assert "damaged" in refusal(site.command("verify", place))
    assert site.command("backup", "plain").code == 0
    os.truncate(site.folder / "plain/manifest.json", 3 << 30)
    assert "damaged" in refusal(site.command("verify", "plain"))
