"""Is a node or its machine the bottleneck? CPU, memory, event loop, connections and builds."""

from board.dashboard import Board, variables
from board.panels import BLUE, GREEN, RED, YELLOW, bars, heatmap, series, stat, steps, table
from board.queries import Target, loop_utilization, per, per_node, percentiles, quantile, rate, total

LAG = "hedgehog_event_loop_lag_seconds"
ITERATION = "hedgehog_event_loop_iteration_seconds"


def summary(board):
    board.row("Summary", leads_to="ring")
    board.add(
        6,
        4,
        stat(
            "Nodes ready",
            "Nodes whose /readyz returns 200: bootstrapped, not recovering and accepting writes.",
            "none",
            "sum(hedgehog_ready{@})",
            steps(BLUE),
        ),
        stat(
            "Uptime",
            "Time since the most recent start of any node.",
            "s",
            "min(time() - process_start_time_seconds{@})",
            steps(BLUE),
            graph=False,
        ),
        stat(
            "CPU cores used",
            "CPU cores that all nodes together keep busy.",
            "short",
            "sum(rate(process_cpu_seconds_total{@}[@]))",
            steps(BLUE),
            decimals=2,
        ),
        stat(
            "Event loop lag p99",
            "How late the event loop runs a timer. Every request waits at least as long.",
            "s",
            quantile(0.99, LAG),
            steps(GREEN, (0.01, YELLOW), (0.05, RED)),
        ),
    )
    board.add(
        8,
        5,
        bars(
            "Uptime by node",
            "Time since each node started. It is yellow for the first 10 minutes.",
            "s",
            per_node("time() - process_start_time_seconds{@}"),
            steps(YELLOW, (600, GREEN)),
        ),
        bars(
            "Starts after a kill",
            "Starts in the last 10 minutes whose previous run ended without an orderly shutdown.",
            "none",
            per_node('hedgehog_recent_starts{@,previous="killed"}'),
            steps(GREEN, (1, YELLOW), (3, RED)),
        ),
        bars(
            "Time lost in stalls",
            "Share of the time that the event loop lost in stalls of more than 50 ms.",
            "percentunit",
            per_node(rate("hedgehog_event_loop_stalled_seconds_total")),
            steps(GREEN, (0.05, YELLOW), (0.2, RED)),
        ),
    )


def process(board):
    board.row("Process", leads_to="storage")
    open_share = "process_open_fds{@} / process_max_fds{@}"
    roles = '{@, role=~"loop|commit|worker|compute"}'
    busy_share = rate("hedgehog_thread_cpu_seconds_total", roles) + f" / clamp_min(hedgehog_threads{roles}, 1)"
    board.add(
        6,
        7,
        series("CPU usage", "Cores used, user and system time.", "short", per_node(rate("process_cpu_seconds_total"))),
        series(
            "Memory usage",
            "Resident memory: mostly memtables, block cache and request bodies in flight.",
            "bytes",
            per_node("process_resident_memory_bytes{@}"),
        ),
        series(
            "File descriptors",
            "Share of the allowed file descriptors that are open.",
            "percentunit",
            per("node_id", open_share, function="max"),
            limit=0.8,
        ),
        series(
            "Threads",
            "The event loop, its workers, the commit thread, the log thread and the threads of RocksDB.",
            "short",
            per_node("process_threads{@}"),
        ),
    )
    board.add(
        8,
        7,
        series(
            "Busy time by thread",
            "Share of the time in which the threads of a role compute, on average. One that is near 100 % limits the "
            "node.",
            "percentunit",
            per("node_id, role", busy_share),
            limit=0.8,
        ),
        series(
            "Offloaded jobs",
            "Small computations that a busy event loop sets aside, by the thread that runs them. The loop keeps a job "
            "that is alone, or for which the compute threads have no room.",
            "ops",
            per("node_id, role", rate("hedgehog_offloaded_jobs_total")),
        ),
        series(
            "Allocator",
            "Memory that the program uses, and spare memory that its allocator holds. Free pages return to the system "
            "within seconds.",
            "bytes",
            per("node_id, state", "hedgehog_heap_bytes{@}"),
        ),
    )


def machine(board: Board) -> None:
    board.row("Waits for the machine", leads_to="storage")
    unknown = "The system does not report it"
    board.add(
        8,
        7,
        series(
            "Waits for a processor",
            "Share of the time in which the event loop waited for a processor (run_queue), or the cgroup was at its "
            "limit (throttled).",
            "percentunit",
            per("node_id, cause", rate("hedgehog_cpu_wait_seconds_total")),
            noValue=unknown,
        ),
        series(
            "System pressure",
            "Share of the time in which some process of the cgroup, or else of the machine, waited for a resource.",
            "percentunit",
            per("node_id, resource", rate("hedgehog_system_pressure_seconds_total")),
            noValue=unknown,
        ),
        series(
            "Memory limit events",
            "Times that the cgroup reached a limit of memory, or lost a process by oom_kill. The page cache alone can "
            "reach a limit, which does no harm.",
            "short",
            per("node_id, event", "increase(hedgehog_memory_events_total{@}[@])"),
            noValue=unknown,
        ),
    )


