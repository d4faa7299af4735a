"""The jobs of `make check-all`: the runs that the rows ask for, and the builds that these need."""

import os
import shlex
import subprocess
from collections.abc import Collection, Iterable, Iterator
from functools import cache, partial
from pathlib import Path
from typing import TypeAlias

from ci.budget import ALL_DRILLS, ALL_NEMESIS_RUNS, COSTS, USUAL, Cost, cost_of
from ci.inputs import BENCHMARKS, SYSTEM, Part, digests, files_of, scripts_of
from ci.repository import ROOT
from ci.schedule import Job, Sharing
from ci.table import BENCHMARKS as BENCHMARK_ROWS
from ci.table import DRILLS, NEMESIS, RELEASES, TARGETS, TESTS, Rules, Target, Test, full_runs

Row: TypeAlias = Target | Test | Rules

FOLDER = ROOT / ".build/check-all"
# The checks start copies, because a later build in .build may link the programs again while a test starts them.
PROGRAMS = [FOLDER / "bin" / name for name in ("hedgehogdb", "hedgehogctl", "check-history")]
BUILD_PROGRAMS = "build programs"
# The release with which `make equal-requests` takes turns. Without its program, `make rules` skips that rule.
TEXT_RECORDS_RELEASE = "d8804d19"
# The variables of the environment that change what a check does, beside its own parameters.
SETTINGS = ("OPTIMIZE", "JUDGE_TIMES", "WARNINGS_AS_ERRORS", "FLAGS", "CASE", "FILTER", "SEEDS", "SAMPLE", "SECONDS")

# These only compute. The fuzzers do not belong here, because each input has a time limit.
COMPUTING = {"lint", "mutants", "simulate", "compare-builds"}
# These load all cores themselves, and fail if a node stalls: own-writes after 250 ms.
UNDISTURBED = {"overload", "own-writes"}
# These need no build in .build, so they may start before that of the programs has ended.
WITHOUT_PROGRAMS = {"lint", "mutants"}

# The builds that a target would otherwise make itself, at the usual priority and with both cores.
BUILDS = {
    "build tests": ("scripts/test --build-only", ("test", "check-tracing", "compare-builds")),
    "build race-test": ("make race-build", ("race-test",)),
    "build fuzzers": ("scripts/fuzz --build-only", ("fuzz",)),
}
# The parts on which the Makefile's own checks depend, beside the sources and the tools.
PARTS = {
    "lint": tuple(Part),
    "test": (Part.SIMULATION, Part.SWIFT_TESTS, Part.PAGES),
    "test-rocksdb": (Part.SWIFT_TESTS,),
    "fuzz": (Part.SWIFT_TESTS,),
    "mutants": (Part.SIMULATION,),
    "simulate": (Part.SIMULATION,),
    "compare-builds": (Part.SIMULATION,),
    "package-test": (Part.PAGES,),
}


def settings(names: Iterable[str]) -> dict[str, str]:
    return {name: os.environ[name] for name in names if name in os.environ}


@cache
def compiler() -> dict[str, str]:
    return {"the compiler": subprocess.check_output([ROOT / "scripts/swift-version"], text=True)}


def program_inputs() -> dict[str, str]:
    return digests(files_of(Part.SOURCES)) | compiler() | settings(["WARNINGS_AS_ERRORS"])


def build_inputs() -> dict[str, str]:
    return program_inputs() | digests(files_of(Part.SIMULATION, Part.SWIFT_TESTS)) | settings(["OPTIMIZE"])


def files_of_row(row: Row) -> Iterable[Path]:
    if isinstance(row, Target):
        return files_of(Part.SOURCES, Part.TOOLS, *PARTS.get(row.name, ()))
    if isinstance(row, Rules):
        first = [SYSTEM / "run", *SYSTEM.rglob("conftest.py"), *SYSTEM.glob("harness/pytest_*.py")]
        for path in (path for pattern in row.files.split() for path in SYSTEM.glob(pattern)):
            first += path.rglob("*.py") if path.is_dir() else [path]
        return [*scripts_of(first, [SYSTEM]), *files_of(Part.TOOLS, Part.PAGES)]
    folder = BENCHMARKS if row in BENCHMARK_ROWS else SYSTEM
    scripts = scripts_of([folder / row.path, SYSTEM / "harness/runner.py"], {folder, SYSTEM})
    # No campaign or benchmark reads the manual or runs a unit test, but some other scripts do.
    is_campaign = folder == BENCHMARKS or row.module.startswith("campaigns.")
    return [*scripts, *files_of(Part.TOOLS, *(() if is_campaign else (Part.PAGES, Part.SWIFT_TESTS)))]


