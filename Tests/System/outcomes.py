"""Sends three nodes requests and commands that could succeed in words and do something else."""

import json
import urllib.parse
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness.bulk_requests import perform
from harness.checks import wait_until
from harness.cluster import Cluster
from harness.control import control, exported, put_all
from harness.node import PATIENT, Node
from harness.node_queries import ask_json, metric

PUT = {"operations": [{"op": "put", "key": "k", "item": {}}]}
REFUSED = [
    ("POST cluster/changes", {"leave": "node-3"}, {"dry_run": True}),
    ("POST cluster/changes", {"replication_n": 1}, {"note": "x"}),
    ("POST cluster/changes/plan", {"replication_n": 1}, {"note": "x"}),
    ("POST cluster/nodes", {"node": "node-4"}, {"replaces": "node-3"}),
    ("PUT cluster/changes/current", {"paused": True}, {"rate": "1MiB"}),
    ("DELETE cluster/nodes/node-3", {}, {"dry_run": True}),
    ("POST tables/t/batch", PUT, {"atomic": True}),
    ("POST tables/t/batch", PUT, {"dryRun": True}),
    ("POST tables/t/batch", PUT, {"consistency": "all"}),
    ("POST tables", {"name": "u"}, {"ttl": "soon"}),
    ("POST tables", {"name": "u"}, {"dry_run": True}),
    ("DELETE tables/t/items?prefix=k", {}, {"dry_run": True}),
    ("DELETE tables/t/items/k", {}, {"dry_run": True}),
    ("DELETE tables/t", {"confirm": "t"}, {"dry_run": True}),
]


def ask(node, request, body=None, *fields):
    method, path = request.split()
    connection = node.connect()
    answer = connection.ask(method, f"/api/v1/{path}", None if body is None else json.dumps(body).encode(), fields)
    connection.close()
    return answer


def bodies(node, expect):
    for request, body, member in REFUSED:
        answer = ask(node, request, body | member)
        expect(answer.status == 400 and next(iter(member)) in answer.json()["error"], f"{request} refuses {member}")
    expect(ask_json(node, "/api/v1/cluster/status")["epoch"] == 1 and exported(node, "t") == {}
           and exported(node, "u") is None, "nothing has changed")
    for request, body in (("POST tables", {"name": "u"}), ("POST tables/u/batch", PUT)):
        answer = ask(node, request, body | {"note": "x", "dry_run": False})
        expect(answer.status < 300 and "note" in str(answer.json().get("warnings")), f"{request} warns of a member")


def numbers(node, expect):
    for sign in (1, -1):
        middle = sign * 1234567890123456786
        put_all(node, "t", {key: {"id": middle + step} for key, step in zip("abc", (-1, 0, 1), strict=True)})
        for word, keys in {"eq": "b", "ne": "ac", "lt": "a", "le": "ab", "gt": "c", "ge": "bc"}.items():
            page = ask(node, "GET tables/t/items?filter=" + urllib.parse.quote(f"/id {word} {middle}")).json()
            expect("".join(row["key"] for row in page["items"]) == keys, f"{word} {middle} finds {keys}")


def edits(node, expect):
    weak = "If-Match: W/" + ask(node, "PUT tables/t/items/e?consistency=strong", {}).header("ETag")
    expect([ask(node, "PUT tables/t/items/e", {}, weak).status for _ in range(2)] == [200, 412],
           "a weak ETag matches its version only")
    for key in ('"a1"', "a1"):
        ask(node, "POST tables/t/items/n/increment", {"pointer": "/days/mon", "initial": 0}, f"Idempotency-Key: {key}")
        expect(exported(node, "t").get("n") == {"days": {"mon": 1}}, f"an increment with {key} creates parents, once")
    statuses = [ask(node, f"POST tables/t/items/d{depth}/increment", {"pointer": "/a" * depth, "initial": 0}).status
                for depth in (512, 513)]
    expect(statuses == [200, 409], f"it makes no item deeper than allowed: {statuses}")


def commands(node, expect, folder):
    (folder / "item").write_bytes('\ufeff{\r\n  "title": "a b\u009b\u202e"\r\n}\r\n'.encode())
    control(node, "put", "t", "shown", "--file", folder / "item")
    done = control(None, "--url", node.url, "--timeout=60", "scan", "t", "--prefix", "shown")
    expect(done.out == 'shown\t{"title":"a b\\u009b\\u202e"}\n', f"an item from an editor is one line: {done}")
    with open("/dev/full", "wb") as full:
        done = control(None, "token", "shop", "read", folder / "token", output=full)
    expect(done.code == 1 and not (folder / "token").exists(), f"a token whose line is lost is not made: {done}")


