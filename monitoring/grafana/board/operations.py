"""The one list of the clients' operations, for objectives, alerts, panels and the console.

After a change, run monitoring/tools/spread_operations.py and monitoring/grafana/make-dashboards.py.
"""

from typing import NamedTuple


class Operation(NamedTuple):
    title: str
    # The objectives in which it counts, without their suffixes. An operation whose work has no bound has no latency.
    availability: str
    latency: str | None = None
    # A stream lasts as long as its data, so panels that show latencies leave it out.
    is_stream: bool = False


OPERATIONS: dict[str, Operation] = {
    "get_item": Operation("Read an item", "read", "read"),
    "put_item": Operation("Save an item", "write", "write"),
    "delete_item": Operation("Delete an item", "write", "write"),
    "patch_item": Operation("Patch an item", "write", "write"),
    "increment_item": Operation("Increment", "write", "write"),
    "query_index": Operation("Query", "read", "query"),
    "batch": Operation("Batch", "write"),
    "transaction": Operation("Transaction", "write", "transaction"),
    "scan_items": Operation("List items", "read"),
    "delete_range": Operation("Delete a range", "write"),
    "import": Operation("Import", "write", is_stream=True),
    "export": Operation("Export", "read", is_stream=True),
    "changes": Operation("Read changes", "read", is_stream=True),
    "list_tables": Operation("List tables", "read"),
    "create_table": Operation("Create a table", "write"),
    "update_table": Operation("Change a table", "write"),
    "delete_table": Operation("Delete a table", "write"),
    "indexes": Operation("Manage indexes", "write"),
    "table_count": Operation("Count items", "read"),
}
# Requests of probes, operators and members, and those without a route.
OTHERS: set[str] = {"health", "metrics", "cluster", "debug", "replicate", "gossip", "preflight", "unknown", "invalid"}

# The rules repeat this pattern, so it is short. spread_operations.py checks that it selects all but the streams.
CLIENTS_PATTERN: str = ".*(item|table|index|range|action).*|batch"


def timed_pattern(*objectives: str) -> str:
    return "|".join(name for name, operation in OPERATIONS.items() if operation.latency in objectives)
