"""The answers of a node in its first moments after a restart or a stall, and while it is full of clients."""

import contextlib
import random
import socket
import time

from harness import dynamo
from harness.checks import wait_until
from harness.cluster import Cluster
from harness.control import control, put_all
from harness.http_client import request
from harness.loaded_cluster import LoadedCluster
from harness.node import PATIENT
from harness.node_queries import ask_json, count_of, metric
from harness.tables import attempt, call

ITEMS = 10000


def first_answer(node, method, path, body=None):
    """Returns the answer to the first request that the starting node accepts."""
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        with contextlib.suppress(ConnectionRefusedError):
            return attempt(node, method, path, body)
    raise TimeoutError(f"{node.node_id} does not listen")


def behind(asked, node):
    members = ask_json(asked, "/api/v1/cluster/status")["nodes"]
    return next(member for member in members if member["id"] == node.node_id).get("behind")


def miss_writes(test, first, third, table):
    call(first, "POST", "", {"name": table})
    third.kill()
    keys = [f"key-{number}" for number in range(ITEMS)]
    put_all(first, table, dict.fromkeys(keys, {"n": 1}))
    third.start()
    statuses = [first_answer(third, "GET", f"{table}/items/{keys[-1]}").status]
    listed = next(each for each in call(third, "GET", "").json()["tables"] if each["name"] == table)
    counts = [listed["item_count"], count_of(third, table)[0]]
    for number in range(100):
        statuses.append(attempt(third, "GET", f"{table}/items/{random.choice(keys)}").status)
        attempt(third, "PUT", f"{table}/items/own-{number}", {})
        statuses.append(attempt(third, "GET", f"{table}/items/own-{number}").status)
    test.checks.expect(set(statuses) == {200}, f"{statuses.count(200)} of {len(statuses)} reads find their item")
    test.checks.expect(counts == [ITEMS] * 2, f"the counts at the returning node are {counts}")
    wait_until(lambda: metric(third, "hedgehog_replica_behind") == 0 and not behind(first, third), "it catches up", 120)


def reads_after_hints(used):
    with used.beside_wrk():
        miss_writes(used.test, used.first, used.nodes[2], "missed")


def first_requests(used):
    node = used.nodes[1]
    for method, body in (("PUT", {}), ("GET", None), ("DELETE", None)):
        node.kill()
        node.start()
        answer = first_answer(node, method, "shop/items/first?consistency=strong", body)
        used.expect(answer.status == 200, f"the first {method} after a restart succeeds {answer.body[:200]}")
    node.kill()
    node.start()
    answer = first_answer(node, "POST", "shop/import?consistency=strong", b'{"key":"first","item":{}}\n')
    used.expect(b'"saved":1' in answer.body, f"so does an import {answer.body[:200]}")
    used.settle()


def writes_after_stall(used):
    node = used.nodes[1]
    used.create("stalls", id="S")
    node.tls = used.certificates.context()
    authority = used.certificates.path("authority.pem")
    client = dynamo.client(node, used.credentials, authority=authority, retries={}, read_timeout=120)
    client.meta.events.register("request-created", lambda **_: attempts.append(1))
    for size in (10, 200_000):
        attempts = []
        item = {"TableName": "stalls", "Item": {"id": {"S": f"old-{size}"}, "fill": {"S": "x" * min(size, 40_000)}}}
        with contextlib.closing(node.connect()) as waiting:
            waiting.ask("GET", "/livez")
            node.pause()
            waiting.send(used.caller(node).request("PutItem", item))
            time.sleep(1.5)
            node.resume()
            client.put_item(TableName="stalls", Item={"id": {"S": "new"}, "fill": {"S": "x" * size}})
            used.expect(len(attempts) <= 4, f"a new write of {size} bytes succeeds at attempt {len(attempts)}")
            used.equal(dynamo.result_of(waiting.receive()), "ServiceUnavailable", "the waiting write is refused")


def used_cluster(test):
    with contextlib.ExitStack() as stack:
        used = LoadedCluster(test, "used", is_used=True)
        stack.callback(used.end)
        for part in (reads_after_hints, first_requests, writes_after_stall):
            part(used)


def start_cluster(test, name, *flags):
    cluster = Cluster(f"{test.folder}/{name}", flags=[*flags, *PATIENT])
    test.at_end(cluster.end)
    cluster.start_all()
    cluster.wait_for_conditional_writes()
    return cluster


def dropped_hints(test):
    cluster = start_cluster(test, "dropped", "--hint-budget", "10KiB")
    first, second, third = cluster.nodes
    miss_writes(test, first, third, "missed")
    third.kill()
    put_all(first, "missed", {"late": {}})
    wait_until(lambda: behind(second, third) == {"writes": 1}, "a member that holds no hint shows the missed write")
    test.checks.expect("1 writes" in control(second, "cluster-status").out, "cluster-status shows it")
    cluster.end()
    third.start()
    test.checks.expect(first_answer(third, "GET", "missed/items/key-1").status == 200, "alone, the node answers")
    cluster.end()


def held_write(test):
    """The peers are frozen, so a restarted node holds a write whose client leaves. A busy machine needs more tries."""
    def is_refused():
        third.kill()
        third.start()
        wait_until(lambda: "confirm" in third.readiness(), "the node listens")
        with contextlib.closing(third.connect()) as connection:
            connection.send(request("PUT", "/api/v1/tables/t/items/a", b"{}"))
            connection.socket.shutdown(socket.SHUT_WR)
            return b"the write is not applied" in connection.receive().body

    cluster = start_cluster(test, "held")
    first, second, third = cluster.nodes
    cluster.make_table("t")
    first.pause()
    second.pause()
    wait_until(is_refused, "a held write whose client has left is refused")
    cluster.end()


def idle_clients(test):
    cluster = start_cluster(test, "crowded", "--max-connections", "100")
    first, second, third = cluster.nodes
    cluster.make_table("t")
    third.kill()
    crowd = [node.connect() for node in (first, second) for _ in range(105)]
    test.checks.expect(first.ask("GET", "/livez").status == 200, "a full node answers a probe")
    third.start()
    answer = first_answer(third, "PUT", "t/items/a?consistency=strong", {})
    test.checks.expect(answer.status == 200, f"a restarted member reaches its full peers {answer.body[:200]}")
    wait_until(lambda: attempt(first, "GET", "t/items/a").status == 200, "an idle client makes way for a new one")
    test.checks.expect(metric(first, "hedgehog_http_connections_evicted_total") > 0, "that is counted")
    test.checks.expect(crowd[70].ask("GET", "/api/v1/tables").status == 200, "a younger connection is still open")
    cluster.end()


def run(test):
    test.run_cases(used_cluster, dropped_hints, held_write, idle_clients, given=[test])
