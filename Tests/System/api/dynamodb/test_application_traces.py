"""The traces of applications whose SDKs send X-Amzn-Trace-Id, and not traceparent."""

import secrets

import pytest
from harness.checks import wait_until
from harness.dynamo import client
from harness.dynamo_values import item
from harness.traces import Trace
from opentelemetry.instrumentation.botocore import BotocoreInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

# The traces of this cluster have no cap.
pytestmark = pytest.mark.clusters("three")

PARENT = "53995c3f42cd8ad8"
REQUESTS_PER_ROOT = 100


@pytest.fixture
def application_spans():
    """The spans of boto3, under OpenTelemetry's own instrumentation."""
    exporter = InMemorySpanExporter()
    provider = TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    BotocoreInstrumentor().instrument(tracer_provider=provider)
    yield exporter
    BotocoreInstrumentor().uninstrument()


def root_of(trace_id):
    return f"1-{trace_id[:8]}-{trace_id[8:]}"


def send(cluster, name, headers):
    """Returns the trace id of the answer."""
    answer = cluster.caller(cluster.first).attempt("GetItem", {"TableName": name, "Key": item(id="a")}, headers)
    assert answer.status == 200
    return answer.header("X-Trace-ID")


def request_span(collector, trace_id):
    return wait_until(lambda: Trace(trace_id, collector.spans()).named("http.request"), "the span arrives")[0]


def test_an_instrumented_application_and_the_replicas_make_one_trace(cluster, ctl, name, application_spans):
    cluster.create(name, id="S")
    collector = cluster.collector.from_now()
    client(cluster.first).put_item(TableName=name, Item=item(id="a"))
    (span,) = application_spans.get_finished_spans()
    trace_id = f"{span.context.trace_id:032x}"
    wait_until(lambda: len(Trace(trace_id, collector.spans()).nodes()) == 3, "the trace has spans of three nodes")
    assert request_span(collector, trace_id)["parent_span_id"] == f"{span.context.span_id:016x}"
    assert "DynamoDB.PutItem" in ctl("trace", trace_id, "--output", "json").out


@pytest.mark.parametrize("rest", ["", ";Sampled=1", f";Parent={PARENT}", f";Parent={PARENT};Sampled=0"])
def test_a_request_without_a_sampled_parent_keeps_its_own_trace(cluster, name, rest):
    cluster.create(name, id="S")
    collector = cluster.collector.from_now()
    given = secrets.token_hex(16)
    trace_id = send(cluster, name, {"X-Amzn-Trace-Id": f"Root={root_of(given)}{rest}"})
    span = request_span(collector, trace_id)
    assert trace_id != given
    assert span["attributes"]["aws.xray.trace_id"] == root_of(given)
    assert not span["parent_span_id"]


def test_the_other_headers_have_precedence_and_a_malformed_one_is_ignored(cluster, name):
    cluster.create(name, id="S")
    given, other = secrets.token_hex(16), secrets.token_hex(16)
    header = {"X-Amzn-Trace-Id": f"Root={root_of(given)};Parent={PARENT};Sampled=1"}
    assert send(cluster, name, header) == given
    assert send(cluster, name, header | {"traceparent": f"00-{other}-{PARENT}-01"}) == other
    assert send(cluster, name, header | {"X-Trace-ID": other}) == other
    assert send(cluster, name, header | {"traceparent": "00-nothing"}) == given
    assert send(cluster, name, {"X-Amzn-Trace-Id": f"Root={root_of(given)};Parent=7;Sampled=1"}) != given


def test_a_long_job_gets_new_traces_that_link_to_its_own(cluster, name):
    cluster.create(name, id="S")
    collector = cluster.collector.from_now()
    given = secrets.token_hex(16)
    header = {"X-Amzn-Trace-Id": f"Root={root_of(given)};Parent={PARENT};Sampled=1"}
    assert {send(cluster, name, header) for _ in range(REQUESTS_PER_ROOT)} == {given}
    trace_id = send(cluster, name, header)
    assert trace_id != given
    assert [(link["trace_id"], link["span_id"]) for link in request_span(collector, trace_id)["links"]] == [
        (given, PARENT)]
