"""The clients of a drill: wrk at the first node, and an application with boto3 at each node."""

import contextlib
import os
import threading
import time
from collections import Counter
from collections.abc import Iterator
from types import SimpleNamespace

from botocore.client import BaseClient
from botocore.exceptions import BotoCoreError, ClientError

from faults.slow_parts import DelayingLink
from harness.drill_cluster import DrillCluster
from harness.dynamo import client
from harness.dynamo_values import item
from harness.node import Node
from harness.repetition import repeated

PAUSE_SECONDS: float = 0.25
REQUESTS_PER_CONNECTION: int = 20


class Application:
    """Writes and reads items of 3 kB at one node, without retries. Like a pool, it renews its connection at times."""

    def __init__(self, cluster: DrillCluster, node: Node) -> None:
        self.node_id: str = node.node_id
        # Tests give AWS clients only endpoints on loopback, so a proxy leads into the namespace of the node.
        port = DelayingLink(node, is_advertised=False).listener.getsockname()[1]
        entrance = SimpleNamespace(url=f"https://127.0.0.1:{port}")
        self.client: BaseClient = client(entrance, cluster.credentials, authority=cluster.authority,
                                         connect_timeout=3, read_timeout=7)
        self.sent: int = 0
        self.lock: threading.Lock = threading.Lock()
        self.outcomes: Counter[str] = Counter()
        self.total_seconds: float = 0

    def send_next(self) -> None:
        began = time.monotonic()
        outcome = self._attempt()
        with self.lock:
            self.outcomes[outcome] += 1
            self.total_seconds += time.monotonic() - began
        self.sent += 1
        if self.sent % REQUESTS_PER_CONNECTION == 0:
            self.client.close()

    def _attempt(self) -> str:
        key = item(id=f"{self.node_id}-{self.sent // 2 % 100}")
        try:
            if self.sent % 2 == 0:
                self.client.put_item(TableName="orders", Item=key | item(text=os.urandom(1500).hex()))
            else:
                self.client.get_item(TableName="orders", Key=key, ConsistentRead=True)
        except ClientError as error:
            return error.response["Error"]["Code"]
        except BotoCoreError as error:
            return type(error).__name__
        return "ok"

    def take_summary(self) -> str:
        """Describes the requests that have ended since the last call."""
        with self.lock:
            counts = ", ".join(f"{count} {outcome}" for outcome, count in self.outcomes.most_common())
            mean_seconds = self.total_seconds / max(self.outcomes.total(), 1)
            self.outcomes.clear()
            self.total_seconds = 0
        if not counts:
            return f"{self.node_id}: no answer"
        return f"{self.node_id}: {counts}, mean {mean_seconds * 1000:.0f} ms"


def noticed(applications: list[Application]) -> str:
    return "; ".join(application.take_summary() for application in applications)


@contextlib.contextmanager
def light_traffic(cluster: DrillCluster) -> Iterator[list[Application]]:
    """Sends at most 40 requests a second with wrk, and four to each node with boto3."""
    applications = [Application(cluster, node) for node in cluster.nodes]
    with contextlib.ExitStack() as stack:
        stack.enter_context(cluster.beside_wrk("keys=50", "consistency=strong", connections=4, is_paced=True))
        for application in applications:
            stack.enter_context(repeated(application.send_next, PAUSE_SECONDS))
        yield applications
