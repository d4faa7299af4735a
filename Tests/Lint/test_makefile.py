"""Tests of how the Makefile finds its targets, also on a machine without Python. `make lint` runs them."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parents[2] / "scripts"))

from ci.repository import ROOT  # noqa: E402
from ci.table import BENCHMARKS, TESTS  # noqa: E402


def make(folder, *words, path=os.environ["PATH"]):
    return subprocess.run([shutil.which("make"), *words], cwd=folder, env={"PATH": str(path)}, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)


class TargetTests(unittest.TestCase):
    def test_help_all_lists_every_target_once(self):
        listed = re.findall(r"^  make (\S+)", make(ROOT, "help-all").stdout, re.MULTILINE)
        described = re.findall(r"^([a-z-]+):.* ##", (ROOT / "Makefile").read_text(), re.MULTILINE)
        self.assertCountEqual([*listed, "help-all"], [*described, *(row.name for row in [*TESTS, *BENCHMARKS])])

    def test_a_misspelled_target_is_refused_before_another_one_runs(self):
        done = make(ROOT, "help", "fualt-test")
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stdout, r"\AMakefile:\d+: \*\*\* There is no target 'fualt-test'")

    def test_a_misspelled_parameter_is_refused(self):
        done = make(ROOT, "crash-test", "ROUND=1")
        self.assertEqual(done.returncode, 2)
        self.assertIn("there is no parameter ROUND", done.stdout)

    def test_a_name_of_the_first_release_reaches_its_test(self):
        done = make(ROOT, "-n", "disk-full", "MEBIBYTES=24")
        self.assertIn("Tests/System/run disk-states 'MEBIBYTES=24'", done.stdout)


class BareMachineTests(unittest.TestCase):
    """A copy of the Makefile without Tests, and a PATH without Python. Its scripts/setup installs a false one."""

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.programs = self.folder / "bin"
        self.programs.mkdir()
        for name in "awk", "sed", "ln":
            (self.programs / name).symlink_to(shutil.which(name))
        shutil.copy(ROOT / "Makefile", self.folder)
        self.script("scripts/setup", '[ "$*" != "--with checks" ] || ln -s /bin/sh bin/python3')

    def script(self, path, text, interpreter="/bin/sh"):
        file = self.folder / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"#!{interpreter}\n{text}\n")
        file.chmod(0o755)

    def make(self, *words):
        return make(self.folder, *words, path=self.programs)

    def test_the_targets_of_a_user_need_neither_python_nor_the_tests(self):
        self.script("scripts/build", "echo built")
        self.script("scripts/cluster", "echo $1")
        self.assertEqual(self.make("build", "run-cluster").stdout, "built\ncheck\nbuild\nrun\n")
        self.assertRegex(self.make().stdout, r"\A(  make .*\n)+\Z")
        self.assertIn("needs python3", self.make("help-all").stdout)
        self.assertFalse((self.programs / "python3").exists())

    def test_a_system_test_installs_python_but_its_dry_run_does_not(self):
        runner = 'case "$*" in --names) echo fault-test ;; *--parameters) echo FAULTS ;; *) echo ran "$@" ;; esac'
        self.script("Tests/System/run", runner, "/usr/bin/env python3")
        self.script("Tests/Benchmarks/run", "echo bench", "/usr/bin/env python3")
        self.assertIn("the tests cannot be listed", self.make("-n", "fault-test").stdout)
        self.assertFalse((self.programs / "python3").exists())
        self.assertEqual(self.make("fault-test", "FAULTS=2").stdout, "ran fault-test FAULTS=2\n")


if __name__ == "__main__":
    unittest.main()
