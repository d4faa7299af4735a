"""Runs the programs in examples/ against one node.

Each program edits one note from several threads or tasks at once, and exits with 0 only if no edit is lost or doubled.
"""

import os
import subprocess
import sys

from harness.cluster import Cluster
from harness.node import ROOT

PROGRAMS = [[sys.executable, "examples/notes.py"], ["node", "examples/notes.mjs"]]
LIMIT_SECONDS = 100


def run(test):
    cluster = Cluster(os.path.join(test.folder, "cluster"), count=1, flags=["--access-log", "off"])
    test.at_end(cluster.end)
    cluster.start_all()
    for program in PROGRAMS:
        try:
            done = subprocess.run([*program, cluster.node(1).url], cwd=ROOT, capture_output=True, text=True,
                                  timeout=LIMIT_SECONDS, check=False)
        except subprocess.TimeoutExpired:
            test.checks.expect(False, f"{program[1]} has ended within {LIMIT_SECONDS} s")
            continue
        output = (done.stdout.splitlines() or [""])[-1] if done.returncode == 0 else done.stdout + done.stderr
        test.checks.expect(done.returncode == 0, f"{program[1]}: {output}")
