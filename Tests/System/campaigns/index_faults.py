"""Clients write, query and scan indexed items and increment one counter, while FAULTS faults happen one by one.

Nodes are killed, frozen and lose their disks, an index is backfilled across a crash, and members join and leave. One
wrong clock stays wrong during the faults that follow it. The test fails if:

  - a query, a strong scan or a strong GET returns an item that is stale, does not match or is out of order;
  - a query does not return an item exactly once that was acknowledged before it and has kept its position;
  - an item is absent before its expiry or present after it, or returns without a write after it was absent;
  - an increment is lost or counts twice, although it is retried and later repeated with its Idempotency-Key;
  - one of these rules has met no case.
"""

from faults.member_faults import FLAGS, MemberFaults
from harness.checks import wait_until
from harness.cluster import Cluster
from harness.control import put_all
from harness.node_queries import metric
from harness.tables import attempt, build_index, wait_for_index, wait_for_options_level
from workloads.index_clients import COUNTER, FIELDS, LATE_CHANGES, TABLE, Workload
from workloads.index_history import CASES, RANKS, Verdict

CLOCK_ERRORS_SECONDS = (5, -5, 3600, -3600, 31_536_000, -31_536_000)
FAULTS_PER_GROUP = 3
# Items that no client reads. They come first in key order, so that a backfill takes several steps to reach the others.
FILLERS = 2000


class IndexFaults(MemberFaults):
    def __init__(self, test):
        cluster = Cluster(test.folder, clocks=True, flags=FLAGS)
        super().__init__(test, cluster, Workload(list(cluster.nodes), "first", test.values.seed))

    def start(self):
        self.cluster.start_all()
        wait_for_options_level(self.load.members)
        for table in TABLE, "counters":
            self.cluster.make_table(table)
        put_all(self.cluster.node(1), TABLE, {f"a{n}": {"group": -1, "rank": n} for n in range(FILLERS)})
        build_index(self.load.members, TABLE, "first", FIELDS)
        for client in self.load.clients:
            client.start()
        self.load.wait_for_progress()

    def set_clock(self, node, seconds):
        self.cluster.clock(self.number(node)).set(seconds)
        wait_until(lambda: all(
            abs(metric(other, "hedgehog_peer_clock_offset_seconds", target_node=node.node_id) - seconds) < 1
            for other in self.others(node)), f"all measure that the clock of {node.node_id} is off by {seconds} s")

    def skew(self, node):
        for member in self.load.members:
            if self.cluster.clock(self.number(member)).offset_seconds:
                self.set_clock(member, 0)
        self.set_clock(node, self.chance.choice(CLOCK_ERRORS_SECONDS))

    def backfill(self, node):
        load, asked = self.load, self.others(node)[0]
        old, new = load.indexes[0], f"index-{next(load.numbers)}"
        wait_until(lambda: attempt(asked, "PUT", f"{TABLE}/indexes/{new}", {"fields": FIELDS}).status == 200,
                   f"{new} is defined")
        load.indexes = [new]
        self.kill(node)
        wait_for_index(load.members, TABLE, new, FIELDS)
        load.wait_until(lambda: new in load.queried, f"{new} answers a query")
        load.deleted_indexes.add(old)
        wait_until(lambda: attempt(asked, "DELETE", f"{TABLE}/indexes/{old}").status in (200, 404), f"{old} is deleted")

    def cause_faults(self):
        kinds = [self.kill, self.freeze, self.lose_disk, self.skew, self.backfill, *[self.change_members] * 2]
        for number in range(self.test.values.faults):
            if number % FAULTS_PER_GROUP == 1:
                self.load.groups.append({})
            self.cause(number, kinds)

    def judge(self):
        load, client = self.load, self.load.clients[0]
        load.wait_until(lambda: any(distance >= LATE_CHANGES for distance, _ in load.repeats), "a repeat comes late")
        load.stop()
        for group in range(len(load.groups)):
            client.scan_group(group)
            client.query_group(group, RANKS)
        verdict = Verdict(load.groups, load.reads)
        self.expect(not verdict.violations,
                    f"{len(load.reads)} reads have {len(verdict.violations)} violations {verdict.violations[:3]}")
        for case in CASES:
            self.expect(verdict.cases[case], f"{verdict.cases[case]} cases of {case}")
        self.expect(load.refusals["no answer"], f"the clients met the faults: {dict(load.refusals)}")
        counted = client.insist("GET", f"{COUNTER}?consistency=strong").json()["item"]["n"]
        self.expect(counted == len(load.increments), f"{len(load.increments)} increments add up to {counted}")
        late = sum(distance >= LATE_CHANGES for distance, _ in load.repeats)
        self.expect(all(is_same for _, is_same in load.repeats),
                    f"{len(load.repeats)} repeats, {late} of them late, have the version of their first answer")


def run(test):
    faults = IndexFaults(test)
    faults.start()
    faults.cause_faults()
    faults.judge()
