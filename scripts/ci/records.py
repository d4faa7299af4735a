"""The records of each job in the folder of `make check-all`: NAME.log, NAME.passed, and a line in durations.tsv."""

import json
import re
from collections.abc import Collection, Iterator
from enum import Enum
from pathlib import Path
from typing import NamedTuple

from ci.schedule import Job, Sharing

NAMED_CHANGES = 3


class Verdict(Enum):
    PASSED = "passed"
    PASSED_BEFORE = "passed before"
    FAILED = "FAILED"
    HUNG = "HUNG"
    # A build that the job needs has failed, or the run was interrupted.
    NOT_RUN = "NOT RUN"

    @property
    def is_pass(self) -> bool:
        return self in (Verdict.PASSED, Verdict.PASSED_BEFORE)


class Times(NamedTuple):
    """`processor_seconds` includes every process for which the job has waited."""

    start_seconds: float = 0
    seconds: float = 0
    processor_seconds: float = 0


class Result(NamedTuple):
    job: Job
    verdict: Verdict
    times: Times = Times()


def file_of(folder: Path, name: str, extension: str) -> Path:
    return folder / f"{re.sub(r'[^A-Za-z0-9=,-]+', '_', name)}.{extension}"


def save_pass(folder: Path, result: Result, inputs: dict[str, str]) -> None:
    record = {"times": result.times, "inputs": inputs}
    file_of(folder, result.job.name, "passed").write_text(json.dumps(record))


def earlier_pass(folder: Path, job: Job) -> Result | str | None:
    """Returns the pass of the job if it still holds, or else the reason why not. Returns None if there is none."""
    try:
        record = json.loads(file_of(folder, job.name, "passed").read_text())
    except FileNotFoundError:
        return "it did not pass" if file_of(folder, job.name, "log").exists() else None
    except json.JSONDecodeError:
        return "its pass does not say which programs it ran"
    before, now = record["inputs"], job.inputs()
    changed = sorted(name for name in before.keys() | now.keys() if before.get(name) != now.get(name))
    if not changed:
        return Result(job, Verdict.PASSED_BEFORE, Times(*record["times"]))
    more = f" and {len(changed) - NAMED_CHANGES} more" if len(changed) > NAMED_CHANGES else ""
    return f"{', '.join(changed[:NAMED_CHANGES])}{more} changed since its pass"


def duration_rows(results: Collection[Result]) -> Iterator[list[str]]:
    """Yields a heading, and a row for each result, the longest first. Times are in minutes."""
    yield ["start", "took", "budget", "cores", "budget", "core-min", "budget", "sharing", "result", "job"]
    for job, verdict, times in sorted(results, key=lambda result: -result.times.seconds):
        cores = times.processor_seconds / times.seconds if times.seconds else 0
        numbers = (times.start_seconds / 60, times.seconds / 60, job.cost.minutes, cores, job.cost.cores,
                   times.processor_seconds / 60, job.cost.minutes * job.cost.cores)
        yield [*(f"{number:.1f}" for number in numbers), job.sharing.value, verdict.value, job.name]


def save_durations(folder: Path, results: Collection[Result]) -> None:
    (folder / "durations.tsv").write_text("".join("\t".join(row) + "\n" for row in duration_rows(results)))


def summary(folder: Path, results: Collection[Result]) -> Iterator[str]:
    for *numbers, sharing, outcome, name in duration_rows(results):
        yield f"{''.join(number.rjust(9) for number in numbers)}  {sharing:12}{outcome:15}{name}"
    yield ""
    for kind in Sharing:
        times = [result.times for result in results if result.job.sharing is kind]
        minutes = sum(one.seconds for one in times) / 60
        core_minutes = sum(one.processor_seconds for one in times) / 60
        yield f"{kind.value}: {len(times)} jobs, {minutes:.0f} minutes together, {core_minutes:.0f} core-minutes"
    for job, verdict, _ in results:
        if verdict in (Verdict.FAILED, Verdict.HUNG):
            yield f"{verdict.value}: {job.command} (see {file_of(folder, job.name, 'log')})"
