"""A node as a client sees it: an address, and what the client needs to be let in."""

import contextlib

from harness.http_client import Connection, request


class Endpoint:
    def __init__(self, address, node_id):
        self.address = address
        self.node_id = node_id
        # The ssl.SSLContext with which the test sends requests to this node; None if the node does not use TLS.
        self.tls = None
        # The bearer token of these requests, or None.
        self.token = None

    def __repr__(self):
        return f"<{self.node_id} at {self.host_port}>"

    @property
    def host_port(self):
        return f"{self.address[0]}:{self.address[1]}"

    @property
    def url(self):
        return f"{'https' if self.tls else 'http'}://{self.host_port}"

    def connect(self, timeout_seconds=30):
        return Connection(self.address, timeout_seconds, self.tls, self.token)

    def request(self, method, target, body=None, fields=()):
        """Returns the bytes of a request with this node's token, for a test that sends them itself."""
        return request(method, target, body, fields, self.token)

    def ask(self, method, target, body=None, fields=(), timeout_seconds=30):
        with contextlib.closing(self.connect(timeout_seconds)) as connection:
            return connection.ask(method, target, body, fields)


@contextlib.contextmanager
def acting_as(token, nodes):
    """Sends another token, or none, on the connections that are opened to these nodes meanwhile."""
    usual = {node: node.token for node in nodes}
    for node in usual:
        node.token = token
    try:
        yield
    finally:
        for node, own in usual.items():
            node.token = own
