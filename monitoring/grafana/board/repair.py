"""Do replicas that missed writes catch up? Hinted handoff, read repair, anti-entropy, recovery and tombstone purge."""

from board.client_requests import TIMED
from board.dashboard import Board, variables
from board.panels import GREEN, HINT_STEPS, ORANGE, RED, YELLOW, bars, series, stat, steps
from board.queries import Target, per, quantile, rate, total

PENDING_HINTS = "hedgehog_replication_hinted_handoff_pending{@}"
OLDEST_HINT = "hedgehog_replication_hint_oldest_timestamp_seconds{@}"
# A zero that is not current becomes 0 / 0, which panels show as NaN or a gap.
KNOWN_DIVERGENCE = "hedgehog_divergent_keys{@} > 0 or 0 / hedgehog_divergence_known{@}"


def summary(board):
    board.row("Summary", leads_to="ring")
    board.add(
        4,
        4,
        stat("Pending hints", "Hints stored now, for all nodes.", "short", f"sum({PENDING_HINTS})", HINT_STEPS),
        stat(
            "Age of the oldest hint",
            "Hints older than --hint-window are dropped, and anti-entropy repairs their writes instead.",
            "s",
            f"max(time() - ({OLDEST_HINT} > 0)) or vector(0)",
            steps(GREEN, (600, YELLOW), (1800, RED)),
        ),
        stat(
            "Out-of-sync keys",
            "Keys that differed between two nodes in their last sync session.",
            "short",
            f"sum({KNOWN_DIVERGENCE})",
            steps(GREEN, (1, YELLOW)),
        ),
        stat(
            "Nodes recovering",
            "Nodes whose disk was lost or rolled back. They store writes but do not vote in quorums.",
            "none",
            "sum(hedgehog_recovering{@})",
            steps(GREEN, (1, ORANGE)),
        ),
        stat(
            "Version conflicts",
            "Times within the selected range that two replicas held the same version with different values. Any value "
            "but 0 means a corrupt disk or a defect in HedgehogDB.",
            "none",
            "sum(increase(hedgehog_version_conflicts_total{@}[$__range]))",
            steps(GREEN, (1, RED)),
            graph=False,
        ),
        stat(
            "Dropped hints",
            "Hints dropped within the selected time range. Anti-entropy repairs their writes instead.",
            "short",
            "sum(increase(hedgehog_replication_hints_dropped_total{@}[$__range]))",
            steps(GREEN, (1, YELLOW)),
            graph=False,
            decimals=0,
        ),
    )


def arrears(board):
    board.row("Catching up: a node that is behind asks a second replica for eventual reads", leads_to="ring")
    board.add(
        8,
        8,
        series(
            "Writes that a node is behind",
            "Hints that the live members hold for each node, as that node knows them.",
            "short",
            per("node_id", "hedgehog_replica_behind_writes{@}"),
        ),
        series(
            "Time left to catch up",
            "An estimate from the speed so far. A gap means that the node is behind and there is no estimate.",
            "s",
            per("node_id", "hedgehog_replica_catch_up_seconds{@} >= 0"),
        ),
        series(
            "Pressure: requests in queues",
            "Above 16 at any member, repairs and other background work pause for clients.",
            "short",
            per("node_id", "hedgehog_pressure_queued_requests{@}"),
        ),
    )
    board.add(
        12,
        6,
        series(
            "Nodes that are behind",
            "1 while a node lacks writes, or has not yet compared its rows with its peers after a start.",
            "none",
            per("node_id", "hedgehog_replica_behind{@}"),
        ),
        series(
            "Pauses of background work",
            "Seconds per second for which repairs, copies, backfills, expiry and the scrub have paused for clients.",
            "none",
            per("node_id", rate("hedgehog_background_pause_seconds_total")),
        ),
    )


