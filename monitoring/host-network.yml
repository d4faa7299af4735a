# Puts the containers of docker-compose.yml on the host's network, where they reach nodes that listen on 127.0.0.1.
# Docker ignores published ports there, so LISTEN is what keeps the services off the other addresses.
x-host: &host
  network_mode: host
  labels:
    listen: ${LISTEN:?set LISTEN=127.0.0.1}

services:
  prometheus: *host
  alertmanager: *host
  tempo: *host
  grafana: *host
  loki: *host
  alloy: *host
