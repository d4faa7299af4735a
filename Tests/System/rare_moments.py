"""Aimed schedules that random faults do not reach. None may lose an acknowledged item or give a false answer.

Each case has a cluster of its own, with the default heartbeat interval.
"""

import contextlib
import json
import os
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from email.utils import parsedate_to_datetime

from faults.network import Network
from faults.slow_parts import frozen
from faults.wall_clock import REREAD_SECONDS, WallClock
from harness.certificates import write_secret
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import control, exported, put_all
from harness.dynamo import Caller, definition
from harness.dynamo_cluster import item
from harness.feed import GONE, Copy, feed_path, make_feed, poll
from harness.http_client import Unanswered
from harness.node_queries import ask_json, metric
from harness.tables import attempt, call, expiry_of, options_of, refusal

PAUSE_SECONDS = 6
LEASE_SECONDS = 600


class Moments:
    def __init__(self, test):
        self.test, self.expect, self.network = test, test.checks.expect, Network(3)
        self.secret = write_secret(os.path.join(test.folder, "secret"), "only-an-example")
        self.cluster, self.clock = None, None

    @contextlib.contextmanager
    def nodes(self, name, count=3, flags=(), has_clock=False):
        """`has_clock` lets `self.clock` move both clocks of the first node."""
        self.cluster = Cluster(f"{self.test.folder}/{name}", self.network.hosts[:count],
                               flags=["--partitions", "16", "--cluster-secret-file", self.secret, *flags])
        first = self.cluster.node(1)
        if has_clock:
            self.clock = WallClock(first.folder, moves_both=True)
            first.command_prefix += self.clock.prefix
        try:
            self.cluster.start_all()
            make_feed(self.cluster.nodes, "t")
            yield self.cluster.nodes
        finally:
            self.cluster.end()
            WallClock.clean_up_after(first.process.pid)

    @contextlib.contextmanager
    def cut(self, number, *others):
        self.network.cut_only({pair for other in others for pair in ((number, other), (other, number))})
        try:
            yield
        finally:
            self.network.cut_only(set())

    def command(self, node, *words):
        done = control(node, *words, "--cluster-secret-file", self.secret)
        require(done.code == 0, f"hedgehogctl {words[0]} succeeds {done.err if done.code else ''}")
        return done

    def paused_machine(self):
        for is_third_dead in False, True:
            with self.nodes(f"paused-{is_third_dead}", has_clock=True) as (first, second, third):
                call(first, "PUT", f"t/items/lease?consistency=strong&ttl={LEASE_SECONDS}", {})
                time.sleep(2)
                if is_third_dead:
                    third.kill()
                with frozen(first):
                    time.sleep(PAUSE_SECONDS + 0.1)
                    self.clock.set(-PAUSE_SECONDS)
                for _ in range(4):
                    self.renew(first, second)
                    time.sleep(0.5)

    def renew(self, node, witness):
        sent = time.time()
        answer = attempt(node, "POST", f"t/items/lease/touch?ttl={LEASE_SECONDS}")
        if answer.status == 200:
            lifetime = expiry_of(witness, "t", "lease") - sent
            self.expect(lifetime > LEASE_SECONDS - 1, f"a renewal for {LEASE_SECONDS} s gives {lifetime:.1f} s")
        else:
            self.expect(answer.json().get("outcome") == "not_applied", f"it is refused without effect: {answer.body}")

    def leaping_clocks(self):
        for place in ["among peers", "beside a dead one"] + ["cut off"] * self.network.can_cut:
            with self.nodes(f"leap-{place[0]}", has_clock=True) as (first, second, third):
                self.write_leases(second)
                if place == "beside a dead one":
                    third.kill()
                with self.cut(1, 2, 3) if place == "cut off" else contextlib.nullcontext():
                    self.clock.set(7200)
                    time.sleep(REREAD_SECONDS + 4)
                    statuses = [attempt(first, "GET", "t/items/k1").status,
                                attempt(first, "PUT", "t/items/k1", {}).status]
                    self.expect(statuses == [200, 200], f"{place}, eventual requests give {statuses}")
                time.sleep(2)
                left = len(exported(first, "t")), Caller(second).call("Scan", TableName="leases")["Count"]
                self.expect(left == (1000, 50), f"{place}, {left} of 1000 native and 50 DynamoDB items are left")

    @staticmethod
    def write_leases(node):
        lines = "".join(json.dumps({"key": f"k{number}", "item": {}, "ttl": 3600}) + "\n" for number in range(1000))
        call(node, "POST", "t/import?consistency=strong", lines.encode())
        caller = Caller(node)
        caller.call("CreateTable", **definition("leases", id="N"))
        caller.call("UpdateTimeToLive", TableName="leases",
                    TimeToLiveSpecification={"AttributeName": "ends", "Enabled": True})
        for number in range(50):
            caller.call("PutItem", TableName="leases", Item=item(id=number, ends=int(time.time()) + 3600))
        time.sleep(2)

    def date_of_wrong_clock(self):
        with self.nodes("date", has_clock=True) as (first, _, _):
            self.clock.set(1200)
            time.sleep(REREAD_SECONDS + 1)
            wait_until(lambda: metric(first, "hedgehog_clock_ahead_seconds") > 1000, "the clock is found ahead")
            time.sleep(0.2)
            ahead = parsedate_to_datetime(first.ask("GET", "/livez").header("Date")).timestamp() - time.time()
            self.expect(abs(ahead) < 300, f"with a clock that is 1200 s ahead, Date is {ahead:.0f} s ahead")

    def creators_apart(self):
        def create(node, options):
            return attempt(node, "POST", "", {"name": "new", **options}).status

        options = [{}, {"ttl": 600}]
        with self.nodes("apart", flags=["--sync", "interval"]) as nodes, self.cut(1, 2), ThreadPoolExecutor() as pool:
            statuses = list(pool.map(create, nodes, options))
            require(sorted(statuses) == [201, 409], f"two creators that cannot reach each other get {statuses}")
            self.expect(options_of(nodes[2], "new") == options[statuses.index(201)], "the winner's options hold")

    def missed_creation(self):
        with self.nodes("missed") as (first, second, third):
            with self.cut(3, 1, 2), ThreadPoolExecutor(12) as pool:
                call(first, "DELETE", "t?confirm=t")
                reads, writes = [], []
                for table in "t", "new":
                    token = make_feed([first, second], table)
                    call(first, "PUT", f"{table}/items/a?consistency=strong", {})
                    reads += [("GET", path) for path in (f"{table}/items/a?consistency=strong",
                              f"{table}/items?consistency=strong", feed_path(table, since=token))]
                    writes += [("POST", f"{table}/items/a/increment", {"pointer": "/n"})]
                statuses = list(pool.map(lambda asked: attempt(third, *asked).status, reads + writes))
                self.expect(set(statuses) == {503}, f"strong requests at the node that is cut off give {statuses}")
                self.expect(attempt(third, "GET", "none/items/a").status == 404, "an eventual one gets its answer")
            seen = []
            wait_until(lambda: seen.append({attempt(third, *read).status for read in reads}) or seen[-1] == {200},
                       "the node serves both tables")
            self.expect(set().union(*seen) <= {200, 503}, "until then, it gives no other answer than 503")
            self.expect(attempt(third, "GET", "none/items/a?consistency=strong").status == 404, "a true 404 stays")

    def founder_without_disk(self):
        def takes_lock():
            with contextlib.suppress(OSError, Unanswered):
                attempt(founder, "POST", "", {"name": "t"})
                status = attempt(founder, "PUT", "t/items/lock", {}, ["If-None-Match: *"]).status
                return status != 503 and status

        with self.nodes("founder", count=1, flags=["--bootstrap-expect", "1"]) as (founder,):
            self.cluster.flags = self.cluster.flags[:-2]
            for host in self.network.hosts[1:]:
                node = self.cluster.start_candidate(host)
                wait_until(lambda node=node: "waiting to be added" in node.readiness(), "a node reaches the founder")
            done = self.command(founder, "add-node", "node-2", "node-3", "--wait")
            self.expect("give node-1 --bootstrap-expect 0 --seed-nodes" in done.err, "add-node names the new flags")
            call(founder, "PUT", "t/items/lock?consistency=strong", {})
            for seconds_down in 0, 0, 1.3:
                founder.kill()
                self.cluster.lose_disk(1)
                time.sleep(seconds_down)
                founder.start()
                status = wait_until(takes_lock, "the founder answers")
                require(status == 412, f"on an empty disk, the founder answers a request for a held lock with {status}")
                wait_until(lambda: not ask_json(founder, "/api/v1/cluster/status")["recovery"], "it recovers")

    def given_up_writes(self):
        with self.nodes("given-up") as (first, second, third):
            copy = Copy("t").catch_up([first])
            third.kill()
            call(first, "PUT", "t/items/lost?consistency=strong", {})
            require("lost" in copy.catch_up([first]).live(), "a reader has seen a write")
            for number in 1, 2:
                self.cluster.kill(number)
                self.cluster.lose_disk(number)
            for node in third, first, second:
                node.start()
            wait_until(lambda: "on one of them only" in first.readiness(), "the recovery cannot finish")
            self.command(first, "accept-data-loss", first.node_id, "--yes")
            second.wait_until_ready()
            for node in first, second, third:
                wait_until(lambda node=node: refusal(attempt(node, "GET", copy.path())) == GONE, "the token is gone", 5)
            self.expect(Copy("t").catch_up([third, first]).live() == {}, "a new copy lacks the write")

    def power_failure_during_scan(self):
        for count in 1, 3:
            with self.nodes(f"power-{count}", count, flags=["--sync", "interval"]) as nodes:
                self.lose_power(nodes)

    def lose_power(self, nodes):
        """A copy of each directory stands for what the last sync has left on the disk."""
        def status_after_restart():
            self.cluster.start_all()
            return wait_until(lambda: {attempt(nodes[0], "GET", copy.path()).status} - {503}, "the feed answers")

        put_all(nodes[0], "t", {"a": {}, "c": {}, "d": {}})
        copy = Copy("t", since=poll(nodes[0], "t", since=0, limit=1)["next"], limit=1)
        with frozen(*nodes):
            for node in nodes:
                subprocess.run(["cp", "-a", "--sparse=always", node.store, f"{node.store}-synced"], check=True)
        call(nodes[0], "PUT", "t/items/b?consistency=strong", {})
        time.sleep(0.5)
        copy.apply_page(call(nodes[0], "GET", copy.path()).json())
        require(list(copy.live()) == ["b"], "the first scan has a write that is not synced")
        self.cluster.end()
        self.expect(status_after_restart() == {200}, "the token outlasts a crash without a loss")
        self.cluster.end()
        for node in nodes:
            shutil.rmtree(node.store)
            os.rename(f"{node.store}-synced", node.store)
        self.expect(status_after_restart() == {410}, f"after the loss of that write on {len(nodes)} nodes, it is gone")


def run(test):
    moments = Moments(test)
    test.run_cases(moments.paused_machine, moments.leaping_clocks, moments.date_of_wrong_clock,
                   moments.founder_without_disk, moments.given_up_writes, moments.power_failure_during_scan)
    if moments.network.can_cut:
        test.run_cases(moments.creators_apart, moments.missed_creation)
    else:
        test.say("this machine forbids network namespaces, so the cases with cut links are left out")
