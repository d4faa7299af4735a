"""Decides in which order the checks of a lane run."""

import hashlib
from collections.abc import Collection

from ci.table import Check


def rotation(commit_count: int) -> int:
    """Returns by how many places the lanes rotate. The count itself would do badly: it grows by many commits between
    two runs, and with steps of 10, a lane of 20 checks would begin at only two of them."""
    return int.from_bytes(hashlib.sha256(str(commit_count).encode()).digest()[:4], "big")


def ordered(checks: list[Check], places: int, paths: Collection[str]) -> list[Check]:
    """Returns first the check that `places` alone chooses, so that each gets its turn even if the next two groups
    always fill the time. Then come the checks whose own file is among the changed `paths`, those of the areas that the
    paths touch, and the rest. Each group is rotated by `places`."""
    first = rotated(checks, places)[:1]
    changed: list[Check] = []
    touched: list[Check] = []
    rest: list[Check] = []
    for check in checks:
        if check.file in paths:
            changed.append(check)
        elif any(area.has(path) for area in check.areas for path in paths):
            touched.append(check)
        else:
            rest.append(check)
    groups = rotated(changed, places) + rotated(touched, places) + rotated(rest, places)
    return first + [check for check in groups if check not in first]


def rotated(checks: list[Check], places: int) -> list[Check]:
    start = places % max(len(checks), 1)
    return checks[start:] + checks[:start]
