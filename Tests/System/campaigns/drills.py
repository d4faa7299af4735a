"""Makes a part of a cluster slow, hung, restarting or refusing, and asks every view that an operator has.

The cluster is a used one, with tokens and TLS, beside a light load of wrk and boto3. The first finding of
`hedgehogctl doctor` must name the cause and its node. The console in a browser, an alert and a panel in a real
Prometheus must agree, and all must clear after the fault. The nodes have the default timeouts, because the requests
that these end are symptoms, which doctor must explain. A replica that merely came third, and the percentiles of
requests that take seconds, are cases of the test `causes`.
"""

from drills.catalogue import USED, selected
from drills.scenes import SecuredScene
from faults.network import Network
from harness.node import PATIENT


def run(test):
    flags = [*PATIENT, "--failure-timeout-ms", "30000"] if test.values.patient else []
    scene = SecuredScene(test, Network(4), is_used=True, flags=flags)
    for drill in selected(USED, test.values.shared):
        scene.run(drill)
