"""Checks of a test. A check is a sentence, printed with `ok` or `FAILED`."""

import os
import time

# The factor for all deadlines, which only end a test that hangs. CI shares its machine, and sets JUDGE_TIMES=0.
PATIENCE = 4 if os.environ.get("JUDGE_TIMES") == "0" else 1


class CheckFailed(Exception):
    """A check failed without which the test cannot go on. The text is its sentence."""


def require(condition, sentence):
    """Raises CheckFailed unless `condition` holds."""
    if not condition:
        raise CheckFailed(sentence)
    print(f"  ok: {sentence}", flush=True)


def figure(sentence, goal, is_met):
    """Prints a result of a benchmark beside its goal. It depends on the machine, so it never fails the run."""
    print(f"  figure: {sentence} (goal {'met' if is_met else 'missed'}: {goal})", flush=True)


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

    @property
    def all_passed(self):
        return not self.failures
