"""Runs commands at the top of the repository as a user types them, for a cluster in a folder of the test."""

import os
import subprocess

from harness.checks import require
from harness.node import BINARY, ROOT, free_port


class Shell:
    def __init__(self, folder, **variables):
        """The proxy leads nowhere, so a command that uses it fails."""
        self.data = os.path.join(folder, "cluster")
        proxy = f"http://127.0.0.1:{free_port()}"
        self.environment = {"PATH": f"{os.path.dirname(BINARY)}:{os.environ['PATH']}", "HEDGEHOGDB": BINARY,
                            "DATA": self.data, "DOCKER": "0", "http_proxy": proxy, "https_proxy": proxy, **variables}

    def start(self, command):
        return subprocess.Popen(["bash", "-ec", command], cwd=ROOT, env=self.environment, stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True)

    def run(self, command):
        process = self.start(command)
        output = process.communicate(timeout=600)[0]
        return process.returncode, output

    def check(self, command, *words, fails=False):
        """Returns the output, which must have all `words`."""
        status, output = self.run(command)
        is_right = bool(status) == fails and all(word in output for word in words)
        require(is_right, f"{command} {list(words) or ''}" + ("" if is_right else f": exit {status}\n{output}"))
        return output

    def close(self):
        self.run("make stop-cluster monitoring-down")
