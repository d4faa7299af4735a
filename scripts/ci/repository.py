"""Reads from the repository what the order of the queue depends on."""

import subprocess
from pathlib import Path

ROOT = Path(__file__).parents[2]
# The commits of this span before the newest one count as the latest.
LATEST_SECONDS = 12 * 3600


def git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True)


def commit_count() -> int:
    return int(git("rev-list", "--count", "HEAD"))


def latest_paths() -> set[str]:
    newest = int(git("log", "-1", "--format=%ct"))
    return set(git("log", f"--max-age={newest - LATEST_SECONDS}", "--name-only", "--format=").splitlines())
