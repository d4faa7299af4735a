"""A used cluster, and many connections to it. On a busy machine, each handshake of TLS takes tenths of a second."""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

from harness.local_database import USED

FAULT_SECONDS = 2


def start_used(make_cluster, *flags, **options):
    return make_cluster(**USED | {"flags": [*USED["flags"], "--idle-timeout", "1h", *flags]}, **options).use()


@contextlib.contextmanager
def connections_to(node, count):
    def connect(_):
        connection = stack.enter_context(contextlib.closing(node.connect(120)))
        connection.ask("GET", "/livez")
        return connection

    with contextlib.ExitStack() as stack:
        with ThreadPoolExecutor(32) as pool:
            connections = list(pool.map(connect, range(count)))
        yield connections


def send_during(cluster, fault, requests, meanwhile=lambda: time.sleep(FAULT_SECONDS)):
    """Sends each request to the first node on a connection of its own, ends the fault, and returns the answers."""
    with connections_to(cluster.first, len(requests)) as connections:
        with fault:
            for connection, text in zip(connections, requests, strict=True):
                connection.send(text)
            meanwhile()
        return [connection.receive() for connection in connections]
