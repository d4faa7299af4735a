"""All drills, by the scene on which they are carried out, and in their order. scene.py says what a drill is."""

from drills import clients, disks, links, processes, settings

# The target check-monitoring has two rounds. Doctor judges the last 30 s, so the recovery is awaited once for each
# round, and so before all nodes restart. No alert may fire before the drill that expects it, so each drill precedes
# those whose faults cause its alerts, too.
FIRST_ROUND = [
    processes.stalled_node,
    clients.leaked_connections,
    processes.node_down,
    links.broken_link,
    processes.wrong_clock,
    disks.full_disk,
    clients.many_tables,
    clients.hot_item,
]
SECOND_ROUND = [
    processes.most_nodes_down,
    links.split_off_node,
    clients.stopped_trigger,
    clients.stopped_archive,
    clients.stopped_collector,
    processes.dead_candidate,
]

# The target drills. A node counts its kills for ten minutes, so the crash loop comes last.
USED = [
    settings.other_secret,
    settings.old_authority,
    settings.other_setting,
    disks.hung_disk,
    disks.slow_disks,
    disks.stalled_writes,
    processes.stalled_node,
    clients.stopped_consumer,
    links.lossy_link,
    links.lossy_node,
    processes.crash_loop,
]

# The target further-drills.
POST_MORTEMS = [
    processes.no_descriptors,
    disks.no_inodes,
    disks.read_only_disk,
    disks.deleted_directory,
    links.no_new_connections,
    links.mtu_black_hole,
    links.narrow_link,
    links.corrupted_packets,
    clients.leaked_connections,
    processes.busy_neighbour,
]

# test_doctor.py carries out the remaining drills, each on an idle cluster of its own.


def selected(drills, is_repeating):
    """Unless `is_repeating`, this leaves out the drills that check-monitoring has, too."""
    return [drill for drill in drills if is_repeating or drill not in FIRST_ROUND + SECOND_ROUND]
