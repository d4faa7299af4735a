rule_files: [../recording.yml, ../slo.yml, ../alerts.yml]
evaluation_interval: 1m

tests:
  # HedgehogBackfillStuck fires, although another node makes progress.
  - interval: 1m
    input_series:
      - series: 'hedgehog_index_backfills{job="hedgehogdb",node_id="node-1"}'
        values: '1x30'
      - series: 'hedgehog_index_backfill_rows_total{job="hedgehogdb",node_id="node-1"}'
        values: '0+1000x5 5000x24'
      - series: 'hedgehog_index_backfills{job="hedgehogdb",node_id="node-2"}'
        values: '1x30'
      - series: 'hedgehog_index_backfill_rows_total{job="hedgehogdb",node_id="node-2"}'
        values: '0+1000x30'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogBackfillStuck",alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}]
  # HedgehogBackfillStuck stays quiet: node-1 is slow, node-2 has finished, and node-3 has just begun.
  - interval: 1m
    input_series:
      - series: 'hedgehog_index_backfills{job="hedgehogdb",node_id="node-1"}'
        values: '1x30'
      - series: 'hedgehog_index_backfill_rows_total{job="hedgehogdb",node_id="node-1"}'
        values: '0+256x30'
      - series: 'hedgehog_index_backfills{job="hedgehogdb",node_id="node-2"}'
        values: '1x5 0x24'
      - series: 'hedgehog_index_backfill_rows_total{job="hedgehogdb",node_id="node-2"}'
        values: '0+1000x5 5000x24'
      - series: 'hedgehog_index_backfills{job="hedgehogdb",node_id="node-3"}'
        values: '0x23 1x6'
      - series: 'hedgehog_index_backfill_rows_total{job="hedgehogdb",node_id="node-3"}'
        values: '0x30'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogBackfillStuck",alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  # HedgehogExpiryBehind fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_expiry_lag_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0+60x30'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogExpiryBehind",alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}]
  # HedgehogExpiryBehind stays quiet: node-1 keeps up, and node-2 catches up after a restart.
  - interval: 1m
    input_series:
      - series: 'hedgehog_expiry_lag_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '5x30'
      - series: 'hedgehog_expiry_lag_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '0x20 3600-600x6 0x2'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogExpiryBehind",alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  # The objectives count a query as a read, and a change of table options as a write.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="query_index",code="503"}'
        values: '0+120x10'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="update_table",code="503"}'
        values: '0+60x10'
    promql_expr_test:
      - expr: sum by (slo) (job_slo:hedgehog_requests:rate5m)
        eval_time: 10m
        exp_samples:
          - {labels: '{slo="read-availability"}', value: 2}
          - {labels: '{slo="write-availability"}', value: 1}
      - expr: sum by (slo) (job_slo:hedgehog_bad_requests:rate5m)
        eval_time: 10m
        exp_samples:
          - {labels: '{slo="read-availability"}', value: 2}
          - {labels: '{slo="write-availability"}', value: 1}
