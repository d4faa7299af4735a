"""Operators forget options, clocks leap and files go missing; the archive erases nothing, and names the cause.

Each case has a node of its own, whose clock it shares with the agent. The remote `far:` is a folder behind rclone.
"""

import json
import os
import pwd
import shutil
import signal
import subprocess
import time
from pathlib import Path

from harness.archive_agent import Agent, listed
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import Done, exported, put_all
from harness.node import CONTROL, PATIENT
from harness.node_queries import metric
from harness.object_store import forget_remotes, rclone

HOUR = 3600
DAY = 24 * HOUR


class Site:
    def __init__(self, test, name):
        self.test = test
        self.expect = test.checks.expect
        self.folder = Path(test.folder, name)
        self.archive = self.folder / "archive"
        self.remote = f"far:{name}"
        self.bucket = Path(test.folder, "far", name)
        self.cluster = Cluster(self.folder, count=1, clocks=True, flags=PATIENT)
        self.cluster.start_all()
        self.node = self.cluster.node(1)
        self.clock = self.cluster.clock(1)
        self.cluster.make_table("t")
        self.writes = 0

    def travel(self, seconds):
        self.cluster.terminate(1)
        self.clock.set(self.clock.offset_seconds + seconds)
        self.node.start_and_wait()

    def command(self, *words, variables=None, user=None):
        program = Path(self.folder, "hedgehogctl") if user else CONTROL
        if user and not program.exists():
            shutil.copy(CONTROL, program)
        done = subprocess.run(
            [*self.clock.prefix, program, *map(str, words), "--url", self.node.url], capture_output=True, text=True,
            cwd=self.folder, env=os.environ | (variables or {}), user=user, timeout=120, check=False)
        return Done(done.returncode, done.stdout, done.stderr, 0)

    def attempt(self, *options, archive=None, **more):
        self.writes += 1
        put_all(self.node, "t", {f"k{self.writes}": {}})
        return self.command("archive", archive or self.archive, "--once", "--json", *options, **more)

    def once(self, *options, after=0, **more):
        if after:
            self.travel(after)
        done = self.attempt(*options, **more)
        require(done.code == 0, f"a point is made with {options}: {done}")
        return done

    def numbers(self, place=None):
        return [point["point"] for point in listed(place or self.archive)]

    def restored(self, place, *options):
        self.writes += 1
        done = self.command("restore", place, "--table", "t", "--as", f"copy-{self.writes}", *options)
        require(done.code == 0, f"{place} is restored with {options}: {done}")
        return exported(self.node, f"copy-{self.writes}")

    def chosen(self, at, place=None):
        done = self.command("verify", place or self.archive, "--at", at, "--json")
        return json.loads(done.out)["point"] if done.code == 0 else done

    def refuses(self, done, text, case):
        self.expect(done.code != 0 and text in done.err, f"{case} is refused with {text!r}: {done}")

    def wait_for_finding(self, code, text):
        def is_found():
            findings = json.loads(self.command("doctor", "--json").out)["findings"]
            return any(each["code"] == code and text in each["summary"] for each in findings)

        wait_until(is_found, f"doctor shows {code} with {text!r}")


def crypt(site, password, names):
    """Returns the variables that define the remote `secret:`."""
    settings = {"TYPE": "crypt", "REMOTE": f"{site.remote}/{names}", "FILENAME_ENCRYPTION": names,
                "PASSWORD": rclone("obscure", password).stdout.strip()}
    return {f"RCLONE_CONFIG_SECRET_{name}": value for name, value in settings.items()}


def case(steps):
    def with_site(test):
        site = Site(test, steps.__name__)
        try:
            steps(site)
        finally:
            site.cluster.end()

    with_site.__name__ = steps.__name__
    return with_site


