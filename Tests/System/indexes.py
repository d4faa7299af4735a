"""Table options, expiry, indexes and idempotency keys on three nodes with tokens and a short gc grace.

One member first holds the feature level back. The cluster then has deletes, purges, restarts and a replaced node before
the features are checked. indexes_expiry.py checks expiry, and indexes_commands.py checks commands, exports and backups.
"""

import hashlib
import itertools
from pathlib import Path

import indexes_commands
import indexes_expiry
from faults.network import Host
from harness.certificates import write_secret
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import delete_all, put_all
from harness.convergence import wait_until_settled
from harness.http_client import Access, token
from harness.member_changes import begin_adding, wait_for_membership
from harness.node_queries import metric, tombstones_of
from harness.tables import (attempt, build_index, call, options_of, paged, queried_keys, refusal, rows_of,
                            wait_for_options_level)
from harness.traces import Collector

FLAGS = ["--heartbeat-interval-ms", "200", "--anti-entropy-interval-ms", "1000", "--partitions", "16",
         "--gc-grace", "8s", "--hint-window", "4s", "--trace-max-per-second", "0"]
HELD = ["--max-feature-level", "2"]
# The role and the table prefix of each token.
TOKENS = {"all": ("admin", ""), "reader": ("read", ""), "some": ("write", "peo")}
CHANGES = 120


def increment(node, number, by=1):
    return attempt(node, "POST", "counters/items/hot/increment", {"pointer": "/n", "by": by, "initial": 0},
                   [f"Idempotency-Key: change-{number}"])


