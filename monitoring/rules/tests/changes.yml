rule_files: [../alerts.yml]
evaluation_interval: 1m

tests:
  # HedgehogChangeStuck stays quiet during a pause and just after it, and fires if nothing is copied then.
  - interval: 1m
    input_series:
      - series: 'hedgehog_change_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x70'
      - series: 'hedgehog_change_bytes{job="hedgehogdb",node_id="node-4",state="copied"}'
        values: '0+1000x5 5000x65'
      - series: 'hedgehog_change_paused{job="hedgehogdb",node_id="node-1"}'
        values: '0x4 1x35 0x30'
      - series: 'hedgehog_change_paused{job="hedgehogdb",node_id="node-2"}'
        values: '0x70'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogChangeStuck",alertstate="firing"})
        eval_time: 35m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname="HedgehogChangeStuck",alertstate="firing"})
        eval_time: 49m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname="HedgehogChangeStuck",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{labels: '{alertname="HedgehogChangeStuck"}', value: 1}]
  # HedgehogChangeTooLong fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_change_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x420'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogChangeTooLong",alertstate="firing"})
        eval_time: 365m
        exp_samples: [{labels: '{alertname="HedgehogChangeTooLong"}', value: 1}]
  # HedgehogChangeTooLong stays quiet: the change ends after five hours.
  - interval: 1m
    input_series:
      - series: 'hedgehog_change_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x300 0x120'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogChangeTooLong",alertstate="firing"})
        eval_time: 365m
        exp_samples: []
  # HedgehogPurgeBlockedByChange fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_change_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x420'
      - series: 'hedgehog_gc_grace_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '3600x420'
      - series: 'hedgehog_storage_tombstones{job="hedgehogdb",node_id="node-1",table="users"}'
        values: '9x420'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogPurgeBlockedByChange",alertstate="firing"})
        eval_time: 70m
        exp_samples: [{labels: '{alertname="HedgehogPurgeBlockedByChange"}', value: 1}]
  # HedgehogPurgeBlockedByChange stays quiet: the change is younger than gc-grace.
  - interval: 1m
    input_series:
      - series: 'hedgehog_change_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x420'
      - series: 'hedgehog_gc_grace_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '3600x420'
      - series: 'hedgehog_storage_tombstones{job="hedgehogdb",node_id="node-1",table="users"}'
        values: '9x420'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogPurgeBlockedByChange",alertstate="firing"})
        eval_time: 55m
        exp_samples: []
  # HedgehogPurgeBlockedByChange stays quiet: there are no tombstones.
  - interval: 1m
    input_series:
      - series: 'hedgehog_change_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x420'
      - series: 'hedgehog_gc_grace_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '3600x420'
      - series: 'hedgehog_storage_tombstones{job="hedgehogdb",node_id="node-1",table="users"}'
        values: '0x420'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogPurgeBlockedByChange",alertstate="firing"})
        eval_time: 70m
        exp_samples: []
  # HedgehogJoiningNodeDown fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_member_joining{job="hedgehogdb",node_id="node-1",target_node="node-4"}'
        values: '1x10'
      - series: 'hedgehog_member_joining{job="hedgehogdb",node_id="node-2",target_node="node-4"}'
        values: '1x10'
      - series: 'hedgehog_cluster_node_up{job="hedgehogdb",node_id="node-1",target_node="node-4"}'
        values: '1 0x9'
      - series: 'hedgehog_cluster_node_up{job="hedgehogdb",node_id="node-2",target_node="node-4"}'
        values: '1 0x9'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogJoiningNodeDown",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="HedgehogJoiningNodeDown"}', value: 1}]
  # HedgehogJoiningNodeDown stays quiet: one member reaches the new node.
  - interval: 1m
    input_series:
      - series: 'hedgehog_member_joining{job="hedgehogdb",node_id="node-1",target_node="node-4"}'
        values: '1x10'
      - series: 'hedgehog_member_joining{job="hedgehogdb",node_id="node-2",target_node="node-4"}'
        values: '1x10'
      - series: 'hedgehog_cluster_node_up{job="hedgehogdb",node_id="node-1",target_node="node-4"}'
        values: '0x10'
      - series: 'hedgehog_cluster_node_up{job="hedgehogdb",node_id="node-2",target_node="node-4"}'
        values: '1x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogJoiningNodeDown",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
  # HedgehogJoiningNodeDown stays quiet: the node that is down has finished joining.
  - interval: 1m
    input_series:
      - series: 'hedgehog_member_joining{job="hedgehogdb",node_id="node-1",target_node="node-4"}'
        values: '1 0x9'
      - series: 'hedgehog_member_joining{job="hedgehogdb",node_id="node-2",target_node="node-4"}'
        values: '1 0x9'
      - series: 'hedgehog_cluster_node_up{job="hedgehogdb",node_id="node-1",target_node="node-4"}'
        values: '1 0x9'
      - series: 'hedgehog_cluster_node_up{job="hedgehogdb",node_id="node-2",target_node="node-4"}'
        values: '1 0x9'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogJoiningNodeDown",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
  # HedgehogMemberBehind fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_member_behind{job="hedgehogdb",node_id="node-1",target_node="node-4"}'
        values: '0 1x9'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogMemberBehind",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="HedgehogMemberBehind"}', value: 1}]
  # HedgehogMemberBehind stays quiet: the member is behind for a moment at each record.
  - interval: 1m
    input_series:
      - series: 'hedgehog_member_behind{job="hedgehogdb",node_id="node-1",target_node="node-4"}'
        values: '0 1 0 0 1 1 0'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogMemberBehind",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
  # HedgehogRowsNotReleased fires: the removal has stopped.
  - interval: 1m
    input_series:
      - series: 'hedgehog_unreleased_rows{job="hedgehogdb",node_id="node-1"}'
        values: '9000-100x10 8000x120'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogRowsNotReleased",alertstate="firing"})
        eval_time: 110m
        exp_samples: [{labels: '{alertname="HedgehogRowsNotReleased"}', value: 1}]
  # HedgehogRowsNotReleased stays quiet: the removal is slow, but goes on.
  - interval: 1m
    input_series:
      - series: 'hedgehog_unreleased_rows{job="hedgehogdb",node_id="node-1"}'
        values: '9000-10x130'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogRowsNotReleased",alertstate="firing"})
        eval_time: 110m
        exp_samples: []
