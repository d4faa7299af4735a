"""The targets that try real clients and tools against a node. The core of CI runs all of them."""

from harness.arguments import Parameter, text
from harness.rows import Lane, Run, Test
from make_targets.parameters import SEED, count

SCRIPTS = [
    # `make test` runs it.
    Test("three-nodes", "operations.three_nodes", "three processes form a cluster and keep a write when one is killed",
         ci=(), full=[]),
    Test("examples", "api.examples", "the programs in examples/ work on three nodes, and lose no edit",
         setup=("examples", "venv"), needs_packages=True,
         ci=[Run(Lane.CLIENTS)]),
    Test("cli", "operations.cli",
         "the commands of docs/reference/cli.md work, also while one node is dead and one is frozen",
         (count("LIMIT", 5, "seconds within which a command that reads must answer"),),
         ci=[Run(Lane.PROMISES, "LIMIT=30")]),
    Test("collapsed-paths", "api.collapsed_paths", "no HTTP client turns the deletion of an item into that of a table",
         ci=[Run(Lane.PROMISES)]),
    Test("large-bodies", "api.large_bodies", "HTTP clients get the answer 413 for bodies over the limit",
         setup=("examples", "go"),
         ci=[Run(Lane.CLIENTS)]),
    Test("browser", "api.browser", "pages in a real browser cannot read or change a node of another origin",
         setup=("pictures",),
         ci=[Run(Lane.CLIENTS)]),
    Test("console", "operations.console",
         "a user of a real browser finds a dead node, edits items, and traces an incident and a trigger",
         (Parameter("PICTURES", text, "", "folder for pictures of every view, light and dark, wide and narrow"),),
         setup=("pictures", "cluster"), needs_packages=True,
         ci=[Run(Lane.CLIENTS, "PICTURES=.build/pictures")]),
    Test("environments", "operations.environments",
         "a node without /proc, with closed or full outputs, few descriptors and more",
         ci=[Run(Lane.PROMISES)]),
    Test("check-metrics", "operations.check_metrics", "promtool, a strict parser and hostile requests against /metrics",
         (count("REQUESTS", 100000, "hostile requests"), SEED), setup=("monitoring",), needs_packages=True,
         ci=[Run(Lane.CLIENTS, "REQUESTS=20000")]),
    Test("check-openapi", "api.check_openapi", "Schemathesis finds no answer that /openapi.json does not describe",
         (count("EXAMPLES", 200, "generated requests for each operation"),
          count("SECONDS", 600, "time limit for the requests"), SEED), setup=("venv",), needs_packages=True,
         ci=[Run(Lane.CLIENTS, "EXAMPLES=30 SECONDS=60 SEED=1")]),
    # `make check-tracing` runs it.
    Test("check-otlp", "operations.check_otlp", "OpenTelemetry's own decoder reads the spans that our encoders write",
         setup=("venv",), needs_packages=True, needs_node=False,
         ci=(), full=[]),
    Test("check-tracing", "operations.check_tracing", "traces of requests over three nodes, and collectors that fail",
         (count("SPANS", 100000, "spans to collect", minimum=100),), setup=("venv",),
         ci=[Run(Lane.QUIET, "SPANS=20000")], is_alone=True),
]
