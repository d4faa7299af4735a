"""A trigger delivers, retries and gives up as Lambda does, and loses nothing."""

import json
import signal
import sys
import time

import pytest
from api.triggers.steps import put, put_six, wait_for_stream
from harness.checks import wait_until
from harness.findings import poll_until
from harness.streams import stream
from harness.tables import call, rows_of
from harness.triggers import lambda_command, number_of
from operations.telemetry.advice import finding, wait_for_finding

pytestmark = pytest.mark.xdist_group("triggers")


def saved_numbers(trigger):
    events = [json.loads(trigger.command("saved-batches", "--show", batch["id"]).out) for batch in trigger.saved()]
    return [[number_of(record) for record in event["Records"]] for event in events]


def test_a_restart_goes_on_at_the_position_whatever_since_says(trigger):
    put_six(trigger)
    runner = trigger.start("--batch-size", 4)
    trigger.wait_for(6)
    assert runner.stop() == 0
    put(trigger, 7)
    wait_for_stream(trigger, 7)
    trigger.launch("--since", "now")
    trigger.wait_for(7)
    assert (trigger.handled(), trigger.noted("batch")) == ([1, 2, 3, 4, 5, 6, 7], [4, 2, 1])


def test_since_now_is_fixed_before_the_first_record(trigger):
    put_six(trigger)
    trigger.launch("--since", "now", "--takeover", 2).says(": running").kill()
    put(trigger, 7)
    wait_for_stream(trigger, 7)
    trigger.launch("--since", "now")
    trigger.wait_for(7)
    assert trigger.handled() == [7]


@pytest.mark.parametrize(("fault", "error"), [
    ("raise", "KeyError: 'no address'"), ("kill", "ended with signal 9"), ("freeze", "no answer in 2 s"),
    ("misreport", "is no SequenceNumber of the batch")])
def test_a_failed_batch_comes_again_whole(trigger, fault, error):
    put_six(trigger, fault=fault)
    trigger.start("--handler-timeout", 2, "--report-batch-item-failures").says(error, 2)
    trigger.correct_handler()
    trigger.wait_for(6)
    assert trigger.handled()[-6:] == [1, 2, 3, 4, 5, 6]


def test_an_error_blocks_only_its_shard_and_doctor_names_the_trigger(trigger):
    put(trigger, 0, fault="raise")
    for number in range(1, 30):
        put(trigger, number, key=f"k{number}")
    shards = {number_of(record): record["shard"] for record in wait_for_stream(trigger, 30)}
    runner = trigger.start("--takeover", 4)
    trigger.wait_for(*(number for number, shard in shards.items() if shard != shards[0]))
    name = f"{trigger.table}/mailer"
    wait_for_finding(trigger.cluster, "trigger_failing", name)
    assert trigger.cluster.total("hedgehog_trigger_failures_total", trigger=name) >= 5
    assert trigger.cluster.total("hedgehog_trigger_lag_seconds", trigger=name) >= 1
    assert f"{name}: KeyError: 'no address'" in trigger.cluster.command("list-triggers").out
    assert "the trigger is running" in trigger.command("delete-trigger").err
    runner.kill()
    wait_for_finding(trigger.cluster, "trigger_stopped", name)
    assert trigger.command("delete-trigger").code == 0
    poll_until(lambda: not finding(trigger.cluster, "trigger_stopped", name), "doctor forgets the trigger")


def test_reported_failures_are_retried_from_the_first(trigger):
    put_six(trigger, fault="report")
    trigger.start("--report-batch-item-failures").says("reported 1 of 3")
    trigger.correct_handler()
    trigger.wait_for(6)
    assert trigger.handled() == [1, 2, 3, 4, 5, 6]


def test_without_the_option_reported_failures_are_saved(trigger):
    put_six(trigger, fault="report")
    trigger.start().says("retried only with --report-batch-item-failures")
    assert saved_numbers(trigger) == [[4, 5, 6]]


def test_halving_saves_one_record_that_is_larger_than_an_item_and_resend_delivers_it(trigger):
    text = "é\x01" * 130_000
    put_six(trigger, fault="raise", text=text)
    trigger.start("--bisect", "--max-retries", 1, "--batch-window", 1)
    trigger.wait_for(1, 2, 3, 5, 6)
    assert saved_numbers(trigger) == [[4]]
    wait_for_finding(trigger.cluster, "trigger_gave_up", trigger.table)
    assert trigger.launch("--resend").says("1 of 1 batches have failed").ended() == 1
    trigger.correct_handler()
    assert trigger.launch("--resend").ended() == 0
    assert trigger.noted("handled")[-1]["dynamodb"]["NewImage"]["text"] == {"S": text}
    assert [*rows_of(trigger.cluster.first, f"{trigger.table}.triggers")] == ["trigger/mailer"]
    poll_until(lambda: not finding(trigger.cluster, "trigger_gave_up", trigger.table), "doctor sees the resending")


def test_old_records_are_saved_and_can_be_deleted(trigger):
    put(trigger, 1, fault="raise")
    trigger.start("--max-record-age", 1).says("older than --max-record-age").stop()
    assert saved_numbers(trigger) == [[1]]
    assert trigger.command("saved-batches", "--delete", trigger.saved()[0]["id"]).code == 0
    assert trigger.listed()[0]["state"]["saved_batches"] == 0
    assert trigger.saved() == []


