"""A counter in either API, whose increments a client can repeat."""

import uuid
from typing import Any

from harness.checks import wait_until
from harness.dynamo import Caller
from harness.dynamo_values import item, values
from harness.node_queries import item_target
from harness.tables import call

NATIVE = "native"
APIS = NATIVE, "dynamodb"


def create_table(cluster: Any, api: str, table: str) -> None:
    if api == NATIVE:
        call(cluster.first, "POST", "", {"name": table})
    else:
        cluster.create(table, id="S")


class Counter:
    """`identities` has the idempotency key or the SDK's invocation id of each increment that was begun."""

    def __init__(self, cluster: Any, api: str, table: str, key: str) -> None:
        self.cluster = cluster
        self.api = api
        self.table = table
        self.key = key
        self.identities: list[str] = []

    def new_identity(self) -> str:
        self.identities.append(str(uuid.uuid4()))
        return self.identities[-1]

    def request(self, node: Any, identity: str, **headers: str) -> Any:
        if self.api == NATIVE:
            fields = [f"{name}: {value}" for name, value in {"Idempotency-Key": identity, **headers}.items()]
            target = f"/api/v1/tables/{self.table}/items/{self.key}/increment"
            return node.request("POST", target, b'{"pointer":"/n","initial":0}', fields)
        body = {"TableName": self.table, "Key": item(id=self.key), "UpdateExpression": "ADD n :one", **values(one=1)}
        return self.cluster.caller(node).request("UpdateItem", body, {"amz-sdk-invocation-id": identity, **headers})

    def is_acknowledged(self, node: Any, identity: str) -> bool:
        return bool(Caller(node).send(self.request(node, identity)).status == 200)

    def repeat(self, node: Any, identity: str) -> None:
        wait_until(lambda: self.is_acknowledged(node, identity), f"{node.node_id} increments {self.key}")

    def increment(self, node: Any) -> None:
        self.repeat(node, self.new_identity())

    def value(self, node: Any) -> int:
        """Makes a strong read."""
        def found() -> Any:
            answer = node.ask("GET", item_target(self.table, self.key, "strong"))
            return answer.status == 200 and answer.json()

        if self.api == NATIVE:
            return int(wait_until(found, f"{node.node_id} reads {self.key}")["item"]["n"])
        answer = self.cluster.caller(node).call("GetItem", TableName=self.table, Key=item(id=self.key))
        return int(answer["Item"]["n"]["N"])
