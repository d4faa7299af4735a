"""Guesses tokens and signatures, and measures whether the time of a refusal tells how near a guess was.

The test fails if one of COUNT guesses is accepted. A tenth of them differ from a right token or signature in one
character only.

As a benchmark, it compares the times of SAMPLES refusals of near and of far guesses, sent in random order, by a rank
test (Mann and Whitney). Without a difference, that exceeds 4.5 standard deviations once in 100,000 runs.
"""

import collections
import hashlib
import hmac
import itertools
import math
import os
import random
import secrets
import statistics
import struct
import time

from harness.certificates import write_secret
from harness.checks import figure
from harness.cluster import Cluster
from harness.http_client import request

PIPELINE = 100
LIMIT = 4.5
TOKENS = 8
TABLES, GOSSIP = "/api/v1/tables", "/internal/v1/gossip"
BODY = b"a message that no node can have sent"


def changed(text, place):
    """Returns the text with another hexadecimal digit at the given place."""
    return text[:place] + format((int(text[place], 16) + 1) % 16, "x") + text[place + 1:]


def deviations(left, right):
    """Returns by how many standard deviations the ranks of the two lists of numbers differ."""
    ranks = sorted([(value, 0) for value in left] + [(value, 1) for value in right])
    total = sum(rank for rank, (_, kind) in enumerate(ranks, 1) if kind == 0)
    count, other = len(left), len(right)
    expected = count * (count + other + 1) / 2
    return (total - expected) / math.sqrt(count * other * (count + other + 1) / 12)


class Guesses:
    def __init__(self, test):
        self.values, self.checks = test.values, test.checks
        self.token, self.secret = secrets.token_hex(32), secrets.token_hex(32)
        self.digest = hashlib.sha256(self.token.encode()).hexdigest()
        self.cluster = Cluster(test.folder, count=1, flags=[
            "--access-log", "off", "--log-level", "error",
            "--auth-token-file", write_secret(os.path.join(test.folder, "tokens"), f"guessed admin {self.digest}"),
            "--cluster-secret-file", write_secret(os.path.join(test.folder, "secret"), self.secret)])
        test.at_end(self.cluster.end)
        self.session, self.sequence, self.challenge = secrets.token_hex(8), itertools.count(1), "0" * 16

    def run(self):
        self.cluster.start_all()
        self.connection = self.cluster.node(1).connect()
        self.challenge = self._ask(self._signed()).header("X-Cluster-Challenge")
        answers = self._ask(self._with_token(self.token)).status, self._ask(self._signed()).status
        self.checks.expect(answers == (200, 400), f"the right token is accepted, and with the right signature a "
                           f"message is read, which is malformed: {answers}")
        self._guess("tokens", lambda number: self._with_token(
            changed(self.token, number % 64) if number % 10 == 0 else secrets.token_hex(32)))
        self._guess("signatures", lambda number: self._signed(wrong_from=number % 64 if number % 10 == 0 else 0))
        near, far = self._tokens(is_near=True), self._tokens(is_near=False)
        self._compare("a digest that begins like that of the token",
                      lambda: self._with_token(random.choice(near)), lambda: self._with_token(random.choice(far)))
        self._compare("a signature of which only the last digit is wrong",
                      lambda: self._signed(wrong_from=63), lambda: self._signed(wrong_from=0))

    def _ask(self, raw):
        self.connection.send(raw)
        return self.connection.receive()

    @staticmethod
    def _with_token(token):
        return request("GET", TABLES, None, [f"Authorization: Bearer {token}"])

    def _signed(self, wrong_from=None):
        """A signed message. From the digit `wrong_from` on, the signature is a guess, and that digit is wrong."""
        sequence = f"{next(self.sequence):016x}"
        signed = (b"\x01" + bytes.fromhex(self.challenge + self.session + sequence) + struct.pack(">H", len(GOSSIP))
                  + GOSSIP.encode() + BODY)
        code = hmac.new(self.secret.encode(), signed, hashlib.sha256).hexdigest()
        if wrong_from is not None:
            code = changed(code, wrong_from)[:wrong_from + 1] + secrets.token_hex(32)[wrong_from + 1:]
        parts = ".".join([self.challenge, self.session, sequence, code])
        return request("POST", GOSSIP, BODY, [f"X-Cluster-Signature: {parts}"])

    def _tokens(self, is_near):
        """Wrong tokens whose digests have the first 16 bits of the right one, or differ from it in the first digit."""
        found = []
        while len(found) < TOKENS:
            token = secrets.token_hex(32)
            digest = hashlib.sha256(token.encode()).hexdigest()
            if digest[:4] == self.digest[:4] if is_near else digest[0] != self.digest[0]:
                found.append(token)
        return found

    def _guess(self, what, make):
        statuses = collections.Counter()
        for start in range(0, self.values.count, PIPELINE):
            count = min(PIPELINE, self.values.count - start)
            self.connection.send(b"".join(make(start + number) for number in range(count)))
            statuses.update(self.connection.receive().status for _ in range(count))
        self.checks.expect(set(statuses) <= {401, 403},
                           f"{self.values.count} guessed {what} are refused: {dict(statuses)}")

    def _compare(self, what, make_near, make_far):
        kinds = [0, 1] * self.values.samples
        random.shuffle(kinds)
        times = [], []
        for kind in kinds:
            raw = (make_near, make_far)[kind]()
            started = time.perf_counter_ns()
            self._ask(raw)
            times[kind].append(time.perf_counter_ns() - started)
        found = deviations(*times)
        medians = [statistics.median(measured) / 1000 for measured in times]
        figure(f"{what} is refused in {medians[0]:.1f} us and any other in {medians[1]:.1f} us: {found:.1f} standard "
               "deviations", f"below {LIMIT}", abs(found) < LIMIT)


def run(test):
    Guesses(test).run()
