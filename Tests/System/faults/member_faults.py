"""Crashes, freezes, lost disks and changes of the members, one at a time, under a RoamingLoad."""

import random
import time

from faults.network import Host
from harness.member_changes import begin_adding, begin_removing, wait_for_membership
from harness.node_queries import ask_json

FLAGS = ["--heartbeat-interval-ms", "200", "--failure-timeout-ms", "1500", "--anti-entropy-interval-ms", "1000",
         "--partitions", "16", "--gc-grace", "20s", "--hint-window", "10s", "--access-log", "errors"]


class MemberFaults:
    def __init__(self, test, cluster, load):
        self.test, self.expect, self.chance = test, test.checks.expect, random.Random(test.values.seed)
        self.cluster, self.load = cluster, load
        test.at_end(cluster.end)
        test.at_end(load.is_stopped.set)

    def number(self, node):
        return self.cluster.nodes.index(node) + 1

    def others(self, node):
        return [member for member in self.load.members if member is not node]

    def start_again(self, node):
        seeds = ",".join(other.host_port for other in self.others(node))
        node.flags = ["--seed-nodes", seeds, "--bootstrap-expect", "0", *node.flags[4:]]
        node.start_and_wait()

    def kill(self, node):
        self.cluster.kill(self.number(node))
        time.sleep(self.chance.uniform(0.2, 2.5))
        self.start_again(node)

    def freeze(self, node):
        node.pause()
        time.sleep(self.chance.uniform(2.5, 4))
        node.resume()

    def lose_disk(self, node):
        self.cluster.kill(self.number(node))
        self.cluster.lose_disk(self.number(node))
        self.start_again(node)

    def add(self, asked, replaced=None):
        self.cluster.hosts.append(Host(len(self.cluster.nodes) + 1))
        new = self.cluster.start_candidate(self.cluster.hosts[-1])
        begin_adding(asked, new, replaced)
        new.wait_until_ready()
        self.load.members = [*self.load.members, new]
        wait_for_membership(self.others(replaced), new, is_member=True)

    def discard(self, node):
        wait_for_membership(self.others(node), node, is_member=False)
        self.load.members = self.others(node)
        self.cluster.hosts = [host for host in self.cluster.hosts if host.address != node.address]
        self.cluster.kill(self.number(node))
        self.cluster.lose_disk(self.number(node))

    def change_members(self, node):
        """Adds a member through `node` if there are three, and otherwise removes `node`."""
        if len(self.load.members) > 3:
            begin_removing(self.others(node)[0], node)
            self.discard(node)
        else:
            self.add(node)

    def replace(self, node):
        if self.chance.random() < 0.5:
            node.kill()
        self.add(self.others(node)[0], replaced=node)
        self.discard(node)

    def is_healthy(self):
        return all(node.is_ready() and all(member["state"] == "alive" for member in
                                           ask_json(node, "/api/v1/cluster/status")["nodes"])
                   for node in self.load.members)

    def cause(self, number, kinds):
        """Causes a fault and waits for the recovery. Each round has all `kinds`, which it shuffles in place."""
        if number % len(kinds) == 0:
            self.chance.shuffle(kinds)
        fault, node = kinds[number % len(kinds)], self.chance.choice(self.load.members)
        self.test.say(f"fault {number + 1:3} at {time.time():.1f}  {fault.__name__} {node.node_id}, "
                      f"of {len(self.load.members)} members")
        fault(node)
        self.load.wait_until(self.is_healthy, "all members are ready and alive")
        self.load.wait_for_progress()