@case
def forgotten_retention(site):
    common = "--remote", site.remote, "--every", "20d"
    for _ in range(4):
        site.once(*common, "--keep-daily", "1y", after=20 * DAY)
    site.once(*common, after=DAY)
    site.once(*common, archive=site.folder / "replacement")
    site.expect(len(site.numbers(site.remote)) == 6, "a run and a new agent without the option erase nothing")
    site.archive = site.folder / "replacement"
    done = site.once(*common, "--keep-daily", "12m")
    site.expect("12mo" in done.err and len(site.numbers()) == 7, f"12m erases nothing, and is explained: {done}")
    site.wait_for_finding("archive_not_thinned", "minutes or months")
    site.once(*common)
    site.once(*common, "--keep-daily", "12mo")
    site.expect(len(site.numbers(site.remote)) == 9, "nor do the run after it, and 12mo")
    done = site.once(*common, "--keep-daily", "30d")
    site.expect(site.numbers(site.remote)[0] == 3 and "removed 2 points, from 1 of" in done.err,
                f"a shorter retention removes points, and prints them: {done}")


@case
def gaps(site):
    for _ in range(2):
        site.once()
    done = site.once(after=40 * DAY)
    site.expect("gradually" in done.err, f"the leap is explained: {done}")
    site.once()
    site.once(after=-40 * DAY)
    site.expect(site.numbers() == [1, 2, 3, 4, 5], f"clocks that leap and return erase nothing: {site.numbers()}")
    site.once(after=37 * DAY)
    site.expect(site.numbers() == [1, 2, 3, 4, 5, 6], f"nor does the point after 37 days: {site.numbers()}")
    for _ in range(4):
        site.once("--every", "5d", after=5 * DAY)
    site.expect(site.numbers()[0] > 2, f"the old points leave when the new time has lasted: {site.numbers()}")


@case
def cron(site):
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
        done = site.once()
        newest = listed(site.archive)[-1]
        site.expect("damaged" in done.err and newest["full"], f"{harm.__name__}: a full backup follows: {done}")
        site.expect(site.restored(site.archive) == exported(site.node, "t"), "and has all items")
    site.wait_for_finding("archive_damaged", "damaged")


@case
def many_points(site):
    """Among so many points, most runs list no files."""
    right, wrong = (crypt(site, password, "off") for password in ("right", "wrong"))
    site.attempt()
    agent = Agent(site.test, site.archive, [site.node], "--every", "1ms").start()
    wait_until(lambda: len(agent.points) > 400, "the agent makes 400 points", 120)
    agent.stop()
    for _ in range(2):
        site.once("--remote", "secret:", variables=right)
    site.refuses(site.attempt("--remote", "secret:", variables=wrong), "password", "a run with a wrong password")
    for _ in range(2):
        site.once("--remote", "secret:", variables=right)
    os.truncate(min(site.archive.glob("*.rows")), 20)
    site.expect("was damaged" in site.once("--remote", "secret:", variables=right).err, "the full backup is repaired")
    for place in site.archive, "secret:":
        done = site.command("verify", place, variables=right)
        site.expect(done.code == 0, f"{place} is sound: {done}")


@case
def copied_directory(site):
    def put(prefix, count):
        put_all(site.node, "t", {f"{prefix}{number}": {} for number in range(count)})

    def feed(since):
        return site.node.ask("GET", f"/api/v1/tables/t/changes?since={since}")

    require(site.command("update-table", "t", "--changes", "on").code == 0, "the table gets a feed")
    site.once(after=2 * HOUR)
    put("ahead", 1)
    site.travel(-2 * HOUR)
    site.cluster.terminate(1)
    shutil.copytree(site.node.store, site.folder / "copy")
    site.node.start_and_wait()
    put("lost", 40)
    site.once()
    token = json.loads(feed("now").body)["next"]
    site.cluster.terminate(1)
    shutil.rmtree(site.node.store)
    shutil.copytree(site.folder / "copy", site.node.store)
    site.node.start_and_wait()
    put("new", 60)
    site.expect(feed(token).status == 410, f"the feed ends a token of the lost writes: {feed(token).body[:200]}")
    done = site.once()
    site.expect("full_comparison" in done.out, f"the agent notices: {done}")
    site.expect(site.restored(site.archive) == exported(site.node, "t"), "its point has the items of the cluster")
    time.sleep(1.1)
    done = site.once("--compare-every", "1s")
    site.expect(json.loads(done.out).get("missed") == 0, f"a scheduled comparison finds nothing missed: {done}")


