# Three nodes with Prometheus, Grafana and Tempo: docker compose -f packaging/docker/compose.yml up
#
# The nodes find one another by the names of their services. Their consoles are on http://localhost:8081 to 8083, and
# Grafana is on http://localhost:3000.
name: hedgehogdb

include:
  - path: [../../monitoring/docker-compose.yml, monitoring.yml]
    project_directory: ../../monitoring

# Without a name for the image, each service gets one of its own, and all share the cached layers.
x-node: &node
  networks:
    default: { aliases: [hedgehogdb] }
  build:
    context: ../..
    dockerfile: packaging/docker/Dockerfile
  read_only: true
  restart: unless-stopped
  stop_grace_period: 30s
  ulimits:
    nofile: 65536

x-settings: &settings
  HEDGEHOG_SEED_NODES: node-1:8081,node-2:8081,node-3:8081
  HEDGEHOG_BOOTSTRAP_EXPECT: "3"
  HEDGEHOG_MEMORY: "8%"
  OTEL_EXPORTER_OTLP_ENDPOINT: http://tempo:4318

services:
  node-1:
    <<: *node
    environment: { <<: *settings, HEDGEHOG_NODE_ID: node-1, HEDGEHOG_ADVERTISE: "node-1:8081" }
    ports: ["127.0.0.1:8081:8081"]
    volumes: ["node-1:/data"]
  node-2:
    <<: *node
    environment: { <<: *settings, HEDGEHOG_NODE_ID: node-2, HEDGEHOG_ADVERTISE: "node-2:8081" }
    ports: ["127.0.0.1:8082:8081"]
    volumes: ["node-2:/data"]
  node-3:
    <<: *node
    environment: { <<: *settings, HEDGEHOG_NODE_ID: node-3, HEDGEHOG_ADVERTISE: "node-3:8081" }
    ports: ["127.0.0.1:8083:8081"]
    volumes: ["node-3:/data"]

volumes:
  node-1:
  node-2:
  node-3:
