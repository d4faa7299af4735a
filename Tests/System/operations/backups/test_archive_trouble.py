"""An archive outlasts the usual mistakes of operators, damaged files and a full disk."""

import resource
import subprocess
import threading
import time

import pytest

from faults.slow_parts import DelayingLink
from harness.archive_agent import Agent, listed
from harness.checks import wait_until
from harness.control import control, put_all
from harness.node import CONTROL
from harness.node_queries import metric
from operations.backups.archives import ITEMS, fill, findings, refusal, restored, start_agent, token_of


@pytest.fixture(scope="module", autouse=True)
def kept(db):
    fill(db, "kept")


@pytest.fixture
def agent(request, db):
    """A running agent that has made a point."""
    agent = start_agent(request, db)
    agent.next_point()
    return agent


def once(db, folder, node=None, role="backup"):
    return control(node or db.first, "archive", folder, "--once", *token_of(db, role))


def test_mistakes_with_folders_are_refused(db, agent):
    assert "another agent uses" in refusal(once(db, agent.folder))
    assert "is not the folder of an archive" in refusal(once(db, db.folder))


def test_mistakes_with_tokens_are_refused(db, agent):
    assert "admin" in refusal(once(db, db.folder / "denied", role="read"))
    assert "admin" in refusal(control(db.first, "archive", "stop", *token_of(db, "backup")))
    for words in ["list-tables"], ["restore", agent.folder, "--table", "kept", "--overwrite"]:
        assert control(db.first, *words, *token_of(db, "backup")).code == 1


def test_mistakes_with_the_address_leave_another_cluster_without_an_archive(db, agent, fresh_cluster):
    agent.stop()
    other = fresh_cluster(count=1, sampler=None).first
    wait_until(lambda: "is the archive of the cluster" in once(db, agent.folder, other).err,
               "the folder of another cluster is refused")
    assert metric(other, "hedgehog_archive_interval_seconds") == 0


def test_mistakes_that_fill_the_disk_for_a_while_cost_no_item(db, agent):
    fill(db, "crowded")
    agent.next_point()
    limits = resource.prlimit(agent.process.pid, resource.RLIMIT_FSIZE)
    resource.prlimit(agent.process.pid, resource.RLIMIT_FSIZE, (64, limits[1]))
    assert "cannot write" in agent.wait_for_error("no point was made")
    put_all(db.first, "crowded", {"meanwhile": {}})
    resource.prlimit(agent.process.pid, resource.RLIMIT_FSIZE, limits)
    agent.next_point()
    agent.stop()
    assert restored(db, agent.folder, "crowded") == ITEMS | {"meanwhile": {}}
    assert control(None, "verify", agent.folder).code == 0


class FreezingLink(DelayingLink):
    """Passes nothing more once a request contains `trigger`, as if its node froze there."""

    def __init__(self, node):
        self.trigger = None
        self.unanswered = []
        self.thaw = threading.Event()
        super().__init__(node, is_advertised=False)
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"

    def passes(self, piece):
        if not self.unanswered and not (self.trigger and self.trigger in piece):
            return True
        self.unanswered.append(piece)
        self.thaw.wait()
        return False


@pytest.mark.parametrize("action", ["point", "intents", "report"])
def test_the_agent_waits_only_once_for_a_node_that_freezes(request, db, action):
    link = FreezingLink(db.first)
    request.addfinalizer(link.end)
    request.addfinalizer(link.thaw.set)
    folder = db.folder / f"archive-{next(db.turns)}"
    agent = Agent(request.addfinalizer, folder, [link], "--every", "1s", "--timeout", "5s", *token_of(db, "backup"))
    agent.start().next_point()
    link.trigger = f'"action":"{action}"'.encode()
    wait_until(lambda: link.unanswered, f"the agent sends {action}")
    agent.next_point()
    assert len(link.unanswered) == 1, link.unanswered


def test_damage_is_reported_and_followed_by_a_full_backup(request, db):
    agent = start_agent(request, db, "--check-every", "1s")
    agent.next_point()
    path = min(agent.folder.glob("*.rows"))
    path.write_bytes(path.read_bytes()[:-1])
    assert "the points 1 to" in agent.wait_for_error("is damaged")
    wait_until(lambda: "archive_damaged" in findings(db), "doctor warns of the damage")
    agent.next_point()
    agent.stop()
    points = listed(agent.folder)
    assert not points[0]["restorable"]
    assert points[-1]["restorable"]
    assert len([point for point in points if point["full"]]) == 2
    assert restored(db, agent.folder, "kept") == ITEMS
    assert "depend on it" in refusal(control(None, "verify", agent.folder))
    assert "cannot be used" in refusal(db.command("restore", agent.folder, "--at", points[0]["at"], "--overwrite"))


def test_a_shorter_retention_frees_a_full_disk(agent):
    agent.stop()
    # Without its first link, the next point is a full backup, and thinning needs no room to remove the others.
    min(agent.folder.glob("*.json")).unlink()
    assert agent.start("--once").wait() == 0, agent.errors
    assert "depend" in agent.wait_for_error("is missing")
    time.sleep(2)  # the points outlive the retention
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    short = [word for option in ("--keep-all", "--keep-hourly", "--keep-daily") for word in (option, "1s")]
    done = subprocess.run(
        [CONTROL, *map(str, agent.words), "--once", *short], capture_output=True, text=True, check=False,
        restore_signals=False, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (64, limits[1])))
    assert done.returncode == 1
    assert "cannot write" in done.stderr
    assert [point["full"] for point in listed(agent.folder)] == [True]