@case
def missing_manifest(site):
    moments = [json.loads(site.once("--remote", site.remote).out)["at"] for _ in range(6)]
    next(site.bucket.glob("0000000002-*.json")).unlink()
    for options in (), ("--at", "now"), ("--at", moments[1]), ("--at", moments[4]):
        done = site.command("restore", site.remote, "--table", "t", "--as", "copy", *options)
        site.refuses(done, "--point 1 ", f"a restore with {options}")
    site.expect(site.chosen(moments[0], site.remote) == 1, "the time of the point before the hole still restores")
    site.once("--remote", site.remote)
    site.expect(len(site.restored(site.remote)) == 7, "the agent fills the hole")
    for place in site.bucket, site.archive:
        os.truncate(max(place.glob("*.json")), 3 << 30)
    for place in site.remote, site.archive:
        site.refuses(site.command("restore", place, "--table", "t", "--as", "copy"), "damaged", "a manifest of 3 GiB")
        site.refuses(site.command("verify", place), "damaged", "verifying it")
    require(site.command("backup", "plain").code == 0, "a backup is made")
    os.truncate(site.folder / "plain/manifest.json", 3 << 30)
    site.refuses(site.command("verify", "plain"), "damaged", "such a manifest of a backup")


@case
def wrong_dates(site):
    for offset in 20 * DAY, -20 * DAY:
        before = json.loads(site.once(after=HOUR).out)
        site.once(after=offset + HOUR)
        site.expect(site.chosen("now") == before["point"] + 1, "now means the newest point, whatever its date")
        after = json.loads(site.once(after=HOUR - offset).out)
        site.travel(3 * DAY)
        found = [site.chosen(at) for at in (before["at"], after["at"], "1h ago", "now")]
        site.expect(found == [before["point"], *[after["point"]] * 3], f"a point {offset} s off blocks none: {found}")


@case
def cut_upload(site):
    for _ in range(3):
        site.once("--remote", site.remote)
    site.once("--keep-all", "1ms", "--keep-hourly", "1ms", "--keep-daily", "1ms")
    # The remote gets the merged link beside those that it replaces, but only half of its rows.
    merged = next(site.archive.glob("*.json"))
    shutil.copy(merged, site.bucket)
    rows = merged.with_suffix(".rows")
    Path(site.bucket, rows.name).write_bytes(rows.read_bytes()[:20])
    site.once("--remote", site.remote, "--keep-all", "1d")
    site.expect(len(site.restored(site.remote)) == 5, "the agent sends the file again")

    site.once("--remote", site.remote, "--keep-all", "1ms")
    wrapper = site.folder / "bin/rclone"
    wrapper.parent.mkdir()
    wrapper.write_text(f'#!/bin/sh\n[ "$1" != delete ] && exec {shutil.which("rclone")} "$@"\nexit 1\n')
    wrapper.chmod(0o755)
    without_deletes = {"PATH": f"{wrapper.parent}:{os.environ['PATH']}"}
    site.once("--remote", site.remote, variables=without_deletes)
    os.truncate(max(site.bucket.glob("*-0000000000000000-*.rows")), 20)
    site.expect(site.restored(site.remote) == exported(site.node, "t"), "a restore takes the chain that is whole")


@case
def forgotten_remote(site):
    for _ in range(2):
        site.once("--remote", site.remote)
    site.expect(site.remote in site.once().err, "a run without --remote says so")
    for _ in range(2):
        site.once("--every", "1d", after=DAY)
    require(2 not in site.numbers(), f"the remote's newest point is thinned: {site.numbers()}")
    site.once("--remote", site.remote)
    site.expect(site.numbers(site.remote) == site.numbers(), f"the remote is continued: {site.numbers(site.remote)}")
    site.expect(site.restored(site.remote) == exported(site.node, "t"), "and has all items")


@case
def local_remote(site):
    done = site.once("--remote", "far/bucket")
    site.expect("local folder" in done.err and "colon" in done.err, f"the agent says that it is local: {done}")
    site.wait_for_finding("archive_local", "local folder")


