rule_files: [../recording.yml, ../alerts.yml]
evaluation_interval: 1m

tests:
  # HedgehogP99LatencyHigh fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_requests_total{job="hedgehogdb",node_id="node-1",operation="put_item",status="2xx"}'
        values: '0+60x30'
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="put_item",le="0.25"}'
        values: '0+30x30'
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="put_item",le="1.0"}'
        values: '0+60x30'
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="put_item",le="+Inf"}'
        values: '0+60x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogP99LatencyHigh",alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HedgehogP99LatencyHigh"}', value: 1}]
  # HedgehogP99LatencyHigh stays quiet: all requests take at most 250 ms.
  - interval: 1m
    input_series:
      - series: 'hedgehog_http_requests_total{job="hedgehogdb",node_id="node-1",operation="put_item",status="2xx"}'
        values: '0+60x30'
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="put_item",le="0.25"}'
        values: '0+60x30'
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="put_item",le="1.0"}'
        values: '0+60x30'
      - series: 'hedgehog_http_request_latency_seconds_bucket{job="hedgehogdb",node_id="node-1",operation="put_item",le="+Inf"}'
        values: '0+60x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogP99LatencyHigh",alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  # HedgehogRequestsShed fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_requests_shed_total{job="hedgehogdb",node_id="node-1",reason="queue_full"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogRequestsShed",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="HedgehogRequestsShed"}', value: 1}]
  # HedgehogRequestsShed stays quiet: a node that shuts down may reject requests.
  - interval: 1m
    input_series:
      - series: 'hedgehog_requests_shed_total{job="hedgehogdb",node_id="node-1",reason="draining"}'
        values: '0+60x20'
      - series: 'hedgehog_requests_shed_total{job="hedgehogdb",node_id="node-1",reason="queue_full"}'
        values: '0x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogRequestsShed",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
  # HedgehogHandshakesFailing fires: one TLS handshake fails each second.
  - interval: 1m
    input_series:
      - series: 'hedgehog_tls_handshakes_total{job="hedgehogdb",node_id="node-1",result="failed"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHandshakesFailing",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="HedgehogHandshakesFailing"}', value: 1}]
  # HedgehogHandshakesFailing stays quiet: all TLS handshakes are completed.
  - interval: 1m
    input_series:
      - series: 'hedgehog_tls_handshakes_total{job="hedgehogdb",node_id="node-1",result="complete"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogHandshakesFailing",alertstate="firing"})
        eval_time: 15m
        exp_samples: []
  # HedgehogCertificateExpires fires: the certificate ends ten days after the beginning of this test.
  - interval: 1m
    input_series:
      - series: 'hedgehog_tls_certificate_expiry_timestamp_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '864000x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogCertificateExpires",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="HedgehogCertificateExpires"}', value: 1}]
  # HedgehogCertificateExpires stays quiet: one certificate is valid for twenty more days, and one node has no TLS.
  - interval: 1m
    input_series:
      - series: 'hedgehog_tls_certificate_expiry_timestamp_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '0x20'
      - series: 'hedgehog_tls_certificate_expiry_timestamp_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '1728000x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogCertificateExpires",alertstate="firing"})
        eval_time: 15m
        exp_samples: []
  # HedgehogPeerMessagesForged fires.
  - interval: 1m
    input_series:
      - series: 'hedgehog_peer_messages_refused_total{job="hedgehogdb",node_id="node-1",reason="secret"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogPeerMessagesForged",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="HedgehogPeerMessagesForged"}', value: 1}]
  # HedgehogPeerMessagesForged stays quiet: a node that starts refuses messages too.
  - interval: 1m
    input_series:
      - series: 'hedgehog_peer_messages_refused_total{job="hedgehogdb",node_id="node-1",reason="not_ready"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogPeerMessagesForged",alertstate="firing"})
        eval_time: 15m
        exp_samples: []
  # HedgehogRequestsInvalid fires.
  - interval: 15s
    input_series:
      - series: 'hedgehog_client_wasted_requests_total{job="hedgehogdb",node_id="node-1",outcome="invalid"}'
        values: '0+500x40'
      - series: 'hedgehog_client_requests_total{job="hedgehogdb",node_id="node-1",outcome="served"}'
        values: '0+1000x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogRequestsInvalid",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{labels: '{alertname="HedgehogRequestsInvalid"}', value: 1}]
  # HedgehogRequestsInvalid stays quiet: one request in a hundred is invalid.
  - interval: 15s
    input_series:
      - series: 'hedgehog_client_wasted_requests_total{job="hedgehogdb",node_id="node-1",outcome="invalid"}'
        values: '0+10x40'
      - series: 'hedgehog_client_requests_total{job="hedgehogdb",node_id="node-1",outcome="served"}'
        values: '0+1000x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="HedgehogRequestsInvalid",alertstate="firing"})
        eval_time: 8m
        exp_samples: []
