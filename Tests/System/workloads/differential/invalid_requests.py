"""Requests with one mistake each, by kind of mistake. They have their own table, because moto executes many of them."""

import re
from functools import reduce

from workloads.differential.conditions import legacy_entry
from workloads.differential.tables import Index, Table

TABLE = Table("refusals", ("part_s", "sort_n"), Index("local", ("part_s", "rank_s"), "ALL", True),
              Index("global", ("global_s",), "KEYS_ONLY"))
TEXT, ONE, TWO = {"S": "a"}, {"N": "1"}, {"N": "2"}
VALUES = {":s": TEXT, ":n": ONE, ":two": TWO, ":ss": {"SS": ["a"]}, ":l": {"L": [ONE]}, ":m": {"M": {"x": ONE}},
          ":empty": {"S": ""}}
KEY = {"part_s": TEXT, "sort_n": ONE}
ITEM = KEY | {name[1:]: value for name, value in VALUES.items()}
WRITES, PAGES = ("PutItem", "UpdateItem", "DeleteItem"), ("Query", "Scan")
READS = ("GetItem", *PAGES)
KEY_CONDITIONS = {"KeyConditionExpression": None, "KeyConditions": {"part_s": legacy_entry("EQ", [TEXT])}}
VALID = {"PutItem": {"Item": KEY}, "UpdateItem": {"Key": KEY}, "DeleteItem": {"Key": KEY}, "GetItem": {"Key": KEY},
         "Query": {"KeyConditionExpression": "part_s = :s"}, "Scan": {}}


def requests(operations, **parameters):
    """Changes a valid request for each operation, and defines the VALUES that it uses. None removes a parameter."""
    result = []
    for operation in operations:
        body = {"TableName": TABLE.name} | VALID[operation] | parameters
        words = re.findall(r":\w+", " ".join(text for text in body.values() if isinstance(text, str)))
        if used := {word: VALUES[word] for word in words if word in VALUES}:
            body["ExpressionAttributeValues"] = used | body.get("ExpressionAttributeValues", {})
        result.append((operation, {name: value for name, value in body.items() if value is not None}))
    return result


def each(operations, parameter, *choices, **others):
    return [request for choice in choices for request in requests(operations, **others | {parameter: choice})]


def conditions(*texts, **others):
    return each(WRITES, "ConditionExpression", *texts, **others) + each(PAGES, "FilterExpression", *texts, **others)


def updates(*texts, **others):
    return each(["UpdateItem"], "UpdateExpression", *texts, **others)


def projections(*texts, **others):
    return each(READS, "ProjectionExpression", *texts, **others)


def key_conditions(*texts):
    return each(["Query"], "KeyConditionExpression", *texts)


def legacy_conditions(*entries):
    maps = [{"n": entry} for entry in entries]
    return (each(["PutItem"], "Expected", *maps) + each(["Scan"], "ScanFilter", *maps)
            + each(["Query"], "QueryFilter", *maps, **KEY_CONDITIONS))


def batch_write(puts=(), deletes=(), table=TABLE.name):
    writes = [{"PutRequest": {"Item": item}} for item in puts] + [{"DeleteRequest": {"Key": key}} for key in deletes]
    return [("BatchWriteItem", {"RequestItems": {table: writes}})]


def batch_get(wanted, table=TABLE.name):
    return [("BatchGetItem", {"RequestItems": {table: {"Keys": wanted}}})]


def other_keys(count):
    return [KEY | {"sort_n": {"N": str(100 + number)}} for number in range(count)]


def items(item):
    """The batch begins with a valid write, which must not be applied."""
    return requests(["PutItem"], Item=item) + batch_write([*other_keys(1), item])


def values(*choices, name="v"):
    return [request for value in choices for request in
            items(KEY | {name: value}) + updates(f"SET {name} = :v", ExpressionAttributeValues={":v": value})]


def keys(key):
    return requests(["GetItem", "UpdateItem", "DeleteItem"], Key=key) + batch_get([key]) + batch_write(deletes=[key])


def keys_and_items(*choices):
    return [request for key in choices for request in keys(key) + items(key)]