def hints(board):
    board.row("Hinted handoff: writes stored for nodes that missed them", leads_to="ring")
    age = f"(time() - ({OLDEST_HINT} > 0)) or 0 * {OLDEST_HINT}"
    board.add(
        8,
        8,
        series(
            "Pending hints by target node",
            "Hints stored on all nodes. The number returns to 0 within seconds after the target node is back.",
            "short",
            per("target_node", PENDING_HINTS),
        ),
        series(
            "Age of the oldest hint by target node",
            "Time since the oldest pending hint was stored. Above the dashed line HedgehogHintBacklogOld fires.",
            "s",
            per("target_node", age, function="max"),
            limit=1800,
        ),
        series(
            "Size of pending hints",
            "Bytes stored on each node; --hint-budget limits them for all target nodes together.",
            "bytes",
            per("node_id", "hedgehog_replication_hint_bytes{@}"),
        ),
        series(
            "Hints stored, delivered and superseded",
            "A stored hint is later delivered, superseded by a newer hint for the same key, or expired.",
            "ops",
            [
                total(rate(f"hedgehog_replication_hints_{event}_total"), event)
                for event in ("stored", "delivered", "superseded")
            ],
        ),
        series(
            "Dropped hints by reason",
            "Writes that anti-entropy has to repair instead. expired: older than --hint-window; limit: over "
            "--hint-budget; disk, queue: the hint could not be stored.",
            "ops",
            per("target_node, reason", rate("hedgehog_replication_hints_dropped_total")),
        ),
        series(
            "Replayed hints by target node",
            "Puts and deletes per second that a node accepted from hints.",
            "ops",
            per(
                "target_node, op", rate("hedgehog_replication_hint_replay_ops_total"), "{{op}} to {{target_node}}"
            ),
            stack=True,
        ),
    )


def repair(board):
    board.row("Anti-entropy and read repair", leads_to="ring")
    pair = "{{node_id}} and {{target_node}}"
    board.add(
        8,
        8,
        series(
            "Anti-entropy sessions by result",
            "equal: nothing differed; repaired: the session transferred keys; failed: it did not complete, and the log "
            "has the reason.",
            "ops",
            per("result", rate("hedgehog_anti_entropy_comparisons_total")),
            stack=True,
        ),
        series(
            "Keys repaired by anti-entropy",
            "pulled: received from the other node; pushed: sent to it; dropped: removed because it has purged them.",
            "ops",
            per("direction", rate("hedgehog_anti_entropy_keys_total")),
        ),
        series(
            "Out-of-sync keys by node pair",
            "Keys that differed in the last session of two nodes, without those written just before it.",
            "short",
            per("node_id, target_node", KNOWN_DIVERGENCE, pair, "max"),
        ),
        series(
            "Age of the oldest out-of-sync key by node pair",
            "Age of the oldest differing key in the last session of two nodes.",
            "s",
            per("node_id, target_node", "hedgehog_divergence_age_seconds{@}", pair, "max"),
        ),
        series(
            "Read repairs by result",
            "Replicas per second that a read found out of date, by whether they accepted the newer value.",
            "ops",
            per("result", rate("hedgehog_read_repair_total")),
        ),
    )


def replays(board):
    board.row("Hint replay", leads_to="node")
    board.add(
        8,
        7,
        series(
            "Hint replays by result",
            "Passes over the hints for a node. failure: the node did not accept some hint.",
            "ops",
            per("target_node, result", rate("hedgehog_replication_hint_replay_total")),
        ),
        series(
            "p95 duration of hint replays",
            "95 % of the passes over the hints for a node complete within this time.",
            "s",
            Target(quantile(0.95, "hedgehog_replication_hint_replay_duration_seconds"), "all nodes"),
        ),
        bars(
            "Pending hints by node pair",
            "The node that stores the hints, and the target node that missed the writes.",
            "short",
            per("node_id, target_node", PENDING_HINTS, "{{node_id}} for {{target_node}}"),
            HINT_STEPS,
        ),
    )


def recovery(board):
    board.row("Recovery of lost disks, and tombstones", leads_to="storage")
    board.add(
        8,
        7,
        series(
            "Recovery progress",
            "Partitions that a node has recovered since its disk was lost or rolled back, and all that it has to; 0 on "
            "a node that does not recover.",
            "short",
            [
                per("node_id", "hedgehog_recovery_partitions_whole{@}", "{{node_id}} recovered"),
                per("node_id", "hedgehog_recovery_partitions{@}", "{{node_id}} total"),
            ],
        ),
        series(
            "Tombstones by node",
            "Deleted items that are not purged yet; a delete counts once on each of its replicas.",
            "short",
            per("node_id", "hedgehog_storage_tombstones{@}"),
        ),
        series(
            "Tombstone purge",
            "Tombstones purged on all replicas, and partitions in which purging is blocked; /api/v1/cluster/status "
            "names the reason.",
            "short",
            [
                total(rate("hedgehog_tombstones_purged_total"), "purged per second"),
                total("hedgehog_purge_blocked_partitions{@}", "partitions blocked"),
            ],
        ),
    )


