"""Both APIs and backups work without the zone of the proposer, beside transfers and the consumer of a stream."""

from harness import tables
from harness.control import exported, put_all
from harness.dynamo import attributes
from harness.dynamo_values import NOT_FOUND, index, item, puts, where
from harness.feed import Copy, make_feed
from harness.findings import poll_until
from harness.streams import Consumer, stream
from harness.transactions import add, numbers, transact
from operations.members.zones import BANK, KEPT, beside_transfers, kill, wait_until_dead, zone, zoned


def test_the_dynamodb_api_works_as_soon_as_a_zone_is_lost(fresh_cluster):
    def stream_status(node):
        return Consumer(lambda: cluster.caller(node), arn).describe()["StreamStatus"]

    cluster = zoned(fresh_cluster)
    with beside_transfers(cluster):
        kill(cluster, zone(cluster, "a"))
        cluster.create("orders", id="S")
        cluster.write("orders", puts(item(id=str(number), city=f"city-{number % 2}") for number in range(40)))
        cluster.set_ttl("orders", True)
        cluster.call("UpdateTable", "orders", AttributeDefinitions=attributes(city="S"),
                     GlobalSecondaryIndexUpdates=[{"Create": index("place", "city")}])
        cluster.wait_for_indexes("orders", "place")
        assert len(cluster.items("Query", "orders", IndexName="place", **where("city = :city", city="city-1"))) == 20
        arn = cluster.call("UpdateTable", "orders", **stream())["TableDescription"]["LatestStreamArn"]
        poll_until(lambda: set(map(stream_status, cluster.nodes)) == {"ENABLED"}, "a stream is enabled")
        cluster.call("PutItem", "orders", Item=item(id="late"))
        assert [each["dynamodb"]["Keys"] for each in Consumer(cluster.caller, arn).read(1)] == [item(id="late")]
        cluster.call("DeleteTable", "orders")
        assert cluster.result("DescribeTable", {"TableName": "orders"}) == NOT_FOUND


def test_the_native_api_works_without_a_zone(fresh_cluster):
    cluster = zoned(fresh_cluster)
    people = {f"person-{number}": {"city": f"city-{number % 2}"} for number in range(40)}
    with beside_transfers(cluster):
        wait_until_dead(cluster, kill(cluster, zone(cluster, "a")))
        first, second = cluster.nodes[:2]
        make_feed(cluster.nodes, "people")
        put_all(first, "people", people)
        tables.call(second, "PATCH", "people", {"ttl": 3600})
        assert tables.options_of(first, "people").get("ttl") == 3600
        tables.build_index(cluster.nodes, "people", "by-city", ["/city"])
        assert len(tables.queried_keys(second, "people", "by-city", equals=["city-1"])) == 20
        assert Copy("people").catch_up(cluster.nodes).live() == people
        assert transact(first, [add("people", "a", -1), add("people", "b", 1)]).status == 200
        assert numbers(second, "people", "a", "b") == [-1, 1]
        tables.call(first, "DELETE", "people?confirm=people")
        assert tables.attempt(second, "GET", "people").status == 404


def test_a_backup_without_a_zone_has_all_items_and_no_half_of_a_transfer(fresh_cluster, tmp_path):
    def is_made():
        """A snapshot needs all four nodes to answer within a second, which a busy machine does not always allow."""
        done = cluster.command("backup", tmp_path / "backup")
        print(done)
        return done.code == 0

    cluster = zoned(fresh_cluster)
    with beside_transfers(cluster):
        wait_until_dead(cluster, kill(cluster, zone(cluster, "a")))
        poll_until(is_made, "a backup is made", 120)
        for table in BANK, "kept":
            assert cluster.command("restore", tmp_path / "backup", "--table", table, "--as", f"{table}-copy").code == 0
        balances = [int(each["n"]["N"]) for each in cluster.items("Scan", f"{BANK}-copy")]
        assert any(balances)
        assert sum(balances) == 0
        assert exported(cluster.next_node, "kept-copy") == KEPT
