"""One run of `make check-all`: starts the jobs as the schedule allows, and records how each ends."""

import contextlib
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ci.records import Result, Times, Verdict, earlier_pass, file_of, save_durations, save_pass
from ci.schedule import Job, Limits, Sharing, next_job

POLL_SECONDS = 0.1
# How long a job may take to end its nodes after SIGTERM.
GRACE_SECONDS = 30
# Such a command gets a processor only while no other needs it. macOS has no chrt.
LOWEST_PRIORITY = ["chrt", "--idle", "0"] if shutil.which("chrt") else ["nice", "-n", "19"]


def limit_seconds(job: Job) -> float:
    """Returns the time after which a job counts as hung. One in the background may wait for all the others."""
    return 60 * (12 * 60 if job.sharing is Sharing.BACKGROUND else 30 + 4 * job.cost.minutes)


def groups_below(pid: int) -> set[int]:
    """Returns the process groups of all descendants. SwiftPM gives each program that it starts a group of its own."""
    listing = subprocess.check_output(["ps", "-A", "-o", "pid=,ppid=,pgid="], text=True)
    rows = [[int(word) for word in line.split()] for line in listing.splitlines()]
    groups: set[int] = set()
    parents = {pid}
    while parents:
        children = {child: group for child, parent, group in rows if parent in parents}
        groups.update(children.values())
        parents = set(children)
    return groups


@dataclass
class Process:
    """A running job, which leads a process group. `inputs` are those at its start."""

    job: Job
    pid: int
    lane: int
    inputs: dict[str, str]
    started_at: float
    # The time of the SIGTERM, if the job has had one.
    ended_at: float | None = None
    # The further groups of its descendants at that time.
    other_groups: set[int] = field(default_factory=set)

    def send(self, number: int) -> None:
        for group in {self.pid, *self.other_groups}:
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.killpg(group, number)

    def has_processes(self) -> bool:
        try:
            os.killpg(self.pid, 0)
        except (ProcessLookupError, PermissionError):
            return False
        return True

    def end(self) -> None:
        if self.ended_at is None:
            self.ended_at = time.monotonic()
            self.other_groups = groups_below(self.pid)
            self.send(signal.SIGTERM)
        elif time.monotonic() > self.ended_at + GRACE_SECONDS:
            self.send(signal.SIGKILL)


class Session:
    def __init__(self, jobs: Sequence[Job], limits: Limits, folder: Path) -> None:
        self.waiting = list(jobs)
        self.count = len(jobs)
        self.limits = limits
        self.folder = folder
        self.processes: list[Process] = []
        self.results: list[Result] = []
        # The jobs whose earlier pass has been looked at.
        self.examined: set[str] = set()
        self.started_at = time.monotonic()
        self.is_interrupted = False

    def run(self) -> list[Result]:
        """Returns a result for each job. SIGINT, SIGTERM and SIGHUP end the running jobs, and start no further one."""
        for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
            if signal.getsignal(number) is not signal.SIG_IGN:
                signal.signal(number, self.interrupt)
        try:
            self.start_jobs()
            while self.processes:
                time.sleep(POLL_SECONDS)
                ended = [process for process in list(self.processes) if self.has_ended(process)]
                if ended:
                    self.start_jobs()
        finally:
            for process in self.processes:
                process.end()
        self.results += [Result(job, Verdict.NOT_RUN) for job in self.waiting]
        save_durations(self.folder, self.results)
        return self.results

    def interrupt(self, *_: object) -> None:
        self.is_interrupted = True

    def say(self, line: str) -> None:
        minutes, seconds = divmod(int(time.monotonic() - self.started_at), 60)
        print(f"{minutes:3}:{seconds:02} {line}", flush=True)

    @property
    def passed(self) -> set[str]:
        return {result.job.name for result in self.results if result.verdict.is_pass}

    def accept_earlier_passes(self) -> None:
        """Looks at a pass only after the builds for its job, which may change the programs."""
        # A job comes after those that it needs, so one pass over the list is enough.
        for job in list(self.waiting):
            if job.name in self.examined or not self.passed.issuperset(job.needs):
                continue
            self.examined.add(job.name)
            match earlier_pass(self.folder, job):
                case Result() as result:
                    self.waiting.remove(job)
                    self.results.append(result)
                    self.say(f"passed before: {job.name}")
                case str(reason):
                    self.say(f"to be repeated: {job.name}, because {reason}")

    def start_jobs(self) -> None:
        self.accept_earlier_passes()
        while not self.is_interrupted:
            job = next_job(self.waiting, [process.job for process in self.processes], self.passed, self.limits)
            if job is None:
                return
            self.waiting.remove(job)
            self.start(job)

    def start(self, job: Job) -> None:
        lane = min(set(range(self.limits.jobs)) - {process.lane for process in self.processes})
        inputs = job.inputs()
        file_of(self.folder, job.name, "passed").unlink(missing_ok=True)
        command = [*(LOWEST_PRIORITY if job.sharing is Sharing.BACKGROUND else ()), "bash", "-c", job.command]
        log = file_of(self.folder, job.name, "log")
        files = [(os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0),
                 (os.POSIX_SPAWN_OPEN, 1, log, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644),
                 (os.POSIX_SPAWN_DUP2, 1, 2)]
        # A process group, and no session: Linux may share the processors equally among sessions, whatever the
        # priorities. Python ignores SIGPIPE and SIGXFSZ, which the job must not inherit.
        pid = os.posix_spawnp(command[0], command, {**os.environ, "LANE": str(lane)}, file_actions=files, setpgroup=0,
                              setsigdef=[signal.SIGPIPE, signal.SIGXFSZ])
        self.processes.append(Process(job, pid, lane, inputs, time.monotonic()))
        self.say(f"started ({job.sharing.value}): {job.name}")

    def has_ended(self, process: Process) -> bool:
        pid, status, usage = os.wait4(process.pid, os.WNOHANG)
        seconds = time.monotonic() - process.started_at
        if pid == 0:
            if self.is_interrupted or seconds > limit_seconds(process.job):
                process.end()
            return False
        if process.ended_at is None:
            verdict = Verdict.PASSED if status == 0 else Verdict.FAILED
        else:
            verdict = Verdict.NOT_RUN if self.is_interrupted else Verdict.HUNG
            while process.has_processes() and time.monotonic() < process.ended_at + GRACE_SECONDS:
                time.sleep(POLL_SECONDS)
        # A node that the job has left would take the ports and the processors of the next ones.
        process.send(signal.SIGKILL)
        times = Times(process.started_at - self.started_at, seconds, usage.ru_utime + usage.ru_stime)
        self.record(process, Result(process.job, verdict, times))
        return True

    def record(self, process: Process, result: Result) -> None:
        self.processes.remove(process)
        self.results.append(result)
        if result.verdict.is_pass:
            save_pass(self.folder, result, process.inputs)
        save_durations(self.folder, self.results)
        self.say(f"{result.verdict.value} after {result.times.seconds:.0f} s ({len(self.results)} of {self.count}): "
                 f"{result.job.name}")
        if result.verdict in (Verdict.FAILED, Verdict.HUNG):
            beside = ", ".join(other.job.name for other in self.processes) or "nothing"
            self.say(f"  the load is {os.getloadavg()[0]:.0f}, and beside it ran: {beside}")
            self.say(f"  see {file_of(self.folder, result.job.name, 'log')}")
