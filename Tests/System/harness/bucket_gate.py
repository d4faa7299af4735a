"""A proxy in front of the S3 server, which refuses some requests as a bucket's policy or storage class does."""

import http.client
import os
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness.node import free_port


class BucketGate:
    """Defines the remote `gated:`. `refusal` gets a method and a path, and returns a status and a code, or None."""

    def __init__(self, test, store):
        self.refusal = lambda method, path: None
        self.requests = []
        port = free_port()
        gate = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def log_message(self, *_):
                pass

            def serve(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                self.answer(*gate.forward(store.ports["s3"][0], self, body))

            def answer(self, status, headers, body):
                self.send_response_only(status)
                for name, value in headers.items():
                    self.send_header(name, value)
                self.end_headers()
                if self.command != "HEAD":
                    self.wfile.write(body)

        for method in "GET", "HEAD", "PUT", "POST", "DELETE":
            setattr(Handler, f"do_{method}", Handler.serve)
        server = ThreadingHTTPServer(("127.0.0.1", port), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        test.at_end(server.shutdown)
        for name in "TYPE", "PROVIDER", "ACCESS_KEY_ID", "SECRET_ACCESS_KEY":
            os.environ[f"RCLONE_CONFIG_GATED_{name}"] = os.environ[f"RCLONE_CONFIG_S3_{name}"]
        os.environ["RCLONE_CONFIG_GATED_ENDPOINT"] = f"http://127.0.0.1:{port}"

    def forward(self, port, request, body):
        path = request.path.split("?")[0].rstrip("/")
        self.requests.append((request.command, path))
        if refusal := self.refusal(request.command, path):
            text = f"<Error><Code>{refusal[1]}</Code><Message>refused by the test</Message></Error>".encode()
            return refusal[0], {"Content-Length": len(text)}, text
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
        headers = {name: value for name, value in request.headers.items() if name.lower() != "expect"}
        connection.request(request.command, request.path, body, headers)
        response = connection.getresponse()
        content = response.read()
        connection.close()
        passed = {name.title(): value for name, value in response.getheaders() if name.lower() != "transfer-encoding"}
        return response.status, {"Content-Length": len(content)} | passed, content
