"""The graph of the Swift modules: Package.swift declares it, and the page on the architecture shows it."""

import re
from pathlib import Path

from linting.report import ROOT, Report

PAGE: str = "docs/internals/architecture.md"
SOURCES: Path = Path(ROOT, "Sources")
MODULES: set[str] = {path.relative_to(SOURCES).parts[0] for path in SOURCES.rglob("*.swift")}
Graph = dict[str, set[str]]


def read_graph(path: str, entry: str) -> Graph:
    """Maps each module to all that it builds on, also indirectly."""
    found = re.findall(entry, Path(ROOT, path).read_text())
    graph = {name: set(re.findall(r"\w+", uses)) & MODULES for name, uses in found if name in MODULES}
    for middle, lower in graph.items():
        for uses in graph.values():
            if middle in uses:
                uses.update(lower)
    return graph


BELOW: Graph = read_graph("Package.swift", r'arget\(\s*name: "(\w+)",\s*dependencies: \[([^]]*)\]')


def check_modules(report: Report) -> None:
    shown = read_graph(PAGE, r"(?m)^\| (\w+) \|([^|]*)\|")
    for module in sorted(MODULES):
        if module not in BELOW or shown.get(module) != BELOW[module]:
            report.add(PAGE, 1, f"the row of {module} differs from Package.swift")
