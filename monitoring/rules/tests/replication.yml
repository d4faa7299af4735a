rule_files: [../recording.yml, ../alerts.yml]
evaluation_interval: 1m

tests:
  # HedgehogReplicationFailing fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_send_total{job="hedgehogdb",node_id="node-1",op="put",target_node="node-2",result="success"}'
        values: '0+60x30'
      - series: 'hedgehog_replication_send_total{job="hedgehogdb",node_id="node-1",op="put",target_node="node-2",result="failure"}'
        values: '0+6x30'
      - series: 'hedgehog_replication_send_total{job="hedgehogdb",node_id="node-1",op="put",target_node="node-2",result="node_down"}'
        values: '0x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogReplicationFailing",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="HedgehogReplicationFailing"}', value: 1}]
  # HedgehogReplicationFailing stays quiet: 1 of 61 sends fails, which is below 5 %.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_send_total{job="hedgehogdb",node_id="node-1",op="put",target_node="node-2",result="success"}'
        values: '0+60x30'
      - series: 'hedgehog_replication_send_total{job="hedgehogdb",node_id="node-1",op="put",target_node="node-2",result="failure"}'
        values: '0+1x30'
      - series: 'hedgehog_replication_send_total{job="hedgehogdb",node_id="node-1",op="put",target_node="node-2",result="node_down"}'
        values: '0x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogReplicationFailing",alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  # HedgehogHintBacklogGrowing fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_hinted_handoff_pending{job="hedgehogdb",node_id="node-1",target_node="node-2"}'
        values: '0+50x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHintBacklogGrowing",alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HedgehogHintBacklogGrowing"}', value: 1}]
  # HedgehogHintBacklogGrowing stays quiet: many hints are pending, but fewer every minute.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_hinted_handoff_pending{job="hedgehogdb",node_id="node-1",target_node="node-2"}'
        values: '0 2000-50x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHintBacklogGrowing",alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  # HedgehogHintBacklogOld fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_hint_oldest_timestamp_seconds{job="hedgehogdb",node_id="node-1",target_node="node-2"}'
        values: '60x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHintBacklogOld",alertstate="firing"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="HedgehogHintBacklogOld"}', value: 1}]
  # HedgehogHintBacklogOld stays quiet: a timestamp of 0 means that no hint is pending.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_hint_oldest_timestamp_seconds{job="hedgehogdb",node_id="node-1",target_node="node-2"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHintBacklogOld",alertstate="firing"})
        eval_time: 50m
        exp_samples: []
  # HedgehogHintsDropped fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_hints_dropped_total{job="hedgehogdb",node_id="node-1",target_node="node-2",reason="limit"}'
        values: '0x3 5x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHintsDropped",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{labels: '{alertname="HedgehogHintsDropped"}', value: 1}]
  # HedgehogHintsDropped stays quiet: the hints were dropped before the window.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_hints_dropped_total{job="hedgehogdb",node_id="node-1",target_node="node-2",reason="limit"}'
        values: '7x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHintsDropped",alertstate="firing"})
        eval_time: 15m
        exp_samples: []
  # HedgehogHintReplayFailing fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_hint_replay_total{job="hedgehogdb",node_id="node-1",target_node="node-2",result="failure"}'
        values: '0+1x60'
      - series: 'hedgehog_replication_hint_replay_total{job="hedgehogdb",node_id="node-1",target_node="node-2",result="success"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHintReplayFailing",alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="HedgehogHintReplayFailing"}', value: 1}]
  # HedgehogHintReplayFailing stays quiet: some replay passes complete.
  - interval: 1m
    input_series:
      - series: 'hedgehog_replication_hint_replay_total{job="hedgehogdb",node_id="node-1",target_node="node-2",result="failure"}'
        values: '0+1x60'
      - series: 'hedgehog_replication_hint_replay_total{job="hedgehogdb",node_id="node-1",target_node="node-2",result="success"}'
        values: '0+0.2x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHintReplayFailing",alertstate="firing"})
        eval_time: 40m
        exp_samples: []
  # HedgehogQuorumFailures fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_coordinator_requests_total{job="hedgehogdb",node_id="node-1",op="put",consistency="strong",result="ok"}'
        values: '0+60x20'
      - series: 'hedgehog_coordinator_requests_total{job="hedgehogdb",node_id="node-1",op="put",consistency="strong",result="quorum_failed"}'
        values: '0+30x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogQuorumFailures",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="HedgehogQuorumFailures"}', value: 1}]
  # HedgehogQuorumFailures stays quiet: every operation reaches its quorum.
  - interval: 1m
    input_series:
      - series: 'hedgehog_coordinator_requests_total{job="hedgehogdb",node_id="node-1",op="put",consistency="strong",result="ok"}'
        values: '0+60x20'
      - series: 'hedgehog_coordinator_requests_total{job="hedgehogdb",node_id="node-1",op="put",consistency="strong",result="quorum_failed"}'
        values: '0x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogQuorumFailures",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
  # HedgehogUnderReplicated fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_partitions{job="hedgehogdb",node_id="node-1",state="ok"}'
        values: '0x20'
      - series: 'hedgehog_partitions{job="hedgehogdb",node_id="node-1",state="under_replicated"}'
        values: '256x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogUnderReplicated",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="HedgehogUnderReplicated"}', value: 1}]
  # HedgehogUnderReplicated stays quiet: a restart ends before 5 minutes pass.
  - interval: 1m
    input_series:
      - series: 'hedgehog_partitions{job="hedgehogdb",node_id="node-1",state="ok"}'
        values: '256x20'
      - series: 'hedgehog_partitions{job="hedgehogdb",node_id="node-1",state="under_replicated"}'
        values: '0x2 256x2 0x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogUnderReplicated",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
  # HedgehogPartitionsUnavailable fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_partitions{job="hedgehogdb",node_id="node-1",state="unavailable"}'
        values: '256x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogPartitionsUnavailable",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="HedgehogPartitionsUnavailable"}', value: 1}]
  # HedgehogPartitionsUnavailable stays quiet: partitions are only under-replicated.
  - interval: 1m
    input_series:
      - series: 'hedgehog_partitions{job="hedgehogdb",node_id="node-1",state="unavailable"}'
        values: '0x20'
      - series: 'hedgehog_partitions{job="hedgehogdb",node_id="node-1",state="under_replicated"}'
        values: '256x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogPartitionsUnavailable",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
  # HedgehogReplicasDiffer fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_divergent_keys{job="hedgehogdb",node_id="node-1",target_node="node-2"}'
        values: '12x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogReplicasDiffer",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="HedgehogReplicasDiffer"}', value: 1}]
  # HedgehogReplicasDiffer stays quiet: the difference is repaired within minutes.
  - interval: 1m
    input_series:
      - series: 'hedgehog_divergent_keys{job="hedgehogdb",node_id="node-1",target_node="node-2"}'
        values: '12x5 0x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogReplicasDiffer",alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  # HedgehogVersionConflicts fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_version_conflicts_total{job="hedgehogdb",node_id="node-1"}'
        values: '0x5 1x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogVersionConflicts",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="HedgehogVersionConflicts"}', value: 1}]
  # HedgehogVersionConflicts stays quiet: the counter stays 0.
  - interval: 1m
    input_series:
      - series: 'hedgehog_version_conflicts_total{job="hedgehogdb",node_id="node-1"}'
        values: '0x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogVersionConflicts",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
  # HedgehogContention fires: one of five conditional writes fails.
  - interval: 1m
    input_series:
      - series: 'hedgehog_conditional_writes_total{job="hedgehogdb",node_id="node-1",op="put",result="done"}'
        values: '0+80x30'
      - series: 'hedgehog_conditional_writes_total{job="hedgehogdb",node_id="node-1",op="put",result="contended"}'
        values: '0+20x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogContention",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="HedgehogContention"}', value: 1}]
  # HedgehogContention stays quiet: false conditions are the clients' business.
  - interval: 1m
    input_series:
      - series: 'hedgehog_conditional_writes_total{job="hedgehogdb",node_id="node-1",op="put",result="done"}'
        values: '0+20x30'
      - series: 'hedgehog_conditional_writes_total{job="hedgehogdb",node_id="node-1",op="put",result="refused"}'
        values: '0+80x30'
      - series: 'hedgehog_conditional_writes_total{job="hedgehogdb",node_id="node-1",op="put",result="contended"}'
        values: '0+1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogContention",alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  # HedgehogFencesOld fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_fence_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogFencesOld",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="HedgehogFencesOld"}', value: 1}]
  # HedgehogFencesOld stays quiet: fences are young.
  - interval: 1m
    input_series:
      - series: 'hedgehog_fence_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '9x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogFencesOld",alertstate="firing"})
        eval_time: 15m
        exp_samples: []
  # HedgehogIntentsOld fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_intent_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogIntentsOld",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="HedgehogIntentsOld"}', value: 1}]
  # HedgehogIntentsOld stays quiet: the sweep finishes them.
  - interval: 1m
    input_series:
      - series: 'hedgehog_intent_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '11x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogIntentsOld",alertstate="firing"})
        eval_time: 15m
        exp_samples: []
  # HedgehogRecoveryStuck fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_recovering{job="hedgehogdb",node_id="node-1"}'
        values: '1x90'
      - series: 'hedgehog_recovery_partitions_whole{job="hedgehogdb",node_id="node-1"}'
        values: '17x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogRecoveryStuck",alertstate="firing"})
        eval_time: 70m
        exp_samples: [{labels: '{alertname="HedgehogRecoveryStuck"}', value: 1}]
  # HedgehogRecoveryStuck stays quiet: recovery is slow but makes progress.
  - interval: 1m
    input_series:
      - series: 'hedgehog_recovering{job="hedgehogdb",node_id="node-1"}'
        values: '1x90'
      - series: 'hedgehog_recovery_partitions_whole{job="hedgehogdb",node_id="node-1"}'
        values: '0+1x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogRecoveryStuck",alertstate="firing"})
        eval_time: 70m
        exp_samples: []
  # HedgehogChangeStuck fires: the change waits for a member.
  - interval: 1m
    input_series:
      - series: 'hedgehog_change_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x60'
      - series: 'hedgehog_change_bytes{job="hedgehogdb",node_id="node-4",state="copied"}'
        values: '0+1000x5 5000x55'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogChangeStuck",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="HedgehogChangeStuck"}', value: 1}]
  # HedgehogChangeStuck stays quiet: a member goes on copying.
  - interval: 1m
    input_series:
      - series: 'hedgehog_change_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x60'
      - series: 'hedgehog_change_bytes{job="hedgehogdb",node_id="node-4",state="copied"}'
        values: '0+1000x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogChangeStuck",alertstate="firing"})
        eval_time: 50m
        exp_samples: []
  # HedgehogMemberRefused fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_peer_messages_refused_total{job="hedgehogdb",node_id="node-1",reason="mismatch"}'
        values: '0+60x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogMemberRefused",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="HedgehogMemberRefused"}', value: 1}]
  # HedgehogMemberRefused stays quiet: a node was refused for a minute while it left.
  - interval: 1m
    input_series:
      - series: 'hedgehog_peer_messages_refused_total{job="hedgehogdb",node_id="node-1",reason="mismatch"}'
        values: '0 60x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogMemberRefused",alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  # HedgehogPurgeBlocked fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_purge_blocked_partitions{job="hedgehogdb",node_id="node-1"}'
        values: '3x400'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogPurgeBlocked",alertstate="firing"})
        eval_time: 6h10m
        exp_samples: [{labels: '{alertname="HedgehogPurgeBlocked"}', value: 1}]
  # HedgehogPurgeBlocked stays quiet: purging was blocked for one hour only.
  - interval: 1m
    input_series:
      - series: 'hedgehog_purge_blocked_partitions{job="hedgehogdb",node_id="node-1"}'
        values: '3x60 0x340'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogPurgeBlocked",alertstate="firing"})
        eval_time: 6h10m
        exp_samples: []
  # HedgehogClockSkew fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_clock_ahead_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '-0.4x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogClockSkew",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="HedgehogClockSkew"}', value: 1}]
  # HedgehogClockSkew stays quiet: the clock is 20 ms ahead.
  - interval: 1m
    input_series:
      - series: 'hedgehog_clock_ahead_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '0.02x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogClockSkew",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
