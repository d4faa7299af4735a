"""Runs `hedgehogctl archive` as a service does, and follows its output."""

import json
import subprocess
import threading

from harness.checks import CheckFailed, require, wait_until
from harness.control import control
from harness.node import CONTROL


class Agent:
    """`points` are the JSON lines of all its processes so far, and `errors` the lines of their standard error.
    `at_end` takes a function to call when the test ends."""

    def __init__(self, at_end, folder, nodes, *options):
        self.folder = folder
        self.words = ["archive", folder, "--url", ",".join(node.url for node in nodes), "--json", *options]
        self.points = []
        self.errors = []
        self.process = None
        self.readers = []
        at_end(self.kill)

    def start(self, *more):
        # Python ignores SIGXFSZ. The agent inherits that, so that a limit on the size of files acts like a full disk.
        self.process = subprocess.Popen(
            [CONTROL, *map(str, [*self.words, *more])], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, text=True, restore_signals=False)
        self.readers = [threading.Thread(target=self._follow, args=given, daemon=True) for given in (
            (self.process.stdout, self.points, json.loads), (self.process.stderr, self.errors, str.strip))]
        for reader in self.readers:
            reader.start()
        return self

    @staticmethod
    def _follow(stream, lines, parse):
        for line in stream:
            lines.append(parse(line))

    def next_point(self):
        """Returns a point that has begun after this call."""
        count = len(self.points) + 2
        wait_until(lambda: len(self.points) >= count or self.process.poll() is not None, "the agent makes points", 120)
        if len(self.points) < count:
            raise CheckFailed(f"the agent runs: {self.errors[-3:]}")
        return self.points[count - 1]

    def wait_for_error(self, text):
        return wait_until(lambda: next((line for line in self.errors if text in line), None),
                          f"the agent reports {text!r}", 120)

    def wait(self):
        code = self.process.wait(180)
        for reader in self.readers:
            reader.join()
        return code

    def stop(self):
        self.process.terminate()
        require(self.wait() == 0, f"the agent ends in order: {self.errors[-3:]}")

    def kill(self):
        if self.process:
            self.process.kill()
            self.wait()


def listed(archive):
    """Returns the points of a folder or remote; none if it cannot be read."""
    done = control(None, "archive", "list", archive, "--json")
    return json.loads(done.out)["points"] if done.code == 0 else []
