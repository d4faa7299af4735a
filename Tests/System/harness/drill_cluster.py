"""Three nodes with the default timeouts, each on a host of its own and with its own files."""

import os
import shutil
import subprocess
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from faults.network import Host, Network
from harness.control import Done, control, delete_all, put_all
from harness.campaign_database import CampaignDatabase
from harness.http_client import Unanswered
from harness.node import CONTROL, Node
from harness.runner import TestRun
from harness.tables import attempt

DEFAULT_TIMES: list[str] = ["--operation-timeout-ms", "5000", "--replica-timeout-ms", "2000",
                            "--heartbeat-interval-ms", "1000"]


class DrillCluster(CampaignDatabase):
    """If it `is_secured`, it has tokens and TLS. `start_used` needs a fourth host in the network."""

    def __init__(self, test: TestRun, name: str, network: Network | None, flags: Sequence[str] = (),
                 prepare: Callable[[Node], None] = lambda node: None, is_secured: bool = True, **options) -> None:
        flags = [*DEFAULT_TIMES, "--access-log", "errors", "--trace-max-per-second", "100", *flags]
        super().__init__(test, name, has_tokens=is_secured, has_tls=is_secured, flags=flags, network=network,
                         prepare=prepare, **options)

    def _furnish(self, node: Node) -> None:
        super()._furnish(node)
        if self.authority:
            node.flags += ["--tls-peer-ca-file", shutil.copy(self.authority, node.folder),
                           "--auth-token-file", shutil.copy(self.tokens, node.folder)]

    def start_new(self) -> None:
        self.start()
        self.processes.make_table("shop")
        self.create("orders", id="S")
        put_all(self.nodes[0], "shop", {f"old-{number}": {"n": number} for number in range(50)})

    def start_used(self) -> None:
        """Afterwards all nodes have been killed once, node-4 has replaced node-1, and items have been deleted."""
        self.start_new()
        self.age("shop")
        delete_all(self.nodes[0], "shop", [f"old-{number}" for number in range(25)])

    def host(self, node: Node) -> Host:
        return next(host for host in self.network.hosts if host.address == node.address)

    def command(self, *words: object) -> Done:
        return control(None, *words, "--url", ",".join(node.url for node in self.nodes), *self.access_options)

    def administer(self, *words: object) -> bool:
        """Runs hedgehogctl on the host of the first node, where it needs no token. Returns whether it has succeeded."""
        command = [*self.host(self.first).prefix, CONTROL, *map(str, words), "--url", self.url]
        return subprocess.run(command, stdin=subprocess.DEVNULL, check=False).returncode == 0

    def fill_write_buffers(self, megabytes: int) -> None:
        """Writes large items, so that RocksDB has to flush. A staged fault may make these writes fail."""
        for number in range(2 * megabytes):
            attempt(self.nodes[0], "PUT", f"shop/items/large-{number % 16}?consistency=strong",
                    {"text": os.urandom(250_000).hex()})
            time.sleep(0.05)

    def save_evidence(self, name: str) -> Path:
        """Saves the evidence of each member that answers, and returns the folder."""
        folder = self.folder / "evidence" / name
        folder.mkdir(parents=True, exist_ok=True)
        for node in self.nodes:
            try:
                answer = node.ask("GET", "/api/v1/debug/evidence", timeout_seconds=5)
                (folder / f"{node.node_id}.json").write_bytes(answer.body)
            except (OSError, Unanswered) as error:
                (folder / f"{node.node_id}.error").write_text(f"{error}\n")
        return folder
