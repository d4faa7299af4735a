"""The trigger in the fixtures from release b0bf7e45 on. Its runner was killed, and later changes wait for the next one.

It has given up two batches. The second is larger than one of the items in which batches are saved. Saved batches
outlast the stream, so they are checked at both dates; the position is valid only on the day of the fixture.
"""

import contextlib

from compatibility.fixture_shards import contains, wait_until_closed
from compatibility.release_trigger import ReleaseTrigger
from harness.checks import require, wait_until
from harness.node import CONTROL
from harness.triggers import number_of

# The numbers of the changes, by what has become of them.
HANDLED = [1, 2, 7, 8, 9, 10]
SAVED = [[3, 4], [5, 6]]
WAITING = [11, 12, 13, 14]
NEW = 15
ATTRIBUTES = {3: {"fault": "raise"}, 5: {"fault": "raise", "text": "é\x01" * 10_000}}
# Each later runner waits so long for the one that was killed.
TAKEOVER_SECONDS = 8


@contextlib.contextmanager
def trigger_of(cluster, program=CONTROL, prefix=()):
    trigger = ReleaseTrigger(cluster, program, prefix)
    try:
        yield trigger
    finally:
        trigger.end()


def counts(trigger):
    state = trigger.listed()[0]["state"]
    return state["records"], state["saved_batches"]


def fill(cluster, program, prefix):
    """Returns the state and the saved batches, as that program reports them."""
    with trigger_of(cluster, program, prefix) as trigger:
        consumer = trigger.create_table()
        for number in range(1, 7):
            trigger.put(number, **ATTRIBUTES.get(number, {}))
        consumer.read(6)
        runner = trigger.start("--batch-size", 2, "--batch-window", 1, "--max-retries", 0,
                               "--takeover", TAKEOVER_SECONDS)
        wait_until(lambda: counts(trigger) == (2, len(SAVED)), "the trigger gives up two batches")
        # Further keys move the position in other logs of the stream.
        for number in HANDLED[2:]:
            trigger.put(number, key=f"k{number}")
        wait_until(lambda: counts(trigger) == (len(HANDLED), len(SAVED)), "the runner stores its position")
        runner.kill()
        for number, earlier in zip(WAITING, HANDLED[2:], strict=True):
            trigger.put(number, key=f"k{earlier}")
        # A shard that closed later would add to the hints of the fixture.
        for shard in {record["shard"] for record in consumer.read(WAITING[-1])}:
            wait_until_closed(consumer, shard)
        return {"state": trigger.listed()[0]["state"], "batches": trigger.saved(), "records": trigger.saved_records()}


def are_recorded(found, recorded):
    return len(found) == len(recorded) and all(map(contains, found, recorded))


def check_stored(trigger, expected):
    require(are_recorded(trigger.listed(), [{"name": "mailer", "status": "stopped", "state": expected["state"]}]),
            "the trigger is listed as stopped, with its position and its counts")
    require(are_recorded(trigger.saved(), expected["batches"]), "its saved batches have their ids and reasons")
    shown = trigger.saved_records()
    require([list(map(number_of, records)) for records in shown] == SAVED
            and all(map(are_recorded, shown, expected["records"])), "they are shown with all their records")


def check_resending(trigger, expected):
    before = len(trigger.handled())
    trigger.correct_handler()
    require(trigger.launch("--resend").ended() == 0, "the saved batches are resent")
    recorded = [record for records in expected["records"] for record in records]
    require(are_recorded(trigger.noted("handled")[before:], recorded), "the handler gets their records unchanged")
    require(trigger.saved() == [], "no batch stays saved")


def run_until(trigger, numbers):
    """Runs the trigger until the handler has these changes, and returns all that it has handled."""
    runner = trigger.launch().says(": running")
    trigger.wait_for(*numbers)
    require(runner.stop() == 0, "the new runner ends in order")
    return sorted(trigger.handled())


def check_same_day(cluster, expected):
    with trigger_of(cluster) as trigger:
        check_stored(trigger, expected)
        trigger.put(NEW)
        require(run_until(trigger, [*WAITING, NEW]) == [*WAITING, NEW],
                "the trigger goes on at its position, and neither repeats nor skips a change")
        require(counts(trigger) == (len(HANDLED) + len(WAITING) + 1, len(SAVED)), "its counts go on, too")
        check_resending(trigger, expected)


def check_expired(cluster, expected):
    with trigger_of(cluster) as trigger:
        check_stored(trigger, expected)
        require(trigger.launch().says("changes were missed").ended() == 1 and trigger.handled() == [],
                "the runner reports that the waiting changes have expired")
        trigger.command("resume-trigger")
        trigger.put(NEW)
        require(run_until(trigger, [NEW]) == [NEW], "after resume-trigger, it delivers a new change")
        check_resending(trigger, expected)
