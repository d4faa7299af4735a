# Changes monitoring/docker-compose.yml for the nodes of compose.yml: Prometheus asks for the members at the name that
# all nodes share, which leads only to those that run.
services:
  prometheus:
    entrypoint:
      - /bin/sh
      - -c
      - |
        sed -e s/file_sd_configs/http_sd_configs/ -e 's#files: .targets.json.#url: "http://hedgehogdb:8081/sd/prometheus"#' \
          /etc/prometheus/prometheus.yml >/tmp/nodes.yml
        ln -sfn /etc/prometheus/rules /tmp/rules
        exec /bin/prometheus --config.file=/tmp/nodes.yml "$$@"
      - prometheus
    command:
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d
      - --enable-feature=exemplar-storage
      - --web.enable-remote-write-receiver
      - --web.enable-lifecycle
