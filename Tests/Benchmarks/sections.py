"""Runs the groups of `make bench` that have their own section, `bench-NAME`, in docs/reference/benchmarks.md.

The module group_NAME has `measure(test)`, which returns a Section, the tools that scripts/setup installs for it in
SETUP, and the parameters that only it reads in PARAMETERS.
"""

import contextlib
import copy
import importlib
import os
import shutil
import textwrap
import time

import targets
from comparison import busy_warnings
from machine import ForeignLoad, describe_machine, fdatasync_milliseconds, file_system, install, processor
from report import DOCUMENT, replace_section, settings_of, table, version_of


def measure_alone(test, name, group):
    """Ends the servers of the group and deletes their stores, which would disturb the next group."""
    part = copy.copy(test)
    part.folder, part.stack = os.path.join(test.folder, name), contextlib.ExitStack()
    os.mkdir(part.folder)
    os.chmod(test.folder, 0o711)  # PostgreSQL may run as another user
    with part.stack:
        section = group.measure(part)
    if test.checks.all_passed and not test.keeps_folder:
        shutil.rmtree(part.folder)
    return section


def run_section(test, name):
    group = importlib.import_module(f"group_{name}")
    for tools in group.SETUP:
        install(tools)
    test.say(f"{name}: {describe_machine(test.folder, fdatasync_milliseconds(test.folder))}")
    foreign = ForeignLoad()
    section = measure_alone(test, name, group)
    settings = settings_of(test, ("rounds", "seconds_each", *group.PARAMETERS))
    versions = "".join(f", {program} {version_of(*command)}" for program, command in section.versions.items())
    origin = (f"`make bench CASES={name}{settings}`; {processor()}, {os.cpu_count()} cores, "
              f"{file_system(test.folder)}{versions}:")
    text = "\n\n".join([textwrap.fill(origin, 120, break_on_hyphens=False), *busy_warnings(foreign.percent),
                        *section.blocks])
    test.say(f"{name} took {time.monotonic() - foreign.started:.0f} s\n\n{text}\n")
    if section.targets:
        test.say(table(targets.HEADINGS, [target.row for target in section.targets]) + "\n")
    if test.values.write and test.checks.all_passed:
        replace_section(DOCUMENT, f"bench-{name}", text)
