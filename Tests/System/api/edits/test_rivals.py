"""Two coordinators compete for an item that nobody has competed for yet, so that both may offer their writes."""

import contextlib
import random
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness.dynamo import result_of
from harness.dynamo_values import item

PAIRS, LOCKS_EACH = 3, 400


@pytest.mark.quiet
def test_one_of_two_releases_of_a_lock_succeeds(fresh_cluster):
    def release_twice(key, connections, chance):
        body = {"TableName": "locks", "Key": key, "ConditionExpression": "attribute_exists(id)",
                "ReturnValues": "ALL_OLD"}
        rivals = chance.sample(cluster.nodes, 2)
        for node in rivals:
            connections[node].send(cluster.caller(node).request("DeleteItem", body))
            time.sleep(chance.uniform(0, 0.001))
        return sorted(result_of(connections[node].receive()) for node in rivals)

    def compete(pair):
        chance = random.Random(pair)
        results = []
        with contextlib.ExitStack() as stack:
            connections = {node: stack.enter_context(contextlib.closing(node.connect())) for node in cluster.nodes}
            for number in range(LOCKS_EACH):
                key = item(id=f"{pair}-{number}")
                cluster.call("PutItem", "locks", Item=key)
                results.append(release_twice(key, connections, chance))
        return results

    # A conflict can leave a hint, whose target makes no offers until heartbeats report its delivery.
    cluster = fresh_cluster(sampler=None, flags=["--heartbeat-interval-ms", "50"])
    cluster.create("locks", id="S")
    with ThreadPoolExecutor(PAIRS) as pool:
        results = [result for of_pair in pool.map(compete, range(PAIRS)) for result in of_pair]
    # A busy machine may also refuse a release.
    assert results.count(["ok", "ok"]) == 0
    assert results.count(["ConditionalCheckFailedException"] * 2) == 0
    assert results.count(["ConditionalCheckFailedException", "ok"]) > len(results) / 2
