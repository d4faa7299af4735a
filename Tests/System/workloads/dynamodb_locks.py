"""Clients that use counters and locks through boto3. boto3 does not retry, so each attempt is an operation."""

import itertools
import random
import threading
from concurrent.futures import ThreadPoolExecutor

from botocore.exceptions import ClientError, ConnectTimeoutError, EndpointConnectionError, HTTPClientError
from harness import dynamo
from harness.checks import wait_until

from workloads.dynamodb_history import DONE, READS, UNANSWERED, UNSENT, WRITES, Item, Operation
from workloads.mixed_workload import now

TABLE = "shared"
CLIENTS = 8
THINK_SECONDS = 0.04
# Half of the clients abandon their request at a frozen node, and the others wait for its answer.
TIMEOUTS_SECONDS = (60, 1.5)
COUNTERS, LOCKS = ([f"{kind}/{number}" for number in range(3)] for kind in ("counter", "lock"))
OLD_ITEM = {"ReturnValues": "ALL_OLD", "ReturnValuesOnConditionCheckFailure": "ALL_OLD"}


def key_of(name):
    """A counter and a lock share each partition key."""
    kind, number = name.split("/")
    return {"id": {"N": number}, "kind": {"S": kind}}


def send(sdk, kind, name, stamp):
    """Returns the attributes in the answer."""
    key, values = key_of(name), {":stamp": {"S": stamp}}
    if kind == "GetItem":
        return sdk.get_item(TableName=TABLE, Key=key).get("Item")
    if kind == "Query":
        page = sdk.query(TableName=TABLE, KeyConditionExpression="id = :id AND begins_with(kind, :kind)",
                         ExpressionAttributeValues={":id": key["id"], ":kind": key["kind"]})
        (item,) = page["Items"] or [None]
        return item
    if kind == "increment":
        answer = sdk.update_item(
            TableName=TABLE, Key=key, ReturnValues="ALL_NEW",
            UpdateExpression="SET stamp = :stamp, earlier = if_not_exists(stamp, :none) ADD n :one",
            ExpressionAttributeValues={**values, ":none": {"NULL": True}, ":one": {"N": "1"}})
    elif kind == "acquire":
        answer = sdk.put_item(TableName=TABLE, Item={**key, "stamp": {"S": stamp}},
                              ConditionExpression="attribute_not_exists(stamp)", **OLD_ITEM)
    else:
        answer = sdk.delete_item(TableName=TABLE, Key=key, ConditionExpression="stamp = :stamp",
                                 ExpressionAttributeValues=values, **OLD_ITEM)
    return answer.get("Attributes")


def outcome_of(call, *arguments, **parameters):
    """Returns the name of the result, and what the call returned or the item in its error."""
    try:
        return DONE, call(*arguments, **parameters)
    except ClientError as error:
        return error.response["Error"]["Code"], error.response.get("Item")
    except (EndpointConnectionError, ConnectTimeoutError):
        return UNSENT, None
    except HTTPClientError:
        return UNANSWERED, None


def item_of(attributes):
    if not attributes:
        return Item()
    if "n" not in attributes:
        return Item(attributes["stamp"]["S"])
    return Item(attributes["stamp"]["S"], int(attributes["n"]["N"]), attributes["earlier"].get("S"))


class Workload:
    def __init__(self, seed):
        self.seed = seed
        self.nodes, self.sdks, self.operations, self.clients = [], {}, [], []
        self.stamps = itertools.count()
        self.is_stopped = threading.Event()

    def use(self, nodes):
        for node in set(nodes) - self.sdks.keys():
            self.sdks[node] = [dynamo.client(node, read_timeout=seconds) for seconds in TIMEOUTS_SECONDS]
        self.nodes = list(nodes)

    def start(self):
        pool = ThreadPoolExecutor(CLIENTS)
        self.clients = [pool.submit(self._work, client) for client in range(CLIENTS)]

    def perform(self, node, kind, key, owner=None, client=CLIENTS):
        stamp, start = owner or f"s{next(self.stamps)}", now()
        result, attributes = outcome_of(send, self.sdks[node][client % 2], kind, key, stamp)
        operation = Operation(kind, key, stamp, client, node.node_id, start, now(), result, item_of(attributes))
        self.operations.append(operation)
        return operation

    def _work(self, client):
        """A client releases the owner that it saw last, as after a lease, so that no lock stays taken."""
        chance, owners = random.Random(f"{self.seed}/{client}"), {}
        while not self.is_stopped.wait(chance.uniform(0, 2 * THINK_SECONDS)):
            key = chance.choice(COUNTERS + LOCKS)
            write = "increment" if key in COUNTERS else "release" if owners.get(key) else "acquire"
            kind = chance.choice([*READS, *[write] * 3])
            made = self.perform(chance.choice(self.nodes), kind, key, kind == "release" and owners[key], client)
            owners[key] = {("acquire", DONE): made.stamp, ("release", DONE): None}.get(
                (kind, made.result), made.item.stamp)

    def wait_for_progress(self):
        first = len(self.operations)
        wanted = {(node.node_id, kind, DONE) for node in self.nodes for kind in (*READS, *WRITES)}

        def has_progressed():
            for client in self.clients:
                if client.done():
                    client.result()  # raises the error that ended the client
            return wanted <= {(made.node, made.kind, made.result) for made in self.operations[first:]}
        wait_until(has_progressed, "each kind of operation succeeds through each member")

    def finish(self):
        """Stops the clients, and reads each key in both ways through each node."""
        self.is_stopped.set()
        for client in self.clients:
            client.result()
        for read in itertools.product(self.nodes, READS, COUNTERS + LOCKS):
            wait_until(lambda read=read: self.perform(*read).result == DONE, f"a last {read[1]} of {read[2]} succeeds")
