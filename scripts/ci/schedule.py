"""Decides which job of `make check-all` starts next. It starts no process and reads no clock.

Jobs that only compute run in the background, at the lowest priority, and use what the others leave. The jobs that must
run alone come first, because most of them wait, and the builds for later jobs are made meanwhile. The others follow
side by side, the longest first.
"""

import math
from collections.abc import Callable, Collection, Iterator, Sequence
from enum import Enum
from typing import NamedTuple

from ci.budget import Cost

# Jobs that run side by side may ask for this many cores for each one that exists, because their peaks rarely coincide.
OVERBOOKING = 1.5
# A build has phases that use one core, which a second job fills.
BACKGROUND_JOBS = 2


class Sharing(Enum):
    """Says which jobs may run beside a job. The cases are in the order in which jobs are preferred."""

    # Only jobs of the background run beside it.
    ALONE = "alone"
    SHARED = "shared"
    BACKGROUND = "background"
    # Nothing runs beside it.
    UNDISTURBED = "undisturbed"


class Job(NamedTuple):
    """A check or a build. It starts after the jobs that it `needs` have passed. `inputs` returns the digest or the
    value of each file and setting on which its result depends."""

    name: str
    command: str
    cost: Cost
    sharing: Sharing = Sharing.SHARED
    needs: tuple[str, ...] = ()
    inputs: Callable[[], dict[str, str]] = dict


class Limits(NamedTuple):
    jobs: int
    cores: int


def fits(job: Job, running: Collection[Job], limits: Limits) -> bool:
    if not running:
        return True
    if len(running) >= limits.jobs or any(other.sharing is Sharing.UNDISTURBED for other in (job, *running)):
        return False
    foreground = [other for other in running if other.sharing is not Sharing.BACKGROUND]
    if job.sharing is Sharing.BACKGROUND:
        return len(running) - len(foreground) < BACKGROUND_JOBS
    if not foreground:
        return True
    together = [job, *foreground]
    if any(other.sharing is Sharing.ALONE for other in together):
        return False
    return sum(other.cost.cores for other in together) <= OVERBOOKING * limits.cores


def rank(job: Job) -> tuple[int, float]:
    """The background takes its shortest jobs first: lint, and the builds for which other jobs wait."""
    minutes = job.cost.minutes
    return list(Sharing).index(job.sharing), minutes if job.sharing is Sharing.BACKGROUND else -minutes


def next_job(waiting: Sequence[Job], running: Collection[Job], passed: Collection[str], limits: Limits) -> Job | None:
    ready = (job for job in waiting if all(name in passed for name in job.needs) and fits(job, running, limits))
    return min(ready, key=rank, default=None)


def speeds(running: Collection[Job], cores: int) -> Iterator[tuple[Job, float]]:
    """Yields the share of its full speed at which each job works."""
    free = float(cores)
    for is_background in (False, True):
        jobs = [job for job in running if (job.sharing is Sharing.BACKGROUND) == is_background]
        wanted = sum(job.cost.cores for job in jobs)
        yield from ((job, min(1, free / wanted)) for job in jobs)
        free = max(0, free - wanted)


def projection(jobs: Sequence[Job], limits: Limits) -> Iterator[tuple[Job, float, float]]:
    """Yields each job with the minutes at which it starts and ends, if the budget is right."""
    waiting = list(jobs)
    starts: dict[Job, float] = {}
    left: dict[Job, float] = {}
    passed: set[str] = set()
    now = 0.0
    while True:
        while job := next_job(waiting, left, passed, limits):
            waiting.remove(job)
            starts[job] = now
            left[job] = job.cost.minutes
        if not left:
            return
        working = [(job, speed) for job, speed in speeds(left, limits.cores) if speed > 0]
        step = min(left[job] / speed for job, speed in working)
        now += step
        for job, speed in working:
            left[job] -= speed * step
            if math.isclose(left[job], 0, abs_tol=1e-6):
                del left[job]
                passed.add(job.name)
                yield job, starts[job], now
