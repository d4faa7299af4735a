"""A runner beside rollbacks, outages and wrong clocks, and the state that commands and nodes show of it."""

import json
import os
import shutil
import signal
import time

import pytest
from api.triggers.steps import put, trigger_on, wait_for_stream
from campaigns.disk_states import answers
from faults.all_clocks import DAY, set_clocks
from harness.checks import wait_until
from harness.database import Database
from harness.findings import poll_until
from harness.node_queries import metric
from harness.streams import stream
from harness.tables import call
from operations.telemetry.advice import finding, wait_for_finding


def stored_records(trigger):
    return trigger.listed()[0]["state"]["records"]


def put_all(trigger, numbers):
    for number in numbers:
        put(trigger, number, key=f"k{number % 8}")


@pytest.mark.parametrize("ending", ["goes_on", "stops"])
def test_a_node_returns_to_a_copy_of_its_directory(fresh_cluster, tmp_path, ending):
    cluster = fresh_cluster(count=1)
    node = cluster.first
    with trigger_on(cluster, tmp_path) as trigger:
        runner = trigger.start("--takeover", "1h")
        put_all(trigger, range(40))
        wait_until(lambda: stored_records(trigger) == 40, "the position is stored")
        cluster.processes.terminate(1)
        shutil.copytree(node.store, tmp_path / "copy")
        cluster.start()
        put_all(trigger, range(100, 140))
        wait_until(lambda: stored_records(trigger) == 80, "the later position is stored")

        runner.process.send_signal(signal.SIGSTOP)
        cluster.processes.terminate(1)
        shutil.rmtree(node.store)
        shutil.copytree(tmp_path / "copy", node.store)
        cluster.start()
        put_all(trigger, range(200, 320))
        wait_for_stream(trigger, 160)
        if ending == "stops":
            runner.process.terminate()
        runner.process.send_signal(signal.SIGCONT)
        runner.says("it was rolled back or edited")
        if ending == "stops":
            assert runner.ended() == 0
            trigger.start()
        trigger.wait_for(*range(200, 320))
        for key in range(8):
            assert [number for number in trigger.handled() if number >= 200 and number % 8 == key] == [
                *range(200 + key, 320, 8)]


def test_a_position_beyond_the_log_after_a_rollback_does_not_end_the_runner(fresh_cluster, tmp_path):
    cluster = fresh_cluster(count=1)
    with trigger_on(cluster, tmp_path) as trigger:
        runner = trigger.start("--takeover", "1h")
        put(trigger, 1)
        wait_until(lambda: stored_records(trigger) == 1, "the position is stored")
        cluster.processes.terminate(1)
        shutil.copytree(cluster.first.store, tmp_path / "copy")
        cluster.start()
        for number in range(2, 12):
            put(trigger, number)
        wait_until(lambda: stored_records(trigger) == 11, "the later position is stored")
        cluster.processes.terminate(1)
        shutil.rmtree(cluster.first.store)
        shutil.copytree(tmp_path / "copy", cluster.first.store)
        cluster.start()
        runner.says("it was rolled back or edited")
        put(trigger, 12)
        trigger.wait_for(12)
        assert runner.stop() == 0


def test_a_runner_that_is_cut_off_begins_no_invocation_although_its_lease_seems_valid(fresh_cluster, tmp_path):
    """So it is for a runner whose machine was paused with its clocks."""
    cluster = fresh_cluster(count=1)
    with trigger_on(cluster, tmp_path) as trigger:
        put(trigger, 0, fault="wait")
        for number in range(1, 21):
            put(trigger, number)
        wait_for_stream(trigger, 21)
        runner = trigger.start("--takeover", "1h", "--batch-size", 1, "--handler-timeout", 900)
        wait_until(lambda: trigger.noted("batch"), "an invocation begins")
        cluster.processes.kill(1)
        trigger.correct_handler()
        trigger.wait_for(0)
        # The lanes of the three empty shards complain, and so does the supervisor, which has a position to store.
        runner.says("trying all nodes", 4)
        time.sleep(1)
        assert trigger.handled() == [0]
        cluster.start()
        trigger.wait_for(20)
        assert trigger.handled() == [*range(21)]


def test_a_runner_that_starts_during_an_outage_waits(fresh_cluster, tmp_path):
    cluster = fresh_cluster(count=1)
    with trigger_on(cluster, tmp_path) as trigger:
        put(trigger, 1)
        cluster.processes.terminate(1)
        assert trigger.launch("--since", 0).says("trying all nodes").stop() == 0
        trigger.launch("--since", 0).says("trying all nodes")
        cluster.start()
        trigger.wait_for(1)


@pytest.mark.parametrize("authority", ["", "missing.pem"])
def test_a_runner_that_cannot_verify_the_certificates_ends(fresh_cluster, tmp_path, authority):
    with trigger_on(fresh_cluster(count=1, has_tls=True), tmp_path) as trigger:
        assert trigger.launch("--since", 0, HEDGEHOG_CA_FILE=authority).ended() != 0