def loop(board):
    board.row("Event loop: one thread serves all requests of a node", leads_to="overview")
    board.add(
        8,
        8,
        series("Event loop lag", "How late the event loop runs a timer.", "s", percentiles(LAG), limit=0.05),
        series(
            "Event loop iteration time",
            "Time of one loop iteration without its wait: how long a new event can have to wait.",
            "s",
            percentiles(ITERATION),
        ),
        series(
            "Event loop utilization",
            "Share of the time in which the loop is not idle. Near 100 % the node is saturated.",
            "percentunit",
            loop_utilization(),
            limit=0.9,
        ),
        heatmap("Distribution of iteration times", "Number of loop iterations in each time bucket.", ITERATION),
        series(
            "Event loop stalls",
            "Times that the loop ran a timer more than 50 ms late.",
            "short",
            per_node("increase(hedgehog_event_loop_stalls_total{@}[@])"),
        ),
        series(
            "Thread pool queue",
            "Reads from disk, pages of scans and large request bodies that wait for a free worker.",
            "short",
            per_node("hedgehog_threadpool_queue_depth{@}"),
        ),
    )


def connections(board):
    board.row("Connections", leads_to="overview")
    board.add(
        6,
        7,
        series(
            "Open connections",
            "Connections by state, including those from other nodes.",
            "short",
            per("node_id, state", "hedgehog_http_connections{@}"),
        ),
        series(
            "New and refused connections",
            "Connections per second. A high rate means that clients do not reuse their connections.",
            "cps",
            [
                total(rate("hedgehog_http_connections_accepted_total"), "accepted"),
                total(rate("hedgehog_http_connections_refused_total"), "refused: too many open"),
                total(rate("hedgehog_http_accept_failures_total"), "not accepted: no file descriptor"),
            ],
        ),
        series(
            "Connections closed early",
            "Closed before the response was complete, because the client did not read its response, or because the "
            "connection was idle.",
            "cps",
            [
                total(rate("hedgehog_http_exchanges_cut_total"), "response incomplete"),
                total(rate("hedgehog_http_write_stalls_total"), "response not read"),
                total(rate("hedgehog_http_idle_timeouts_total"), "idle"),
                total(rate("hedgehog_http_connections_evicted_total"), "idle, to make room"),
            ],
        ),
        series(
            "Request and response sizes",
            "p95 of request and response sizes, and the memory of request bodies that are still arriving.",
            "bytes",
            [
                Target(quantile(0.95, "hedgehog_http_request_bytes"), "request p95"),
                Target(quantile(0.95, "hedgehog_http_response_bytes"), "response p95"),
                total("hedgehog_http_held_body_bytes{@}", "bodies arriving"),
            ],
        ),
    )
    board.add(
        12,
        7,
        series(
            "Memory of requests in flight",
            "Bodies, results and unsent answers. Their total is a quarter of --memory, within 32 to 256 MiB.",
            "bytes",
            per("node_id", "hedgehog_http_flight_bytes{@}"),
        ),
        series(
            "Waits for memory",
            "Large requests per second that waited, because half of the total for requests in flight was taken.",
            "ops",
            per("node_id", rate("hedgehog_http_memory_waits_total")),
        ),
    )


def builds(board):
    board.row("Builds and settings", leads_to="ring")
    board.add(
        24,
        5,
        table(
            "Builds",
            "The version that each node runs. Two versions for a long time mean that an upgrade is incomplete.",
            "hedgehog_build_info{@}",
            {
                "node_id": "Node",
                "version": "Version",
                "revision": "Revision",
                "swift_version": "Swift",
                "libuv_version": "libuv",
                "libcurl_version": "libcurl",
            },
        ),
        table(
            "Settings that differ",
            "The value of each node for the settings that should be equal on all members, but are not.",
            "hedgehog_setting_info{@} and on (job, setting) "
            "count by (job, setting) (count by (job, setting, value) (hedgehog_setting_info{@job})) > 1",
            {"setting": "Setting", "node_id": "Node", "value": "Set to"},
            noValue="No setting differs",
        ),
    )


def make():
    board = Board("hedgehog-node", "HedgehogDB nodes", __doc__.strip(), variables())
    for section in (summary, process, machine, loop, connections, builds):
        section(board)
    return board
