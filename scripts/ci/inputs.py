"""Finds the files on which the result of a check depends, and their digests."""

import ast
import hashlib
import re
from collections.abc import Collection, Iterable, Iterator
from enum import Enum
from functools import cache
from pathlib import Path

from ci.repository import ROOT, git

SYSTEM = ROOT / "Tests/System"
BENCHMARKS = ROOT / "Tests/Benchmarks"


class Part(Enum):
    """A part of the repository. A file belongs to the first part whose pattern its path matches."""

    SOURCES = r"(Package\.swift|Sources/|scripts/(build.*|compile|swiftpm)$)"
    SIMULATION = r"Tests/Simulation/"
    SWIFT_TESTS = r"Tests/(?!System/|Benchmarks/|Lint/)"
    PAGES = r"(docs/|.*\.md$)"
    # The tables of checks and the code of CI and lint. No other check executes them.
    TABLES = r"(\.ci/|\.github/|scripts/(ci|check-all|lint)|Tests/(Lint/|System/make_targets/|.*/benchmarks\.py))"
    PYTHON_TESTS = r"Tests/.*\.py$"
    # Scripts, fixtures, and the files for packages and monitoring.
    TOOLS = r""


def part_of(path: str) -> Part:
    return next(part for part in Part if re.match(part.value, path))


def files_of(*parts: Part) -> list[Path]:
    paths = git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
    return [ROOT / path for path in paths if path and part_of(path) in parts]


def digests(files: Iterable[Path]) -> dict[str, str]:
    """Returns the digest of each file that exists, by its path."""
    return {str(file).removeprefix(f"{ROOT}/"): hashlib.sha256(file.read_bytes()).hexdigest()
            for file in files if file.is_file()}


def mentions(tree: ast.Module) -> Iterator[str]:
    """Yields patterns for the files that a Python file may use: its imports, and the names in its strings."""
    for node in ast.walk(tree):
        match node:
            case ast.Import(names=names):
                yield from (f"{alias.name.replace('.', '/')}.py" for alias in names)
            case ast.ImportFrom(module=str(module), names=names):
                folder = module.replace(".", "/")
                yield f"{folder}.py"
                yield from (f"{folder}/{alias.name}.py" for alias in names)
            # import_module(f"group_{name}")
            case ast.Call(func=ast.Attribute(attr="import_module"),
                          args=[ast.JoinedStr(values=[ast.Constant(value=str(start)), *_])]):
                yield f"{start}*.py"
            case ast.Constant(value=str(text)) if re.fullmatch(r"[\w/]*\w\.(py|lua)", text):
                yield f"**/{Path(text).name}"
            # The folder of a program in C.
            case ast.Constant(value=str(text)) if re.fullmatch(r"[A-Z]\w{1,40}", text):
                yield f"{text}/main.c"


@cache
def patterns_in(source: bytes) -> set[str]:
    """Returns none for a file with a syntax error, which the check that imports the file then reports."""
    try:
        return set(mentions(ast.parse(source)))
    except SyntaxError:
        return set()


def scripts_of(first: Collection[Path], folders: Collection[Path], skipped: Collection[Path] = ()) -> set[Path]:
    """Returns these scripts, and the files below `folders` that they use, directly or not, except through
    `skipped` ones."""
    found = set(first)
    unread = list(first)
    while unread:
        script = unread.pop()
        patterns = patterns_in(script.read_bytes()) if script.suffix == ".py" and script.exists() else set()
        used = {file for pattern in patterns for folder in folders for file in folder.glob(pattern)}.difference(skipped)
        unread += used - found
        found |= used
    return found


def changed_since(commit: str) -> set[Path]:
    paths = git("diff", "--name-only", commit) + git("ls-files", "--others", "--exclude-standard")
    return {ROOT / path for path in paths.splitlines()}