def creations(cluster, expect):
    def create_and_put(node, table):
        ask(node, "POST tables", {"name": table})
        return ask(node, f"PUT tables/{table}/items/k", {}).status

    with ThreadPoolExecutor(6) as pool:
        statuses = [status for n in range(100) for status in pool.map(create_and_put, cluster.nodes * 2, [f"c{n}"] * 6)]
    expect(404 not in statuses, f"a table that exists takes items: {statuses.count(404)} of {len(statuses)} are 404")


def changes(cluster, expect):
    for number, (read, write) in enumerate([(1, 3), (2, 3), (3, 3), (2, 2)]):
        asked, watched = cluster.node(1), cluster.nodes[number % 3]
        wanted = {"replication_n": 3, "read_quorum": read, "write_quorum": write}
        accepted = ask(asked, "POST cluster/changes", wanted)
        done = control(watched, "watch-change")
        status = ask_json(watched, "/api/v1/cluster/status")
        expect(accepted.status == 200 and done.code == 0 and wanted.items() <= status.items(),
               f"watch-change at {watched.node_id} ends after the change: {done}")
        for node in cluster.nodes:
            control(node, "watch-change")


def without_quorum(cluster, expect):
    cluster.kill(2)
    cluster.kill(3)
    answer = ask(cluster.node(1), "POST tables/t/batch", PUT | {"consistency": "strong"})
    expect(answer.json()["results"][0]["status"] == 503, "one replica does not acknowledge a strong batch")
    node = cluster.node(1)
    answer = ask(node, "DELETE tables/t/items?prefix=a&consistency=strong")
    expect(answer.status == 503 and answer.json().get("deleted") == 0, "a range deletion that fails has its count")
    wait_until(lambda: ask_json(node, "/api/v1/cluster/nodes")["nodes"][1]["state"] == "dead", "node-2 is dead")
    done = control(node, "replay-hints", "node-2")
    expect(done.code == 1 and "dead" in done.err, f"no replay is reported for a dead member: {done}")


def loop_work(test):
    """Counts loop iterations and compares threads, so that no verdict depends on the machine's speed."""
    node = Node(Path(test.folder) / "single", flags=PATIENT)
    test.at_end(node.end)
    node.start_and_wait()
    perform([node], (("POST", "/api/v1/tables", b'{"name":"t%d"}' % number) for number in range(2000)))
    name = "hedgehog_event_loop_iteration_seconds_count"
    before = metric(node, name)
    counts = ask_json(node, "/api/v1/cluster/table-counts")
    iterations = metric(node, name) - before
    test.checks.expect(len(counts) == 2000 and iterations >= 200, f"2,000 tables are counted in {iterations} steps")
    for key in range(20):
        node.ask("PUT", f"/api/v1/tables/t0/items/{key}", b'{"a":[' + b"1," * 400_000 + b"1]}")

    def ticks():
        paths = (f"/proc/{node.process.pid}/task/{node.process.pid}/stat", f"/proc/{node.process.pid}/stat")
        return [int(Path(path).read_text().rpartition(")")[2].split()[11]) for path in paths]

    before = ticks()
    page = ask(node, "GET tables/t0/items?keys_only=true&filter=" + "%20and%20".join(["/a/400000%20eq%201"] * 8))
    loop, whole = (after - earlier for after, earlier in zip(ticks(), before, strict=True))
    test.checks.expect(page.json()["count"] == 20, "a filter finds all 20 large items")
    test.checks.expect(loop <= whole / 2, f"a filter has {loop} of its {whole} processor ticks on the loop")


def run(test):
    cluster = Cluster(test.folder, flags=["--partitions", "16"])
    test.at_end(cluster.end)
    cluster.start_all()
    cluster.make_table("t")
    cluster.wait_for_conditional_writes()
    node, expect = cluster.node(1), test.checks.expect
    test.run_cases(bodies, numbers, edits, given=[node, expect])
    test.run_cases(commands, given=[node, expect, Path(test.folder)])
    test.run_cases(creations, changes, without_quorum, given=[cluster, expect])
    test.run_cases(loop_work, given=[test])
