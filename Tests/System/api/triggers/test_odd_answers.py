"""Triggers behind a proxy that replaces one answer of the node."""

import contextlib
import http.client
import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from api.triggers.steps import put, trigger_on
from harness.control import control
from harness.streams import stream

NO_SHARD = {"__type": "com.amazonaws.dynamodb.v20120810#ResourceNotFoundException",
            "message": "Requested resource not found: Shard does not exist"}


@contextlib.contextmanager
def replacing(node, request_name, status, answer):
    """Yields the URL of a proxy. The node gets all requests, also the first with that method or operation."""
    unused = threading.Lock()

    class Handler(BaseHTTPRequestHandler):
        def forward(self):
            with contextlib.closing(http.client.HTTPConnection(*node.address)) as connection:
                sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                connection.request(self.command, self.path, sent or None, dict(self.headers))
                response = connection.getresponse()
                body = response.read()
            name = self.headers.get("X-Amz-Target", self.command)
            is_replaced = name.endswith(request_name) and unused.acquire(blocking=False)
            self.send_response(status if is_replaced else response.status)
            for header in "Content-Type", "ETag":
                self.send_header(header, response.getheader(header, ""))
            self.end_headers()
            self.wfile.write(json.dumps(answer).encode() if is_replaced else body)

        do_GET = do_POST = do_PUT = forward

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
    assert unused.locked()


def test_a_shard_that_was_dropped_after_its_listing_is_looked_up_again(fresh_cluster, tmp_path):
    with trigger_on(fresh_cluster(count=1), tmp_path) as trigger:
        assert trigger.start().stop() == 0
        with replacing(trigger.cluster.first, "GetShardIterator", 400, NO_SHARD) as url:
            runner = trigger.start(HEDGEHOG_URL=url)
            for number in range(20):
                put(trigger, number, key=str(number))
            trigger.wait_for(*range(20))
            assert runner.stop() == 0


def test_a_resumption_whose_answer_was_lost_succeeds(fresh_cluster, tmp_path):
    cluster = fresh_cluster(count=1)
    with trigger_on(cluster, tmp_path) as trigger:
        assert trigger.start().stop() == 0
        cluster.call("DeleteTable", trigger.table)
        cluster.create(trigger.table, stream(), id="S")
        put(trigger, 1)
        with replacing(cluster.first, "PUT", 502, {}) as url:
            done = control(None, "resume-trigger", trigger.table, "--name", "mailer", "--url", f"{url},{cluster.url}")
        assert done.code == 0, done.err
        trigger.launch()
        trigger.wait_for(1)
