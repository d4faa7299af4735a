"""Proxies that delay all bytes, as a long cable does. Few kernels of test machines have netem."""

import asyncio
import selectors
import threading

from harness.node import free_port


class End(asyncio.Protocol):
    """One of the two connections of a link. What arrives at it is written to the other one after the delay."""

    def __init__(self, links, port=None, other=None):
        self.links, self.port, self.other = links, port, other

    def connection_made(self, transport):
        self.transport = transport
        if self.port:
            transport.pause_reading()
            self.task = self.links.loop.create_task(self.connect())

    async def connect(self):
        try:
            _, self.other = await self.links.loop.create_connection(
                lambda: End(self.links, other=self), "127.0.0.1", self.port)
            self.transport.resume_reading()
        except OSError:
            self.transport.close()

    def data_received(self, data):
        self.links.loop.call_later(self.links.delay_seconds, self.other.transport.write, data)

    def connection_lost(self, error):
        if self.other:
            self.links.loop.call_later(self.links.delay_seconds, self.other.transport.close)


class SlowLinks:
    def __init__(self, round_trip_seconds):
        self.delay_seconds = round_trip_seconds / 2
        # epoll would round each delay up to a millisecond.
        self.loop = asyncio.SelectorEventLoop(selectors.SelectSelector())
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def to(self, port):
        """Returns a port that leads to `port`."""
        public = free_port()
        server = self.loop.create_server(lambda: End(self, port), "127.0.0.1", public)
        asyncio.run_coroutine_threadsafe(server, self.loop).result()
        return public
