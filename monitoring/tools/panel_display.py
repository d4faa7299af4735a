"""Describes how Grafana combines the options of a panel. The lint rules and our drawings share these functions."""

from typing import Any

Panel = dict[str, Any]


def colors_by_threshold(panel: Panel) -> bool:
    """Returns whether thresholds set the colours. In other colour modes they have no effect on a value's colour."""
    return panel["fieldConfig"]["defaults"]["color"]["mode"] == "thresholds"


def ignores_mappings(panel: Panel) -> bool:
    """Returns whether Grafana replaces the values by their thresholds, so that no value mapping applies."""
    merges = panel["type"] == "state-timeline" and panel["options"].get("mergeValues", True)
    return merges and colors_by_threshold(panel)


def column_option(panel: Panel, heading: str, name: str) -> Any:
    """Returns an option of a table's column: its last override, or else the default of the panel."""
    value = panel["fieldConfig"]["defaults"].get(name)
    for override in panel["fieldConfig"]["overrides"]:
        if override["matcher"] == {"id": "byName", "options": heading}:
            value = {item["id"]: item["value"] for item in override["properties"]}.get(name, value)
    return value


def empty_cell(panel: Panel, heading: str) -> str:
    """Returns the text of a cell whose series lacks the label of the column."""
    return column_option(panel, heading, "noValue") or ""
