"""A limit reaches all members, outlasts their restarts, and ends."""

import json

from harness.checks import wait_until
from harness.local_database import SHORT_GRACE
from harness.node_queries import metric
from operations.limits.steps import listed, put_status, set_limit


def enforced(cluster):
    return [metric(node, "hedgehog_limits") for node in cluster.nodes]


def test_a_limit_holds_on_a_member_that_was_down_after_restarts_and_on_a_new_member(fresh_cluster):
    used = fresh_cluster(has_tokens=True, has_tls=True, flags=SHORT_GRACE)
    used.processes.make_table("shop")
    first, _, absent = used.nodes
    absent.kill()
    done = used.command("limit", "--table", "shop", "--stop", "--json", node=first)
    identifier = json.loads(done.out)["id"]
    assert json.loads(done.out)["unconfirmed"] == listed(used, first)[identifier]["unconfirmed"] == ["node-3"]
    absent.start_and_wait()
    wait_until(lambda: enforced(used) == [1, 1, 1], "node-3 learns of the limit")
    used.age("shop")
    assert [put_status(node, "shop") for node in used.nodes] == [429] * 3
    assert listed(used)[identifier]["unconfirmed"] == []


def test_a_lone_member_ends_a_limit_and_the_others_do_not_revive_it(fresh_cluster):
    database = fresh_cluster()
    identifier = set_limit(database, "--writes", "--stop")
    first, *others = database.nodes
    for node in others:
        node.kill()
    assert "node-2 has not confirmed" in database.command("unlimit", identifier, node=first).out
    for node in others:
        node.start_and_wait()
    wait_until(lambda: enforced(database) == [0, 0, 0], "no member has the limit")


def test_a_limit_ends_in_time_although_the_clocks_go_back_and_one_wrong_clock_ends_none(fresh_cluster):
    database = fresh_cluster(clocks=True)
    lasting = set_limit(database, "--table", "lasting", "--stop")
    last = database.nodes[2]
    last.kill()
    database.processes.clock(3).set(86_400)
    last.start_and_wait()
    wait_until(lambda: enforced(database) == [1, 1, 1], "node-3 enforces the limit by the time of the others")
    set_limit(database, "--table", "brief", "--stop", "--for", "5s")
    for number in (1, 2, 3):
        database.processes.clock(number).set(-50)
    wait_until(lambda: list(listed(database)) == [lasting], "the brief limit ends", 45)
