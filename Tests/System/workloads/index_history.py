"""Judges GETs, strong scans and queries by the writes that were made before and during them.

Each key has one writer, whose writes are strong and numbered. A write without an acknowledgement may take effect at any
later time. All verdicts follow from the times at which requests began and ended, so a slow machine cannot fail them.
"""

import collections
import math
from dataclasses import dataclass

from harness.tables import CLOCK_TOLERANCE_SECONDS, seconds_of

RANKS = range(10)
# The cases that a run must meet, or it has not checked the rule for them.
CASES = [*(f"{kind}: {case}" for kind in ("query", "scan", "get") for case in (
    "must be present", "must not have expired", "must have expired", "must be deleted", "must stay absent")),
    "query: rewritten at its position", "query: may have moved", "query: has left the range"]


@dataclass
class Write:
    item: dict | None  # None is a delete.
    ttl: float
    began: float
    ended: float = math.inf

    @property
    def earliest_expiry(self):
        return self.began + self.ttl - CLOCK_TOLERANCE_SECONDS

    @property
    def latest_expiry(self):
        return self.ended + self.ttl + CLOCK_TOLERANCE_SECONDS


@dataclass
class Read:
    """A strong GET of `key`, or all pages of a strong scan or a query of one group."""
    kind: str
    group: int
    began: float
    ended: float = math.inf
    rows: tuple = ()
    key: str | None = None
    ranks: range = RANKS
    reverse: bool = False


def visible(writes, read):
    """Returns the writes that may have been the newest one during the read."""
    newest = max((write.began for write in writes if write.ended < read.began), default=0)
    return [write for write in writes if write.began <= read.ended and write.ended >= newest]


class Verdict:
    def __init__(self, groups, reads):
        """`groups` has, for each group, the writes of each key."""
        self.violations, self.cases = [], collections.Counter()
        # For each write, the end of the first strong read that did not find its item after the acknowledgement.
        self.absent_since = {}
        for read in sorted(reads, key=lambda read: read.ended):
            self.judge(read, groups[read.group])

    def judge(self, read, writes):
        positions = [(row["item"]["rank"] if read.kind == "query" else 0, row["key"]) for row in read.rows]
        if positions != sorted(set(positions), reverse=read.reverse):
            self.violations.append(f"a {read.kind} is out of order, or repeats a position: {positions}")
        found = collections.defaultdict(list)
        for row in read.rows:
            found[row["key"]].append(row)
        for key in [read.key] if read.key else {*writes, *found}:
            candidates = visible(writes.get(key, ()), read)
            problems = [self.judge_row(read, row, candidates) for row in found[key]]
            if any(write.ended < read.began for write in candidates):
                problems.append(self.judge_count(read, len(found[key]), candidates))
            self.violations += [f"{key} {problem}: a {read.kind} of {read.ranks} from {read.began} to {read.ended} "
                                f"returned {found[key]}; writes: {candidates}" for problem in problems if problem]

    def was_absent(self, write, read):
        return self.absent_since.get(id(write), math.inf) < read.began

    def judge_row(self, read, row, candidates):
        write = next((write for write in candidates if write.item == row["item"]), None)
        expiry = seconds_of(row.get("expires_at")) or math.inf
        if write is None:
            return "is stale"
        if write.item["rank"] not in read.ranks:
            return "does not match"
        if not write.earliest_expiry <= expiry <= write.latest_expiry:
            return "has a wrong expiry"
        if min(write.latest_expiry, expiry + CLOCK_TOLERANCE_SECONDS) < read.began:
            return "is present after its expiry"
        return "has returned without a write" if self.was_absent(write, read) else None

    def judge_count(self, read, count, candidates):
        """Requires: one of the candidates was acknowledged before the read."""
        ranks = {write.item and write.item["rank"] for write in candidates}
        is_live = all(write.item and write.earliest_expiry > read.ended for write in candidates)
        is_required = is_live and (read.kind != "query" or len(ranks) == 1 and ranks <= set(read.ranks))
        cases = {
            "must be present": is_required,
            "must not have expired": is_required and all(write.ttl < math.inf for write in candidates),
            "must have expired": all(write.latest_expiry < read.began for write in candidates),
            "must be deleted": ranks == {None},
            "must stay absent": all(write.item and self.was_absent(write, read) for write in candidates),
            "rewritten at its position": is_required and len(candidates) > 1,
            "may have moved": is_live and len(ranks) > 1,
            "has left the range": is_live and ranks.isdisjoint(read.ranks) and any(
                write.item["former"] in read.ranks for write in candidates),
        }
        self.cases.update(f"{read.kind}: {case}" for case, is_met in cases.items() if is_met)
        if count == 0 and read.kind != "query":
            for write in candidates:
                if write.ended < read.began:
                    self.absent_since.setdefault(id(write), read.ended)
        return f"appears {count} times" if is_required and count != 1 else None
