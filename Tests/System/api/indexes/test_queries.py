from api.indexes.examples import PEOPLE, by_age, wait_for_options
from harness.control import put_all
from harness.tables import attempt, build_index, call, queried_keys, refusal


def test_an_index_has_earlier_items_and_a_redefined_one_the_new_order(cluster, table):
    put_all(cluster.first, table, PEOPLE)
    build_index(cluster.nodes, table, "place", ["/city"])
    assert queried_keys(cluster.next_node, table, "place", equals=["Rome"], limit=25) == sorted(by_age(PEOPLE, "Rome"))
    build_index(cluster.nodes, table, "place", ["/city", "/age"])
    found = queried_keys(cluster.next_node, table, "place", equals=["Rome"], ge=18, lt=65, limit=25)
    assert found == by_age(PEOPLE, "Rome", range(18, 65))


def test_an_index_that_is_deleted_and_created_again_has_the_change_in_between(cluster, table):
    put_all(cluster.first, table, PEOPLE)
    build_index(cluster.nodes, table, "early", ["/age"])
    build_index(cluster.nodes, table, "place", ["/city", "/age"])
    call(cluster.next_node, "DELETE", f"{table}/indexes/place")
    wait_for_options(cluster, table, indexes=[{"name": "early", "fields": ["/age"]}])
    for node in cluster.nodes:
        assert refusal(attempt(node, "POST", f"{table}/indexes/place/query", {})) == (404, "index_not_found")
    moved = {"p001": PEOPLE["p001"] | {"city": "Rome"}}
    put_all(cluster.next_node, table, moved)
    build_index(cluster.nodes, table, "place", ["/city", "/age"])
    wanted = [key for city in ("Lima", "Oslo", "Rome") for key in by_age(PEOPLE | moved, city)]
    assert queried_keys(cluster.next_node, table, "place") == wanted
