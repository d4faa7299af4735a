"""Tests scripts/compile on a package of two modules. `make lint` runs them."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

COMPILE = Path(__file__).resolve().parents[2] / "scripts/compile"
MANIFEST = """// swift-tools-version: 6.3
import PackageDescription
let package = Package(name: "Two", targets: [.target(name: "Low"), .target(name: "High", dependencies: ["Low"])])
"""
CLEAN = "func high() {}\n"
WITH_WARNING = "func high() { var unused = 1 }\n"


class CompileTests(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="with blank ")
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.write("Package.swift", MANIFEST)
        self.write("Sources/Low/Low.swift", "func low() {}\n")
        for name in "one", "two":
            self.write(f"Sources/High/{name}.swift", f"func {name}() {{}}\n")

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def build(self, warnings_as_errors):
        """Returns the exit code, the modules that were compiled, and the output."""
        done = subprocess.run([COMPILE, ".build", "release"], cwd=self.root, check=False, text=True,
                              env={**os.environ, "WARNINGS_AS_ERRORS": str(warnings_as_errors)},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.returncode, re.findall(r"(?m)^build: .*: (\w+)$", done.stdout), done.stdout

    def test_a_warning_fails_only_a_check_and_compiles_only_its_own_module_again(self):
        self.write("Sources/High/High.swift", WITH_WARNING)
        status, modules, output = self.build(warnings_as_errors=0)
        self.assertEqual((status, modules), (0, ["Low", "High"]), output)
        self.assertIn("warning: ", output)
        self.assertEqual(re.findall(r"(\d+) % of the files", output), ["25", "100"])

        for _ in range(2):
            status, modules, output = self.build(warnings_as_errors=1)
            self.assertEqual((status, modules), (1, ["High"]), output)
            self.assertTrue(output.endswith("High.swift\n"), output)

        self.write("Sources/High/High.swift", CLEAN)
        self.assertEqual(self.build(warnings_as_errors=1)[:2], (0, ["High"]))
        self.assertEqual(self.build(warnings_as_errors=0)[:2], (0, []))

    def test_an_error_fails_the_build_and_is_shown(self):
        self.write("Sources/Low/Low.swift", "func low() { missing() }\n")
        status, _, output = self.build(warnings_as_errors=0)
        self.assertNotEqual(status, 0)
        self.assertIn("cannot find 'missing' in scope", output)


if __name__ == "__main__":
    unittest.main()
