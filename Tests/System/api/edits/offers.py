"""Whether a write is offered depends on the measured speed of the disks. So a test repeats its edit until one is."""

import contextlib
import time
from collections.abc import Iterator
from typing import Any

from api.edits.counters import Counter
from harness.node_queries import metric

OFFERS = "hedgehog_conditional_offers_total"
# Peers that stand still for so long count as slow, which makes further offers pay. They still accept the offer.
HOLD_SECONDS = 0.1
# Between two faults, the members need time for a heartbeat.
REST_SECONDS = 0.3


@contextlib.contextmanager
def begun_increment(counter: Counter, node: Any, fault: Any, **headers: str) -> Iterator[bool]:
    """Sends an increment while `fault` keeps the other replicas from answering, and yields whether it was offered.
    Afterwards, it ends the fault and completes the increment, unless the node was killed."""
    time.sleep(REST_SECONDS)
    identity = counter.new_identity()
    process = node.process
    results = metric(node, OFFERS)
    with contextlib.closing(node.connect(120)) as connection:
        with fault:
            connection.send(counter.request(node, identity, **headers))
            time.sleep(HOLD_SECONDS)
            # An offer that is withheld has its result at once.
            yield metric(node, "hedgehog_fences") > 0 and metric(node, OFFERS) == results
        if process.poll() is None and connection.receive().status != 200:
            counter.repeat(node, identity)