def test_a_handler_that_dies_while_it_waits_for_its_event_uses_no_retry(fresh_cluster, tmp_path):
    cluster = fresh_cluster(count=1)
    with trigger_on(cluster, tmp_path) as trigger:
        put(trigger, 0, fault="wait")
        put(trigger, 1)
        wait_for_stream(trigger, 2)
        trigger.start("--batch-size", 1, "--max-retries", 0, "--takeover", "1h", "--handler-timeout", 900)
        wait_until(lambda: trigger.noted("batch"), "an invocation begins")
        cluster.first.pause()
        trigger.correct_handler()
        trigger.wait_for(0)
        # The lane then waits for the frozen node to confirm the lease.
        time.sleep(2)
        os.kill(trigger.noted("pid")[0], signal.SIGKILL)
        time.sleep(1)
        cluster.first.resume()
        wait_until(lambda: 1 in trigger.handled() or trigger.saved(), "the next record is handled or saved")
        assert trigger.saved() == []


@pytest.mark.parametrize("death", ["after_the_leap", "during_the_leap"])
def test_a_dead_runner_is_shown_as_stopped_after_the_clocks_were_ahead(fresh_cluster, tmp_path, death):
    def is_dated(offset_seconds):
        return abs(trigger.listed()[0]["state"].get("reported_at", 0) - time.time() - offset_seconds) < 600

    cluster = fresh_cluster(count=1, clocks=True)
    with trigger_on(cluster, tmp_path) as trigger:
        name = f"{trigger.table}/mailer"
        runner = trigger.start("--takeover", 4)
        set_clocks(cluster, 2 * DAY)
        wait_until(lambda: is_dated(2 * DAY), "the runner reports during the leap")
        if death == "during_the_leap":
            runner.kill()
        set_clocks(cluster, 0)
        if death == "after_the_leap":
            wait_until(lambda: is_dated(0) and trigger.listed()[0]["status"] == "running", "the runner goes on")
            runner.kill()
            wait_until(lambda: trigger.listed()[0]["lag_seconds"] > 8, "the lag of a dead runner grows")
        assert trigger.listed()[0]["status"] == "stopped"
        wait_for_finding(cluster, "trigger_stopped", name)
        wait_until(lambda: cluster.total("hedgehog_trigger_lag_seconds", trigger=name) > 0, "the node shows a lag")


def test_the_state_of_a_trigger_is_unknown_while_strong_reads_fail(fresh_cluster, tmp_path):
    def gauge(kind, trigger_name):
        return metric(cluster.first, f"hedgehog_trigger_{kind}", trigger=trigger_name)

    def has_series(kind):
        return f'hedgehog_trigger_{kind}{{trigger="{name}"' in cluster.first.ask("GET", "/metrics").body.decode()

    cluster = fresh_cluster()
    with trigger_on(cluster, tmp_path) as trigger:
        name = f"{trigger.table}/mailer"
        trigger.start()
        wait_until(lambda: has_series("lag_seconds"), "the node shows the trigger")
        for number in 2, 3:
            cluster.processes.kill(number)
        wait_until(lambda: gauge("unknown", name) == 1, "the node shows that the state is unknown")
        assert not has_series("stopped")
        wait_for_finding(Database(cluster.nodes[:1]), "trigger_unknown", name)
        cluster.processes.kill(1)
        cluster.first.start()
        wait_until(lambda: answers(cluster.first), "the node answers")
        wait_until(lambda: gauge("unknown", f"{trigger.table}/*") == 1, "a restarted node names the table")
        for node in cluster.nodes[1:]:
            node.start()
        cluster.settle()
        wait_until(lambda: has_series("lag_seconds"), "the node shows the trigger again")
        poll_until(lambda: not finding(cluster, "trigger_unknown"), "doctor knows the state again")


def test_resume_trigger_names_the_changes_between_two_streams(fresh_cluster, tmp_path):
    cluster = fresh_cluster(count=1)
    with trigger_on(cluster, tmp_path) as trigger:
        runner = trigger.start()
        labels = [cluster.call("DescribeTable", trigger.table)["Table"]["LatestStreamLabel"]]
        cluster.call("UpdateTable", trigger.table, **stream(None))
        assert runner.says("the stream was disabled").ended() == 1
        put(trigger, 1)
        labels.append(cluster.call("UpdateTable", trigger.table, **stream())["TableDescription"]["LatestStreamLabel"])
        done = trigger.command("resume-trigger", "--json")
        assert done.code == 0
        assert json.loads(done.out)["position"].startswith(labels[1])
        assert "never reach the handler" in done.err
        assert [label for label in labels if label not in done.err] == []


def test_more_saved_batches_than_one_page_are_counted(fresh_cluster, tmp_path):
    cluster = fresh_cluster(count=1)
    with trigger_on(cluster, tmp_path) as trigger:
        assert trigger.start().stop() == 0
        for number in range(1010):
            path = f"{trigger.table}.triggers/items/saved%2Fmailer%2F{number}"
            call(cluster.first, "PUT", path, {"records": 1, "parts": 1, "reason": "KeyError"})
        assert trigger.listed()[0]["state"]["saved_batches"] == 1010
        trigger.start()
        wait_until(lambda: cluster.total("hedgehog_trigger_saved_batches") == 1010, "the runner counts them all")
