# Configuration of Prometheus 2.42 and 3, with the addresses of Docker Desktop. `make monitoring-up` adapts a copy to
# the cluster and to the way in which Prometheus runs.
#
# docker-compose.yml starts Prometheus with two flags that this setup needs: without --enable-feature=exemplar-storage
# exemplars are dropped silently, and Tempo writes metrics about spans through --web.enable-remote-write-receiver.
global:
  scrape_interval: 5s
  scrape_timeout: 4s
  evaluation_interval: 5s
  external_labels:
    # Address at which operators read docs/alerts.md: each alert links to its section there. Here, Grafana serves it.
    runbooks: http://localhost:3000/public/runbooks.html

rule_files:
  - rules/recording.yml
  - rules/slo.yml
  - rules/alerts.yml

alerting:
  alert_relabel_configs:
    # Alerts have the whole link in their annotation runbook_url, and need no label for it.
    - {action: labeldrop, regex: runbooks}
  alertmanagers:
    - static_configs:
        - targets: ["alertmanager:9093"]

scrape_configs:
  # The file lists the nodes, each with the label node_id that dashboards and alerts use. scripts/cluster rewrites it
  # when the members change. Nodes also list all members at /sd/prometheus, but ask for that at one name only, which
  # leads to running nodes: Prometheus keeps the last list of a source that fails, with the members that have left.
  - job_name: hedgehogdb
    file_sd_configs:
      - {files: [targets.json], refresh_interval: 15s}
    relabel_configs:
      # Nodes on this machine may advertise 127.0.0.1, which is the container itself when Prometheus runs in one.
      - source_labels: [__address__]
        regex: (?:127\.0\.0\.1|localhost|\[::1\]):(\d+)
        target_label: __address__
        replacement: host.docker.internal:$1

  - job_name: prometheus
    static_configs:
      - targets: ["localhost:9090"]

  - job_name: alertmanager
    static_configs:
      - targets: ["alertmanager:9093"]

  - job_name: tempo
    static_configs:
      - targets: ["tempo:3200"]
