"""Generates Query and Scan. The documented answer is that of all pages and segments together."""

from collections import namedtuple

from workloads.differential import moto_errors as moto
from workloads.differential.case import Case
from workloads.differential.comparisons import holds
from workloads.differential.conditions import add_condition, comparison_text, legacy_entry
from workloads.differential.projections import add_projection
from workloads.differential.tables import Index, key_type
from workloads.differential.values import draw_key_value

# `key_names` are the attributes of LastEvaluatedKey. The order of all items is defined only for a Query without equal
# sort keys; for other queries only that of the attribute `sort_key` is.
Paging = namedtuple("Paging", "key_names is_ordered sort_key")
MIRRORED = {"EQ": "EQ", "LT": "GT", "LE": "GE", "GT": "LT", "GE": "LE"}


def choose_index(case, tables):
    """Returns a table, one of its indexes, and the items in that index. The table itself is an index without a name."""
    table = case.pick(*tables)
    index = case.pick(*table.indexes) if case.chance(0.5) else Index(None, table.keys, "ALL", True)
    case.body |= {"TableName": table.name} | ({"IndexName": index.name} if index.name else {})
    case.option("ConsistentRead", False, index.is_local)
    return table, index, [item for item in table.items.values() if all(name in item for name in index.keys)]


def add_selection(case, table, index, sample):
    """Returns the function from an item to its returned attributes, or None if items are only counted."""
    projected = table.projected_names(index)
    fetches = index.is_local and index.projection != "ALL"
    if case.chance(0.1):
        case.body["Select"] = "COUNT"
        return None
    if case.chance(0.3):
        case.option("Select", "SPECIFIC_ATTRIBUTES")
        case.note(moto.LOCAL_FETCH, fetches)
        return add_projection(case, sample, [*table.keys, *table.attributes] if fetches else projected)
    if (fetches or index.projection == "ALL") and case.chance(0.3):
        case.body["Select"] = "ALL_ATTRIBUTES"
        case.note(moto.LOCAL_FETCH, fetches)
        return dict
    if index.name:
        case.option("Select", "ALL_PROJECTED_ATTRIBUTES")
    return lambda item: {name: item[name] for name in projected if name in item}


def answer(case, table, index, examined):
    """Adds filter and selection to the request, and returns the answer for the examined items."""
    sample = case.pick(*examined or [{}])
    names = [name for name in table.projected_names(index)
             if case.operation == "Scan" or name not in case.paging.key_names]
    condition = add_condition(case, "FilterExpression", f"{case.operation}Filter", sample, names)
    selection = add_selection(case, table, index, sample)
    matches, limit = [item for item in examined if condition(item)], case.body.get("Limit")
    case.note(moto.LAST_FULL_PAGE, limit and (len(examined) % limit == 0 or "TotalSegments" in case.body))
    case.note(moto.SCAN_FILTER_LIMIT, limit and "ScanFilter" in case.body)
    case.note(moto.QUERY_FILTER, "QueryFilter" in case.body)
    fields = {"Count": len(matches), "ScannedCount": len(examined)}
    if selection:
        fields["Items"] = [selection(item) for item in matches]
    if limit and limit <= len(examined) and case.paging.is_ordered:
        fields["cursors"] = [{name: item[name] for name in case.paging.key_names}
                             for item in examined[limit - 1::limit]]
    return fields


def key_comparison_text(case, name, comparison, operands):
    texts = [case.name_text(name), *map(case.value_text, operands)]
    if comparison in MIRRORED and case.chance(0.02):
        case.note(moto.KEY_ON_THE_RIGHT)
        return comparison_text(case, MIRRORED[comparison], *reversed(texts))
    return comparison_text(case, comparison, *texts)


def add_key_condition(case, index, sample):
    """Returns the partition key and the condition's function of an item."""
    def operand(name, share_of_stored):
        return sample[name] if sample and case.chance(share_of_stored) else draw_key_value(case.random, key_type(name))

    partition = operand(index.keys[0], 0.95)
    tests = [(index.keys[0], "EQ", [partition])]
    if len(index.keys) == 2 and case.chance(0.7):
        name = index.keys[1]
        comparison = case.pick("EQ", "LT", "LE", "GT", "GE", "BETWEEN", *["BEGINS_WITH"] * 2 * (key_type(name) != "N"))
        operands = sorted(operand(name, 0.5) for _ in range(2 if comparison == "BETWEEN" else 1))
        tests.insert(case.pick(0, 1, 1, 1), (name, comparison, operands))
    if case.is_legacy:
        case.body["KeyConditions"] = {name: legacy_entry(comparison, operands) for name, comparison, operands in tests}
    else:
        texts = [key_comparison_text(case, *test) for test in tests]
        layout = case.pick("{}", "{}", "({})")
        text = f" {case.keyword('AND')} ".join(map(layout.format, texts))
        case.body["KeyConditionExpression"] = f"({text})" if layout == "{}" and case.chance(0.3) else text
        case.note(moto.SORT_CONDITION_FIRST, tests[0][1] == ("BETWEEN" if layout == "{}" else "BEGINS_WITH"))
    # moto evaluates key conditions with other code, so the errors of its comparisons are not noted for this case.
    unnoted = Case(case.random, case.operation)
    return partition, lambda item: all(holds(unnoted, comparison, item[name], *operands)
                                       for name, comparison, operands in tests)


def query(case, tables):
    table, index, items = choose_index(case, tables)
    partition, condition = add_key_condition(case, index, case.pick(*items or [None]))
    sort_key = index.keys[-1]
    is_descending = case.option("ScanIndexForward", True, False, False) is False
    examined = sorted(filter(condition, items), key=lambda item: item[sort_key], reverse=is_descending)
    # A start key need not be that of an item.
    start = table.draw_key(case.random) | {sort_key: draw_key_value(case.random, key_type(sort_key))}
    start[index.keys[0]] = partition
    has_tie = index.name and any(item[sort_key] == start[sort_key] for item in examined)
    if len(index.keys) == 2 and not has_tie and condition(start) and case.chance(0.3):
        case.body["ExclusiveStartKey"] = start
        examined = [item for item in examined
                    if holds(case, "LT" if is_descending else "GT", item[sort_key], start[sort_key])]
    # A Query for a whole primary key may end without LastEvaluatedKey also at its limit.
    case.option("Limit", None, 1 if len(examined) != 1 else 2, 2, 3, 100)
    case.paging = Paging({*table.keys, *index.keys}, len({item[sort_key] for item in examined}) == len(examined),
                         sort_key)
    return answer(case, table, index, examined)


def scan(case, tables):
    table, index, items = choose_index(case, tables)
    case.option("Limit", None, 2, 5, 7, 100)
    if case.chance(0.25):
        case.body["TotalSegments"] = case.pick(1, 2, 3, 5)
        case.note(moto.BINARY_SEGMENTS, key_type(table.keys[0]) == "B")
    case.paging = Paging({*table.keys, *index.keys}, False, None)
    return answer(case, table, index, items)
