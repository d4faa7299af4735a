"""A night with three faults and two deletions, on three nodes that have tokens and otherwise the default settings."""

import hashlib
import json
import os
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from faults.sick_machines import disk_fault, prepare_disk
from harness.certificates import write_secret
from harness.control import Done
from harness.dynamo import Caller, Credentials, result_of
from harness.dynamo_values import item, values, where
from harness.findings import poll_until
from harness.http_client import Response
from harness.local_database import BEARER, LocalDatabase, token_line
from harness.node import Node
from harness.reloading import reloaded_file
from harness.repetition import repeated
from harness.tables import attempt, seconds_of

Entry = dict[str, Any]

KEY: str = "PlantedKeyOfAnItem"
VALUE: str = "PlantedValueOfAnItem"
SECRET: str = "PlantedSecretOfAClient"
# The two nodes stay down for longer than the time between samples, so that the series `up` shows it.
OUTAGE_SECONDS: int = 15
# The role and the table prefix of each further client. Its token is SECRET followed by its name.
CLIENTS: dict[str, tuple[str, str]] = {"deploy": ("write", ""), "reader": ("read", ""), "tenant": ("write", "shop"),
                                       "scraper": ("metrics", "")}


class Happening(NamedTuple):
    """Something that was staged between two times. Its entry in the history has `members`, and `words` in its text."""

    members: Entry
    words: tuple[str, ...]
    began: float
    ended: float

    def matches(self, entry: Entry) -> bool:
        is_then = seconds_of(entry["at"]) <= self.ended and seconds_of(entry.get("until", entry["at"])) >= self.began
        has_members = all(entry.get(name) == value for name, value in self.members.items())
        return is_then and has_members and all(word in entry["summary"] for word in self.words)

    def __repr__(self) -> str:
        return " ".join(map(str, [*self.members.values(), *self.words]))


