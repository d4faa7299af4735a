"""Compares the surface of this build with that of earlier releases. Additions pass; a line that is missing fails.

The surface is what clients and scripts depend on: routes, parameters, JSON fields, metrics, commands, flags, defaults,
environment variables and targets of make. It is collected from the programs, one fact in each line, so that a changed
type or default is a missing line, too. With OLD and RELEASE, the test first writes fixtures/surface-RELEASE/,
which has only the lines that no other fixture has.
"""

import itertools
import os
import shutil
import subprocess
from pathlib import Path

from harness.checks import require
from harness.node import FIXTURES, BINARY, ROOT
from compatibility.surface_cluster import cluster_lines
from compatibility.surface_commands import make_lines, program_lines
from compatibility.surface_formats import kernel_metric_lines
from compatibility.surface_operations import operation_lines
from compatibility.surface_workload import workload_lines

# The limits of scripts/lint. A longer fact continues on the next line, which may be in the next file.
LINES_PER_FILE = 600
LINE_LENGTH = 120
CONTINUATION = "\\\n"
# These defaults follow --memory. Every command line keeps working.
SUPERSEDED = {"command hedgehogdb --block-cache default: 64MiB", "command hedgehogdb --item-cache default: 16MiB"}


def wrap(line):
    while len(line) > LINE_LENGTH:
        yield line[:LINE_LENGTH - 1] + CONTINUATION
        line = line[LINE_LENGTH - 1:]
    yield f"{line}\n"


def read(folder):
    files = sorted(folder.iterdir(), key=lambda file: (file.stem.partition("-")[0], int(file.stem.partition("-")[2])))
    text = "".join(file.read_text(encoding="utf-8") for file in files)
    return set(text.replace(CONTINUATION, "").splitlines())


def write(lines, folder):
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    for kind, group in itertools.groupby(sorted(lines), lambda line: line.split()[0]):
        rows = [row for line in group for row in wrap(line)]
        for number, start in enumerate(range(0, len(rows), LINES_PER_FILE), 1):
            (folder / f"{kind}-{number}.txt").write_text("".join(rows[start:start + LINES_PER_FILE]), encoding="utf-8")


def collect(test, binary, tree, name):
    folder = Path(test.folder, name)
    folder.mkdir()
    lines = {*make_lines(tree), *program_lines(binary, folder), *cluster_lines(binary, folder)}
    if "command hedgehogctl archive" in lines:
        lines |= operation_lines(binary, folder)
        lines.update(kernel_metric_lines(Path(tree, "docs/reference/metrics.md").read_text(encoding="utf-8")))
    if "command hedgehogctl trigger" in lines:
        lines |= workload_lines(binary, folder)
    return lines


def record(test, binary, release):
    tree = Path(test.folder, "tree")
    tree.mkdir()
    archive = subprocess.check_output(["git", "archive", release], cwd=ROOT)
    subprocess.run(["tar", "-x"], input=archive, cwd=tree, check=True)
    first, second = (collect(test, binary, tree, name) for name in ("first", "second"))
    require(first == second, f"no line of {release} appears by chance: {sorted(first ^ second)}")
    fixture = FIXTURES / f"surface-{release}"
    known = (read(other) for other in FIXTURES.glob("surface-*") if other != fixture)
    write(first.difference(*known), fixture)


def run(test):
    for name in [name for name in os.environ if name.startswith(("HEDGEHOG_", "OTEL_"))]:
        del os.environ[name]
    if test.values.old or test.values.release:
        require(test.values.old and test.values.release, "OLD is a program, and RELEASE is its commit")
        record(test, os.path.abspath(test.values.old), test.values.release)
    fixtures = sorted(FIXTURES.glob("surface-*"))
    require(fixtures, "the fixtures have the surface of a release")
    current = collect(test, os.path.abspath(BINARY), ROOT, "current")
    write(current, Path(test.folder, "surface"))
    # A field that was null has no type in a fixture, and may have any.
    current |= {line.partition(": ")[0] for line in current if line.startswith("answer ")}
    for fixture in fixtures:
        recorded = read(fixture) - SUPERSEDED
        for line in sorted(recorded - current):
            test.checks.expect(False, f"missing or changed: {line}")
        test.checks.expect(recorded and recorded <= current,
                           f"this build has {len(recorded & current)} of the {len(recorded)} lines of {fixture.name}")
