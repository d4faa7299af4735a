"""The failures of the table in docs/operations/disasters.md that check-monitoring stages, each on a cluster of its own.

`make doctor` runs them together with operations/telemetry/test_doctor.py. The name of this file keeps them out of
`make rules`, so that CI stages them once.
"""

import pytest
from drills import disks, links, processes
from drills.scenes import MonitoredScene
from faults.network import Network, isolated
from operations.telemetry.conftest import drill_run  # noqa: F401 (pytest finds the fixture here)

DRILLS = {
    "test_one_node_down_is_found_through_the_next_url": [processes.node_down],
    "test_split_is_a_broken_link_and_then_a_lost_quorum": [links.broken_link, links.split_off_node],
    "test_full_disk_also_shows_in_the_status_and_the_console": [disks.full_disk],
    "test_wrong_clock_is_named": [processes.wrong_clock],
    "test_most_nodes_down_is_a_lost_quorum_and_all_an_error": [processes.most_nodes_down],
}


@pytest.mark.parametrize("case", DRILLS)
def test_views(drill_run, case):  # noqa: F811
    with isolated() as can_cut, drill_run.stack:
        network = Network(4, can_cut)
        drill_run.at_end(network.end)
        scene = MonitoredScene(drill_run, network, seed=case)
        scene.run(*DRILLS[case])
    assert drill_run.checks.failures == []
    if scene.skipped:
        pytest.skip(scene.skipped[0])