@case
def wrong_password(site):
    for names in "standard", "off":
        right, wrong = crypt(site, "right", names), crypt(site, "wrong", names)
        site.once("--remote", "secret:deep/archive", archive=f"first-{names}", variables=right)
        files = sorted(site.bucket.rglob("*"))
        site.refuses(site.command("verify", "secret:deep/archive", variables=wrong), "password", "a restore")
        for archive in f"first-{names}", f"second-{names}":
            done = site.attempt("--remote", "secret:deep/archive", archive=archive, variables=wrong)
            site.refuses(done, "password", f"the agent of {archive}")
        site.expect(sorted(site.bucket.rglob("*")) == files, "no second archive begins")
        site.once("--remote", "secret:other", archive=f"third-{names}", variables=right)


@case
def other_users(site):
    if os.geteuid() != 0:
        print("  skipped, because only root can act as another user")
        return
    user = pwd.getpwnam("nobody").pw_uid
    site.folder.parent.chmod(0o755)
    site.archive.mkdir(mode=0o700)
    os.chown(site.archive, user, -1)
    site.once("--keep-all", "1ms")
    site.once(user=user)
    site.once()
    site.expect(site.command("verify", site.archive, user=user).code == 0, "a service goes on after runs of root")
    site.once("--remote", site.remote, archive="private")
    site.bucket.chmod(0o700)
    for place in "private", "private/below", site.remote, f"{site.remote}/below":
        for words in ("archive", "list"), ("verify",):
            done = site.command(*words, place, user=user, variables={"HOME": "/nonexistent"})
            site.expect(done.code == 1 and "ermission denied" in done.err, f"the rights of {place} are named: {done}")
    site.bucket.chmod(0o711)
    for place in site.bucket / "own", site.folder / "second":
        place.mkdir()
        os.chown(place, user, -1)
    site.once("--remote", f"{site.remote}/own", archive="second", user=user, variables={"HOME": "/nonexistent"})


@case
def surroundings(site):
    site.archive.mkdir()
    site.bucket.mkdir(parents=True)
    for place in site.archive, site.bucket:
        Path(place, ".DS_Store").write_bytes(b"x")
    for name in "VERBOSE", "DRY_RUN", "PROGRESS":
        site.once("--remote", site.remote, variables={f"RCLONE_{name}": "1"})
    site.expect(site.numbers(site.remote) == [1, 2, 3], "a file manager and the variables of rclone disturb nothing")
    site.refuses(site.command("archive", "status"), "./status", "`archive status`")
    site.expect(not Path(site.folder, "status").exists(), "it makes no folder")
    site.once(archive="./status")
    site.once(archive="status")


@case
def hangup(site):
    put_all(site.node, "t", {f"large{number}": {"text": os.urandom(20000).hex()} for number in range(20)})
    site.once("--remote", site.remote)
    scratch = site.folder / "scratch"
    scratch.mkdir()
    for number in signal.SIGKILL, signal.SIGHUP:
        earlier = set(scratch.glob("*/*"))
        with subprocess.Popen([CONTROL, "verify", site.remote], start_new_session=True, stderr=subprocess.DEVNULL,
                              env=os.environ | {"TMPDIR": str(scratch), "RCLONE_BWLIMIT": "10k"}) as process:
            wait_until(lambda earlier=earlier: set(scratch.glob("*/*")) - earlier, "the download begins")
            os.killpg(process.pid, number)
    site.expect(not list(scratch.iterdir()), "a closed terminal leaves no data, and that of a killed run is gone, too")


def run(test):
    forget_remotes()
    Path(test.folder, "far").mkdir()
    os.environ.update(RCLONE_CONFIG_FAR_TYPE="alias", RCLONE_CONFIG_FAR_REMOTE=f"{test.folder}/far")
    test.run_cases(
        forgotten_retention, gaps, cron, many_points, copied_directory, missing_manifest, wrong_dates, cut_upload,
        forgotten_remote, local_remote, wrong_password, other_users, surroundings, hangup, given=(test,))
