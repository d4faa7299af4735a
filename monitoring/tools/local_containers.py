"""Runs the services of monitoring/ with Docker Compose."""

from __future__ import annotations

import os
import subprocess
import sys

from local_files import DATA, GENERATED, MonitoringError
from prometheus_config import MONITORING

ENGINE_SECONDS = 20


def docker(*arguments: str) -> str | None:
    """Returns the output of a short command; None if it fails."""
    try:
        return subprocess.run(["docker", *arguments], capture_output=True, text=True, check=True,
                              timeout=ENGINE_SECONDS).stdout
    except (OSError, subprocess.SubprocessError):
        return None


class Containers:
    def __init__(self) -> None:
        """Raises MonitoringError if Docker cannot be used."""
        if os.environ.get("DOCKER") == "0":
            raise MonitoringError("DOCKER is 0")
        engine = docker("info")
        if engine is None:
            raise MonitoringError("no Docker engine answers")
        if docker("compose", "version") is None:
            raise MonitoringError("this Docker has no Compose v2")
        self.mode = "host" if sys.platform == "linux" and "System: Docker Desktop" not in engine else "desktop"
        if self.mode == "host" and "rootless" in engine.split():
            raise MonitoringError("the containers of rootless Docker cannot reach 127.0.0.1")
        self.services = ["prometheus", "alertmanager", "tempo", "grafana"]
        if os.environ.get("PROFILE"):
            self.services.append("loki")

    def compose(self, *arguments: str) -> str:
        command = ["docker", "compose", "-f", f"{MONITORING}/docker-compose.yml"]
        environment = {**os.environ, "GENERATED": str(GENERATED), "LISTEN": ""}
        if os.environ.get("DATA"):
            environment.setdefault("LOGS", str(DATA))
        if self.mode == "host":
            command += ["-f", f"{MONITORING}/host-network.yml"]
            environment["LISTEN"] = "127.0.0.1"
        done = subprocess.run([*command, *arguments], env=environment, stdout=subprocess.PIPE, text=True, check=False)
        if done.returncode:
            raise MonitoringError(f"docker compose {' '.join(arguments)} has failed, for the reason above")
        return done.stdout

    def is_running(self, name: str) -> bool:
        return name in self.compose("--profile", "logs", "ps", "--services", "--status", "running").split()

    def log(self, name: str) -> str:
        return self.compose("--profile", "logs", "logs", "--tail", "10", name)

    def start(self) -> None:
        self.compose(*(["--profile", "logs"] if "loki" in self.services else []), "up", "-d")

    def stop(self) -> None:
        self.compose("--profile", "logs", "down")
