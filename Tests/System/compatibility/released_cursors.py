"""Cursors that the old program handed out before an upgrade. The new program must continue each with the same items."""

from harness.control import put_all
from harness.dynamo import attributes, wait_for_api
from harness.dynamo_values import deletes, index, item, puts, where
from harness.feed import Copy, make_feed
from harness.tables import build_index, call

NATIVE, DYNAMO, SPARSE = "cursors-native", "cursors-dynamo", "cursors-sparse"
NATIVE_ITEMS = {f"key-{number}": {"n": number % 7} for number in range(120)}
# One partition key has a third of the items.
DYNAMO_KEYS = [item(p=f"p-{max(number, 40)}", r=number) for number in range(120)]
LIMIT = 13


def dynamo_pages(operation, table, limit=LIMIT, **body):
    def page(database, cursor):
        start = {"ExclusiveStartKey": cursor} if cursor else {}
        answer = database.call(operation, table, Limit=limit, **body, **start)
        return answer["Items"], answer.get("LastEvaluatedKey")

    return page


def statement_pages(statement):
    def page(database, cursor):
        start = {"NextToken": cursor} if cursor else {}
        answer = database.caller().call("ExecuteStatement", Statement=statement, Limit=LIMIT, **start)
        return answer["Items"], answer.get("NextToken")

    return page


def scan_pages(table, options):
    def page(database, cursor):
        after = f"&after={cursor}" if cursor else ""
        answer = call(database.next_node, "GET", f"{table}/items?limit={LIMIT}&{options}{after}").json()
        return answer["items"], answer.get("next")

    return page


def query_pages(**query):
    def page(database, cursor):
        body = {**query, "limit": LIMIT, "after": cursor}
        answer = call(database.next_node, "POST", f"{NATIVE}/indexes/by-n/query", body).json()
        return answer["items"], answer.get("next")

    return page


# Each listing has its number of items, if known, and a function from a cursor to a page and the next cursor.
LISTINGS = {
    "Scan": (108, dynamo_pages("Scan", DYNAMO)),
    "Scan of a sparse table": (4, dynamo_pages("Scan", SPARSE, limit=1)),
    "Scan of a segment": (None, dynamo_pages("Scan", DYNAMO, limit=5, Segment=1, TotalSegments=3)),
    "Scan of an index": (108, dynamo_pages("Scan", DYNAMO, IndexName="by-n")),
    "Query": (36, dynamo_pages("Query", DYNAMO, **where("p = :p", p="p-40"))),
    "reverse Query": (36, dynamo_pages("Query", DYNAMO, ScanIndexForward=False, **where("p = :p", p="p-40"))),
    "Query of an index": (108, dynamo_pages("Query", DYNAMO, IndexName="by-n", **where("g = :g", g="all"))),
    "reverse Query of an index": (108, dynamo_pages("Query", DYNAMO, IndexName="by-n", ScanIndexForward=False,
                                                    **where("g = :g", g="all"))),
    "SELECT": (108, statement_pages(f'SELECT * FROM "{DYNAMO}"')),
    "native scan": (120, scan_pages(NATIVE, "consistency=strong")),
    "reverse native scan": (120, scan_pages(NATIVE, "consistency=strong&reverse=true")),
    "native scan of a DynamoDB table": (108, scan_pages(DYNAMO, "consistency=strong")),
    "reverse native scan of a DynamoDB table": (108, scan_pages(DYNAMO, "consistency=strong&reverse=true")),
    "native query": (120, query_pages()),
    "reverse native query": (120, query_pages(reverse=True)),
}


def read_on(page, database, cursor=None):
    """Returns all items after `cursor`, and each further cursor with the number of items before it."""
    items, cursors = [], []
    while True:
        rows, cursor = page(database, cursor)
        items += rows
        if not cursor:
            return items, cursors
        cursors.append((cursor, len(items)))


class ReleasedCursors:
    """Requires: all nodes run the old program, which has all listings."""

    def __init__(self, database, expect):
        self.database = database
        self.expect = expect
        self._fill()
        self.listed = {name: read_on(page, database) for name, (_, page) in LISTINGS.items()}
        wrong = [name for name, (items, cursors) in self.listed.items()
                 if not cursors or LISTINGS[name][0] not in (None, len(items))]
        expect(not wrong, f"the old program lists all items, in several pages; wrong: {wrong}")
        self.feed = Copy(NATIVE, limit=LIMIT)
        self.feed.apply_page(call(database.first, "GET", self.feed.path()).json())

    def _fill(self):
        database = self.database
        wait_for_api(database.nodes, database.credentials)
        make_feed(database.nodes, NATIVE)
        put_all(database.first, NATIVE, NATIVE_ITEMS)
        build_index(database.nodes, NATIVE, "by-n", ["/n"])
        database.create(DYNAMO, {"GlobalSecondaryIndexes": [index("by-n", "g", "n")],
                                 "AttributeDefinitions": attributes(p="S", r="N", g="S", n="N")}, p="S", r="N")
        database.wait_for_indexes(DYNAMO, "by-n")
        database.write(DYNAMO, puts(key | item(g="all", n=number % 7) for number, key in enumerate(DYNAMO_KEYS)))
        database.write(DYNAMO, deletes(DYNAMO_KEYS[::10]))
        database.create(SPARSE, p="S", r="N")
        database.write(SPARSE, puts(DYNAMO_KEYS[-4:]))

    def expect_same_items(self, moment):
        """Continues the first, the middle and the last cursor of each listing, through all nodes in turn."""
        wrong = []
        for name, (items, cursors) in self.listed.items():
            for cursor, position in (None, 0), cursors[0], cursors[len(cursors) // 2], cursors[-1]:
                if read_on(LISTINGS[name][1], self.database, cursor)[0] != items[position:]:
                    wrong.append(f"{name} after {position} items")
        self.expect(not wrong, f"{moment}, the old cursors of {len(LISTINGS)} listings continue; wrong: {wrong}")

    def expect_whole_feed(self):
        self.expect(self.feed.catch_up(self.database.nodes).live() == NATIVE_ITEMS,
                    "the old token in the middle of a feed's first scan continues")
