"""SeaweedFS as an S3 server on loopback, and remotes of rclone for it.

SeaweedFS comes from the PATH, or else from conda-forge. rclone gets its settings from the environment alone.
"""

import json
import os
import shutil
import subprocess
from pathlib import Path

from harness import dynamo
from harness.checks import require, wait_until
from harness.node import ROOT, free_port

TOOLS = Path(ROOT, ".build/archive-tools")
# SeaweedFS has these servers, each with a port for HTTP and one for gRPC.
SERVERS = "master", "volume", "filer", "s3"


def install_tools():
    if shutil.which("weed"):
        return
    if not Path(TOOLS, "bin/weed").exists():
        require(shutil.which("micromamba"), "weed is in the PATH, or micromamba can install it")
        subprocess.run(["micromamba", "create", "--quiet", "--yes", "--prefix", TOOLS, "--override-channels",
                        "-c", "conda-forge", "seaweedfs"], check=True)
    os.environ["PATH"] += f"{os.pathsep}{TOOLS}/bin"


def rclone(*words):
    command = ["rclone", "--retries=1", "--low-level-retries=1", *map(str, words)]
    return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)


def forget_remotes():
    for name in [name for name in os.environ if name.startswith("RCLONE_")]:
        del os.environ[name]
    os.environ["RCLONE_CONFIG"] = os.devnull


class ObjectStore:
    """Defines the remote `s3:`, and `secret:`, which encrypts into `s3:bucket/encrypted`."""

    def __init__(self, test):
        install_tools()
        self.folder = Path(test.folder, "seaweedfs")
        self.folder.mkdir()
        self.ports = {name: (free_port(), free_port()) for name in SERVERS}
        self.process = None
        credentials = {"accessKey": dynamo.DUMMY.key_id, "secretKey": dynamo.DUMMY.secret}
        Path(self.folder, "s3.json").write_text(json.dumps({"identities": [
            {"name": "test", "credentials": [credentials], "actions": ["Admin", "Read", "Write", "List"]}]}))
        self._define_remotes()
        test.at_end(self.kill)

    def _define_remotes(self):
        forget_remotes()
        settings = {
            "S3_TYPE": "s3", "S3_PROVIDER": "SeaweedFS", "S3_ENDPOINT": f"http://127.0.0.1:{self.ports['s3'][0]}",
            "S3_ACCESS_KEY_ID": dynamo.DUMMY.key_id, "S3_SECRET_ACCESS_KEY": dynamo.DUMMY.secret,
            "SECRET_TYPE": "crypt", "SECRET_REMOTE": "s3:bucket/encrypted",
            "SECRET_PASSWORD": rclone("obscure", "only-an-example").stdout.strip()}
        os.environ.update({f"RCLONE_CONFIG_{name}": value for name, value in settings.items()})

    def start(self):
        command = ["weed", "server", "-s3", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", f"-dir={self.folder}",
                   "-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.max=100",
                   "-volume.minFreeSpace=0", "-s3.port.iceberg=0", f"-s3.config={self.folder}/s3.json",
                   f"-filer.localSocket={self.folder}/filer.sock", f"-s3.localSocket={self.folder}/s3.sock"]
        for name, (http, grpc) in self.ports.items():
            command += [f"-{name}.port={http}", f"-{name}.port.grpc={grpc}"]
        with Path(self.folder, "log").open("ab") as log:
            self.process = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        probe = Path(self.folder, "probe")
        probe.write_bytes(os.urandom(4096))
        wait_until(lambda: rclone("copyto", probe, "s3:bucket/probe").returncode == 0, "SeaweedFS takes a file", 180)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
