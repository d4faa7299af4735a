"""The costs of the checks of `make check-all` on two cores. Together they must take less than three hours.

The numbers decide only which checks start first, how many run at once, and when one counts as hung. The summary of a
run prints the measured ones beside them, and `make check-all PLAN=1` the schedule that follows from them.
"""

from typing import NamedTuple

GOAL_MINUTES = 180


class Cost(NamedTuple):
    """A check takes `minutes` on a free machine, and keeps `cores` busy on average."""

    minutes: float
    cores: float


# The cost of a check that the table does not name.
USUAL = Cost(1, 1)
# The runs of these two groups that the table does not name share these costs equally.
ALL_DRILLS = Cost(30, 0.7)
ALL_NEMESIS_RUNS = Cost(45, 1.2)

# Each key is a target of make, or the whole name of one run or build.
COSTS: dict[str, Cost] = {
    # Builds, and checks that only compute.
    "build programs": Cost(10, 1.9),
    "build tests": Cost(7, 1.9),
    "build race-test": Cost(3, 1.7),
    "build fuzzers": Cost(2, 1.5),
    "build release": Cost(3, 1.5),
    "build release 409589e": Cost(1, 1.5),
    "build release b9ab4e13": Cost(1.7, 1.5),
    "build release 70028732": Cost(2, 1.5),
    "build release d8804d19": Cost(2.3, 1.5),
    "mutants": Cost(13, 2),
    "simulate": Cost(24, 2),
    "compare-builds": Cost(1, 1),
    "lint": Cost(2, 1),
    # Unit tests, rules and scripts.
    "test": Cost(10, 2),
    "test-rocksdb": Cost(3, 1.7),
    "rules QUIET=not": Cost(18, 1.8),
    "rules QUIET=only WORKERS=1": Cost(2, 1.2),
    "request-cost": Cost(5, 1),
    "package-test": Cost(4, 0.5),
    "check-openapi": Cost(3, 1),
    "console": Cost(4, 0.7),
    "check-tracing": Cost(2, 1),
    "old-directories": Cost(1, 0.6),
    "restore": Cost(0.4, 0.5),
    "cli": Cost(0.4, 0.3),
    "collapsed-paths": Cost(0.3, 0.7),
    "environments": Cost(0.3, 0.4),
    "upgrade-test RELEASE=b0bf7e45 MEMBERS=6": Cost(2.5, 1.5),
    "surface": Cost(0.5, 0.5),
    "race-test": Cost(2, 2),
    # Campaigns that mostly wait.
    "healthy-use": Cost(31, 0.35),
    "soak": Cost(30, 0.3),
    "deletes": Cost(3, 0.5),
    "archive-remote": Cost(3, 0.3),
    "disk-states": Cost(2, 0.3),
    "idle-tables": Cost(2, 0.3),
    "restored-copies": Cost(3, 0.3),
    "skew": Cost(2, 0.3),
    "slow-clients": Cost(1, 0.3),
    "host-names": Cost(0.2, 0.2),
    "rescue": Cost(0.3, 0.3),
    # Campaigns under load. These two write at a fixed rate and allow no refusal, so they reserve both cores.
    "outage": Cost(4, 2),
    "change-cost": Cost(4, 2),
    "overload": Cost(6, 1.8),
    "failover": Cost(2, 0.8),
    "zone-failure": Cost(1, 0.5),
    "rot": Cost(6, 1.4),
    "own-writes": Cost(2, 1.5),
    "crash-test": Cost(2, 1),
    "increments": Cost(4, 1),
    "dynamodb-differential": Cost(3, 1),
    "user-files": Cost(2, 1.5),
    "bulk-import": Cost(2, 1.5),
    # The longest of the benchmarks, which are outside the goal because most runs leave them out.
    "bench": Cost(4, 1.5),
}


def cost_of(name: str, usual: Cost = USUAL) -> Cost:
    """Returns the entry for the most words at the start of the name."""
    words = name.split()
    keys = (" ".join(words[:count]) for count in range(len(words), 0, -1))
    return next((COSTS[key] for key in keys if key in COSTS), usual)
