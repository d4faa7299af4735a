import contextlib
import json

from harness.checks import wait_until
from harness.tables import options_of


def create_at_once(nodes, bodies):
    with contextlib.ExitStack() as stack:
        connections = [stack.enter_context(contextlib.closing(node.connect())) for node in nodes]
        for node, connection, body in zip(nodes, connections, bodies, strict=True):
            connection.send(node.request("POST", "/api/v1/tables", json.dumps(body).encode()))
        return [connection.receive().status for connection in connections]


def expect_options(nodes, table, options):
    wait_until(lambda: all(options_of(node, table) == options for node in nodes), f"{table} has {options}", 10)


def test_options_of_two_creations_never_merge(cluster, name):
    options = [{}, {"ttl": 2}]
    for number in range(30):
        table = f"{name}-{number}"
        nodes = [cluster.first, cluster.next_node]
        statuses = create_at_once(nodes, [{"name": table, **one} for one in options])
        assert sorted(statuses) == [201, 409]
        expect_options(cluster.nodes, table, options[statuses.index(201)])


def test_one_of_many_creators_wins(cluster, name):
    nodes = [cluster.next_node for _ in range(60)]
    statuses = create_at_once(nodes, [{"name": name, "ttl": 1 + number} for number in range(60)])
    assert sorted(statuses) == [201] + [409] * 59
    expect_options(cluster.nodes, name, {"ttl": 1 + statuses.index(201)})
