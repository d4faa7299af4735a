"""Runs those services of monitoring/ that are installed as processes, each with a folder of its own."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path

from local_files import GENERATED, STATE, MonitoringError
from prometheus_config import MONITORING, committed

SERVICES = ("prometheus", "alertmanager", "tempo", "grafana")
STOP_SECONDS = 30


def grafana_command() -> list[str] | None:
    """Avoids the wrapper that Grafana's Debian package puts in the path, which reads the system's settings."""
    program = Path(shutil.which("grafana") or "/usr/sbin/grafana").resolve()
    for home in (program.parent.parent, program.parent.parent / "share/grafana"):
        if (home / "conf/defaults.ini").exists():
            own = home / "bin/grafana"
            return [str(own if own.exists() else program), "server", "--homepath", str(home)]
    return None


def command(name: str) -> list[str] | None:
    """Returns None if the service is not installed."""
    if name == "grafana":
        return grafana_command()
    program = shutil.which(name) or shutil.which(f"prometheus-{name}")
    flags = {
        "prometheus": [
            f"--config.file={GENERATED}/prometheus.yml", f"--storage.tsdb.path={STATE}/prometheus",
            "--web.listen-address=127.0.0.1:9090", "--enable-feature=exemplar-storage",
            "--web.enable-remote-write-receiver", "--web.enable-lifecycle"],
        "alertmanager": [
            f"--config.file={GENERATED}/alertmanager.yml", f"--storage.path={STATE}/alertmanager",
            "--web.listen-address=127.0.0.1:9093", "--cluster.listen-address="],
        "tempo": [f"-config.file={MONITORING}/tempo.yaml", "-config.expand-env=true"],
    }
    return [program, *flags[name]] if program else None


def environment() -> dict[str, str]:
    values = dict(re.findall(r"(?m)^(\w+)=[\"']?(.*?)[\"']?$", committed("grafana/grafana.env") + committed(".env")))
    values |= os.environ
    addresses = ("LISTEN", "GF_SERVER_HTTP_ADDR", "PROMETHEUS_HOST", "TEMPO_HOST", "LOKI_HOST")
    return values | dict.fromkeys(addresses, "127.0.0.1") | {
        "TEMPO_DATA": f"{STATE}/tempo",
        "DASHBOARDS": f"{MONITORING}/grafana/dashboards",
        "GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH": f"{MONITORING}/grafana/dashboards/overview.json",
        "GF_SECURITY_ADMIN_PASSWORD": values.get("GRAFANA_PASSWORD", "hedgehog"),
        "GF_PATHS_PROVISIONING": f"{MONITORING}/grafana/provisioning",
        "GF_PATHS_DATA": f"{STATE}/grafana",
        "GF_PATHS_LOGS": f"{STATE}/grafana/log",
        "GF_PATHS_PLUGINS": f"{STATE}/grafana/plugins",
    }


def pid_of(name: str) -> int | None:
    """Returns the pid of a running service. After a reboot, another program may have the pid of the file."""
    path = STATE / f"{name}.pid"
    if not path.exists():
        return None
    pid, _, arguments = path.read_text().partition(" ")
    line = subprocess.run(["ps", "-ww", "-o", "command=", "-p", pid], capture_output=True, text=True, check=False)
    return int(pid) if arguments and arguments in line.stdout else None


class Processes:
    mode = "processes"

    @property
    def services(self) -> list[str]:
        return [name for name in SERVICES if command(name)]

    def is_running(self, name: str) -> bool:
        return pid_of(name) is not None

    def log(self, name: str) -> str:
        return "\n".join((STATE / f"{name}.log").read_text(errors="replace").splitlines()[-10:])

    def start(self) -> None:
        for name in SERVICES:
            if (words := command(name)) and not self.is_running(name):
                with open(STATE / f"{name}.log", "wb") as log:
                    process = subprocess.Popen(words, env=environment(), cwd=STATE, stdin=subprocess.DEVNULL,
                                               stdout=log, stderr=log, start_new_session=True)
                (STATE / f"{name}.pid").write_text(" ".join([str(process.pid), *words[1:]]))

    def stop(self) -> None:
        for name in filter(self.is_running, reversed(SERVICES)):
            print(f"stopping {name}, which may take {STOP_SECONDS} s", flush=True)
            if not self.ends_by(name, signal.SIGTERM) and not self.ends_by(name, signal.SIGKILL):
                raise MonitoringError(f"{name} has not ended after kill -9")
            (STATE / f"{name}.pid").unlink()
            print(f"{name} stopped")

    def ends_by(self, name: str, number: signal.Signals) -> bool:
        if pid := pid_of(name):
            os.kill(pid, number)
        deadline = time.monotonic() + STOP_SECONDS
        while self.is_running(name) and time.monotonic() < deadline:
            time.sleep(0.1)
        return not self.is_running(name)
