"""The targets that check what earlier releases promised and stored."""

from harness.arguments import Parameter, text
from harness.rows import Lane, Run, Test
from make_targets.parameters import SEED, count, rules

RELEASES = ("409589e", "b9ab4e13", "70028732", "d8804d19", "a48aceff", "b0bf7e45")

COMPATIBILITY = [
    Test("upgrade-test", "compatibility.upgrade",
         "nodes change to another build one by one under strong operations; nothing is lost",
         (Parameter("OLD", text, "", "the hedgehogdb of an earlier commit, built by its scripts/build"),
          Parameter("RELEASE", text, RELEASES[-1], "without OLD: the commit whose hedgehogdb is built and used"),
          count("ITEMS", 700, "items written before the first node changes"),
          count("MEMBERS", 3, "members of the cluster; more than three are in three zones", minimum=3)),
         setup=("faults",), products=("check-history",),
         ci=[Run(Lane.UPGRADE_AND_FAULTS)],
         full=[*(f"RELEASE={release}" for release in RELEASES), f"RELEASE={RELEASES[-1]} MEMBERS=6"]),
    Test("old-directories", "compatibility.old_directories",
         "data directories of earlier releases open, serve and take a new member",
         (Parameter("OLD", text, "", "the hedgehogdb of an earlier commit, whose directories become a fixture"),
          Parameter("FORMAT", text, "", "the storage format of OLD, which names the archive")), setup=("faults",),
         ci=[Run(Lane.PROMISES)]),
    Test("surface", "compatibility.surface",
         "no route, field, flag, default, metric or target of an earlier release is missing",
         (Parameter("OLD", text, "", "the hedgehogdb of a release, with hedgehogctl beside it, to record a fixture"),
          Parameter("RELEASE", text, "", "the commit of OLD, which has its Makefile and names the fixture")),
         ci=[Run(Lane.PROMISES)]),
    Test("restore", "compatibility.restore",
         "deleted items return into a cluster that has had purges and a replaced node",
         (count("ITEMS", 1000, "items in the table", minimum=100), SEED),
         ci=[Run(Lane.PROMISES)]),
    rules("first-release", "compatibility/test_first_release.py",
          "programs that were written for release 409589e still work", tools=["faults"], cuts_links=True),
]