class BadNight:
    """Requires: the cluster has tokens and a collector, and is not started yet."""

    def __init__(self, cluster: LocalDatabase) -> None:
        self.cluster: LocalDatabase = cluster
        self.nodes: list[Node] = cluster.nodes
        self.began: float = time.time()
        self.happenings: list[Happening] = []
        self.tokens: str = cluster.tokens.read_text()
        for name, (role, prefix) in CLIENTS.items():
            write_secret(cluster.folder / f"{name}.token", SECRET + name)
            self.tokens += token_line(name, role, SECRET + name, prefix) + "\n"
        for node in self.nodes:
            node.flags += ["--auth-token-file", write_secret(Path(node.folder, "tokens"), self.tokens)]
            node.command_prefix = ["env", f"OTEL_EXPORTER_OTLP_ENDPOINT={cluster.collector.url}",
                                   f"OTEL_EXPORTER_OTLP_HEADERS=authorization={SECRET}"]
            prepare_disk(node)

    @property
    def secrets(self) -> list[str]:
        return [SECRET, BEARER, hashlib.sha256(BEARER.encode()).hexdigest(), self.cluster.credentials.secret,
                (self.cluster.folder / "secret").read_text().strip()]

    def command(self, *words: object) -> Done:
        return self.cluster.command(*words, "--timeout", 60, node=self.nodes[0])

    def entries(self) -> list[Entry]:
        return json.loads(self.command("history", "--since", "1h", "--json").out or "{}").get("entries", [])

    def stage(self) -> None:
        first, second, third = self.nodes
        self.cluster.start()
        for table in "shop", "carts":
            self.cluster.processes.make_table(table)
        for table in "orders", "drafts":
            self.cluster.create(table, id="S")
        self.delete_tables()
        poll_until(self.delete_range, "a range with the planted key is deleted")
        self.send_refused()
        with disk_fault("slow", *self.nodes):
            self.plant("--slow")
        secret = self.cluster.credentials.secret
        with repeated(self.send_usual, 0.25):
            self.suffer(disk_fault("hung", second), "disk_hung", second)
            self.suffer(reloaded_file([third], "tokens", self.tokens.replace(secret, secret[::-1])),
                        "key_mismatch", third)
        self.lose_quorum()
        first.kill()
        began = time.time()
        self.cluster.start()
        for node in self.nodes:
            self.note_event(node, began, "started", "killed")

    def note_event(self, node: Node, began: float, *words: str) -> None:
        """Times in the history may be cut to whole seconds."""
        self.happenings.append(Happening({"type": "event", "nodes": [node.node_id]}, words, began - 1, time.time() + 1))

    def delete_tables(self) -> None:
        _, second, third = self.nodes
        began = time.time()
        with self.cluster.acting_as(SECRET + "deploy"):
            poll_until(lambda: attempt(second, "DELETE", "carts").status < 500, "carts is deleted")
        self.note_event(second, began, "deploy at 127.0.0.1", "deleted", "carts")
        began = time.time()
        poll_until(lambda: self.cluster.caller(third).attempt("DeleteTable", {"TableName": "drafts"}).status < 500,
                   "drafts is deleted")
        self.note_event(third, began, "application at 127.0.0.1", "deleted", "drafts")

    def delete_range(self) -> bool:
        put = attempt(self.nodes[0], "PUT", f"shop/items/{KEY}AsPrefix?consistency=strong", {"text": VALUE})
        deletion = attempt(self.nodes[0], "DELETE", f"shop/items?prefix={KEY}AsPrefix&consistency=strong")
        return put.status < 300 and deletion.status < 300

    def suffer(self, fault: AbstractContextManager, code: str, node: Node) -> None:
        began = time.time()
        with fault:
            self.wait_for_incident({"code": code, "node_id": node.node_id}, began)

    def lose_quorum(self) -> None:
        began = time.time()
        for node in self.nodes[1:]:
            node.kill()
        self.plant("--failed")
        self.wait_for_incident({"code": "no_quorum", "node_id": self.nodes[0].node_id}, began)
        time.sleep(max(0, began + OUTAGE_SECONDS - time.time()))

    def wait_for_incident(self, members: Entry, began: float) -> None:
        def so_far() -> Happening:
            return Happening({"type": "incident", **members}, (), began, time.time())

        poll_until(lambda: any(map(so_far().matches, self.entries())), f"history has {so_far()}", 90)
        self.happenings.append(so_far())

    def has_planted(self, kind: str) -> bool:
        listed = self.command("requests", kind, "--since", "1h", "--limit", 1000, "--json").out
        return f"{KEY}InPath" in listed and f"{KEY}InDynamo" in listed

    def plant(self, kind: str) -> None:
        """Repeats the requests, because the recorder takes only some of each cause at a time."""
        poll_until(lambda: self.send_planted() and self.has_planted(kind), f"requests {kind} has planted keys", 90)

    def send_usual(self) -> None:
        for node in self.nodes[0], self.nodes[2]:
            self.cluster.caller(node).attempt("PutItem", {"TableName": "orders", "Item": item(id=KEY, text=VALUE)})
        method = ("PUT", "GET", "DELETE")[next(self.cluster.turns) % 3]
        attempt(self.nodes[0], method, f"shop/items/{KEY}", {"text": VALUE} if method == "PUT" else None)

    def send_planted(self, credentials: Credentials | None = None) -> list[Response]:
        """Sends the key and the value in each place that a request has for them. The first and last are puts."""
        native = partial(attempt, self.nodes[0])
        dynamo = Caller(self.nodes[0], credentials or self.cluster.credentials).attempt
        strong = "consistency=strong"
        put = {"TableName": "orders", "Item": item(id=f"{KEY}InDynamo", text=VALUE)}
        requests: list[Callable[[], Response]] = [
            partial(native, "PUT", f"shop/items/{KEY}InPath?{strong}", {"text": VALUE}),
            partial(native, "GET", f"shop/items?{strong}&prefix={KEY}&filter=/text%20eq%20%22{VALUE}%22"),
            partial(native, "GET", f"shop/batch?{strong}&keys={KEY},{KEY}2"),
            partial(native, "DELETE", f"shop/items?{strong}&prefix={KEY}AsPrefix"),
            partial(native, "PUT", f"shop/items/{KEY}?ttl={VALUE}", {}),
            partial(native, "PUT", f"shop/items/{KEY}", VALUE.encode()),
            partial(native, "GET", f"shop/items/{KEY}/with/slashes"),
            partial(dynamo, "Query", {"TableName": "orders", "ConsistentRead": True, **where("id = :k", k=KEY)}),
            partial(dynamo, "ExecuteStatement", {"Statement": f"UPDATE orders SET a = '{VALUE}' WHERE id = '{KEY}2'"}),
            partial(dynamo, "TransactWriteItems", {"ClientRequestToken": os.urandom(8).hex(), "TransactItems": [
                {"Put": put | {"Item": item(id=f"{KEY}{number}", text=VALUE)}} for number in (3, 4)]}),
            partial(dynamo, "PutItem", put | {"ConditionExpression": "a = :v", **values(v=VALUE)}),
            partial(dynamo, "PutItem", put | {"Item": item(id=KEY, number={"N": VALUE})}),
            partial(dynamo, "PutItem", put),
        ]
        with ThreadPoolExecutor(len(requests)) as pool:
            return list(pool.map(lambda request: request(), requests))

    def send_refused(self) -> None:
        with self.cluster.acting_as(SECRET + "unknown"):
            answers = self.send_planted(Credentials(self.cluster.credentials.key_id, SECRET))
        assert answers[0].status == 401
        assert result_of(answers[-1]) == "InvalidSignatureException"
