"""Checks of a test. A check is a sentence, printed with `ok` or `FAILED`."""

import os
import time

# CI shares its machine, so it prints times and ratios of speed without a verdict.
JUDGES_TIMES = os.environ.get("JUDGE_TIMES") != "0"
# The factor for all deadlines. While times are not judged, a deadline only ends a test that hangs.
PATIENCE = 1 if JUDGES_TIMES else 4


class CheckFailed(Exception):
    """A check failed without which the test cannot go on. The text is its sentence."""


def require(condition, sentence):
    """Raises CheckFailed unless `condition` holds."""
    if not condition:
        raise CheckFailed(sentence)
    print(f"  ok: {sentence}", flush=True)


def require_timely(condition, sentence):
    """`require` for a condition that depends on the speed of the machine."""
    if JUDGES_TIMES:
        require(condition, sentence)
    else:
        print(f"  {'met' if condition else 'missed'}, not judged: {sentence}", flush=True)


def wait_until(condition, sentence, seconds=60):
    """Calls `condition` until its result is true, and returns that result. Raises CheckFailed after `seconds`."""
    seconds *= PATIENCE
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise CheckFailed(f"{sentence}: not within {seconds} s")
        time.sleep(0.02)
    return result


class Checks:
    """Records checks after whose failure the test goes on, so that one run shows all that is wrong."""

    def __init__(self):
        self.failures = []

    def expect(self, condition, sentence):
        if not condition:
            self.failures.append(sentence)
        print(f"  {'ok' if condition else 'FAILED'}: {sentence}", flush=True)
        return bool(condition)

    def expect_timely(self, condition, sentence):
        """`expect` for a condition that depends on the speed of the machine."""
        (self.expect if JUDGES_TIMES else require_timely)(condition, sentence)

    @property
    def all_passed(self):
        return not self.failures
