"""Runs check-history, which decides whether a recorded history of strong operations is linearizable."""

import os
import subprocess

from harness.checks import CheckFailed
from harness.node import ROOT

CHECKER = os.environ.get("CHECK_HISTORY") or os.path.join(ROOT, ".build/release/check-history")


def linearizability_violations(requests):
    """Returns a list with the checker's report, or an empty one."""
    lines = "".join(request.line() for request in requests)
    done = subprocess.run([CHECKER, "-"], input=lines, capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1) or "undecided" in done.stdout:
        raise CheckFailed(f"check-history decides: {done.stdout} {done.stderr}")
    return [done.stdout] if done.returncode else []


def expect_linearizable(checks, history):
    found = linearizability_violations(history.requests)
    checks.expect(not found, f"the strong operations among {len(history.requests)} are linearizable {''.join(found)}")
    checks.expect(not history.unexpected, f"{len(history.unexpected)} unexpected responses "
                  f"{history.unexpected[:5] or ''}")