MISTAKES = {
    "missing table": (requests(VALID, TableName="missing") + batch_get([KEY], "missing")
                      + batch_write([KEY], table="missing")),
    "table name": each(["GetItem", "Scan"], "TableName", "ab", "a b c", None),
    "no number": values(*({"N": text} for text in ("", "one", "NaN", "Infinity", " 1", "1e", "0x1", "1.2.3"))),
    "number range": values({"N": "1E126"}, {"N": "-1E126"}, {"N": "1E-131"}, {"N": "1" * 39}, {"NS": ["1E126"]}),
    "empty set": values({"SS": []}, {"NS": []}, {"BS": []}, {"L": [{"SS": []}]}),
    "repeated member": values({"SS": ["a", "a"]}, {"NS": ["1", "1.0"]}, {"BS": ["YQ==", "YQ=="]}),
    "value type": values({}, TEXT | ONE, {"NULL": False}),
    "nesting": values(reduce(lambda value, _: {"L": [value]}, range(33), ONE)),
    "item size": values({"S": "a" * 400 * 1024}),
    "index key": (values(ONE, {"S": ""}, {"NULL": True}, name="global_s")
                  + values(ONE, {"S": "a" * 1025}, name="rank_s")),
    "incomplete key": keys_and_items({"part_s": TEXT}, {"sort_n": ONE}),
    "key type": keys_and_items(KEY | {"sort_n": TEXT}, KEY | {"part_s": {"BOOL": True}}),
    "key size": keys_and_items(KEY | {"part_s": {"S": ""}}, KEY | {"part_s": {"S": "a" * 2049}}),
    "attribute in key": keys(KEY | {"n": ONE}),
    "batch size": batch_write() + batch_write(other_keys(26)) + batch_get([]) + batch_get(other_keys(101)),
    "repeated key": batch_write([KEY, KEY]) + batch_write(deletes=[KEY, KEY]) + batch_get([KEY, KEY]),
    "equivalent key": (batch_write([KEY, ITEM]) + batch_write([KEY], [KEY])
                       + batch_get([KEY, KEY | {"sort_n": {"N": "1.0"}}])),
    "condition syntax": conditions("", "n", "n = ", "n == :n", "n != :n", "(n = :n", "n = :n)", "n = :n AND", "n IN ()",
                                   "n BETWEEN :n", "n + :n = :two", "n = :n s = :s"),
    "redundant parentheses": conditions("((n = :n))"),
    "path syntax": conditions("n = 1", "l[-1] = :n", "a-b = :n", "m. = :n") + projections("l[x]", "n,", "m..x", "1a"),
    "function": conditions("size(s)", "unknown(s)", "CONTAINS(s, :s)", "contains(s)", "attribute_exists(:s)",
                           "if_not_exists(n, :n) = :n", "contains(s, s)"),
    "operand": conditions("n < :l", "begins_with(s, :n)", "attribute_type(s, :s)", "attribute_type(s, :n)",
                          "n BETWEEN :two AND :n", "n BETWEEN :n AND :s"),
    "expression size": conditions("n IN (" + ":n, " * 100 + ":n)", "n =" + " " * 4096 + ":n"),
    "reserved word": conditions("name = :s", "m.Count = :n") + updates("SET name = :s") + projections("name"),
    "undefined placeholder": conditions("#x = :n", "n = :x") + updates("SET #x = :n", "SET n = :x") + projections("#x"),
    "unused name": (conditions("n = :n", None, ExpressionAttributeNames={"#x": "n"})
                    + projections("n", ExpressionAttributeNames={"#x": "n"})),
    "unused value": conditions("n = :n", None, ExpressionAttributeValues={":x": ONE}),
    "update syntax": updates("", "SET", "SET n", "n = :n", "SET n = :n,", "SET n = :n SET s = :s", "ADD n = :n",
                             "ADD n two", "REMOVE :n", "DELETE ss", "SET n = n + :n + :n", "SET n = n * :n"),
    "update function": updates("SET n = size(s)", "SET l = list_append(l)", "SET n = if_not_exists(:n, :n)",
                               "SET l = LIST_APPEND(l, :l)"),
    "update operand": updates("SET n = n + :s", "SET s = s + :s", "SET l = list_append(l, :n)", "ADD s :s", "ADD l :l",
                              "DELETE n :n"),
    "key update": updates("SET sort_n = :two", "REMOVE part_s", "ADD sort_n :n"),
    "overlapping paths": (updates("SET n = :n, n = :two", "SET n = :n REMOVE n", "SET m.x = :n, m = :m",
                                  "REMOVE l[0], l", "SET m.x = :n, m[0] = :n")
                          + projections("n, n", "m, m.x", "m.x, m[0]")),
    "key condition": key_conditions(None, "", "sort_n = :n", "part_s < :s", "begins_with(part_s, :s)",
                                    "part_s = :empty", "part_s = :s AND n = :n", "part_s IN (:s)", "NOT part_s = :s"),
    "sort key condition": key_conditions(*(f"part_s = :s {rest}" for rest in (
        "OR sort_n = :n", "AND sort_n <> :n", "AND sort_n > :n AND sort_n < :two", "AND begins_with(sort_n, :n)",
        "AND sort_n BETWEEN :two AND :n"))),
    "key condition type": key_conditions("part_s = :n", "part_s = :s AND sort_n > :s"),
    "key in filter": each(["Query"], "FilterExpression", "sort_n = :n", "part_s = :s"),
    "start key": (each(PAGES, "ExclusiveStartKey", {"part_s": TEXT}, KEY | {"sort_n": TEXT})
                  + requests(PAGES, ExclusiveStartKey=KEY, IndexName="local")
                  + requests(["Query"], ExclusiveStartKey=KEY | {"part_s": {"S": "b"}})),
    "limit": each(PAGES, "Limit", 0, -1),
    "segment": (each(["Scan"], "Segment", None, 2, TotalSegments=2)
                + each(["Scan"], "TotalSegments", None, 0, Segment=0)),
    "segment range": (requests(["Scan"], Segment=-1, TotalSegments=2)
                      + requests(["Scan"], Segment=0, TotalSegments=1000001)),
    "missing index": requests(PAGES, IndexName="missing"),
    "global index": (requests(["Scan"], IndexName="global", ConsistentRead=True)
                     + requests(["Scan"], IndexName="global", Select="ALL_ATTRIBUTES")),
    "selection": (each(PAGES, "Select", "ALL", "SPECIFIC_ATTRIBUTES", "ALL_PROJECTED_ATTRIBUTES")
                  + each(PAGES, "Select", "COUNT", "ALL_ATTRIBUTES", ProjectionExpression="n")),
    "return values": (requests(WRITES, ReturnValues="all_old") + requests(READS, ReturnConsumedCapacity="ALL")
                      + each(["PutItem", "DeleteItem"], "ReturnValues", "ALL_NEW", "UPDATED_OLD")),
    "legacy with expression": (requests(WRITES, ConditionExpression="n = :n", Expected={"n": {"Value": ONE}})
                               + updates("REMOVE n", AttributeUpdates={"s": {"Value": TEXT}})
                               + projections("n", AttributesToGet=["n"])),
    "legacy comparison": legacy_conditions(*(legacy_entry(*entry) for entry in (
        ("EQ", []), ("EQ", [ONE, TWO]), ("NULL", [ONE]), ("IN", []), ("BETWEEN", [ONE]), ("BETWEEN", [ONE, TEXT]),
        ("LT", [VALUES[":ss"]]), ("BEGINS_WITH", [ONE]), ("CONTAINS", [VALUES[":l"]]), ("LIKE", [ONE])))),
    "legacy expectation": each(["PutItem"], "Expected", {"n": {"Exists": True}}, {"n": {"Exists": False, "Value": ONE}},
                               {"n": {"Value": ONE} | legacy_entry("EQ", [ONE])}),
    "legacy update": each(["UpdateItem"], "AttributeUpdates", {"sort_n": {"Value": TWO}}, {"n": {"Action": "PUT"}},
                          *({"s": {"Action": verb, "Value": TEXT}} for verb in ("ADD", "DELETE", "SET"))),
    "legacy projection": each(["GetItem", "Scan"], "AttributesToGet", [], ["n", "n"]),
}