def row_inputs(row: Row, programs: Collection[Path]) -> dict[str, str]:
    defaults = {parameter.name: str(parameter.default) for parameter in getattr(row, "parameters", ())}
    return digests([*programs, *files_of_row(row)]) | compiler() | defaults | settings([*SETTINGS, *defaults])


def sharing_of(row: Row, name: str) -> Sharing:
    if row.name in COMPUTING:
        return Sharing.BACKGROUND
    if row.name in UNDISTURBED:
        return Sharing.UNDISTURBED
    return Sharing.ALONE if row.is_alone or "QUIET=only" in name.split() else Sharing.SHARED


def usual_cost(row: Row) -> Cost:
    for group, together in (DRILLS, ALL_DRILLS), (NEMESIS, ALL_NEMESIS_RUNS):
        runs = [name for other in group if other.name not in COSTS for name in full_runs(other)]
        if runs and row in group:
            return Cost(together.minutes / len(runs), together.cores)
    return USUAL


def check(row: Row, name: str, old: Collection[Path] = ()) -> Job:
    """`name` has the arguments of make, and `old` any earlier program that they name."""
    needs = [build for build, (_, targets) in BUILDS.items() if row.name in targets]
    needs += [f"build release {release}" for release in RELEASES if f"RELEASE={release}" in name.split()]
    programs = [*old]
    if row.name not in WITHOUT_PROGRAMS:
        needs.append(BUILD_PROGRAMS)
        programs += PROGRAMS
    return Job(name, f"make {name}", cost_of(name, usual_cost(row)), sharing_of(row, name), tuple(needs),
               partial(row_inputs, row, programs))


def checks(rows: Iterable[Row], old: str) -> Iterator[Job]:
    for row in rows:
        if row.name == "upgrade-test" and old:
            yield check(row, f"upgrade-test OLD={shlex.quote(old)}", [Path(old)])
        elif row.name == "equal-requests" and not old:
            job = check(row, "equal-requests CASE=an_upgrade")
            yield job._replace(command=f'{job.command} OLD="$(scripts/build-release {TEXT_RECORDS_RELEASE})"',
                               needs=(*job.needs, f"build release {TEXT_RECORDS_RELEASE}"))
        else:
            yield from (check(row, name) for name in full_runs(row))


def builds() -> Iterator[Job]:
    names = " ".join(program.name for program in PROGRAMS)
    copies = shlex.quote(str(FOLDER / "bin"))
    copying = f"mkdir -p {copies} && cd .build/release && cp -f {names} {copies}"
    # The programs contain the name of their commit. So RESUME=1 keeps them for as long as their sources are the same.
    yield Job(BUILD_PROGRAMS, f"scripts/build {names} simulate && {copying}", cost_of(BUILD_PROGRAMS), Sharing.ALONE,
              inputs=program_inputs)
    commands = {name: command for name, (command, _) in BUILDS.items()}
    commands |= {f"build release {release}": f"scripts/build-release {release}" for release in RELEASES}
    for name, command in commands.items():
        yield Job(name, command, cost_of(name), Sharing.BACKGROUND, inputs=build_inputs)


def chosen_rows(changed: Collection[Path] | None) -> list[Row]:
    """A benchmark that CI does not run shows only that it works. It is chosen if one of its scripts in Tests/Benchmarks
    is among the `changed` files, or if these are None."""
    def is_chosen(row: Test) -> bool:
        if row.ci or changed is None:
            return True
        # Some scripts import constants from the table, which changes with the row of any benchmark.
        scripts = scripts_of([BENCHMARKS / row.path], [BENCHMARKS], {BENCHMARKS / "benchmarks.py"})
        return not scripts.isdisjoint(changed)

    return [*TARGETS, *TESTS, *(row for row in BENCHMARK_ROWS if row.full and is_chosen(row))]


def all_jobs(rows: Iterable[Row], old: str = "") -> list[Job]:
    runs = list(checks(rows, old))
    needed = {name for job in runs for name in job.needs}
    return [*(build for build in builds() if build.name in needed), *runs]
