"""The connections between members last, and also work through a proxy."""

from faults.buffering_proxy import BufferingProxy
from harness.node import PATIENT
from harness.node_queries import metric
from harness.tables import call

ITEMS = "linked/items"


def write_and_read(cluster, count, text=""):
    for number in range(count):
        item = {"number": number, "text": text}
        target = f"{ITEMS}/{len(text)}-{number}?consistency=strong"
        assert call(cluster.next_node, "PUT", target, item).status == 200
        assert call(cluster.next_node, "GET", target).json()["item"] == item


def test_signed_messages_pass_a_proxy_that_buffers_them(request, fresh_cluster):
    proxies = []

    def prepare(node):
        proxies.append(BufferingProxy(node))
        request.addfinalizer(proxies[-1].end)

    cluster = fresh_cluster(has_tokens=True, base_flags=PATIENT, sampler=None, prepare=prepare)
    cluster.processes.make_table("linked")
    write_and_read(cluster, 30)
    write_and_read(cluster, 6, "x" * 900_000)
    assert all(proxy.paths.count("/internal/v1/replicate") >= 10 for proxy in proxies)
    assert cluster.total("hedgehog_replication_send_total", result="failure") == 0


def test_messages_reuse_their_encrypted_connections(fresh_cluster):
    cluster = fresh_cluster(count=2, has_tokens=True, has_tls=True, base_flags=PATIENT, sampler=None)
    cluster.processes.make_table("linked")
    peer = cluster.nodes[1]
    before = metric(peer, "hedgehog_tls_handshakes_total")
    for number in range(200):
        assert call(cluster.first, "PUT", f"{ITEMS}/{number}?consistency=strong", {}).status == 200
    # Heartbeats, repairs and this test's own requests may open a few.
    assert metric(peer, "hedgehog_tls_handshakes_total") - before < 20
