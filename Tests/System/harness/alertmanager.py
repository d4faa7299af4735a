"""An Alertmanager process with our configuration, and the notifications that it sends."""

import os
import re
import subprocess
import threading
import time

from harness.node import ROOT, free_port
from prometheus_config import committed

READY_SECONDS = 60


class Alertmanager:
    """Notifies alert-receiver, whose output it collects. The waits of the configuration are shortened."""

    def __init__(self, folder, binary="prometheus-alertmanager"):
        os.makedirs(folder, exist_ok=True)
        self.folder, self.binary = folder, binary
        self.address = f"127.0.0.1:{free_port()}"
        self.receiver_address = f"127.0.0.1:{free_port()}"
        self.lines = []
        self.processes = []

    def start(self):
        path = os.path.join(self.folder, "alertmanager.yml")
        config = committed("alertmanager.yml").replace("host.docker.internal:9095", self.receiver_address)
        with open(path, "w", encoding="utf-8") as file:
            file.write(re.sub(r"(group_wait|group_interval): \S+", r"\1: 1s", config))
        receiver = subprocess.Popen([os.path.join(ROOT, "monitoring/tools/alert-receiver"), self.receiver_address],
                                    stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
        threading.Thread(target=lambda: self.lines.extend(receiver.stdout), daemon=True).start()
        with open(os.path.join(self.folder, "log"), "ab") as log:
            server = subprocess.Popen(
                [self.binary, f"--config.file={path}", f"--web.listen-address={self.address}",
                 f"--storage.path={self.folder}/state", "--cluster.listen-address="],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.processes = [server, receiver]

    def end(self):
        for process in self.processes:
            process.terminate()
            process.wait()

    def wait_for(self, text, seconds=READY_SECONDS):
        """Returns the first notification that contains a text, or None."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            found = next((line.strip() for line in list(self.lines) if text in line), None)
            if found:
                return found
            time.sleep(0.1)
        return None
