"""`hedgehogdb --temporary` serves at once, stays alone, and leaves nothing. Its items can be exported for AWS."""

import contextlib
import json
import os
import select
import signal
import socket
import subprocess
import time

import pytest
from faults import network as networks
from harness.checks import wait_until
from harness.control import control
from harness.dynamo_values import item
from harness.node import BINARY, Node
from harness.remote_database import RemoteDatabase
from harness.streams import create_stream


@contextlib.contextmanager
def started(folder, *flags, prefix=(), **variables):
    """The node inherits no settings of telemetry, and no ignored SIGHUP from a `nohup` of these tests."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("OTEL_")}
    with subprocess.Popen(["env", "--default-signal=HUP", *prefix, BINARY, "--temporary", *flags],
                          env={**inherited, "TMPDIR": str(folder), **variables}, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def database_of(process):
    return RemoteDatabase([process.stdout.readline().strip()], None, None, None)


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT, signal.SIGHUP])
def test_it_serves_streams_and_transactions_after_its_first_line(tmp_path, number):
    with started(tmp_path) as process:
        database = database_of(process)
        consumer = create_stream(database, "trees")
        puts = [{"Put": {"TableName": "trees", "Item": item(id=key)}} for key in ("elm", "oak")]
        database.caller().call("TransactWriteItems", TransactItems=puts, ClientRequestToken="first")
        assert len(consumer.read(2)) == 2
        assert len(os.listdir(tmp_path)) == 1
        process.send_signal(number)
        assert (process.communicate(), process.returncode, os.listdir(tmp_path)) == (("", ""), 0, [])


def test_a_signal_during_the_start_leaves_no_folder(tmp_path):
    for milliseconds in range(0, 100, 10):
        with started(tmp_path) as process:
            time.sleep(milliseconds / 1000)
            process.terminate()
            process.wait(60)
        assert os.listdir(tmp_path) == []


def test_it_survives_a_hangup_under_nohup(tmp_path):
    with started(tmp_path, prefix=["nohup"]) as process:
        database = database_of(process)
        process.send_signal(signal.SIGHUP)
        with pytest.raises(subprocess.TimeoutExpired):
            process.wait(1)
        assert database.command("create-table", "trees").code == 0
        process.terminate()
        assert (process.wait(60), os.listdir(tmp_path)) == (0, [])


@pytest.fixture
def only_loopback():
    with networks.isolated() as is_isolated:
        if not is_isolated:
            pytest.skip("needs a network namespace")
        yield


@pytest.mark.usefixtures("only_loopback")
@pytest.mark.parametrize(("bind", "host"), [
    ("0.0.0.0:0", "127.0.0.1"), ("0.0.0.0:8081", "127.0.0.1"), (":8081", "127.0.0.1"), ("[::]:0", "[::1]")])
def test_it_listens_on_all_addresses_without_advertise(tmp_path, bind, host):
    with started(tmp_path, "--bind", bind) as process:
        url = process.stdout.readline().strip()
        assert url.startswith(f"http://{host}:")
        # A backup connects to the address that the node advertises.
        for words in ["create-table", "trees"], ["backup", tmp_path / "saved"]:
            assert control(None, *words, "--url", url).code == 0
        assert url.removeprefix("http://") in control(None, "cluster-nodes", "--url", url).out
        assert control(None, "count", "trees", "--url", url.replace(host, "127.0.0.2")).code == 0


ENDPOINT, TRACES_ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"


@pytest.mark.usefixtures("only_loopback")
@pytest.mark.parametrize(("variables", "sends"), [
    ({}, False),
    ({ENDPOINT: ""}, False),
    ({TRACES_ENDPOINT: " "}, False),
    ({"OTEL_EXPORTER_OTLP_PROTOCOL": "http/json"}, False),
    ({ENDPOINT: "", "OTEL_TRACES_EXPORTER": ""}, False),
    ({ENDPOINT: "", "OTEL_TRACES_EXPORTER": "otlp"}, False),
    ({ENDPOINT: "http://127.0.0.1:4318", "OTEL_TRACES_EXPORTER": "none"}, False),
    ({ENDPOINT: "http://127.0.0.1:4318", TRACES_ENDPOINT: ""}, True),
    ({ENDPOINT: "", TRACES_ENDPOINT: "http://127.0.0.1:4318/v1/traces"}, True),
    ({"OTEL_TRACES_EXPORTER": "otlp"}, True),
], ids=str)
def test_it_sends_spans_only_to_a_named_collector(tmp_path, variables, sends):
    """The collector has the default address. A node that ends exports its last spans."""
    with socket.create_server(("127.0.0.1", 4318)) as collector, started(tmp_path, **variables) as process:
        assert database_of(process).command("create-table", "trees").code == 0
        process.terminate()
        assert process.wait(60) == 0
        assert bool(select.select([collector], [], [], 0)[0]) == sends


def test_it_refuses_a_data_directory_and_seeds(tmp_path):
    (tmp_path / "precious").touch()
    for flags, variables, error in [
            (["--data-dir", tmp_path], {}, "takes no data directory"),
            ([], {"HEDGEHOG_DATA_DIR": str(tmp_path)}, "HEDGEHOG_DATA_DIR: --temporary deletes"),
            (["--seed-nodes", "127.0.0.1:1"], {}, "joins no cluster"),
            (["--bootstrap-expect", "0"], {}, "joins no cluster"), (["--sync", "never"], {}, "--sync")]:
        with started(tmp_path, *flags, **variables) as process:
            assert error in process.communicate(timeout=60)[1]
            assert (process.returncode, os.listdir(tmp_path)) == (1, ["precious"])


def test_no_node_joins_it(tmp_path):
    with started(tmp_path) as process, contextlib.ExitStack() as stack:
        database = database_of(process)
        other = Node(tmp_path, ["--bootstrap-expect", "0", "--seed-nodes", database.first.host_port], node_id="node-2")
        stack.callback(other.end)
        other.start()
        wait_until(lambda: other.has_logged("--temporary") or "--temporary" in other.readiness(), "it is refused")
        assert database.command("add-node", "node-2").code == 1


def test_an_export_has_the_lines_that_aws_imports(tmp_path):
    with started(tmp_path) as process:
        database = database_of(process)
        typed = {"id": {"B": "AP8="}, "n": {"N": "1" * 38}, "text": {"S": "a\né"}, "set": {"NS": ["1"]},
                 "more": {"L": [{"NULL": True}, {"M": {"ok": {"BOOL": False}}}]}}
        database.create("trees", id="B", n="N")
        database.call("PutItem", "trees", Item=typed)
        lines = database.command("export", "trees", "--format", "dynamodb").out.splitlines()
        assert [json.loads(line) for line in lines] == [{"Item": typed}]
        database.command("create-table", "native")
        assert "needs a table of the DynamoDB API" in database.command("export", "native", "--format", "dynamodb").err
