"""A proxy between members that holds each request and response until it is complete, as nginx does by default."""

import http.client
import itertools
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness.node import free_port

HOP_FIELDS = {"connection", "keep-alive", "content-length", "transfer-encoding"}


class BufferingProxy:
    """The other members reach `node` only through it. Its responses take each framing of HTTP/1.1 in turn."""

    def __init__(self, node):
        self.server = ThreadingHTTPServer(("127.0.0.1", free_port()), Relay)
        self.server.node = node
        self.server.framings = itertools.cycle([Relay.with_length, Relay.in_chunks, Relay.until_close])
        self.server.paths = self.paths = []
        node.flags += ["--advertise", f"127.0.0.1:{self.server.server_port}"]
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def end(self):
        self.server.shutdown()
        self.server.server_close()


class Relay(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def relay(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        connection = http.client.HTTPConnection(*self.server.node.address, timeout=60)
        try:
            connection.request(self.command, self.path, body, dict(self.headers))
            response = connection.getresponse()
            content = response.read()
        except (OSError, http.client.HTTPException):
            return self.send_error(502)
        finally:
            connection.close()
        self.server.paths.append(self.path)
        self.send_response_only(response.status)
        for name, value in response.getheaders():
            if name.lower() not in HOP_FIELDS:
                self.send_header(name.lower(), value)
        return next(self.server.framings)(self, content)

    do_GET = do_POST = relay

    def finish_with(self, name, value, content):
        self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    def with_length(self, content):
        self.finish_with("Content-Length", len(content), content)

    def in_chunks(self, content):
        pieces = [content[start:start + 1000] for start in range(0, len(content), 1000)]
        chunks = b"".join(b"%x\r\n%s\r\n" % (len(piece), piece) for piece in [*pieces, b""])
        self.finish_with("Transfer-Encoding", "chunked", chunks)

    def until_close(self, content):
        self.finish_with("Connection", "close", content)
