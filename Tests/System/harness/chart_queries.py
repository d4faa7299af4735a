"""The query in Prometheus for each chart of the console, by view and title. It does not read the product's table.

The campaign that uses them has neither requests of the DynamoDB API nor a trigger. test_charts.py checks those.
"""

CLIENTS = 'operation!~"health|metrics|cluster|debug|preflight|unknown|invalid"'
TIMED = f'{CLIENTS},operation!~"import|export|changes"'
THROTTLED = 'result="ThrottlingException"'
REQUESTS = "hedgehog_http_requests_total"
LATENCY = "hedgehog_http_request_latency_seconds"
DURATION = "hedgehog_http_request_duration_seconds"
SYNCS = "hedgehog_storage_fsync_duration_seconds"
PHASES = "hedgehog_request_phase_seconds_total"


def rate(metric, by="", where=""):
    return f"sum by ({by}) (rate({metric}{{{where}}}[10s]))"


def gauge(metric, by="node"):
    return f"sum by ({by}) ({metric})"


def percentile(percent, metric, by="", where=""):
    return f"histogram_quantile({percent / 100}, {rate(metric + '_bucket', 'le,' + by, where)})"


def error_rate(by=""):
    errors = rate(REQUESTS, by, CLIENTS + ',status="5xx"')
    return f"({errors} or 0 * {rate(REQUESTS, by, CLIENTS)}) / {rate(REQUESTS, by, CLIENTS)}"


def requests_by(label, histogram):
    return {"Requests": rate(REQUESTS, label, CLIENTS), "Error rate (5xx)": error_rate(label),
            **{f"Latency, p{percent}": percentile(percent, histogram, label, TIMED) for percent in (50, 95, 99)}}


MEAN_SYNC = f"{rate(SYNCS + '_sum', 'node')} / {rate(SYNCS + '_count', 'node')}"
OVERVIEW = {
    "Requests": rate(REQUESTS, where=CLIENTS),
    "Latency": " or ".join(f'label_replace({percentile(percent, LATENCY, where=TIMED)}, "p", "p{percent}", "", "")'
                           for percent in (50, 95, 99)),
    "Error rate (5xx)": error_rate(),
    "Not served in time": rate("hedgehog_client_requests_total", "outcome", 'outcome!="served"'),
    "Invalid and abandoned requests": rate("hedgehog_client_wasted_requests_total", "outcome"),
    "Items of scans and queries": rate("hedgehog_range_items_total", "kind"),
}
QUERIES = {
    "summary": OVERVIEW | {"Latency, p99": percentile(99, LATENCY, "node", TIMED), "Disk sync, mean": MEAN_SYNC},
    "overview": OVERVIEW,
    "operations": requests_by("operation", LATENCY) | {
        "Throttled DynamoDB requests": rate("hedgehog_dynamodb_requests_total", "operation", THROTTLED)},
    "tables": requests_by("table", DURATION),
    "statuses": requests_by("status", DURATION) | {
        "Share of the requests": f"{rate(REQUESTS, 'status', CLIENTS)} / scalar({rate(REQUESTS, where=CLIENTS)})"},
    "nodes": requests_by("node", LATENCY),
    "replication": {
        "Sent writes": rate("hedgehog_replication_send_total", "op,result"),
        "Send latency by target, p99": percentile(99, "hedgehog_replication_send_duration_seconds", "target_node"),
        "Pending hints by target": gauge("hedgehog_replication_hinted_handoff_pending", "target_node"),
        "Replayed hints by target": rate("hedgehog_replication_hint_replay_ops_total", "target_node"),
        "Replay passes": rate("hedgehog_replication_hint_replay_total", "result"),
        "Bytes sent to members": rate("hedgehog_peer_sent_bytes_total", "node"),
        "Incoming operations": rate("hedgehog_replication_received_total", "op,result"),
        "Incoming latency, p99": percentile(99, "hedgehog_replication_received_duration_seconds", "node"),
    },
    "phases": {
        "Share of the requests' time": f"{rate(PHASES, 'phase')} / scalar({rate(PHASES)})",
        "Requests in each phase, mean": rate(PHASES, "phase"),
        "Slow requests by longest phase": rate("hedgehog_slow_request_causes_total", "phase"),
        "Slow requests in each phase, mean": rate(PHASES, "phase", 'speed="slow"'),
    },
    "storage": {
        "Disk sync, mean": MEAN_SYNC,
        "Disk sync, p99": percentile(99, SYNCS, "node"),
        "Written bytes": rate("hedgehog_storage_commit_bytes_total", "node"),
        "Reads by source": rate("hedgehog_storage_reads_total", "source"),
        "Size of the items": gauge("hedgehog_storage_bytes"),
        "Free disk space": gauge("hedgehog_disk_free_bytes"),
        "Pending compaction": gauge("hedgehog_rocksdb_pending_compaction_bytes"),
        "Time in write stalls": rate("hedgehog_rocksdb_write_stall_seconds_total", "node"),
    },
    "processes": {
        "Processor, in shares of one core": rate("process_cpu_seconds_total", "node"),
        "Resident memory": gauge("process_resident_memory_bytes"),
        "Event loop lag, p99": percentile(99, "hedgehog_event_loop_lag_seconds", "node"),
        "Time in stalls": rate("hedgehog_event_loop_stalled_seconds_total", "node"),
        "Open connections": gauge("hedgehog_http_connections"),
        "Open file descriptors": gauge("process_open_fds"),
    },
}
