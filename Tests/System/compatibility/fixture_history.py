"""The history in the fixtures from release a48aceff on: the events and samples of the run that has written them.

No clock erases history, so the checks ask for the time of that run, and hold at any later date.
"""

import json
import os
import subprocess
import time

from harness.checks import require
from harness.control import control
from harness.node_queries import ask_json

# The kind and the table of some events that old_directories.py causes.
CAUSED = {("start", None), ("stop", None), ("members", None), ("backup", None), ("table_created", "kept"),
          ("table_deleted", "deleted")}
COUNTER = "hedgehog_client_requests_total{"
SPAN_SECONDS = 3600


def events_in(history):
    return [[entry["at"], entry["kind"], entry.get("table"), entry["summary"]]
            for entry in history["entries"] if entry["type"] == "event"]


def served_requests(page, node):
    """Returns the value and the time of each sample of one counter in the output of bundle-metrics."""
    return [line.split()[1:] for line in page.splitlines()
            if line.startswith(COUNTER) and 'outcome="served"' in line and f'node_id="{node.node_id}"' in line]


def read(cluster, old):
    """Returns the events and samples of each stopped node, as the hedgehogctl beside `old` reads them."""
    def output(*words):
        return subprocess.check_output([os.path.join(os.path.dirname(old), "hedgehogctl"), *words], text=True)

    recorded = {}
    for node in cluster.nodes:
        bundle = os.path.join(node.folder, "bundle")
        output("bundle", bundle, "--data-dir", node.store)
        recorded[node.node_id] = {"events": events_in(json.loads(output("history", "--bundle", bundle, "--json"))),
                                  "served": served_requests(output("bundle-metrics", bundle), node)}
    return recorded


def check(cluster, recorded, written_at):
    since, until = (time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(written_at + seconds))
                    for seconds in (-SPAN_SECONDS, 1))
    for node in cluster.nodes:
        events = events_in(ask_json(node, f"/api/v1/debug/history?since={since}&until={until}"))
        require(events == recorded[node.node_id]["events"], f"{node.node_id} has its {len(events)} recorded events")
    first, span, bundle = cluster.node(1), ["--since", since, "--until", until], os.path.join(cluster.folder, "bundle")
    done = control(first, "history", *span, "--json")
    require(done.code == 0, f"history reads the time of the fixture {done.err}")
    events = events_in(json.loads(done.out))
    require(CAUSED <= {(kind, table) for _, kind, table, _ in events},
            "it shows the starts, the stops, the backups, and the creation and deletion of tables")
    done = control(first, "bundle", bundle, *span)
    require(done.code == 0, f"a bundle of that time is made {done.err}")
    require(events_in(json.loads(control(None, "history", "--bundle", bundle, "--json").out)) == events,
            "the bundle has the same events")
    page = control(None, "bundle-metrics", bundle).out
    for node in cluster.nodes:
        served = served_requests(page, node)
        require(served and served == recorded[node.node_id]["served"],
                f"it has the {len(served)} samples of {node.node_id}, with their counts of requests")
