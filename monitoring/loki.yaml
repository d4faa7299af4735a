# Loki as a single binary; it starts only with the Compose profile "logs" (`PROFILE=logs make monitoring-up`). Schema
# v13 supports structured metadata, which holds trace and request ids: as labels, they would create one stream per
# request.
auth_enabled: false

server:
  http_listen_address: ${LISTEN:-127.0.0.1}
  http_listen_port: 3100
  grpc_listen_address: 127.0.0.1
  # The default port, 9095, is that of the alert receiver.
  grpc_listen_port: 9096

common:
  instance_addr: 127.0.0.1
  path_prefix: /loki
  replication_factor: 1
  ring:
    kvstore: {store: inmemory}
  storage:
    filesystem:
      chunks_directory: /loki/chunks
      rules_directory: /loki/rules

schema_config:
  configs:
    - from: "2024-04-01"
      store: tsdb
      object_store: filesystem
      schema: v13
      index: {prefix: index_, period: 24h}

limits_config:
  allow_structured_metadata: true
  retention_period: 72h

compactor:
  working_directory: /loki/compactor
  retention_enabled: true
  delete_request_store: filesystem

analytics:
  reporting_enabled: false
