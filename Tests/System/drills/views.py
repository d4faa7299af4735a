"""The views that an operator has beside doctor: the console in a browser, and a Prometheus with the shipped rules."""

import contextlib
import json
import re
import time
from pathlib import Path

from harness.browser import Browser
from harness.checks import wait_until
from harness.local_database import BEARER
from harness.prometheus_server import PrometheusServer
from harness.repetition import repeated
from prometheus_api import QueryFailed
from prometheus_config import committed, native_config

WINDOW = "30s"
# A scrape may take no longer than its interval. [Otherwise, with one second, a busy machine makes nodes count as down.]
INTERVAL = "3s"
SHORTEST_FOR_SECONDS = 2
SECONDS = {"s": 1, "m": 60, "h": 3600}
RULE_FILES = ["recording.yml", "slo.yml", "alerts.yml"]
# This matches a measured value with its unit, but not the number in a node's id.
MEASUREMENT = re.compile(r"(?<![\w-])\d[\d.,]*( ?(ms|s|min|seconds?|minutes?)\b)?")


def wording(text):
    """Leaves out what differs between two views of one finding: the measured values and the markup."""
    return " ".join(MEASUREMENT.sub("", text).replace("`", "").lower().split())


class Console:
    """The page stays open, and has to follow the cluster by itself."""

    def __init__(self, cluster):
        self.browser = Browser(cluster.folder, ["--ignore-certificate-errors"])
        cluster.test.at_end(self.browser.end)
        self.node = None
        self.visit(cluster.first)
        if cluster.token_file:
            self.browser.fill("#trouble input", BEARER)
            self.browser.click("Use it")
        wait_until(lambda: cluster.nodes[-1].node_id in self.text(), "the console lists the members")

    def visit(self, node):
        if node is not self.node:
            self.browser.open(f"{node.url}/console")
            self.node = node

    def text(self):
        """Opens all faults of the first view, and returns what it shows of the present. Its timeline keeps incidents
        that are over."""
        return self.browser.evaluate("document.querySelectorAll('.faults details').forEach((one) => one.open = true);"
                                     "[...document.querySelectorAll('.view > :not([aria-label=Timeline])')]"
                                     ".map((part) => part.innerText).join(' ')")

    def shows(self, finding):
        return wording(finding["summary"]) in wording(self.text())


def shortened(match):
    """Converts the minutes of a `for` to seconds."""
    seconds = int(match[2]) * SECONDS[match[3]] // 60
    return f"{match[1]} {max(SHORTEST_FOR_SECONDS, seconds)}s"


class Monitoring:
    """Evaluates the shipped rules. The `for` of an alert is a second for every minute, and at least two seconds."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.prometheus = PrometheusServer(cluster.folder / "prometheus")
        cluster.test.at_end(self.prometheus.end)
        # The latest annotations of each alert that has been pending or firing, by its name.
        self.annotations = {}

    def start_with_targets(self):
        """Names all nodes in the configuration. Windows of one minute are halved, so that alerts end sooner."""
        self._write_rules(minute=WINDOW)
        targets = [{"targets": [node.host_port], "labels": {"node_id": node.node_id}} for node in self.cluster.nodes]
        job = {"job_name": "hedgehogdb", "static_configs": targets}
        if self.cluster.authority:
            job |= {"scheme": "https", "tls_config": {"ca_file": self.cluster.authority},
                    "authorization": {"credentials": BEARER}}
        intervals = {"scrape_interval": INTERVAL, "evaluation_interval": INTERVAL}
        self._start(json.dumps({"global": intervals, "rule_files": RULE_FILES, "scrape_configs": [job]}))

    def start_as_shipped(self, alertmanager):
        """Uses the shipped configuration, with shorter intervals. It names two nodes, which tell of the third."""
        self._write_rules(minute="1m")
        seeds = [node.host_port for node in self.cluster.nodes[:2]]
        config = native_config(seeds, self.prometheus.folder, self.prometheus.port, alertmanager.address)
        self._start(re.sub(r"(interval|timeout): \d+s", rf"\1: {INTERVAL}", config))

    def _write_rules(self, minute):
        for name in RULE_FILES:
            text = re.sub(r"^( +for:) (\d+)([smh])$", shortened, committed(f"rules/{name}"), flags=re.M)
            Path(self.prometheus.folder, name).write_text(text.replace("[1m]", f"[{minute}]"))

    def _start(self, config):
        self.prometheus.start(config)
        # Discovery takes about five seconds. Until then HedgehogNoNodes is right to fire.
        self.prometheus.wait_for(f'sum(up{{job="hedgehogdb"}}) == {len(self.cluster.nodes)}')
        self.prometheus.wait_for('absent(ALERTS{alertname="HedgehogNoNodes"})')
        self.cluster.test.stack.enter_context(repeated(self._record_annotations, 0.3))

    def _record_annotations(self):
        with contextlib.suppress(OSError, QueryFailed, ValueError):
            for alert in self.prometheus.ask("alerts")["alerts"]:
                self.annotations[alert["labels"]["alertname"]] = alert["annotations"]

    def fired(self, since, until=None):
        """Returns the labels of the alerts that have been firing between two times."""
        until = until or time.time()
        query = f'ALERTS{{alertstate="firing"}}[{max(1, int(1000 * (until - since)))}ms]'
        return [series["metric"] for series in self.prometheus.ask("query", query=query, time=until)["result"]]

    def query(self, text):
        return self.prometheus.ask("query", query=text)["result"]
