"""Generates requests for items by key. Each function fills a Case, and returns the fields of the documented answer."""

from workloads.differential import moto_errors as moto
from workloads.differential.case import Refusal, Undecided
from workloads.differential.conditions import add_condition
from workloads.differential.paths import find, project
from workloads.differential.projections import add_projection
from workloads.differential.updates import add_update, apply_update


def present(**fields):
    return {name: value for name, value in fields.items() if value}


def choose_item(case, tables):
    table = case.pick(*tables)
    key = table.draw_key(case.random)
    case.body["TableName"] = table.name
    if case.operation != "PutItem":
        case.body["Key"] = key
    if case.operation != "GetItem":
        case.written.append((table, key))
    return table, key, table.get(key)


def check_condition(case, table, old):
    """May add a condition to the request, and raises Refusal if it is false."""
    condition = add_condition(case, "ConditionExpression", "Expected", old, [*table.keys, *table.attributes])
    returns_item = case.option("ReturnValuesOnConditionCheckFailure", "NONE", "ALL_OLD") == "ALL_OLD"
    case.note(moto.EXPECTED_SORT_KEY, case.operation == "PutItem"
              and any("Value" in case.body.get("Expected", {}).get(name, ()) for name in table.keys[1:]))
    if not condition(old):
        case.note(moto.DELETE_EXPECTED, case.is_legacy and case.operation == "DeleteItem")
        case.note(moto.EXPECTED_ITEM, case.is_legacy and returns_item)
        raise Refusal("ConditionalCheckFailedException", **present(Item=returns_item and old))


def put_or_delete_item(case, tables):
    table, key, old = choose_item(case, tables)
    if case.operation == "PutItem":
        case.body["Item"] = table.draw_item(case.random, key)
    returned = case.option("ReturnValues", "NONE", "ALL_OLD", "ALL_OLD")
    check_condition(case, table, old)
    table.store(key, case.body.get("Item"))
    return present(Attributes=returned == "ALL_OLD" and old)


def update_item(case, tables):
    table, key, old = choose_item(case, tables)
    actions = add_update(case, table, old)
    returned = case.option("ReturnValues", "NONE", "ALL_OLD", "ALL_NEW", "UPDATED_OLD", "UPDATED_NEW")
    # An update that fails gets no condition: the documentation does not say which of two errors is reported.
    new = apply_update(case, actions, key, old)
    if not table.has_valid_index_keys(new):
        case.note(moto.INDEX_KEY_UPDATE)
        raise Refusal()
    if any(path[0] in table.index_keys and verb == "DELETE" for verb, path, _ in actions):
        raise Undecided("a set that is deleted from a missing index key")
    check_condition(case, table, old)
    table.store(key, new)
    item = {"OLD": old, "NEW": new}.get((returned or "")[-3:])
    if returned in ("UPDATED_OLD", "UPDATED_NEW"):
        paths = [action.path for action in actions]
        item = project(item, paths)
        case.note(moto.UPDATED_VALUES, not old or not item or any(
            len(path) > 1 or find(old, path) == find(new, path) or (path[0] in old and old[path[0]].type == "M")
            for path in paths))
    return present(Attributes=item)


def add_read_options(case, table, sample):
    """Returns the projection as a function of an item."""
    case.option("ConsistentRead", True, False)
    return add_projection(case, sample, [*table.keys, *table.attributes]) if case.chance(0.7) else dict


def get_item(case, tables):
    table, _, item = choose_item(case, tables)
    projection = add_read_options(case, table, item)
    return {"Item": projection(item)} if item else {}


def draw_batch(case, tables):
    """Yields tables, each with distinct keys."""
    for table in case.random.sample(tables, case.pick(1, 1, 2, 3)):
        keys = [table.draw_key(case.random) for _ in range(case.pick(1, 2, 5))]
        yield table, [key for position, key in enumerate(keys) if key not in keys[:position]]


def batch_get_item(case, tables):
    requests, responses = {}, {}
    for table, keys in draw_batch(case, tables):
        # Each table has its own options and placeholders.
        case.body = requests[table.name] = {"Keys": keys}
        projection = add_read_options(case, table, table.get(keys[0]))
        responses[table.name] = [projection(item) for item in map(table.get, keys) if item]
    case.body = {"RequestItems": requests}
    return {"Responses": responses, "UnprocessedKeys": {}}


def write_request(key, item):
    return {"PutRequest": {"Item": item}} if item else {"DeleteRequest": {"Key": key}}


def batch_write_item(case, tables):
    requests = case.body["RequestItems"] = {}
    for table, keys in draw_batch(case, tables):
        for key in keys:
            item = table.draw_item(case.random, key) if case.chance(0.7) else None
            requests.setdefault(table.name, []).append(write_request(key, item))
            case.written.append((table, key))
            table.store(key, item)
    return {"UnprocessedItems": {}}
