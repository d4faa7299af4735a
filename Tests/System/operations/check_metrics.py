"""Checks the /metrics page of one node.

promtool must find nothing wrong with the text format, and the strict parser of Prometheus's Python client must read the
OpenMetrics format. REQUESTS hostile requests must not add a series, except for the first response of a status code.
They must hardly add memory, and must leave a log in which every line is JSON. A real Prometheus must read the same
values from the page in Protocol Buffers, with native histograms that agree with the classic ones.
"""

import gzip
import json
import random
import subprocess
from http import HTTPStatus

from prometheus_client.openmetrics.parser import text_string_to_metric_families as parse_strictly
from prometheus_client.parser import text_string_to_metric_families as parse_text

from harness.checks import wait_until
from harness.http_client import Unanswered
from harness.node import Node
from harness.prometheus_server import PrometheusServer
from workloads.hostile_requests import HostileRequests

WARM_UP = 10000
PIPELINED = 200
# One in 50 of the random test requests is not valid HTTP and gets a connection of its own.
NOT_HTTP_SHARE = 50
# How many bytes the memory of a node may grow by during the test. It may grow a little, because the allocator keeps
# freed memory.
MEMORY_BYTES = 16 << 20
OPEN_METRICS = "Accept: application/openmetrics-text; version=1.0.0"


def page(node, *fields):
    connection = node.connect()
    try:
        head = "\r\n".join(["GET /metrics HTTP/1.1", "Host: hedgehog", *fields])
        connection.send((head + "\r\n\r\n").encode())
        return connection.receive()
    finally:
        connection.close()


def samples(node):
    """Returns the value of each sample by name and labels."""
    return {(sample.name, tuple(sorted(sample.labels.items()))): sample.value
            for family in parse_text(page(node).body.decode()) for sample in family.samples}


def value(found, name):
    return sum(number for (sample, _), number in found.items() if sample == name)


def prepare(node):
    node.ask("POST", "/api/v1/tables", b'{"name":"known"}')
    for number in range(50):
        # The test stores these items under keys longer than any in its random requests, so those requests never find an
        # item. A random GET that found one would add a series for another HTTP status to the metrics page.
        key = f"a-key-that-no-random-request-contains-{number}"
        node.ask("PUT", f"/api/v1/tables/there/items/{key}", b'{"n":1}')
        node.ask("GET", f"/api/v1/tables/there/items/{key}")


def check_formats(node, checks):
    text = page(node)
    checks.expect(text.header("Content-Type") == "text/plain; version=0.0.4; charset=utf-8",
                  "the text format is the default")
    promtool = subprocess.run(["promtool", "check", "metrics"], input=text.body, capture_output=True)
    checks.expect(promtool.returncode == 0 and not promtool.stdout + promtool.stderr,
                  f"promtool check metrics finds no fault (exit status {promtool.returncode}): "
                  f"{(promtool.stdout + promtool.stderr).decode()[:2000]!r}")
    opened = page(node, OPEN_METRICS)
    checks.expect(opened.header("Content-Type") == "application/openmetrics-text; version=1.0.0; charset=utf-8",
                  "OpenMetrics is served on request")
    families = list(parse_strictly(opened.body.decode()))
    count = sum(len(family.samples) for family in families)
    checks.expect(len(families) > 80 and count > 1000,
                  f"a strict parser reads the OpenMetrics page: {len(families)} families, {count} samples")
    names = {sample.name for family in families for sample in family.samples}
    checks.expect(names == {name for name, _ in samples(node)}, "both formats have the same sample names")
    created = node.connect().ask("GET", "/metrics?created=true", None, [OPEN_METRICS]).body.decode()
    checks.expect("hedgehog_http_requests_created{" in created and list(parse_strictly(created)),
                  "on request, the page says since when each series counts")
    packed = page(node, OPEN_METRICS, "Accept-Encoding: gzip")
    checks.expect(packed.header("Content-Encoding") == "gzip" and gzip.decompress(packed.body).endswith(b"\n# EOF\n"),
                  f"gzip reduces {len(opened.body)} bytes to {len(packed.body)}, and the last line is complete")


def check_protobuf(node, test):
    prometheus = PrometheusServer(f"{test.folder}/prometheus")
    test.at_end(prometheus.end)
    job = {"job_name": "node", "scrape_interval": "1s", "static_configs": [{"targets": [node.host_port]}]}
    prometheus.start(json.dumps({"scrape_configs": [job]}), "--enable-feature=native-histograms")
    found = wait_until(lambda: prometheus.ask("query", query='{operation="put_item"}')["result"], "a scrape succeeds")
    prometheus.end()
    # Prometheus drops labels with an empty value. The test drops them from the node's own metrics page, too, so that it
    # can compare the page with what Prometheus has stored.
    text = {(name, tuple(pair for pair in labels if pair[1])): number
            for (name, labels), number in samples(node).items()}
    wrong, counted = [], 0
    for series in found:
        name = series["metric"].pop("__name__")
        labels = tuple(sorted(pair for pair in series["metric"].items() if pair[0] not in ("job", "instance")))
        if "histogram" in series:
            counted += float(series["histogram"][1]["count"])
            is_right = agrees(series["histogram"][1], name, labels, text)
        else:
            is_right = float(series["value"][1]) == text.get((name, labels))
        if not is_right:
            wrong.append((name, series))
    test.checks.expect(counted > 0 and not wrong, f"Prometheus reads {len(found)} series about puts in Protocol "
                       f"Buffers as in the text, with {counted:.0f} puts in native histograms {wrong[:2] or ''}")


