rule_files: [../recording.yml, ../slo.yml, ../alerts.yml]
evaluation_interval: 1m

tests:
  # HedgehogFeedBehind fires, although the reader moves to another node.
  - interval: 1m
    input_series:
      - series: 'hedgehog_feed_lag_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '400x7 0x7'
      - series: 'hedgehog_feed_lag_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '0x7 500x7'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogFeedBehind",alertstate="firing"})
        eval_time: 14m
        exp_samples: [{labels: '{}', value: 1}]
  # HedgehogFeedBehind stays quiet: one reader is a little behind, and one has just returned.
  - interval: 1m
    input_series:
      - series: 'hedgehog_feed_lag_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '200x15'
      - series: 'hedgehog_feed_lag_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '0x9 3600-600x5'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogFeedBehind",alertstate="firing"})
        eval_time: 14m
        exp_samples: []
  # HedgehogFeedTokensGone fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_feed_gone_total{job="hedgehogdb",node_id="node-1"}'
        values: '0+1x30'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogFeedTokensGone",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{}', value: 1}]
  # HedgehogFeedTokensGone stays quiet if all readers begin again once.
  - interval: 1m
    input_series:
      - series: 'hedgehog_feed_gone_total{job="hedgehogdb",node_id="node-1"}'
        values: '0x11 40x18'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HedgehogFeedTokensGone",alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  # Long polls raise no alert about latency or an objective.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_requests_total{job="hedgehogdb",operation="changes",status="2xx"}'
        values: '0+600x70'
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",operation="changes",le="1"}'
        values: '0x70'
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",operation="changes",le="+Inf"}'
        values: '0+600x70'
      - series: 'hedgehog_http_request_duration_seconds_bucket{job="hedgehogdb",operation="changes",le="0.05"}'
        values: '0x70'
      - series: 'hedgehog_http_request_duration_seconds_count{job="hedgehogdb",operation="changes"}'
        values: '0+600x70'
    promql_expr_test:
      - expr: count(ALERTS{alertname!~"Hedgehog(Watchdog|NoNodes)",alertstate="firing"})
        eval_time: 70m
        exp_samples: []
