"""Links that delay, and nodes that are frozen."""

import contextlib
import socket
import threading
import time

from harness.node import free_port


class DelayingLink:
    """A proxy through which the other members reach a node. It holds each piece of an answer for `seconds`."""

    def __init__(self, node, is_advertised=True):
        self.node, self.seconds = node, 0
        self.listener = socket.create_server(("127.0.0.1", free_port()))
        if is_advertised:
            node.flags += ["--advertise", f"127.0.0.1:{self.listener.getsockname()[1]}"]
        threading.Thread(target=self._accept, daemon=True).start()

    @contextlib.contextmanager
    def delayed(self, seconds):
        self.seconds = seconds
        try:
            yield
        finally:
            self.seconds = 0

    def passes(self, piece):
        """A subclass returns False to end the connection instead."""
        return True

    def end(self):
        """The open connections end with their nodes."""
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def _accept(self):
        while True:
            try:
                near, _ = self.listener.accept()
            except OSError:
                return
            try:
                far = socket.create_connection(self.node.address, timeout=3)
                far.settimeout(None)
            except OSError:
                near.close()
                continue
            for source, target in ((near, far), (far, near)):
                target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self._pass, args=(source, target, source is far), daemon=True).start()

    def _pass(self, source, target, is_answer):
        with contextlib.suppress(OSError):
            while piece := source.recv(1 << 22):
                if not self.passes(piece):
                    break
                time.sleep(self.seconds if is_answer else 0)
                target.sendall(piece)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def frozen(*nodes):
    for node in nodes:
        node.pause()
    try:
        yield
    finally:
        for node in nodes:
            node.resume()
