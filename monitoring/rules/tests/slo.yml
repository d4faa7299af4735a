rule_files: [../slo.yml]
evaluation_interval: 1m

tests:
  # HedgehogErrorBudgetFastBurn fires for writes only: 3 % of the puts fail.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="put_item",code="200"}'
        values: '0+60x90'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="put_item",code="503"}'
        values: '0+2x90'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="200"}'
        values: '0+60x90'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="503"}'
        values: '0x90'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogErrorBudgetFastBurn",alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{alertname="HedgehogErrorBudgetFastBurn",slo="write-availability"}', value: 1}]
  # HedgehogErrorBudgetFastBurn stays quiet: gets of missing keys (4xx) have not failed.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="200"}'
        values: '0+60x90'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="404"}'
        values: '0+60x90'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="503"}'
        values: '0x90'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogErrorBudgetFastBurn",alertstate="firing"})
        eval_time: 80m
        exp_samples: []
  # HedgehogErrorBudgetFastBurn stays quiet: the failures ended 20 minutes ago.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="200"}'
        values: '0+60x90'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="503"}'
        values: '0+6x60 360x30'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogErrorBudgetFastBurn",alertstate="firing"})
        eval_time: 80m
        exp_samples: []
  # HedgehogErrorBudgetMediumBurn fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="200"}'
        values: '0+60x500'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="503"}'
        values: '0+0.5x500'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogErrorBudgetMediumBurn",alertstate="firing"})
        eval_time: 8h
        exp_samples: [{labels: '{alertname="HedgehogErrorBudgetMediumBurn",slo="read-availability"}', value: 1}]
  # HedgehogErrorBudgetMediumBurn stays quiet: the errors lasted 30 minutes and ended hours ago.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="200"}'
        values: '0+60x500'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="503"}'
        values: '0x100 0+0.5x30 15x400'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogErrorBudgetMediumBurn",alertstate="firing"})
        eval_time: 8h
        exp_samples: []
  # HedgehogLatencyBudgetFastBurn fires for reads only: half of the gets take longer than 50 ms.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="get_item",le="0.05"}'
        values: '0+30x90'
      - series: 'hedgehog_http_request_latency_seconds_count{job="hedgehogdb",node_id="node-1",operation="get_item"}'
        values: '0+60x90'
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="put_item",le="0.1"}'
        values: '0+60x90'
      - series: 'hedgehog_http_request_latency_seconds_count{job="hedgehogdb",node_id="node-1",operation="put_item"}'
        values: '0+60x90'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogLatencyBudgetFastBurn",alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{alertname="HedgehogLatencyBudgetFastBurn",slo="read-latency"}', value: 1}]
  # HedgehogLatencyBudgetFastBurn stays quiet: 0.2 % of the gets are slow.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="get_item",le="0.05"}'
        values: '0+59.9x90'
      - series: 'hedgehog_http_request_latency_seconds_count{job="hedgehogdb",node_id="node-1",operation="get_item"}'
        values: '0+60x90'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogLatencyBudgetFastBurn",alertstate="firing"})
        eval_time: 80m
        exp_samples: []
