"""Clients of the fault test that change items conditionally: no change may be lost or take effect twice.

Each client counts an item of its own with the increment route. Together they append to lists: a client reads a list,
adds a name that it uses only once, and saves the list with If-Match. Each request is repeated at the next node, with
the same Idempotency-Key, until it is answered.
"""

import json
import threading
import time

from harness.http_client import Malformed, Unanswered

RESPONSE_SECONDS = 7
PAUSE_SECONDS = 0.05
# The test clients append unique strings to a list that is stored in one item. After this many seconds they start a new
# list in another item. Every append sends the whole list, so the list must stay short.
SECONDS_PER_LIST = 15


class ConditionalWriter:
    def __init__(self, number, cluster, table):
        self.number, self.table = number, table
        self.nodes = list(cluster.nodes)
        self.turn, self.connection = number, None
        self.requests = 0
        self.counted = 0
        self.wrong = []
        self.appended = {}  # by list, the names whose change was acknowledged
        self.is_stopped = threading.Event()
        self.thread = threading.Thread(target=self._run, daemon=True)

    def start(self):
        self.thread.start()

    def stop(self):
        self.is_stopped.set()

    def join(self):
        self.thread.join(60)
        if self.thread.is_alive():
            raise TimeoutError(f"conditional client {self.number} did not get an answer within 60 s of the last fault")

    def _run(self):
        while not self.is_stopped.wait(PAUSE_SECONDS):
            self._count()
            self._append(f"list-{int(time.monotonic() // SECONDS_PER_LIST)}")
        self._close()

    def _count(self):
        response = self.ask("POST", f"counter-{self.number}", b'{"pointer":"/n","initial":0}', route="/increment")
        self.counted += 1
        if response.status != 200 or response.json()["value"] != self.counted:
            self.wrong.append(f"increment {self.counted} answered {response.status} {response.body!r}")

    def _append(self, key):
        name = f"{self.number}.{self.requests}"
        while True:
            found = self.ask("GET", key)
            names = found.json()["item"]["names"] if found.status == 200 else []
            if name in names:  # an attempt that answered 412 had taken effect, and its key was forgotten since
                break
            condition = f"If-Match: {found.header('ETag')}" if found.status == 200 else "If-None-Match: *"
            saved = self.ask("PUT", key, json.dumps({"names": [*names, name]}).encode(), [condition])
            if saved.status == 200:
                break
            if saved.status != 412:
                self.wrong.append(f"a change of {key} answered {saved.status} {saved.body!r}")
                return
        self.appended.setdefault(key, []).append(name)

    def ask(self, method, key, body=None, fields=(), route=""):
        self.requests += 1
        query = "?consistency=strong" if method == "GET" else ""
        target = f"/api/v1/tables/{self.table}/items/{key}{route}{query}"
        if body is not None:
            fields = [*fields, f"Idempotency-Key: {self.number}.{self.requests}"]
        while True:
            try:
                if self.connection is None:
                    self.connection = self.nodes[self.turn % len(self.nodes)].connect(RESPONSE_SECONDS)
                response = self.connection.ask(method, target, body, fields)
                if response.status != 503:
                    return response
            except (OSError, Unanswered, Malformed):
                pass
            self._close()
            self.turn += 1
            time.sleep(PAUSE_SECONDS)

    def _close(self):
        if self.connection is not None:
            self.connection.close()
        self.connection = None


def expect_exact_changes(checks, writers):
    """Requires: all nodes run, and the writers have stopped."""
    wrong = [sentence for writer in writers for sentence in writer.wrong]
    reader = writers[0]
    for writer in writers:
        found = reader.ask("GET", f"counter-{writer.number}")
        if found.status != 200 or found.json()["item"]["n"] != writer.counted:
            wrong.append(f"counter-{writer.number} is {found.body!r} after {writer.counted} increments")
    changes = sum(writer.counted for writer in writers)
    for key in {key for writer in writers for key in writer.appended}:
        names = reader.ask("GET", key).json()["item"]["names"]
        expected = [name for writer in writers for name in writer.appended.get(key, [])]
        changes += len(expected)
        if sorted(names) != sorted(expected):
            wrong.append(f"{key} lacks {set(expected) - set(names)} and has too many of "
                         f"{ {name for name in names if names.count(name) > expected.count(name)} }")
    checks.expect(not wrong, f"of {changes} conditional changes, none was lost or made twice {wrong[:5] or ''}")
