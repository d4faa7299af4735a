"""The runs of all checks, from the rows of the system tests, of the benchmarks, and of the Makefile's own checks."""

import sys
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ci.repository import ROOT

sys.path[:0] = [str(ROOT / "Tests/System"), str(ROOT / "Tests/Benchmarks")]

from benchmarks import BENCHMARKS  # noqa: E402
from harness.areas import Area  # noqa: E402
from harness.rows import Lane, Rules, Run, Test  # noqa: E402
from make_targets.compatibility import RELEASES  # noqa: E402, F401
from make_targets.drills import DRILLS  # noqa: E402, F401
from make_targets.nemesis import NEMESIS  # noqa: E402, F401
from system_tests import TESTS  # noqa: E402


class Target(NamedTuple):
    """A check that has its recipe in the Makefile. In CI, `command` replaces the call of make; NUMBER in it varies from
    run to run. .ci/run itself calls `make test`, `make lint` and a short `make simulate`."""

    name: str
    ci: Sequence[Run] = ()
    full: Sequence[str] = ("",)
    is_alone: bool = False
    command: str = ""


# Such a command gets a processor only while no other check needs it.
IDLE: str = "chrt --idle 0"

TARGETS: list[Target] = [
    Target("mutants", [Run(Lane.BUILDS, "", Area.SIMULATION)], command=f"{IDLE} make mutants SAMPLE=NUMBER"),
    Target("fuzz", [Run(Lane.BUILDS, "", Area.HISTORY, Area.HTTP, Area.WIRE, Area.IMPORTS, Area.DYNAMO)],
           command=f"{IDLE} scripts/fuzz --build-only && make fuzz SECONDS=35"),
    Target("package-test", [Run(Lane.BUSY, "", Area.PACKAGING)]),
    Target("package-check", [Run(Lane.WAITING, "", Area.PACKAGING)]),
    Target("lint"),
    Target("simulate", [Run(Lane.BUILDS, "", Area.SIMULATION, Area.QUORUMS, Area.MEMBERS)], ["SITUATION_SEEDS=20"],
           command=f"{IDLE} scripts/simulate --seeds 1000"),
    Target("compare-builds", [Run(Lane.LAST)]),
    Target("test", full=["ALL=1 SITUATIONS=0"], is_alone=True),
    Target("test-rocksdb", is_alone=True),
]


class Check(NamedTuple):
    """One run in CI. `name` has the arguments of make, and `file` is the main file of a system test."""

    name: str
    areas: tuple[Area, ...]
    command: str
    file: str | None

    @property
    def target(self) -> str:
        return self.name.split()[0]


def checks_of(lane: Lane) -> Iterator[Check]:
    for row in [*TESTS, *BENCHMARKS, *TARGETS]:
        for run in row.ci or ():
            if run.lane is lane:
                name = f"{row.name} {run.arguments}".strip()
                command = row.command if isinstance(row, Target) else ""
                file = f"Tests/System/{row.path}" if isinstance(row, Test) and row in TESTS else None
                yield Check(name, run.areas, command or f"make {name}", file)


def full_runs(row: Target | Test | Rules) -> list[str]:
    """Returns the arguments of make for the row's runs in `make check-all`."""
    return [f"{row.name} {arguments}".strip() for arguments in ([""] if row.full is None else row.full)]


LANES: dict[Lane, list[Check]] = {lane: list(checks_of(lane)) for lane in Lane}
