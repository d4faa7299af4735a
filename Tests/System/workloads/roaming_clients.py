"""Clients that each repeat one step on the newest group of keys, and send each request to a random member."""

import collections
import contextlib
import itertools
import random
import threading
import time

from harness.checks import CheckFailed, wait_until
from harness.http_client import Unanswered
from harness.tables import attempt

TIMEOUT_SECONDS = 2


class Unserved(Exception):
    def __init__(self, may_apply):
        super().__init__()
        self.may_apply = may_apply


class RoamingLoad:
    def __init__(self, members):
        self.members, self.groups, self.clients = members, [{}], []
        self.errors, self.refusals = [], collections.Counter()
        self.numbers = itertools.count()
        self.is_stopped = threading.Event()

    def wait_until(self, condition, sentence):
        wait_until(lambda: self.errors or condition(), sentence)
        if self.errors:
            raise self.errors[0]

    def wait_for_progress(self):
        """Returns when each client has begun and completed a step."""
        goals = {client: client.served + 2 for client in self.clients}
        self.wait_until(lambda: all(client.served >= goal for client, goal in goals.items()), "all clients are served")

    def stop(self):
        self.is_stopped.set()
        self.wait_until(lambda: not any(client.is_alive() for client in self.clients), "the clients end")


class RoamingClient(threading.Thread):
    def __init__(self, load, seed, step, pause_seconds):
        super().__init__(daemon=True)
        self.load, self.chance, self.step, self.pause_seconds = load, random.Random(seed), step, pause_seconds
        self.served = 0
        self.avoided_until = {}

    def run(self):
        try:
            while not self.load.is_stopped.wait(self.pause_seconds):
                with contextlib.suppress(Unserved):
                    self.step(self, len(self.load.groups) - 1)
                    self.served += 1
        except Exception as error:  # raised again by RoamingLoad.wait_until
            self.load.errors.append(error)

    def ask(self, *request, allowed=()):
        """`allowed` has the error codes that are answers to this request."""
        members = self.load.members
        node = self.chance.choice([n for n in members if self.avoided_until.get(n, 0) < time.monotonic()] or members)
        try:
            answer = attempt(node, *request, timeout_seconds=TIMEOUT_SECONDS)
        except (OSError, Unanswered) as error:
            self.load.refusals["no answer"] += 1
            is_sent = not isinstance(error, ConnectionRefusedError)
            self.avoided_until[node] = time.monotonic() + TIMEOUT_SECONDS * is_sent
            raise Unserved(is_sent) from None
        if answer.status == 503:
            self.load.refusals[answer.json()["code"]] += 1
            raise Unserved(answer.json().get("outcome") != "not_applied")
        if answer.status != 200 and answer.json()["code"] not in allowed:
            raise CheckFailed(f"{node.node_id}: {request} answered {answer.status} {answer.body!r}")
        return answer

    def insist(self, *request, allowed=()):
        def answer():
            with contextlib.suppress(Unserved):
                return self.ask(*request, allowed=allowed)
        return wait_until(answer, f"{request} is answered")