def agrees(native, name, labels, text):
    """Returns whether a native histogram has the sum of the classic one, and as many values below each bound."""
    buckets = [tuple(map(float, bucket[1:])) for bucket in native.get("buckets", [])]
    classic = [(float(dict(pairs)["le"]), count) for (sample, pairs), count in text.items()
               if sample == name + "_bucket" and set(labels) < set(pairs)]
    return float(native["sum"]) == text[name + "_sum", labels] and all(
        sum(count for _, upper, count in buckets if upper <= bound) <= below
        <= sum(count for lower, _, count in buckets if lower < bound) for bound, below in classic)


class Attack:
    def __init__(self, node, seed):
        self.node = node
        self.hostile = HostileRequests(random.Random(seed))
        self.refused_ids = 0
        self.sent = 0
        self.connection = None

    def run(self, count):
        while count > 0:
            portion = min(count, PIPELINED)
            self._pipeline(portion)
            count -= portion
        if self.connection:
            self.connection.close()
            self.connection = None

    def _pipeline(self, count):
        made = [self.hostile.request() for _ in range(count)]
        self.connection = self.connection or self.node.connect()
        self.connection.send(b"".join(raw for raw, _, _ in made))
        for _, method, is_refused in made:
            response = self.connection.receive(is_head=method == "HEAD")
            if response.header("Connection") == "close":
                raise Unanswered(f"the node refused valid HTTP: {response.body!r}", 0)
            self.refused_ids += is_refused
            self.sent += 1
        for _ in range(count // NOT_HTTP_SHARE):
            self._send_not_http()

    def _send_not_http(self):
        connection = self.node.connect()
        try:
            connection.send(self.hostile.not_http())
            connection.receive()
        except (Unanswered, OSError):
            pass  # An incomplete request gets no response before the connection ends.
        finally:
            connection.close()
        self.sent += 1


def possible_responses(found):
    """Returns the series that count responses, for the operations in `found` and every status code.

    Such a series begins with its first response. Some responses are so rare that the warm-up may not cause them.
    """
    name = "hedgehog_http_responses_total"
    operations = {dict(labels)["operation"] for sample, labels in found if sample == name}
    return {(name, (("code", str(status.value)), ("operation", operation)))
            for status in HTTPStatus for operation in operations}


def check_attack(node, test):
    checks, count = test.checks, test.values.requests
    attack = Attack(node, test.values.seed)
    attack.run(WARM_UP)
    before, memory, refused = samples(node), node.resident_bytes(), attack.refused_ids
    attack.run(count)
    after, grown = samples(node), node.resident_bytes() - memory
    unexpected = (set(after) ^ set(before)) - possible_responses(before)
    checks.expect(not unexpected,
                  f"{count} hostile requests add no series but status codes: {len(before)} before, {len(after)} after; "
                  f"others: {sorted(unexpected)[:5]}")
    checks.expect(grown <= MEMORY_BYTES, f"memory grew by {grown / 1048576:+.1f} MiB from {memory / 1048576:.0f} MiB")
    counted = value(after, "hedgehog_http_invalid_request_ids_total") - value(
        before, "hedgehog_http_invalid_request_ids_total")
    checks.expect(counted == attack.refused_ids - refused,
                  f"exactly the {attack.refused_ids - refused} invalid request ids were refused")
    return attack, after


def check_log(node, checks, attack, found):
    node.terminate()
    lines, broken, accesses = 0, [], 0
    with open(node.log_path, "rb") as log:
        for line in log:
            lines += 1
            try:
                accesses += json.loads(line)["msg"] == "request"
            except (ValueError, KeyError):
                broken.append(line)
    checks.expect(not broken, f"all {lines} lines of the log are JSON; invalid ones: {broken[:2]}")
    dropped = value(found, "hedgehog_log_lines_dropped_total")
    checks.expect(accesses + dropped >= attack.sent * 0.98,
                  f"requests are in the access log: {accesses} of {attack.sent}, {dropped:.0f} dropped")


def run(test):
    node = Node(test.folder, flags=["--log-format", "json", "--access-log", "all", "--sync", "interval"])
    test.at_end(node.end)
    node.start_and_wait()
    prepare(node)
    check_formats(node, test.checks)
    attack, found = check_attack(node, test)
    check_protobuf(node, test)
    check_log(node, test.checks, attack, found)
