"""Clients that use counters and locks through boto3. boto3 does not retry, so each attempt is an operation.

Before the faults, 32 clients put and update one item, and none of them may get a 500.
"""

import itertools
import threading
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor

from botocore.exceptions import ClientError, ConnectTimeoutError, EndpointConnectionError, HTTPClientError, SSLError
from harness import dynamo
from workloads import dynamodb_history
from workloads.dynamodb_history import (CONDITION_FAILED, DONE, READS, REFUSALS, UNANSWERED, UNSENT, WRITES, Item,
                                        Operation)
from workloads.mixed_workload import now
from workloads.workload import Goal, Unserved, Workload

TABLE = "shared"
CLIENTS = 8
CONTENDERS, WRITES_EACH = 32, 30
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
    except (HTTPClientError, SSLError):
        return UNANSWERED, None


def item_of(attributes):
    if not attributes:
        return Item()
    if "n" not in attributes:
        return Item(attributes["stamp"]["S"])
    return Item(attributes["stamp"]["S"], int(attributes["n"]["N"]), attributes["earlier"].get("S"))


class Locks(Workload):
    promise = "counters and locks are linearizable, each increment counts once, and a refused write has no effect"
    goals = {"GetItem": Goal(3), "Query": Goal(3), "increment": Goal(3), "acquire": Goal(1), "release": Goal(1)}
    violations = staticmethod(dynamodb_history.violations)
    forgeries = staticmethod(dynamodb_history.forgeries)

    def start(self):
        self.operations = []
        self.sdks = {}
        self.sdk_lock = threading.Lock()
        # For each client and lock, the owner that the client saw last.
        self.owners = defaultdict(dict)
        self.members.create(TABLE, id="N", kind="S")
        self.contend()
        self.spawn(self.operate, 0.04, CLIENTS)

    def sdk(self, node, timeout_seconds):
        with self.sdk_lock:
            if (node, timeout_seconds) not in self.sdks:
                self.sdks[node, timeout_seconds] = dynamo.client(
                    node, self.members.credentials, authority=self.members.authority, read_timeout=timeout_seconds,
                    max_pool_connections=CONTENDERS)
            return self.sdks[node, timeout_seconds]

    def contend(self):
        def write(client, turn):
            sdk = self.sdk(nodes[client % len(nodes)], max(TIMEOUTS_SECONDS))
            if (client + turn) % 2:
                return outcome_of(sdk.put_item, TableName=TABLE, Item={**key, "n": {"N": str(client)}})[0]
            return outcome_of(sdk.update_item, TableName=TABLE, Key=key, UpdateExpression="ADD n :one",
                              ExpressionAttributeValues={":one": {"N": "1"}}, ReturnValues="UPDATED_NEW")[0]

        nodes, key = self.members.nodes, key_of("contended/9")
        with ThreadPoolExecutor(CONTENDERS) as pool:
            results = list(pool.map(lambda client: [write(client, n) for n in range(WRITES_EACH)], range(CONTENDERS)))
        total = Counter(itertools.chain(*results))
        self.expect(total.keys() <= {DONE, "ThrottlingException"} and all(DONE in own for own in results),
                    f"{CONTENDERS} clients put and update one item, each with success and without a 500: {dict(total)}")

    def perform(self, node, kind, key, owner=None, client=CLIENTS):
        stamp, start = owner or f"s{next(self.numbers)}", now()
        result, attributes = outcome_of(send, self.sdk(node, TIMEOUTS_SECONDS[client % 2]), kind, key, stamp)
        operation = Operation(kind, key, stamp, client, node.node_id, start, now(), result, item_of(attributes))
        self.operations.append(operation)
        return operation

    def operate(self, client):
        """A client releases the owner that it saw last, as after a lease, so that no lock stays taken."""
        owners = self.owners[client.number]
        key = client.chance.choice(COUNTERS + LOCKS)
        write = "increment" if key in COUNTERS else "release" if owners.get(key) else "acquire"
        kind = client.chance.choice([*READS, *[write] * 3])
        node = client.any_node()
        made = self.perform(node, kind, key, kind == "release" and owners[key], client.number)
        owners[key] = {("acquire", DONE): made.stamp, ("release", DONE): None}.get((kind, made.result), made.item.stamp)
        if made.result == UNANSWERED:
            client.avoid(node)
        if made.result != DONE:
            self.last_refusal = made
            raise Unserved
        return kind

    def after_fault(self, _):
        for node, kind in itertools.product(self.members.nodes, [*READS, "increment"]):
            self.insist_at(node, kind, COUNTERS[0])
        for node in self.members.nodes:
            self.wait_until(lambda node=node: self.turn_lock(node), f"{node.node_id} takes or releases a lock")

    def turn_lock(self, node):
        owner = self.perform(node, "GetItem", LOCKS[0]).item.stamp
        return self.perform(node, "release" if owner else "acquire", LOCKS[0], owner).result == DONE

    def insist_at(self, node, kind, key):
        self.wait_until(lambda: self.perform(node, kind, key).result == DONE, f"{node.node_id} serves {kind} of {key}")

    def history(self):
        """Reads each key in both ways through each node."""
        for read in itertools.product(self.members.nodes, READS, COUNTERS + LOCKS):
            self.insist_at(*read)
        results = Counter(operation.result for operation in self.operations if operation.kind in WRITES)
        is_refused = results.keys() & REFUSALS or all(step.name != "kill-two" for step in self.plan.steps)
        self.expect(results[CONDITION_FAILED] and is_refused, f"writes met false conditions and refusals: {results}")
        return self.operations
