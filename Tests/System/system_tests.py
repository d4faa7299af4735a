"""The table of system tests. Each row is a target of make, and says how CI and `make check-all` run it."""

from harness.arguments import Parameter, one_of
from harness.rows import Group, Lane, Rules, Run
from make_targets.campaigns import FAILURES, LOADS
from make_targets.compatibility import COMPATIBILITY
from make_targets.drills import DRILLS
from make_targets.nemesis import NEMESIS
from make_targets.parameters import rules
from make_targets.rules import API_RULES, OPERATION_RULES
from make_targets.scripts import SCRIPTS

ALL_TOOLS = sorted({tools for row in [*API_RULES, *OPERATION_RULES, *COMPATIBILITY, *DRILLS] if isinstance(row, Rules)
                    for tools in row.setup})

ALL_RULES = [
    rules("rules", "api operations compatibility", "every pytest test of both APIs, the commands and the telemetry",
          Parameter("QUIET", one_of("also", "only", "not"), "also", "whether the tests with the mark quiet run"),
          workers=5, tools=ALL_TOOLS, ci=[Run(Lane.QUIET, "QUIET=only WORKERS=1"), Run(Lane.RULES, "QUIET=not")],
          full=["QUIET=only WORKERS=1", "QUIET=not"]),
    rules("api-rules", "api operations/telemetry/test_diagnosis.py operations/test_expired_restores.py",
          "every pytest test of both APIs", workers=3, tools=["faults", "go", "aws-go"]),
]

SIMILAR_NAMES = """\
Three names are alike. In the first two, the members change; the third is about the changes feed.
  change-test      members are added, removed and replaced under load
  change-faults    the same, with a fault during each change
  changes-faults   the changes feed under faults"""

GROUPS = [
    Group("All rules", ALL_RULES),
    Group("Rules of the APIs", API_RULES),
    Group("Rules of commands, backups, members and telemetry", OPERATION_RULES),
    Group("Earlier releases", COMPATIBILITY),
    Group("Real clients and tools", SCRIPTS),
    Group("Drills: a staged fault, and what the operator sees", DRILLS),
    Group("Workloads under random faults", NEMESIS, SIMILAR_NAMES),
    Group("Single failures and their repair", FAILURES),
    Group("Load and size", LOADS),
]

TESTS = [test for group in GROUPS for test in group.tests]
