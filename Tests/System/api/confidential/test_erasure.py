"""Deleted, overwritten and expired values leave the files of plain stores."""

import json
import subprocess

from harness.checks import wait_until
from harness.control import exported
from harness.dynamo_values import item
from harness.local_database import USED
from harness.node import CONTROL
from harness.node_queries import metric
from harness.planting import files_with, planted
from harness.streams import stream
from harness.tables import attempt, build_index, call

# erase waits for one timeout of a replica.
QUICK = ["--replica-timeout-ms", "4000"]
FATES = ["deleted", "overwritten", "expired", "dropped", "kept"]


def plant(cluster):
    """Returns a text for each fate, which has met it. All are indexed, and were in a table file of the first node."""
    texts, node = {fate: planted() for fate in FATES}, cluster.first
    for table in "notes", "gone":
        call(node, "POST", "", {"name": table})
        build_index(cluster.nodes, table, "by-text", ["/text"])
    for fate, text in texts.items():
        call(node, "PUT", f"{'gone' if fate == 'dropped' else 'notes'}/items/{fate}", {"text": text})
    wait_until(lambda: all(files_with(node.store, text) for text in texts.values()), "the first replica has the items")
    node.terminate()
    node.start_and_wait()
    cluster.settle()
    call(node, "PUT", "notes/items/expired?ttl=1", {"text": texts["expired"]})
    call(node, "DELETE", "notes/items/deleted")
    call(node, "PUT", "notes/items/overwritten", {"text": "new"})
    call(node, "DELETE", "gone?confirm=gone")
    wait_until(lambda: all(metric(each, "hedgehog_storage_tombstones", table="notes") != 1
                           and metric(each, "hedgehog_storage_items", table="notes") == 2 for each in cluster.nodes),
               "the item has expired")
    return texts


def left(cluster, texts):
    return [fate for fate, text in texts.items() if any(files_with(node.store, text) for node in cluster.nodes)]


def test_an_idle_cluster_erases_by_itself(fresh_cluster):
    cluster = fresh_cluster(flags=["--erase-within", "8s"])
    texts = plant(cluster)
    wait_until(lambda: left(cluster, texts) == ["kept"], "only the kept value is in the files")
    assert exported(cluster.first, "notes") == {"kept": {"text": texts["kept"]}, "overwritten": {"text": "new"}}
    wait_until(lambda: metric(cluster.first, "hedgehog_storage_erased_timestamp_seconds") > 0, "the metric shows it")


def test_erase_does_so_now_on_a_used_cluster_beside_wrk(fresh_cluster):
    cluster = fresh_cluster(**USED).use()
    texts = plant(cluster)
    with cluster.beside_wrk():
        assert "deleted" in left(cluster, texts)
        done = cluster.command("erase", "notes")
        assert done.code == 0, done
        assert left(cluster, texts) == ["kept"]
        assert metric(cluster.first, "hedgehog_http_requests_total", table="wrk", status="5xx") == 0
    assert "erased the deleted values of notes from the files of node-2, node-3, node-4" in done.out
    assert exported(cluster.first, "notes") == {"kept": {"text": texts["kept"]}, "overwritten": {"text": "new"}}
    assert "requested the erasure of notes" in cluster.command("history").out
    with cluster.acting_as("example-of-the-shop"):
        assert cluster.first.ask("POST", "/api/v1/debug/erasure?table=shop").status == 401


def test_erase_needs_every_member_and_waits_for_a_missed_delete(fresh_cluster):
    cluster, text = fresh_cluster(flags=QUICK), planted()
    first, _, last = cluster.nodes
    cluster.processes.make_table("notes")
    call(first, "PUT", "notes/items/a", {"text": text})
    wait_until(lambda: files_with(last.store, text), "the third replica has the item")
    last.kill()
    call(first, "DELETE", "notes/items/a")
    done = cluster.command("erase", "notes", node=first)
    assert (done.code, "it needs every member; node-3" in done.err) == (1, True)
    last.start()
    last.wait_for_readiness_text("checks", "the node listens")
    wait_until(lambda: cluster.command("erase", "notes", node=first).code == 0, "erase succeeds")
    assert left(cluster, {"deleted": text}) == []


def erase_until_it_waits(cluster, reason, release):
    """Runs erase, and calls `release` once it has said that it waits. Returns its exit code."""
    words = [CONTROL, "erase", "notes", "--url", cluster.url, *cluster.access_options]
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as command:
        try:
            assert any(reason in line for line in command.stderr)
            release()
            return command.wait(300)
        finally:
            command.kill()


def test_erase_waits_for_a_member_that_only_its_peers_cannot_reach(network, fresh_cluster):
    links, text = network(3), planted()
    cluster = fresh_cluster(network=links, has_tokens=True, flags=QUICK)
    cluster.processes.make_table("notes")
    call(cluster.first, "PUT", "notes/items/a", {"text": text})
    wait_until(lambda: files_with(cluster.nodes[2].store, text), "the third replica has the item")
    links.cut_only({(1, 3), (2, 3), (3, 1), (3, 2)})
    call(cluster.first, "DELETE", "notes/items/a")
    assert erase_until_it_waits(cluster, "waiting, because node-", lambda: links.cut_only(set())) == 0
    assert left(cluster, {"deleted": text}) == []


def test_erase_waits_for_expired_items_that_a_leap_of_the_clock_holds(fresh_cluster):
    cluster, text = fresh_cluster(count=1, clocks=True, flags=["--leap-hold", "20s"]), planted()
    cluster.processes.make_table("notes")
    call(cluster.first, "PUT", "notes/items/a?ttl=600", {"text": text})
    cluster.processes.clock(1).set(3600)
    wait_until(lambda: attempt(cluster.first, "GET", "notes/items/a").status == 404, "the item has expired")
    assert erase_until_it_waits(cluster, "still has expired items", lambda: None) == 0
    assert left(cluster, {"expired": text}) == []


def test_erase_names_the_other_places(fresh_cluster, tmp_path):
    def places(table):
        done = cluster.command("erase", table, "--json")
        assert done.code == 0, done
        return {each["place"]: each["holds"] for each in json.loads(done.out)["other_places"]}

    cluster = fresh_cluster(count=1)
    cluster.create("orders", stream(), id="S")
    cluster.call("PutItem", "orders", Item=item(id="a"))
    assert places("orders") == {
        "the stream": "values", "tombstones": "keys", "the history": "keys", "backups and exports": "values"}
    assert cluster.command("archive", tmp_path / "archive", "--once").code == 0
    assert "the archive" in places("orders")
    assert json.loads(cluster.command("erase", "ordres", "--json").out)["table_exists"] is False
    assert "because there is no table ordres" in cluster.command("erase", "ordres").out
    assert attempt(cluster.first, "GET", "ordres").status == 404
    assert cluster.first.ask("POST", "/api/v1/debug/erasure").status == 400
