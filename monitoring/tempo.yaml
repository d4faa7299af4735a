# Tempo 3 as a single binary. The nodes run on the host and export spans to http://localhost:4318 by default.
server:
  http_listen_address: ${LISTEN:-127.0.0.1}
  http_listen_port: 3200
  grpc_listen_address: 127.0.0.1
  grpc_listen_port: 9097
# Lets Grafana show search results while the search is still running.
stream_over_http_enabled: true

distributor:
  receivers:
    otlp:
      protocols:
        http: {endpoint: "${LISTEN:-127.0.0.1}:4318"}
        grpc: {endpoint: "${LISTEN:-127.0.0.1}:4317"}

storage:
  trace:
    backend: local
    wal: {path: "${TEMPO_DATA:-/var/tempo}/wal"}
    local: {path: "${TEMPO_DATA:-/var/tempo}/blocks"}

live_store:
  wal: {path: "${TEMPO_DATA:-/var/tempo}/live-store/traces"}
  shutdown_marker_dir: "${TEMPO_DATA:-/var/tempo}/live-store/shutdown-marker"

backend_scheduler:
  local_work_path: "${TEMPO_DATA:-/var/tempo}"

# Generates metrics from spans and from calls between services, with exemplars, and writes them to Prometheus. All nodes
# have the same service name, so the service graph shows clients and the database as a whole; the ring dashboard shows
# the traffic between nodes.
metrics_generator:
  storage:
    path: "${TEMPO_DATA:-/var/tempo}/generator"
    remote_write:
      - url: http://${PROMETHEUS_HOST:-127.0.0.1}:9090/api/v1/write
        send_exemplars: true
  processor:
    span_metrics:
      dimensions: [http.route, http.request.method, service.instance.id]
    service_graphs:
      dimensions: [service.instance.id]

overrides:
  defaults:
    metrics_generator:
      processors: [service-graphs, span-metrics]
      # The nodes' exemplars have this label too, and the data source links it to the trace.
      trace_id_label_name: trace_id

# By default, Tempo waits 30 s at every stop.
backend_worker: {finish_on_shutdown_timeout: 1s}

usage_report:
  reporting_enabled: false
