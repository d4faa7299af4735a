"""The drills in which the network fails."""

from drills.signs import Alert, Diagnosis, Metric, Panel
from faults.sick_machines import limited_bandwidth, link_rule, packet_rule
from harness.findings import ANY_NODE

LOSS = "numgen random mod 100 < 20 drop"


def on_all_links(cluster, node, rule):
    return link_rule(cluster.host(node), [cluster.host(other) for other in cluster.nodes if other is not node], rule)


def retransmissions(**labels):
    return Alert("HedgehogLinkLossy", **labels), Panel("Retransmitted segments", lambda share: share > 0.05, **labels)


def broken_link(scene):
    """No packet passes between two nodes, which both reach the third."""
    cluster = scene.cluster
    first, second, third = cluster.nodes
    with link_rule(cluster.host(second), [cluster.host(third)], "drop"):
        scene.expect(Diagnosis("link_broken", "node-3", is_first=False, through=[second]))
        scene.expect(Diagnosis("link_broken", "node-3", is_first=False, through=[first]),
                     Alert("HedgehogLivenessMismatch", node_id="node-2"),
                     Alert("HedgehogLivenessMismatch", target_node="node-2"),
                     Panel("Broken links", lambda is_broken: is_broken == 1, node_id="node-2", target_node="node-3"),
                     Metric('hedgehog_cluster_node_up{node_id="node-2"} == 0'))


def split_off_node(scene):
    """No packet passes between one node and the others."""
    third = scene.cluster.nodes[2]
    with on_all_links(scene.cluster, third, "drop"):
        scene.expect(Diagnosis("no_quorum", "node-3", is_first=False, through=[third]),
                     Panel("Partitions by state", lambda count: count > 0, state="unavailable"),
                     Metric('sum(hedgehog_cluster_node_up{node_id="node-3"}) == 0'))


def lossy_link(scene):
    """A fifth of the packets between two nodes is lost."""
    cluster = scene.cluster
    with link_rule(cluster.host(scene.sick), [cluster.host(cluster.first)], LOSS):
        scene.expect(Diagnosis("link_lossy", ANY_NODE, names=[scene.sick.node_id, cluster.first.node_id]),
                     *retransmissions())


def lossy_node(scene):
    """A fifth of the packets between one node and its peers is lost."""
    sick = scene.sick.node_id
    with on_all_links(scene.cluster, scene.sick, LOSS):
        scene.expect(Diagnosis("link_lossy", sick, names=[sick]), *retransmissions(node_id=sick))


def no_new_connections(scene):
    """The firewall's table of connections is full: open connections work, and new ones to the node are dropped."""
    # Prometheus keeps its connection, and the node receives nothing that it could count. So no alert can fire.
    with packet_rule(scene.cluster.host(scene.sick), "tcp flags & (syn | ack) == syn drop"):
        scene.expect(Diagnosis("connections_refused", scene.sick.node_id))


def mtu_black_hole(scene):
    """Packets of more than 1,400 bytes between the node and its peers vanish, and smaller ones pass."""
    with on_all_links(scene.cluster, scene.sick, "meta length > 1400 drop"):
        scene.expect(Diagnosis("link_lossy", scene.sick.node_id), *retransmissions())


def narrow_link(scene):
    """The traffic to the node takes a route with less bandwidth than it needs."""
    with limited_bandwidth(scene.cluster.host(scene.sick), "128kbit"):
        scene.expect(Diagnosis("link_lossy", scene.sick.node_id), *retransmissions(target_node=scene.sick.node_id))


def corrupted_packets(scene):
    """A byte changes in a tenth of the packets between the node and its peers, and TCP does not detect it."""
    rule = "meta l4proto tcp meta length > 130 numgen random mod 10 == 0 @th,800,8 set 0x55"
    with on_all_links(scene.cluster, scene.sick, rule):
        scene.expect(Diagnosis("link_lossy", scene.sick.node_id), Alert("HedgehogPeerMessagesForged", lasts=True))
