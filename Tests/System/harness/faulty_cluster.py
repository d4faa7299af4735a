"""Three nodes with boto3 clients, which are killed, frozen, cut off and replaced in turn."""

import itertools
import random
import threading
import time
from pathlib import Path

from faults.network import Network
from harness import dynamo
from harness.certificates import write_secret
from harness.checks import wait_until
from harness.cluster import Cluster
from harness.control import control
from harness.local_database import SHORT_GRACE
from harness.member_changes import wait_for_membership
from harness.node_queries import ask_json

FLAGS = ["--heartbeat-interval-ms", "200", "--failure-timeout-ms", "1500", "--partitions", "16",
         "--access-log", "errors", *SHORT_GRACE]


class FaultyCluster:
    """A subclass has `progress()`, which counts the acknowledged writes."""

    def __init__(self, test, flags=()):
        self.test, self.expect, self.chance = test, test.checks.expect, random.Random(test.values.seed)
        self.secret = ["--cluster-secret-file", write_secret(Path(test.folder, "secret"), "only-an-example")]
        self.network = Network(3)
        self.cluster = Cluster(test.folder, hosts=list(self.network.hosts), flags=[*FLAGS, *self.secret, *flags])
        test.at_end(self.cluster.end)
        self.members = self.cluster.nodes
        self.stopping, self.has_ended = threading.Event(), False
        self.cluster.start_all()
        dynamo.wait_for_api(self.members)
        self.connect()

    def connect(self):
        self.sdks = [dynamo.client(node, connect_timeout=1, read_timeout=2) for node in self.members]

    def kill(self, node):
        victims = {node, self.chance.choice(self.members)}
        for victim in victims:
            victim.kill()
            time.sleep(self.chance.uniform(0.5, 2.5))
        for victim in victims:
            victim.start()

    def freeze(self, node):
        node.pause()
        time.sleep(self.chance.uniform(1, 4))
        node.resume()

    def cut(self, node):
        own = self.cluster.hosts[self.members.index(node)].number
        self.network.cut_only([(host.number, own) for host in self.cluster.hosts if host.number != own])
        time.sleep(self.chance.uniform(1, 4))
        self.network.cut_only([])

    def replace(self, node):
        node.kill()
        del self.cluster.hosts[self.members.index(node)]
        self.members.remove(node)
        self.cluster.hosts.append(self.network.add_host())
        new = self.cluster.start_candidate(self.cluster.hosts[-1])
        words = ["add-node", new.node_id, "--replace", node.node_id, *self.secret]
        wait_until(lambda: control(self.members[0], *words).code == 0, "the node is replaced")
        new.wait_until_ready()
        wait_for_membership(self.members, node, is_member=False)
        self.connect()

    def cause_faults(self):
        kinds = [self.kill, self.freeze, *([self.cut] if self.network.can_cut else []), self.replace]
        self.wait_for_progress()
        for fault in itertools.islice(itertools.cycle(kinds), self.test.values.faults):
            self.test.say(f"{fault.__name__} after {self.progress()} acknowledged writes")
            fault(self.chance.choice(self.members))
            self.wait_for_progress()

    def wait_for_progress(self):
        def sees_all(node):
            return all(each["state"] == "alive" for each in ask_json(node, "/api/v1/cluster/nodes")["nodes"])

        for node in self.members:
            node.wait_until_ready()
        wait_until(lambda: all(map(sees_all, self.members)), "all members see each other")
        goal = self.progress() + 100
        wait_until(lambda: self.progress() >= goal, "writes go on", 120)