def test_a_window_collects_the_records_that_pass_a_filter(trigger):
    patterns = ['{"eventName":["INSERT"]}', '{"dynamodb":{"NewImage":{"n":{"N":["3","6"]}}}}']
    options = ["--batch-window", "5m", "--batch-size", 3, "--filter", patterns[0], "--filter", patterns[1]]
    runner = trigger.start(*options)
    for number in range(1, 6):
        put(trigger, number)
        wait_for_stream(trigger, number)
    assert runner.stop() == 0
    trigger.start(*options)
    put(trigger, 6)
    trigger.wait_for(6)
    assert (trigger.handled(), trigger.noted("batch")) == ([1, 3, 6], [3])


def test_only_the_answer_to_the_running_invocation_counts(trigger):
    put(trigger, 1)
    runner = trigger.start(command=[sys.executable, "careless_runtime.py"])
    wait_until(lambda: len(trigger.noted("statuses")) >= 2, "the batch comes again")
    assert trigger.noted("statuses")[:2] == [[400, 403, 403, 202, 400]] * 2
    assert runner.stop() == 0
    assert trigger.listed()[0]["state"]["records"] == 0


def test_a_stop_waits_for_the_invocation_and_hands_over(trigger):
    put_six(trigger, fault="wait")
    first = trigger.start("--takeover", "1h", "--handler-timeout", 900)
    second = trigger.launch().says("waiting:")
    trigger.wait_for(3)
    first.process.terminate()
    trigger.correct_handler()
    assert first.ended() == 0
    second.says(": running")
    put(trigger, 7)
    trigger.wait_for(7)
    assert trigger.handled() == [1, 2, 3, 4, 5, 6, 7]


@pytest.mark.parametrize(("options", "command", "error"), [
    (["--since", 0], ["no-such-program"], 'cannot start the handler "no-such-program": No such file'),
    (["--since", 0], lambda_command("absent.handler"), "failed at its start: Runtime.ImportModuleError"),
    (["--since", 0], [sys.executable, "scripted.py"], "ended with exit code 0 before it asked for an event"),
    (["--since", 0], [""], "give the handler's command after --"),
    (["--since", 0, "--filter", '{"eventName":[{"cidr":"a"}]}'], None, "is not served"),
    ([], ["true", "--since", "0"], "--since stands after --"),
    (["--resend"], None, "has no trigger mailer"), ([], None, "create it with --since 0")])
def test_a_slip_gets_its_error_and_leaves_no_trigger(trigger, options, command, error):
    assert trigger.launch(*options, command=command).says(error).ended() != 0
    assert trigger.listed() == []


def test_a_table_without_a_stream_gets_its_error(trigger):
    cluster = trigger.cluster
    cluster.call("DeleteTable", trigger.table)
    assert trigger.launch("--since", 0).says("there is no table").ended() == 1
    cluster.create(trigger.table, id="S")
    assert trigger.launch("--since", 0).says("has no stream").ended() == 1
    cluster.call("DeleteTable", trigger.table)
    call(cluster.first, "POST", "", {"name": trigger.table})
    assert trigger.launch("--since", 0).says("is a native table").ended() == 1


def test_a_recreated_table_is_an_error_until_the_trigger_is_resumed(trigger):
    runner = trigger.start()
    trigger.cluster.call("DeleteTable", trigger.table)
    trigger.cluster.create(trigger.table, stream(), id="S")
    put(trigger, 1)
    assert runner.says("deleted or created anew").ended() == 1
    assert trigger.launch("--since", "now").says("deleted or created anew").ended() == 1
    assert trigger.command("resume-trigger").code == 0
    assert "can go on" in trigger.command("resume-trigger").err
    trigger.launch("--since", "now")
    trigger.wait_for(1)


def test_a_disabled_stream_is_delivered_to_its_end_and_no_later_one_is_skipped(trigger):
    runner = trigger.start("--batch-window", "5m")
    put_six(trigger)
    trigger.cluster.call("UpdateTable", trigger.table, **stream(None))
    assert runner.says("the stream was disabled").ended() == 1
    assert trigger.handled() == [1, 2, 3, 4, 5, 6]
    trigger.cluster.call("UpdateTable", trigger.table, **stream("NEW_IMAGE"))
    put(trigger, 7)
    for view in None, "KEYS_ONLY":
        trigger.cluster.call("UpdateTable", trigger.table, **stream(view))
    assert trigger.command("resume-trigger").code == 0
    trigger.launch("--filter", '{"dynamodb":{"OldImage":{"n":{"N":["6"]}}}}').says("of the type NEW_IMAGE lacks")
    trigger.launch()
    trigger.wait_for(7)


def test_a_pause_of_the_runner_uses_no_retry(trigger):
    put_six(trigger, fault="wait")
    runner = trigger.start("--handler-timeout", 8, "--max-retries", 0, "--takeover", "1h")
    trigger.wait_for(3)
    runner.process.send_signal(signal.SIGSTOP)
    trigger.correct_handler()
    time.sleep(9)
    runner.process.send_signal(signal.SIGCONT)
    put(trigger, 7)
    trigger.wait_for(7)
    assert trigger.saved() == []
