rule_files: [../recording.yml, ../slo.yml, ../alerts.yml]
evaluation_interval: 1m

tests:
  # HedgehogArchiveLate fires, although a new member knows no archive yet.
  - interval: 1m
    input_series:
      - series: 'hedgehog_archive_interval_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '60x15'
      - series: 'hedgehog_archive_point_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x15'
      - series: 'hedgehog_archive_interval_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '0x15'
      - series: 'hedgehog_archive_point_age_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '0x15'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogArchiveLate",alertstate="firing"})
        eval_time: 14m
        exp_samples: [{labels: '{}', value: 1}]
  # HedgehogArchiveLate stays quiet if only a member that is cut off knows no recent point.
  - interval: 1m
    input_series:
      - series: 'hedgehog_archive_interval_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '60x15'
      - series: 'hedgehog_archive_point_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x15'
      - series: 'hedgehog_archive_interval_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '60x15'
      - series: 'hedgehog_archive_point_age_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '45x15'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogArchiveLate",alertstate="firing"})
        eval_time: 14m
        exp_samples: []
  # HedgehogArchiveLate stays quiet without an archive.
  - interval: 1m
    input_series:
      - series: 'hedgehog_archive_interval_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0x15'
      - series: 'hedgehog_archive_point_age_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0x15'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogArchiveLate",alertstate="firing"})
        eval_time: 14m
        exp_samples: []
  # HedgehogArchiveDamaged fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_archive_damaged_files{job="hedgehogdb",node_id="node-1"}'
        values: '0x10 1x5'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogArchiveDamaged",alertstate="firing"})
        eval_time: 14m
        exp_samples: [{labels: '{}', value: 1}]
  # HedgehogArchiveDamaged stays quiet after the file was replaced.
  - interval: 1m
    input_series:
      - series: 'hedgehog_archive_damaged_files{job="hedgehogdb",node_id="node-1"}'
        values: '1x10 0x5'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogArchiveDamaged",alertstate="firing"})
        eval_time: 14m
        exp_samples: []
  # HedgehogArchiveProblem fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_archive_problem{job="hedgehogdb",node_id="node-1",problem="deletes_refused"}'
        values: '0x5 1x10'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogArchiveProblem",alertstate="firing"})
        eval_time: 14m
        exp_samples: [{labels: '{}', value: 1}]
  # HedgehogArchiveProblem stays quiet for a remote that is meant to be a local folder.
  - interval: 1m
    input_series:
      - series: 'hedgehog_archive_problem{job="hedgehogdb",node_id="node-1",problem="local_remote"}'
        values: '1x15'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogArchiveProblem",alertstate="firing"})
        eval_time: 14m
        exp_samples: []
