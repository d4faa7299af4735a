"""Runs cases against several servers in alternating rounds, and computes medians and ratios of the runs."""

import shutil
import statistics
from collections import defaultdict, namedtuple
from collections.abc import Sequence

from machine import ForeignLoad
from servers import Bare, Etcd, EtcdOverHTTP, Hedgehog, Nginx, Redis

SERVERS = {
    "bare server": Bare, "nginx": Nginx, "Redis": Redis, "1 node": Hedgehog, "1 etcd": Etcd,
    "3 nodes": lambda test: Hedgehog(test, 3), "3 etcd": lambda test: Etcd(test, 3),
    "3 etcd, HTTP": lambda test: EtcdOverHTTP(test, 3),
}
# Kernel threads that write to the disk for the servers count as other processes, so the limit is not near zero.
FOREIGN_LOAD_LIMIT_PERCENT = 10
BARE_SPREAD_LIMIT = 0.25


class Case(namedtuple("Case", "server traffic connections half_of", defaults=(64, None))):
    """One kind of run. With `half_of`, requests arrive at half the rate of that case's run in the same round."""

    @property
    def operation(self):
        name = " ".join(filter(None, (self.traffic.consistency, self.traffic.operation)))
        return f"{name}, open loop" if self.half_of else name


class Spread(namedtuple("Spread", "median least most")):
    @classmethod
    def of(cls, values):
        values = list(values)
        return cls(statistics.median(values), min(values), max(values))

    @classmethod
    def of_ratios(cls, values: Sequence[float], bases: Sequence[float]) -> "Spread":
        """Divides the medians, so that the ratio agrees with the figures beside it. The range is that of the ratios
        within each round, and always includes it."""
        rounds = [value / base for value, base in zip(values, bases, strict=True)]
        return cls(statistics.median(values) / statistics.median(bases), min(rounds), max(rounds))

    def text(self, form):
        median, least, most = (format(value, form) for value in self)
        return median if least == most else f"{median} ({least}-{most})"


def alternate(variants, rounds, measure):
    """Returns a list for each variant, with the result of `measure(variant, round)` in each round."""
    results = {variant: [] for variant in variants}
    for turn in range(rounds):
        for variant in variants if turn % 2 == 0 else reversed(variants):
            results[variant].append(measure(variant, turn))
    return results


def ratio_cell(values, bases):
    return Spread.of_ratios(values, bases).text(".2f")


def busy_warnings(foreign_percent):
    if foreign_percent <= FOREIGN_LOAD_LIMIT_PERCENT:
        return []
    return [f"The machine was busy: other processes used up to {foreign_percent:.0f} % of it."]


class Comparison:
    """`runs` has the runs of each case, one per round."""

    def __init__(self, test):
        self.test = test
        self.runs = defaultdict(list)
        self.foreign_percents = []

    def run_rounds(self, groups):
        """`groups` are pairs of a list of cases and the seconds of each of their runs."""
        for number in range(1, self.test.values.rounds + 1):
            foreign = ForeignLoad()
            for cases, seconds in groups:
                self._run_group(cases, seconds)
            self.foreign_percents.append(foreign.percent)
            self.test.say(f"round {number} of {self.test.values.rounds} is done; other processes used "
                          f"{self.foreign_percents[-1]:.0f} % of the machine")
        self.expect_no_failures()

    def _run_group(self, cases, seconds):
        """Starts new servers each time, because the memory layout of a process changes its speed by about 5 %."""
        servers = {}
        for case in cases:
            if case.server not in servers:
                servers[case.server] = SERVERS[case.server](self.test)
                servers[case.server].start(case.traffic.items, case.traffic.item_bytes)
        for server in servers.values():
            server.wait_until_idle()
        if not self.runs:  # the first run on an idle machine is slower
            servers[cases[0].server].measure(cases[0].traffic, 1)
        for case in cases:
            rate = self.runs[case.half_of][-1].rate / 2 if case.half_of else None
            self.runs[case].append(servers[case.server].measure(case.traffic, seconds, case.connections, rate))
            servers[case.server].wait_until_idle()
        has_failures = any(self.runs[case][-1].failures for case in cases)
        for server in servers.values():
            server.end()
            if not has_failures:
                shutil.rmtree(server.folder)

    def failures(self, case):
        return sum(run.failures for run in self.runs[case])

    def expect_no_failures(self):
        failed = [f"; {self.failures(case)} failed in {case.operation} on {case.server}, {case.connections} "
                  f"connections, items of {case.traffic.item_bytes} B" for case in self.runs if self.failures(case)]
        self.test.checks.expect(not failed, f"all responses have the status 200{''.join(failed)}")

    def spread(self, case, figure):
        """Returns the spread of an attribute of Run, or None if the case was not measured."""
        return Spread.of(getattr(run, figure) for run in self.runs[case]) if case in self.runs else None

    def ratio(self, case: Case, yardstick: Case) -> Spread | None:
        """Returns the ratio of the rates, or None if one of the cases was not measured."""
        if case not in self.runs or yardstick not in self.runs:
            return None
        return Spread.of_ratios([run.rate for run in self.runs[case]], [run.rate for run in self.runs[yardstick]])

    def ratios(self, case, yardstick):
        """Returns the ratio of the rates in each round; the list is empty if one of the cases was not measured."""
        return [run.rate / other.rate for run, other in zip(self.runs.get(case, ()), self.runs.get(yardstick, ()))]

    def warnings(self, bare):
        """Returns a sentence for each reason why the figures are uncertain. `bare` is a case of the bare server."""
        found, rates = busy_warnings(max(self.foreign_percents)), self.spread(bare, "rate")
        if rates and rates.most - rates.least > BARE_SPREAD_LIMIT * rates.median:
            found.append(f"The machine was noisy: the bare server answered {rates.text(',.0f')} requests per second.")
        return found