class UsedCluster:
    def __init__(self, test):
        self.folder, self.expect = Path(test.folder), test.checks.expect
        self.secret = ["--cluster-secret-file", write_secret(str(self.folder / "secret"), "only-an-example")]
        self.token = ["--token-file", write_secret(self.folder / "token", "all")]
        tokens = write_secret(self.folder / "tokens", "\n".join(
            f"{name} {role} {hashlib.sha256(name.encode()).hexdigest()} {prefix}"
            for name, (role, prefix) in TOKENS.items()))
        Access.fields = ("Authorization: Bearer all",)
        self.collector = Collector(test.folder)
        test.at_end(self.collector.end)
        self.cluster = Cluster(test.folder, flags=[*FLAGS, *self.secret, "--auth-token-file", tokens], prefix=[
            "env", f"OTEL_EXPORTER_OTLP_ENDPOINT={self.collector.url}", "OTEL_TRACES_SAMPLER=always_on",
            "OTEL_BSP_SCHEDULE_DELAY=200"])
        test.at_end(self.cluster.end)
        self.nodes = self.cluster.nodes
        self.turns = itertools.count()
        self.people = {f"p{n:03}": {"city": ("Rome", "Oslo", "Lima")[n % 3], "age": n * 7 % 90} for n in range(400)}
        self.versions = []

    @property
    def next_node(self):
        """Each node in turn, as behind a round-robin balancer."""
        return self.nodes[next(self.turns) % len(self.nodes)]

    def call(self, *request):
        return call(self.next_node, *request)

    def total(self, name, **labels):
        return sum(metric(node, name, **labels) for node in self.nodes)

    def wait_for_options(self, table, **options):
        wait_until(lambda: all(options_of(node, table) == options for node in self.nodes),
                   f"all nodes show the options {options} of {table}")

    def settle(self):
        problem = wait_until_settled(self, 60)
        require(not problem, f"the cluster settles {problem}")

    def by_age(self, city=None, ages=range(100)):
        keys = [key for key, item in self.people.items() if city in (None, item["city"]) and item["age"] in ages]
        return sorted(keys, key=lambda key: (self.people[key]["age"], key))

    def start(self):
        self.nodes[2].flags += HELD
        self.cluster.start_all()
        for table in "people", "counters":
            self.cluster.make_table(table)
        deleted = {f"gone{n}": {"city": "Rome", "age": n} for n in range(50)}
        put_all(self.next_node, "people", self.people | deleted)
        delete_all(self.next_node, "people", deleted)

    def raise_level(self):
        first, _, held = self.nodes
        wait_until(lambda: self.total("hedgehog_cluster_feature_level") == 2 * len(self.nodes), "the level is 2")
        for request in [("POST", "", {"name": "refused", "ttl": 60}), ("PATCH", "people", {"consistency": "strong"}),
                        ("PUT", "people/items/refused?ttl=60", {}), ("POST", "people/items/p000/touch?ttl=60", b""),
                        ("PUT", "people/indexes/refused", {"fields": ["/age"]})]:
            answer = attempt(first, *request)
            self.expect(refusal(answer) == (503, "not_ready") and b"node-3 has --max-feature-level 2" in answer.body,
                        f"the refusal of {request[:2]} names the member: {answer.body}")
        self.expect(rows_of(first, "people") == {key: (item, None) for key, item in self.people.items()}
                    and not options_of(first, "people") and attempt(first, "GET", "refused").status == 404,
                    "strong scans work at level 2, and the refused requests have changed nothing")
        held.terminate()
        del held.flags[-len(HELD):]
        held.start_and_wait()
        wait_for_options_level(self.nodes)
        self.settle()

    def count(self):
        answers = [increment(self.nodes[0], number) for number in range(CHANGES)]
        require({answer.status for answer in answers} == {200}, f"{CHANGES} increments succeed")
        self.versions = [answer.header("ETag") for answer in answers]

    def repeat_increments(self, when):
        for node in self.nodes:
            numbers = [*range(0, CHANGES, 17), CHANGES - 1]
            self.expect(all(increment(node, number).header("ETag") == self.versions[number] for number in numbers),
                        f"{when}, {node.node_id} answers repeated increments with their first versions")
        self.expect(refusal(increment(self.next_node, 0, by=2)) == (422, "idempotency_key_reused"),
                    "the oldest key is refused for another change")
        self.expect(rows_of(self.next_node, "counters") == {"hot": ({"n": CHANGES}, None)}, "none has counted twice")
        self.expect(self.total("hedgehog_idempotency_receipts_total", result="found") > 0, "receipts were read")

    def use(self):
        build_index(self.nodes, "people", "early", ["/age"])
        for node in self.nodes:
            node.kill()
        self.cluster.start_all()
        first, second, third = self.nodes
        new = self.cluster.start_candidate(Host(4))
        begin_adding(second, new, replaced=first)
        self.nodes = [second, third, new]
        new.wait_until_ready()
        wait_for_membership(self.nodes, first, is_member=False)
        first.end()
        wait_until(lambda: all(tombstones_of(node, "people") == 0 for node in self.nodes), "tombstones are purged")
        self.settle()

    def check_options(self):
        self.call("POST", "", {"name": "logins", "ttl": 3600, "consistency": "strong"})
        found = 0
        for number in range(60):
            self.call("PUT", f"logins/items/{number}", {})
            found += attempt(self.next_node, "GET", f"logins/items/{number}").header("X-Expires-At") is not None
        self.expect(found == 60, f"the next node finds {found} of 60 new items, each with the default TTL")
        listed = {table["name"]: table for table in self.call("GET", "").json()["tables"]}
        self.expect(set(listed) == {"people", "counters", "logins"} and listed["logins"]["ttl"] == 3600,
                    "the list of tables shows options, and no table of receipts")
        self.call("PATCH", "logins", {"ttl": None})
        self.wait_for_options("logins", consistency="strong")

    def check_indexes(self):
        examined = self.total("hedgehog_index_backfill_rows_total")
        build_index(self.nodes, "people", "place", ["/city"])
        wait_until(lambda: self.total("hedgehog_index_backfill_rows_total") == examined + 3 * len(self.people)
                   and self.total("hedgehog_index_backfills") == 0, "the metrics show one backfill on each replica")
        shown = self.call("GET", "people/indexes/place").json()
        self.expect(shown["percent"] == 100 and {member["node"]: member["state"] for member in shown["nodes"]}
                    == {node.node_id: "active" for node in self.nodes}, f"the progress names each member: {shown}")
        self.expect(queried_keys(self.next_node, "people", "place", equals=["Rome"], limit=25)
                    == sorted(self.by_age("Rome")), "an index has the items that were there before it")
        build_index(self.nodes, "people", "place", ["/city", "/age"])
        self.expect(queried_keys(self.next_node, "people", "place", equals=["Rome"], ge=18, lt=65, limit=25)
                    == self.by_age("Rome", range(18, 65)), "a redefined index has the new order")
        self.call("DELETE", "people/indexes/place")
        self.wait_for_options("people", indexes=[{"name": "early", "fields": ["/age"]}])
        self.expect({refusal(attempt(node, "POST", "people/indexes/place/query", {})) for node in self.nodes}
                    == {(404, "index_not_found")}, "no node serves a deleted index")
        self.people["p001"]["city"] = "Rome"
        put_all(self.next_node, "people", {"p001": self.people["p001"]})
        build_index(self.nodes, "people", "place", ["/city", "/age"])
        self.expect(queried_keys(self.next_node, "people", "place")
                    == [key for city in ("Lima", "Oslo", "Rome") for key in self.by_age(city)],
                    "an index that is created again has the change that was made meanwhile")

    def check_tokens(self):
        for name in "reader", "some":
            with token(name):
                self.expect(queried_keys(self.next_node, "people", "early") == self.by_age()
                            and len(self.call("GET", "people/indexes").json()["indexes"]) == 2
                            and self.next_node.ask("GET", "/openapi.json").status == 200,
                            f"the token {name} queries, lists indexes and reads /openapi.json")
        for name, status, *request in [
            ("reader", 403, "PUT", "people/indexes/x", {"fields": ["/x"]}),
            ("reader", 403, "DELETE", "people/indexes/early"), ("reader", 403, "PATCH", "people", {"ttl": 1}),
            ("reader", 403, "POST", "people/items/p000/touch?ttl=1", b""),
            ("some", 200, "POST", "people/items/p000/touch?ttl=none", b""), ("some", 403, "GET", "logins/indexes"),
            ("some", 403, "POST", "logins/indexes/x/query", {}), ("wrong", 401, "POST", "people/indexes/x/query", {}),
        ]:
            with token(name):
                self.expect(attempt(self.next_node, *request).status == status, f"{name}: {request[:2]} is {status}")

    def check_spans(self):
        names = {"expiry.sweep", "index.backfill", "replicate index_page"}
        wait_until(lambda: names <= {span["name"] for span in self.collector.spans()}, f"the spans {names} arrive")
        for name, key, value in ("expiry.sweep", "db.collection.name", "brief"), (
                "index.backfill", "hedgehog.index", "place"):
            self.expect(any(span["name"] == name and span["attributes"].get(key) == value
                            for span in self.collector.spans()), f"a span {name} has {key} = {value}")

    def lose_members(self):
        frozen, other, new = self.nodes
        frozen.pause()
        self.people["p002"]["age"] = 99
        del self.people["p003"]
        put_all(other, "people", {"p002": self.people["p002"]})
        delete_all(other, "people", ["p003"])
        rows = paged(lambda cursor: call(
            new, "GET", "people/items?consistency=strong&limit=40" + (f"&after={cursor}" if cursor else "")))
        self.expect([(row["key"], row["item"]) for row in rows] == list(self.people.items()),
                    "a strong scan is complete and current while a member is frozen")
        self.expect(queried_keys(new, "people", "early", limit=90) == self.by_age(),
                    "so is a query, which needs the index rows of the node that joined")
        frozen.kill()
        other.kill()
        for path in "logins/items/0", "logins/items":
            self.expect([attempt(new, "GET", path + query).status for query in ("", "?consistency=eventual")]
                        == [503, 200], f"{path} needs a quorum by the table's default, unless the request is eventual")
        self.expect(attempt(new, "POST", "people/indexes/early/query", {}).status == 503, "a query needs a quorum")


def run(test):
    used = UsedCluster(test)
    used.start()
    used.raise_level()
    used.count()
    used.repeat_increments(f"after {CHANGES} changes")
    used.use()
    used.check_options()
    used.check_indexes()
    indexes_expiry.check(used)
    indexes_commands.check(used)
    used.check_tokens()
    used.repeat_increments("after restarts and a replacement")
    used.check_spans()
    used.lose_members()
