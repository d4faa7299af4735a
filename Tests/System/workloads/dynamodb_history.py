"""The history of counters and locks, and its checks.

Each write stores a unique stamp. check-history knows only gets, puts and deletes of stamps, so a conditional write
becomes a get of the stamp that it replaced, and a write. `violations` checks that nothing came between the two.
"""

from collections import Counter, defaultdict, namedtuple

from harness.history_checker import linearizability_violations
from workloads.mixed_workload import Request

DONE, CONDITION_FAILED, UNSENT, UNANSWERED = "ok", "ConditionalCheckFailedException", "not sent", "no answer"
REFUSALS = ("ThrottlingException", "ServiceUnavailable")
UNKNOWN = ("InternalServerError", UNANSWERED)
READS = ("GetItem", "Query")
WRITES = {"increment": "put", "acquire": "put", "release": "delete"}

# A counter also has its number, and the stamp that it had before.
Item = namedtuple("Item", "stamp number previous", defaults=(None, None, None))
# `kind` is one of READS or WRITES. `stamp` is the one that a write stores, or that a release requires. `item` is the
# one in the answer: the new item after an increment, and otherwise the one that the request found.
Operation = namedtuple("Operation", "kind key stamp client node start end result item")


def requests_of(operation):
    def request(verb, value, status, outcome=None):
        made = Request(operation.key, operation.client, operation.node, verb, "strong", value)
        made.start, made.end, made.status, made.outcome = operation.start, operation.end, status, outcome
        return made

    if operation.result in (DONE, CONDITION_FAILED):
        found = operation.item.previous if operation.kind == "increment" else operation.item.stamp
        yield request("get", found, 200 if found else 404)
    if operation.kind in WRITES:
        result = (200,) if operation.result == DONE else (0,) if operation.result in UNKNOWN else (400, "not_applied")
        yield request(WRITES[operation.kind], operation.stamp, *result)


def counter_violations(operations):
    items = {operation.item for operation in operations if operation.item.stamp}
    steps = {(0, None)} | {(item.number, item.stamp) for item in items}
    steps |= {(item.number - 1, item.previous) for item in items}
    numbers, stamps = (Counter(column) for column in zip(*steps, strict=True))
    yield from (f"two increments made the number {number}" for number, count in numbers.items() if count > 1)
    yield from (f"the increment {stamp} counted twice" for stamp, count in stamps.items() if count > 1)
    increments = [operation for operation in operations if operation.kind == "increment"]
    yield from (f"the increment {operation.stamp} returned {operation.item}" for operation in increments
                if operation.result == DONE and operation.item.stamp != operation.stamp)
    possible = {operation.stamp for operation in increments if operation.result in (DONE, *UNKNOWN)}
    yield from (f"the refused increment {stamp} counted" for stamp in stamps.keys() - possible - {None})
    if max(numbers) > len(possible):
        yield f"at most {len(possible)} increments add up to {max(numbers)}"


def lock_violations(operations):
    owners = {operation.item.stamp for operation in operations}
    releases = defaultdict(list)
    for operation in operations:
        if operation.kind in WRITES and operation.result in (DONE, CONDITION_FAILED):
            is_met = operation.item.stamp == (operation.stamp if operation.kind == "release" else None)
            if is_met != (operation.result == DONE):
                yield f"the condition was decided wrongly: {operation}"
        if operation.kind == "acquire" and operation.result == DONE:
            owners.add(operation.stamp)
        if operation.kind == "release" and operation.result in (DONE, *UNKNOWN):
            releases[operation.stamp].append(operation.result)
    yield from (f"{owner} was released twice" for owner, results in releases.items() if results.count(DONE) > 1)
    for owner in owners - releases.keys() - {None, operations[-1].item.stamp}:
        yield f"{owner} lost the lock without a release"


def violations(operations):
    """Requires: the last operation of each key is a successful read that began after all others had ended."""
    by_key = defaultdict(list)
    for operation in operations:
        by_key[operation.key].append(operation)
        if operation.result not in (DONE, CONDITION_FAILED, UNSENT, *REFUSALS, *UNKNOWN):
            yield f"an unexpected answer: {operation}"
    for key, own in by_key.items():
        judge = counter_violations if key.startswith("counter") else lock_violations
        yield from (f"{key}: {sentence}" for sentence in judge(own))
    yield from linearizability_violations([request for operation in operations for request in requests_of(operation)])


def forgeries(operations):
    """Yields the name of a fault, and the history of one key that is changed as if a node had that fault."""
    def done(kind):
        found = [operation for operation in operations if (operation.kind, operation.result) == (kind, DONE)]
        key = Counter(operation.key for operation in found).most_common(1)[0][0]
        return [operation for operation in found if operation.key == key]

    def changed(old, *new):
        return [each for operation in operations if operation.key == old.key
                for each in (new if operation is old else [operation])]

    increment, acquire = done("increment")[0], done("acquire")[0]
    read = next(operation for operation in reversed(operations) if operation.key == increment.key)
    yield "a stale read", changed(read, read._replace(item=increment.item))
    twin = increment._replace(stamp="twin", item=increment.item._replace(stamp="twin"))
    yield "a lost increment", changed(increment, twin, increment)
    yield "two owners of a lock", changed(acquire, acquire._replace(stamp="twin"), acquire)
    for write, refusal in zip((increment, acquire), REFUSALS, strict=True):
        refused = write._replace(result=refusal, item=Item())
        yield f"an {write.kind} that takes effect after {refusal}", changed(write, refused)
