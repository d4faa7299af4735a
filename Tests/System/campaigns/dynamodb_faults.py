"""Clients use counters and locks through boto3 and read them by GetItem and Query, while FAULTS faults happen.

Every four faults include each kind: one node is killed and then a second, a node is frozen, a node is added (after one
has left, if there are five), and a dead node is replaced. The test fails if:

  - before the faults, 32 clients that put and update one item through three nodes get a 500;
  - the operations of a key are not linearizable, where each retry is an operation of its own;
  - an increment is lost or counts twice, or a lock has two owners;
  - a write takes effect that was answered with ThrottlingException, ServiceUnavailable or a failed condition;
  - the checks accept the history after one of these faults was written into it.
"""

import itertools
import os
import random
import subprocess
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from faults.network import Host
from harness import dynamo
from harness.checks import require
from harness.cluster import Cluster
from harness.convergence import wait_until_settled
from harness.history_checker import CHECKER, expect_linearizable
from harness.member_changes import CHANGE_SECONDS, begin_adding, begin_removing, wait_for_membership
from workloads.dynamodb_history import CONDITION_FAILED, DONE, REFUSALS, WRITES, history_of, tampered, violations
from workloads.dynamodb_locks import COUNTERS, TABLE, Workload, key_of, outcome_of

FLAGS = ["--heartbeat-interval-ms", "200", "--failure-timeout-ms", "1500", "--anti-entropy-interval-ms", "1000",
         "--partitions", "16", "--access-log", "errors"]
CONTENDERS, WRITES_EACH = 32, 30
MOST_MEMBERS = 5


def contend(checks, nodes):
    sdks, key = [dynamo.client(node, max_pool_connections=CONTENDERS) for node in nodes], key_of("contended/9")

    def write(client, turn):
        sdk = sdks[client % len(sdks)]
        if (client + turn) % 2:
            return outcome_of(sdk.put_item, TableName=TABLE, Item={**key, "n": {"N": str(client)}})[0]
        return outcome_of(sdk.update_item, TableName=TABLE, Key=key, UpdateExpression="ADD n :one",
                          ExpressionAttributeValues={":one": {"N": "1"}}, ReturnValues="UPDATED_NEW")[0]

    with ThreadPoolExecutor(CONTENDERS) as pool:
        results = list(pool.map(lambda client: [write(client, turn) for turn in range(WRITES_EACH)], range(CONTENDERS)))
    total = Counter(itertools.chain(*results))
    checks.expect(total.keys() <= {DONE, "ThrottlingException"} and all(DONE in own for own in results),
                  f"{CONTENDERS} clients put and update one item, each with success and without a 500: {dict(total)}")


class DynamoFaults:
    def __init__(self, test):
        self.test, self.expect, self.chance = test, test.checks.expect, random.Random(test.values.seed)
        self.cluster = Cluster(test.folder, flags=FLAGS)
        test.at_end(self.cluster.end)
        self.members = self.cluster.nodes
        self.numbers = itertools.count(len(self.members) + 1)
        self.load = Workload(test.values.seed)
        test.at_end(self.load.is_stopped.set)

    def start(self):
        self.cluster.start_all()
        dynamo.wait_for_api(self.members)
        dynamo.client(self.members[0]).create_table(**dynamo.definition(TABLE, id="N", kind="S"))
        contend(self.test.checks, self.members)
        self.load.use(self.members)
        self.load.start()
        self.load.wait_for_progress()

    def other(self, node):
        return self.chance.choice([member for member in self.members if member is not node])

    def kill(self, node):
        victims = node, self.other(node)
        for victim in victims:
            victim.kill()
            time.sleep(self.chance.uniform(0.5, 2.5))
        for victim in victims:
            victim.start()
        for victim in victims:
            victim.wait_until_ready()

    def freeze(self, node):
        node.pause()
        timer = threading.Timer(self.chance.uniform(2.5, 4), node.resume)
        timer.start()
        self.load.perform(node, "increment", COUNTERS[0])  # so that at least one write waits there
        timer.join()

    def add(self, node):
        if len(self.members) == MOST_MEMBERS:
            begin_removing(self.other(node), node)
            wait_for_membership([member for member in self.members if member is not node], node, is_member=False)
            self.discard(node)
        self.join()

    def replace(self, node):
        self.discard(node)
        self.join(replaced=node)
        wait_for_membership(self.members, node, is_member=False)

    def discard(self, node):
        node.kill()
        del self.cluster.hosts[self.members.index(node)]
        self.members.remove(node)

    def join(self, replaced=None):
        """Clients send requests to the new node from its start on."""
        self.cluster.hosts.append(Host(next(self.numbers)))
        new = self.cluster.start_candidate(self.cluster.hosts[-1])
        self.load.use(self.members)
        begin_adding(self.other(new), new, replaced)
        new.wait_until_ready()
        wait_for_membership(self.members, new, is_member=True)

    def cause_faults(self):
        kinds = [self.kill, self.freeze, self.add, self.replace]
        for number in range(self.test.values.faults):
            if number % len(kinds) == 0:
                self.chance.shuffle(kinds)
            fault = kinds[number % len(kinds)]
            self.test.say(f"fault {number + 1:3} at {time.time():.1f}  {fault.__name__}")
            fault(self.chance.choice(self.members))
            problem = wait_until_settled(self.cluster, CHANGE_SECONDS)
            require(not problem, f"{', '.join(node.node_id for node in self.members)} are in sync {problem}")
            self.load.wait_for_progress()

    def is_rejected(self, operations):
        path = history_of(operations, os.path.join(self.test.folder, "tampered.jsonl")).path
        done = subprocess.run([CHECKER, path], capture_output=True, text=True, check=False)
        return (done.returncode == 1 and "undecided" not in done.stdout) or violations(operations)

    def judge(self):
        self.load.finish()
        operations = self.load.operations
        expect_linearizable(self.test.checks, history_of(operations, os.path.join(self.test.folder, "history.jsonl")))
        found = violations(operations)
        self.expect(not found, f"each increment counts once, and each lock has one owner at a time {found[:3] or ''}")
        results = Counter(operation.result for operation in operations if operation.kind in WRITES)
        self.expect(results[CONDITION_FAILED] and results.keys() & REFUSALS,
                    f"writes met failed conditions and refusals: {dict(results)}")
        for name, changed in tampered(operations):
            self.expect(self.is_rejected(changed), f"the checks reject the history with {name}")


def run(test):
    faults = DynamoFaults(test)
    faults.start()
    faults.cause_faults()
    faults.judge()
