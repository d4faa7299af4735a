"""The performance targets, and the verdict on each."""

from collections import namedtuple

from cases import GET, NODE_GET, NODE_PUT, OPEN_GET, OPEN_PUT, PUT, on_three_nodes, yardsticks_of
from comparison import Spread

# Each row has a case, the name of its yardstick, and the least ratio of their rates.
ONE_NODE_RATIOS = [(NODE_GET, "nginx", 1.0), (NODE_GET, "bare server", 0.55),
                   (NODE_PUT, "Redis", 0.75), (NODE_PUT, "bare server", 0.30)]
# etcd is judged twice: with the protocol and the generator that HedgehogDB gets, and with its own faster protocol.
THREE_NODE_RATIOS = [*((on_three_nodes(level, traffic), etcd, limit) for etcd in ("etcd by HTTP", "etcd")
                       for level, traffic, limit in [("strong", PUT, 3.3), ("strong", GET, 6), ("eventual", PUT, 4.5)]),
                     (on_three_nodes("eventual", GET), "bare server", 0.5)]
SHARE_AT_512_CONNECTIONS = 0.9
COUNTS = [("GET", "instructions", 15_000), ("GET", "allocations", 2), ("PUT", "allocations", 8)]
FAST_SYNC_MILLISECONDS = 0.5
IDLE_CONNECTION_KIBIBYTES = 8
NOTABLE_STOLEN_PERCENT = 1  # pauses of this much in all decide a p99 alone
HEADINGS = ("target", "measured", "limit", "verdict")


class Target(namedtuple("Target", "name spread limit is_minimum form excuse stolen",
                        defaults=(False, ".2f", None, None))):
    """`spread` is None if nothing was measured. `excuse` is the reason why the target does not apply. `stolen` is the
    spread of the percentages of the time for which a hypervisor has stopped the machine."""

    @property
    def verdict(self):
        if self.spread is None:
            return "not measured"
        if self.excuse:
            return f"not judged: {self.excuse}"
        is_met = self.spread.median >= self.limit if self.is_minimum else self.spread.median <= self.limit
        if not is_met and self.stolen and self.stolen.median >= NOTABLE_STOLEN_PERCENT:
            return f"not met; the machine was stopped {self.stolen.median:.0f} % of the time"
        return "met" if is_met else "not met"

    @property
    def row(self):
        return (self.name, self.spread.text(self.form) if self.spread else "",
                f"at {'least' if self.is_minimum else 'most'} {self.limit:{self.form}}", self.verdict)


def minimum(name, values, limit):
    return Target(name, Spread.of(values) if values else None, limit, is_minimum=True)


def ratio_targets(comparison):
    def ratios(case, name):
        return comparison.ratios(case, yardsticks_of(case)[name])

    found = [Target(f"{case.server}: {case.operation} / {name}", comparison.ratio(case, yardsticks_of(case)[name]),
                    limit, is_minimum=True)
             for case, name, limit in ONE_NODE_RATIOS + THREE_NODE_RATIOS]
    for case, name, _ in ONE_NODE_RATIOS:
        shares = [many / few for many, few in zip(ratios(case._replace(connections=512), name), ratios(case, name))]
        found.append(minimum(f"{case.operation} / {name}: at 512 connections / at 64", shares,
                             SHARE_AT_512_CONNECTIONS))
    return found


def other_targets(comparison, costs, sync_milliseconds, idle_connections, idle_kibibytes):
    slow_disk = f"fdatasync takes over {FAST_SYNC_MILLISECONDS} ms"
    return [
        Target("GET at half the maximum: p99 in ms", comparison.spread(OPEN_GET, "p99_milliseconds"), 1,
               stolen=comparison.spread(OPEN_GET, "stolen_percent")),
        Target("PUT at half the maximum: p99 in ms", comparison.spread(OPEN_PUT, "p99_milliseconds"), 5,
               excuse=slow_disk if sync_milliseconds > FAST_SYNC_MILLISECONDS else None,
               stolen=comparison.spread(OPEN_PUT, "stolen_percent")),
        *(Target(f"{name} per {operation}", Spread.of([costs[operation][name]]), limit, form=",g")
          for operation, name, limit in COUNTS),
        Target(f"KiB per connection, with {idle_connections:,} idle ones", Spread.of([idle_kibibytes]),
               IDLE_CONNECTION_KIBIBYTES),
    ]


def stall_target(comparison, beside_writers, bare):
    limit = max(10, 3 * comparison.spread(bare, "p999_milliseconds").median)
    return Target("GET at half the maximum, beside writers: p99.9 in ms",
                  comparison.spread(beside_writers, "p999_milliseconds"), limit,
                  stolen=comparison.spread(beside_writers, "stolen_percent"))
