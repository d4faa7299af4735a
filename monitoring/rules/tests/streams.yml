rule_files: [../recording.yml, ../slo.yml, ../alerts.yml]
evaluation_interval: 1m

tests:
  # HedgehogStreamBehind fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_stream_delay_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x10'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogStreamBehind",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{labels: '{}', value: 1}]
  # HedgehogStreamBehind stays quiet: one node is busy, and one has just returned with old outboxes.
  - interval: 1m
    input_series:
      - series: 'hedgehog_stream_delay_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '5x10'
      - series: 'hedgehog_stream_delay_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '0x6 3600 3660 0 0'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogStreamBehind",alertstate="firing"})
        eval_time: 8m
        exp_samples: []
