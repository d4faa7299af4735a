"""Operators forget options, and clocks leap. The archive erases nothing, and names the cause."""

import json
import time

import pytest

from harness.control import exported
from operations.backups.site import DAY, HOUR


def test_a_forgotten_retention_erases_nothing(site):
    common = "--remote", site.remote, "--every", "20d"
    for _ in range(4):
        site.once(*common, "--keep-daily", "1y", after=20 * DAY)
    site.once(*common, after=DAY)
    site.archive = site.folder / "replacement"
    site.once(*common)
    assert len(site.numbers(site.remote)) == 6
    assert "12mo" in site.once(*common, "--keep-daily", "12m").err
    assert len(site.numbers()) == 7
    site.wait_for_finding("archive_not_thinned", "minutes or months")
    site.once(*common)
    site.once(*common, "--keep-daily", "12mo")
    assert len(site.numbers(site.remote)) == 9
    assert "removed 2 points, from 1 of" in site.once(*common, "--keep-daily", "30d").err
    assert site.numbers(site.remote)[0] == 3


@pytest.mark.parametrize(("text", "advice"), [("6m15d", "6mo15d"), ("2m1w", "2mo1w"), ("1y6m", "1y6mo")])
def test_the_months_of_restic_erase_nothing(site, text, advice):
    for _ in range(3):
        site.once("--every", "20d", "--keep-daily", "1y", after=20 * DAY)
    assert f"write {advice} for months" in site.once("--every", "20d", "--keep-daily", text, after=DAY).err
    assert site.numbers() == [1, 2, 3, 4]
    site.wait_for_finding("archive_not_thinned", "minutes or months")
    site.once("--every", "20d")
    assert site.numbers() == [1, 2, 3, 4, 5], "the longer reading is stored"


def test_gaps_erase_old_points_only_when_the_new_time_has_lasted(site):
    for _ in range(2):
        site.once()
    assert "gradually" in site.once(after=40 * DAY).err
    site.once()
    site.once(after=-40 * DAY)
    assert site.numbers() == [1, 2, 3, 4, 5]
    site.once(after=37 * DAY)
    assert site.numbers() == [1, 2, 3, 4, 5, 6]
    for _ in range(4):
        site.once("--every", "5d", after=5 * DAY)
    assert site.numbers()[0] > 2


def test_points_with_wrong_dates_block_no_other(site):
    for offset in 20 * DAY, -20 * DAY:
        before = json.loads(site.once(after=HOUR).out)
        site.once(after=offset + HOUR)
        assert site.chosen("now") == before["point"] + 1, "now means the newest point, whatever its date"
        after = json.loads(site.once(after=HOUR - offset).out)
        site.travel(3 * DAY)
        assert site.chosen(before["at"]) == before["point"]
        assert [site.chosen(at) for at in (after["at"], "1h ago", "now")] == [after["point"]] * 3


def test_a_forgotten_remote_is_continued_after_its_newest_point_was_thinned(site):
    # Thinning keeps the last point of each hour, so no hour may end between the points 2 and 3.
    site.travel(HOUR - time.time() % HOUR)
    for _ in range(2):
        site.once("--remote", site.remote)
    assert site.remote in site.once().err
    for _ in range(2):
        site.once("--every", "1d", after=DAY)
    assert 2 not in site.numbers()
    site.once("--remote", site.remote)
    assert site.numbers(site.remote) == site.numbers()
    assert site.restored(site.remote) == exported(site.node, "t")
