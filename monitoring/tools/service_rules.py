"""Checks that Grafana, Tempo, Loki and Alloy can share the host's loopback address, and that trace links open.

The defaults and option names are those of Tempo 3.0.2, Loki 3.5.3 and Alloy 1.10.1.
"""

import re
from collections.abc import Iterator
from typing import Any

import yaml

from prometheus_config import committed

# Each fault is the name of a rule, a file and a sentence.
Faults = Iterator[tuple[str, str, str]]

COMPOSE = "docker-compose.yml"
PROVISIONING = ("grafana/provisioning/datasources/datasources.yaml", "grafana/provisioning/dashboards/dashboards.yaml")
LISTEN = "${LISTEN:-127.0.0.1}"
OTHER_PORTS = {3000: "Grafana", 9090: "Prometheus", 9093: "Alertmanager", 9095: "the alert receiver", 12345: "Alloy"}
DEFAULT_PORTS = {"tempo.yaml": {"http": 3200, "grpc": 9095}, "loki.yaml": {"http": 3100, "grpc": 9095}}
# Tempo has no common path prefix. Most of these default to /var/tempo, which an ordinary user cannot create.
TEMPO_PATHS = (
    "storage.trace.wal.path",
    "storage.trace.local.path",
    "metrics_generator.storage.path",
    "live_store.wal.path",
    "live_store.shutdown_marker_dir",
    "backend_scheduler.local_work_path",
)
CONTAINER_URL = re.compile(r"http://(?:prometheus|tempo|loki):\d+")


def service_faults() -> Faults:
    for check in (check_listeners, check_loki_ring, check_tempo_paths, check_expansion, check_urls, check_explore):
        yield from check()


def setting(file: str, path: str) -> Any:
    """Returns the value at a dotted path of a YAML file, or None."""
    value = yaml.safe_load(committed(file))
    for key in path.split("."):
        value = (value or {}).get(key)
    return value


def without_comments(file: str) -> str:
    return re.sub(r"(?m)^\s*(?:#|//).*", "", committed(file))


def listeners() -> Iterator[tuple[str, str, str, int]]:
    """Yields the file, option, address and port of each listener of Tempo and Loki."""
    for file, ports in DEFAULT_PORTS.items():
        for protocol, port in ports.items():
            prefix = f"server.{protocol}_listen"
            yield file, f"{prefix}_address", setting(file, f"{prefix}_address"), setting(file, f"{prefix}_port") or port
    for protocol, receiver in setting("tempo.yaml", "distributor.receivers.otlp.protocols").items():
        address, _, number = receiver["endpoint"].rpartition(":")
        yield "tempo.yaml", f"the OTLP {protocol} address", address, int(number)


def check_listeners() -> Faults:
    owners = dict(OTHER_PORTS)
    for file, option, address, port in listeners():
        if address not in (LISTEN, "127.0.0.1"):
            yield "listen", file, f"{option} must be {LISTEN} or 127.0.0.1"
        if port in owners:
            yield "port", file, f"port {port} is used by {owners[port]} too"
        owners[port] = file


def check_loki_ring() -> Faults:
    if setting("loki.yaml", "common.instance_addr") != "127.0.0.1":
        yield "ring", "loki.yaml", "common.instance_addr must be 127.0.0.1, or Loki calls itself at another interface"
    if setting("loki.yaml", "common.ring.kvstore.store") != "inmemory":
        yield "ring", "loki.yaml", "common.ring.kvstore.store must be inmemory, which needs no listener"


def check_tempo_paths() -> Faults:
    for path in TEMPO_PATHS:
        if not (setting("tempo.yaml", path) or "").startswith("${TEMPO_DATA"):
            yield "data-folder", "tempo.yaml", f"{path} is not in TEMPO_DATA"


def check_expansion() -> Faults:
    for name in ("tempo", "loki"):
        command = str(setting(COMPOSE, f"services.{name}.command"))
        if "${" in without_comments(f"{name}.yaml") and not re.search(r"-config\.expand-env(?!=false)", command):
            yield "expansion", COMPOSE, f"{name} needs -config.expand-env=true for the variables in {name}.yaml"
    for file in PROVISIONING:
        for found in re.findall(r"\$\{[^}]*\}|\$\w+", without_comments(file).replace("$$", "")):
            if not re.fullmatch(r"[A-Z][A-Z0-9_]*", found.strip("${}")):
                yield "expansion", file, f"{found} becomes empty; Grafana has no default values, and a literal $ is $$"
    if "${" in without_comments("config.alloy"):
        yield "expansion", "config.alloy", "Alloy does not expand variables in strings; use sys.env"


def check_urls() -> Faults:
    for file in ("tempo.yaml", "config.alloy", *PROVISIONING):
        for url in CONTAINER_URL.findall(without_comments(file)):
            yield "address", file, f"{url} does not resolve on the host's network; use a variable"


def grafana_environment() -> dict[str, str]:
    files = setting(COMPOSE, "services.grafana.env_file") or []
    text = "\n".join(map(committed, [files] if isinstance(files, str) else files))
    values = dict(re.findall(r"(?m)^(\w+)=(.*)", text)) | (setting(COMPOSE, "services.grafana.environment") or {})
    return {name: str(value).strip("\"'") for name, value in values.items()}


def check_explore() -> Faults:
    environment = grafana_environment()
    is_viewer = environment.get("GF_AUTH_ANONYMOUS_ORG_ROLE", "Viewer") == "Viewer"
    if is_viewer and environment.get("GF_USERS_VIEWERS_CAN_EDIT", "").lower() != "true":
        yield "explore", COMPOSE, "anonymous viewers cannot open trace links; set GF_USERS_VIEWERS_CAN_EDIT to true"
