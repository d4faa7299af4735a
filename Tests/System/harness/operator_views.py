"""The views that an operator has beside doctor: the console in a browser, and alerts and panels in a Prometheus."""

import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from dashboard_queries import boards, filled, panels
from harness.browser import Browser
from harness.checks import CheckFailed, wait_until
from harness.drill_cluster import DrillCluster
from harness.local_database import BEARER
from harness.findings import Finding
from harness.prometheus_server import PrometheusServer
from prometheus_config import committed

WINDOW: str = "30s"
# This matches a measured value with its unit, but not the number in a node's id.
MEASUREMENT: re.Pattern[str] = re.compile(r"(?<![\w-])\d[\d.,]*( ?(ms|s|min|seconds?|minutes?)\b)?")


def wording(text: str) -> str:
    """Leaves out what differs between two views of one finding: the measured values and the markup."""
    return " ".join(MEASUREMENT.sub("", text).replace("`", "").lower().split())


class Console:
    """The page stays open, and has to follow the cluster by itself."""

    def __init__(self, cluster: DrillCluster) -> None:
        self.browser: Browser = Browser(cluster.folder, ["--ignore-certificate-errors"])
        cluster.test.at_end(self.browser.end)
        self.browser.open(f"{cluster.url}/console")
        self.browser.fill("#trouble input", BEARER)
        self.browser.click("Use it")
        wait_until(lambda: cluster.nodes[-1].node_id in self.text(), "the console lists the members")

    def text(self) -> str:
        """Returns what the first view shows of the present. Its timeline keeps incidents that are over."""
        return self.browser.evaluate("[...document.querySelectorAll('.view > :not([aria-label=Timeline])')]"
                                     ".map((part) => part.innerText).join(' ')")

    def shows(self, finding: Finding) -> bool:
        return wording(finding["summary"]) in wording(self.text())


class Panel(NamedTuple):
    """A panel of a shipped dashboard. One that `keeps_history` still shows a fault minutes after its end.
    With `outcome`, only the series with that value of the label count."""

    title: str
    is_bad: Callable[[float], bool]
    keeps_history: bool = False
    outcome: str | None = None


class Monitoring:
    """Evaluates the shipped rules. Their windows of one minute are halved, so that alerts end sooner."""

    def __init__(self, cluster: DrillCluster) -> None:
        self.prometheus: PrometheusServer = PrometheusServer(cluster.folder / "prometheus")
        cluster.test.at_end(self.prometheus.end)
        rule_files = ["recording.yml", "alerts.yml"]
        for name in rule_files:
            Path(self.prometheus.folder, name).write_text(committed(f"rules/{name}").replace("[1m]", f"[{WINDOW}]"))
        targets = [{"targets": [node.host_port], "labels": {"node_id": node.node_id}} for node in cluster.nodes]
        job = {"job_name": "hedgehogdb", "scheme": "https", "tls_config": {"ca_file": cluster.authority},
               "authorization": {"credentials": BEARER}, "static_configs": targets}
        intervals = {"scrape_interval": "3s", "evaluation_interval": "3s"}
        self.prometheus.start(json.dumps({"global": intervals, "rule_files": rule_files, "scrape_configs": [job]}))
        self.prometheus.wait_for(f"sum(up) == {len(targets)}")

    def nodes_in_alert(self, name: str) -> set[str]:
        """Returns the nodes for which the alert is pending or firing."""
        alerts = [alert["labels"] for alert in self.prometheus.ask("alerts")["alerts"]]
        return {labels.get("node_id", "") for labels in alerts if labels["alertname"] == name}

    def nodes_in_panel(self, panel: Panel) -> set[str]:
        """Returns the nodes for which a query of the panel has a bad value."""
        queries = [filled(target["expr"], rate_interval=WINDOW, job="hedgehogdb", node=".*", table=".*")
                   for _, board in boards() for shipped in panels(board) if shipped["title"] == panel.title
                   for target in shipped["targets"]]
        if not queries:
            raise CheckFailed(f'a dashboard has the panel "{panel.title}"')
        results = [series for query in queries for series in self.prometheus.ask("query", query=query)["result"]]
        return {series["metric"].get("node_id", "") for series in results
                if series["metric"].get("outcome") == panel.outcome and panel.is_bad(float(series["value"][1]))}