def changes(board):
    board.row("Change of the members", leads_to="node")
    board.add(
        8,
        7,
        series(
            "Partitions to copy",
            "Partitions that each node still has to copy before the change of the cluster's members can end.",
            "short",
            per("node_id", 'hedgehog_change_partitions{@,state="left"}'),
        ),
        series(
            "Data to copy",
            "Bytes that each node still has to copy, estimated from the partitions that it has copied.",
            "bytes",
            per("node_id", 'hedgehog_change_bytes{@,state="left"}'),
        ),
        series(
            "Age of the change",
            "How long the change has lasted. Without progress for 10 minutes, an alert fires.",
            "s",
            Target("max(hedgehog_change_age_seconds{@})", "all nodes"),
        ),
    )
    board.add(
        8,
        7,
        series(
            "Nodes by phase",
            "copying: the node copies partitions; ready: it waits for other nodes; joint: its operations need quorums "
            "of both member sets; paused: an operator has paused the copying.",
            "short",
            [
                per("phase", "hedgehog_change_under_way{@}"),
                Target("sum(hedgehog_change_joint{@})", "joint"),
                Target("sum(hedgehog_change_paused{@})", "paused"),
            ],
        ),
        series(
            "Copied items",
            "Items that each node has copied for the change that is under way.",
            "short",
            per("node_id", 'hedgehog_change_items{@,state="copied"}'),
        ),
        series(
            "Removed rows",
            "Rows per second that nodes remove because they no longer hold their partitions.",
            "short",
            per("node_id", rate("hedgehog_released_rows_total")),
        ),
    )
    copying(board)
    records(board)


def copying(board):
    board.add(
        8,
        7,
        series(
            "Copy rate",
            "Bytes per second that each node copies for the change. --copy-rate limits them.",
            "Bps",
            per("node_id", 'clamp_min(deriv(hedgehog_change_bytes{@,state="copied"}[@]), 0)'),
        ),
        series(
            "p99 latency of item requests",
            "If it rises with the copy rate, copying slows clients down: lower --copy-rate.",
            "s",
            Target(quantile(0.99, "hedgehog_http_request_latency_seconds", matchers=TIMED), "all nodes"),
        ),
        series(
            "Rows to remove",
            "Rows that each node still has of partitions that it no longer holds. It removes them after the change.",
            "short",
            per("node_id", "hedgehog_unreleased_rows{@}"),
        ),
    )


def records(board):
    board.add(
        6,
        7,
        series(
            "Epoch",
            "The number of each node's cluster record. A change raises it by two; all members must have the same.",
            "none",
            [
                per("node_id", "hedgehog_cluster_epoch{@}", function="max"),
                per("job", "hedgehog_cluster_feature_level{@}", "feature level", "max"),
            ],
        ),
        series(
            "Members behind or joining",
            "behind: a node waits for this member to report the present cluster record; joining: it is being added.",
            "short",
            [
                per("target_node", "hedgehog_member_behind{@}", "{{target_node}} behind", "max"),
                per("target_node", "hedgehog_member_joining{@}", "{{target_node}} joining", "max"),
            ],
        ),
        series(
            "Batches refused for another record",
            "Batches per second whose sender had another cluster record. A few at each new epoch are normal.",
            "ops",
            per("node_id", rate("hedgehog_epoch_refusals_total")),
        ),
        series(
            "Proposed records",
            "decided: the proposed cluster record came into force; superseded: that of another member did.",
            "short",
            per("result", "increase(hedgehog_epoch_decisions_total{@}[@])"),
        ),
    )


def make():
    board = Board("hedgehog-repair", "HedgehogDB hints and repair", __doc__.strip(), variables())
    for section in (summary, arrears, hints, repair, replays, recovery, changes):
        section(board)
    return board
