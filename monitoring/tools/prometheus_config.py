"""The configuration of monitoring/ for a Prometheus and an Alertmanager without Docker."""

import os
import re

MONITORING = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
ROOT = os.path.dirname(MONITORING)
DISCOVERY = re.compile(r"^    file_sd_configs:\n(?:      .*\n)+", re.M)
RELABELING = re.compile(r"^    relabel_configs:\n(?:      .*\n)+", re.M)
ALERTMANAGERS = re.compile(r"^  alertmanagers:\n(?:    .*\n)+", re.M)
CONTAINERS = re.compile(r"^  - job_name: (?:tempo|alertmanager)\n(?:    .*\n)+\n?", re.M)


def committed(name):
    with open(os.path.join(MONITORING, name), encoding="utf-8") as file:
        return file.read()


def native_config(nodes, rules_folder=os.path.join(MONITORING, "rules"), own_port=9090, alertmanager=None):
    """Returns the committed configuration, which discovers the cluster from `nodes`, without the other containers."""
    text = committed("prometheus.yml")
    seeds = "".join(f'      - {{url: "http://{node}/sd/prometheus", refresh_interval: 15s}}\n' for node in nodes)
    text = DISCOVERY.sub("    http_sd_configs:\n" + seeds, text)
    text = CONTAINERS.sub("", RELABELING.sub("", text))
    if alertmanager:
        text = text.replace("alertmanager:9093", alertmanager)
    else:
        text = ALERTMANAGERS.sub("", text)
    text = re.sub("runbooks: http.*", f"runbooks: file://{ROOT}/docs/alerts.md", text)
    return text.replace("localhost:9090", f"localhost:{own_port}").replace("- rules/", f"- {rules_folder}/")
