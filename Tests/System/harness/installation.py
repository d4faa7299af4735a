"""Installs nodes and haproxy with the commands that `hedgehogctl init-cluster` prints, with TLS and tokens.

A machine is a loopback address. Each block of commands runs in one shell without a pause, as when it is pasted.
"""

import contextlib
import getpass
import os
import re
import shutil
import signal
import ssl
import subprocess
import textwrap
from pathlib import Path

from harness.checks import require, wait_until
from harness.dynamo import REGION
from harness.http_client import Connection
from harness.node import BINARY, free_port
from harness.programs import program_folder

OWNER = "nobody" if os.getuid() == 0 else getpass.getuser()
# HAPROXY names another haproxy than that of the system.
HAPROXY = os.environ.get("HAPROXY", "haproxy")
# Time limits so long that no node counts as failed only because the machine is slow. A killed one refuses at once.
PATIENT_NODES = {"HEDGEHOG_OPERATION_TIMEOUT_MS": "60000", "HEDGEHOG_REPLICA_TIMEOUT_MS": "20000"}
PATIENT_BALANCER = {"timeout connect 1s": "timeout connect 20s", "timeout check 1s": "timeout check 20s",
                    " inter 1s": " inter 10s"}


def machine(number):
    """Returns an address that no other test uses, so that the ports after a free one are free, too."""
    return f"127.70.{os.environ.get('LANE', 6)}.{number}"


def start_balancer(at_end, home, folder, is_patient=False):
    """Copies the files of `folder` into `home`, starts haproxy with them, and returns its process."""
    settings = shutil.copytree(folder, Path(home, "haproxy"), dirs_exist_ok=True) / "haproxy.cfg"
    text = settings.read_text()
    for old, new in PATIENT_BALANCER.items() if is_patient else ():
        text = text.replace(old, new)
    if os.getuid() != 0:
        text = re.sub(r"(user|group) haproxy", "", text)
    # From 3.3 on, these are the defaults for servers that name no SNI.
    defaults = "    default-server sni req.hdr(host),field(1,:) check-sni hedgehogdb\n"
    settings.write_text(text.replace("    default-server", defaults + "    default-server", 1)
                        if HAPROXY == "haproxy" else text)
    with open(Path(home, "haproxy.log"), "ab") as output:
        process = subprocess.Popen([HAPROXY, "-db", "-f", settings], stdout=output, stderr=output, cwd="/")
    at_end(process.wait)
    at_end(process.kill)
    return process


class Installation:
    """`at_end` takes a function to call when the test ends. All files are within `home`, which other users must be
    able to reach. `programs` is the folder of the two programs, if they are installed."""

    def __init__(self, at_end, home, programs=None, is_patient=True):
        self.at_end = at_end
        self.home = home
        self.is_patient = is_patient
        self.folder = Path(home, "hedgehogdb-cluster")
        self.port = free_port()
        self.variables = ""
        self.balancer = None
        os.chmod(home, 0o755)
        if not programs:
            # The nodes' user may not be able to reach the build.
            programs = program_folder()
            shutil.copy(BINARY, programs)
        path = f"{programs}:{Path(BINARY).parent}:/usr/sbin:/usr/bin:/sbin:/bin"
        self.environment = {"PATH": path, "OTEL_TRACES_EXPORTER": "none", **(PATIENT_NODES if is_patient else {})}
        at_end(self.kill_all)

    def run(self, commands, fails=False):
        """Runs commands beside the cluster's folder, with the variables that init-cluster has printed last."""
        done = subprocess.run(["bash", "-ec", f"{self.variables}\n{commands}"], cwd=self.home, text=True,
                              env=self.environment, stdin=subprocess.DEVNULL, capture_output=True, timeout=900)
        output = done.stdout + done.stderr
        is_right = bool(done.returncode) == fails
        require(is_right, commands.strip().splitlines()[-1] + ("" if is_right else f": {done.returncode}\n{output}"))
        return output

    def create(self, hosts):
        return self.follow(f"{hosts} --balancer localhost:{self.port} --owner {OWNER} "
                           f"--config-dir '{self.home}/the settings' --data-dir {self.home}/data")

    def follow(self, options):
        """Runs init-cluster, and all commands that it prints. Returns its output."""
        output = self.run(f"hedgehogctl init-cluster {options}")
        *installations, use = [textwrap.dedent(block) for block in re.findall(r"(?m)(?:^    .*\n)+", output)]
        commands = "".join(installations)
        if os.getuid() != 0:
            commands = commands.replace(f"runuser -u {OWNER} -- ", "")
        # Each node gets a log, and leaves its pid.
        commands = re.sub(r"(?m)(node-\d+)('?/config\.json) &$", r"\1\2 >>../\1.log 2>&1 & echo $! >../\1.pid",
                          commands)
        self.run(f"cd {self.folder}\n{commands}{use}")
        self.variables = "\n".join(use.splitlines()[:-1])
        return output

    def kill(self, *ids):
        """The pid of a node may be that of runuser, whose child is the node."""
        for file in (Path(self.home, f"{node}.pid") for node in ids):
            pid = int(file.read_text())
            with contextlib.suppress(OSError):
                children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
                for each in [*map(int, children), pid]:
                    os.kill(each, signal.SIGKILL)
            file.unlink()

    def kill_all(self):
        self.kill(*(file.stem for file in Path(self.home).glob("node-*.pid")))

    def install_balancer(self):
        """Starts haproxy with the present files. As in a reload, an earlier one then finishes its requests and ends."""
        earlier = self.balancer
        self.balancer = start_balancer(self.at_end, self.home, self.folder / "balancer", self.is_patient)
        if earlier:
            wait_until(lambda: self.is_listening(self.balancer), "the new haproxy listens")
            earlier.send_signal(signal.SIGUSR1)

    def is_listening(self, process):
        with contextlib.suppress(OSError):
            sockets = {os.readlink(link) for link in Path(f"/proc/{process.pid}/fd").iterdir()}
            rows = [line.split() for line in Path("/proc/net/tcp").read_text().splitlines()]
            return any(row[1].endswith(f":{self.port:04X}") and row[3] == "0A" and f"socket:[{row[9]}]" in sockets
                       for row in rows)
        return False

    def ask(self, method, target, body=None):
        """Sends a request through the balancer, as the administrator."""
        token = (self.folder / "admin.token").read_text().strip()
        tls = ssl.create_default_context(cafile=self.folder / "authority.pem")
        with contextlib.closing(Connection(("127.0.0.1", self.port), 120, tls)) as connection:
            return connection.ask(method, target, body, [f"Authorization: Bearer {token}"])

    def wait_for_balancer(self, ids):
        seen = []

        def uses_these():
            with contextlib.suppress(OSError):
                answer = self.ask("GET", "/")
                seen.append(answer.json()["node_id"] if answer.status == 200 else None)
            return set(seen[-8 * len(ids):]) == set(ids)

        wait_until(uses_these, f"the balancer uses {', '.join(sorted(ids))}")

    def client(self, service="dynamodb"):
        """Returns a client of boto3 with its default retries and the application's key, behind the balancer."""
        import boto3
        key = dict(line.split("=", 1) for line in (self.folder / "application.aws").read_text().split())
        return boto3.client(service, endpoint_url=f"https://localhost:{self.port}", region_name=REGION,
                            verify=str(self.folder / "authority.pem"), **{name.lower(): key[name] for name in key})
