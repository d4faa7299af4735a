# Tests over three days. Fewer evaluations of the rules keep them short. Then each group must see the results of the
# previous one at once, so their order matters.
rule_files: [../slo.yml]
evaluation_interval: 15m
group_eval_order: [hedgehog-slo-targets, hedgehog-slo-requests, hedgehog-slo-burn-rates, hedgehog-slo-alerts]

tests:
  # HedgehogErrorBudgetSlowBurn fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="200"}'
        values: '0+60x4500'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="503"}'
        values: '0+0.12x4500'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogErrorBudgetSlowBurn",alertstate="firing"})
        eval_time: 74h
        exp_samples: [{labels: '{alertname="HedgehogErrorBudgetSlowBurn",slo="read-availability"}', value: 1}]
  # HedgehogErrorBudgetSlowBurn stays quiet: with one request per minute, traffic is below the minimum.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="200"}'
        values: '0+1x4500'
      - series: 'hedgehog_http_responses_total{job="hedgehogdb",node_id="node-1",operation="get_item",code="503"}'
        values: '0+0.01x4500'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogErrorBudgetSlowBurn",alertstate="firing"})
        eval_time: 74h
        exp_samples: []
  # HedgehogLatencyBudgetSlowBurn fires: 2 % of the puts take longer than 100 ms, for days.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="put_item",le="0.1"}'
        values: '0+58.8x4500'
      - series: 'hedgehog_http_request_latency_seconds_count{job="hedgehogdb",node_id="node-1",operation="put_item"}'
        values: '0+60x4500'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogLatencyBudgetSlowBurn",alertstate="firing"})
        eval_time: 74h
        exp_samples: [{labels: '{alertname="HedgehogLatencyBudgetSlowBurn",slo="write-latency"}', value: 1}]
  # HedgehogLatencyBudgetSlowBurn stays quiet: 0.5 % of the puts are slow.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="put_item",le="0.1"}'
        values: '0+59.7x4500'
      - series: 'hedgehog_http_request_latency_seconds_count{job="hedgehogdb",node_id="node-1",operation="put_item"}'
        values: '0+60x4500'
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertname="HedgehogLatencyBudgetSlowBurn",alertstate="firing"})
        eval_time: 74h
        exp_samples: []
