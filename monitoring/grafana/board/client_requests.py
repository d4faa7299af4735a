"""Expressions about the requests of clients, which several dashboards use."""

from board.operations import CLIENTS_PATTERN, timed_pattern
from board.queries import Target, legend_of, per, share

# The part of a Prometheus query that selects the requests with which clients read and write data.
CLIENTS = f'operation=~"{CLIENTS_PATTERN}"'
REQUESTS = "hedgehog_http_requests_total{@table," + CLIENTS
LATENCY = "hedgehog_http_request_latency_seconds"
DURATION = "hedgehog_http_request_duration_seconds"
READS, WRITES = (f'operation=~"{timed_pattern(objective)}"' for objective in ("read", "write"))
TIMED = f'{{@,operation=~"{timed_pattern("read", "write", "query")}"}}'
# The error rate at which the 30-day error budget (0.1 % of requests) is used up in two days.
FAST_BURN = 0.0144


def request_rate(matchers="", labels=""):
    by = f"by ({labels})" if labels else ""
    return f"sum {by} (rate({REQUESTS}{matchers}}}[@]))"


def request_rate_per(labels, matchers=""):
    return Target(request_rate(matchers, labels), legend_of(labels))


def ratio(status, labels="", matchers=""):
    """Share of responses with this status class; 0 without such responses, and without requests."""
    part, whole = request_rate(f'{matchers},status="{status}"', labels), request_rate(matchers, labels)
    return share(f"({part} or 0 * {whole})", whole)


def ratio_per(labels, status, matchers=""):
    return Target(ratio(status, labels, matchers), legend_of(labels))


def requests_of(operation):
    """Requests of one operation by status class."""
    return per("status", f'rate(hedgehog_http_requests_total{{@table,operation="{operation}"}}[@])')
