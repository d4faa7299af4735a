"""The graph of the Swift modules: Package.swift declares it, and the page on the architecture shows it."""

import re
from pathlib import Path

from linting.report import ROOT, Report, line_of, text_of

PAGE: str = "docs/internals/architecture.md"
SOURCES: Path = Path(ROOT, "Sources")
MODULES: set[str] = {path.relative_to(SOURCES).parts[0] for path in SOURCES.rglob("*.swift")}
TARGET: str = r'arget\(\s*name: "([\w-]+)",\s*dependencies: \[([^]]*)\]'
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


BELOW: Graph = read_graph("Package.swift", TARGET)


def check_named_modules(manifest: str, report: Report) -> None:
    """Each target must name the Swift modules that its dependencies name, or an incremental build can be wrong."""
    targets = list(re.finditer(TARGET, manifest))
    named = {target[1]: set(re.findall(r'"([\w-]+)"', target[2])) for target in targets}
    swift = set(re.findall(r'name: "([\w-]+)"(?:(?!name: ).)*?swiftSettings', manifest, flags=re.S))
    for target in targets:
        own = named[target[1]]
        below = {lower for dependency in own for lower in named.get(dependency, ())}
        if missing := sorted((below & swift) - own):
            report.add("Package.swift", line_of(manifest, target.start()),
                       f"{target[1]} must also name {', '.join(missing)}")


def check_modules(report: Report) -> None:
    check_named_modules(text_of("Package.swift"), report)
    shown = read_graph(PAGE, r"(?m)^\| (\w+) \|([^|]*)\|")
    for module in sorted(MODULES):
        if module not in BELOW or shown.get(module) != BELOW[module]:
            report.add(PAGE, 1, f"the row of {module} differs from Package.swift")
