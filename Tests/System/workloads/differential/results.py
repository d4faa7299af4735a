"""Sends a case to a server, and normalises results. A result is a dictionary of parts that are compared one by one."""

import base64
import contextlib
import json
from decimal import Decimal, InvalidOperation

from harness.dynamo import result_of
from workloads.differential import invalid_requests
from workloads.differential.values import SETS, encode, normal_spelling

# More pages than this mean that the cursor does not advance.
PAGE_LIMIT = 50


def ask(caller, operation, body):
    answer = caller.attempt(operation, encode(body))
    if answer.status >= 500:
        return {"status": answer.status, "error": result_of(answer)}
    fields = {name: value for name, value in answer.json().items() if name not in ("__type", "message", "Message")}
    return {"status": answer.status, **fields} | ({} if answer.status == 200 else {"error": result_of(answer)})


def sort_position(value):
    (kind, text), = value.items()
    return {"S": str, "N": Decimal, "B": base64.b64decode}[kind](text)


def page_faults(case, page):
    limit, cursor = case.body.get("Limit", float("inf")), page.get("LastEvaluatedKey")
    faults = {"page above limit": page["ScannedCount"] > limit,
              "full page without cursor": page["ScannedCount"] == limit and not cursor,
              "short page with cursor": page["ScannedCount"] < limit and cursor,
              "cursor with wrong attributes": cursor and set(cursor) != case.paging.key_names,
              "wrong count": "Items" in page and len(page["Items"]) != page["Count"]}
    return {name: True for name, is_found in faults.items() if is_found}


def read_pages(caller, case):
    for segment in range(case.body.get("TotalSegments", 1)):
        body = case.body | ({"Segment": segment} if "TotalSegments" in case.body else {})
        for _ in range(PAGE_LIMIT):
            yield (page := ask(caller, case.operation, body))
            if "LastEvaluatedKey" not in page:
                break
            body["ExclusiveStartKey"] = page["LastEvaluatedKey"]


def join_pages(case, pages):
    result = {"status": 200, "Count": 0, "ScannedCount": 0}
    for page in pages:
        if page["status"] != 200:
            return page
        result |= page_faults(case, page) | {name: result[name] + page[name] for name in ("Count", "ScannedCount")}
        if "Items" in page:
            result.setdefault("Items", []).extend(page["Items"])
        if "LastEvaluatedKey" in page and case.paging.is_ordered:
            result.setdefault("cursors", []).append(page["LastEvaluatedKey"])
    sort_key = case.paging.sort_key
    positions = [sort_position(item[sort_key]) for item in result.get("Items", ()) if sort_key in item]
    if positions != sorted(positions, reverse=not case.body.get("ScanIndexForward", True)):
        result["wrong order"] = True
    return result


def observed_result(caller, case):
    """The part `stored` has the items that a write leaves behind."""
    if case.paging:
        return normalised(case, join_pages(case, read_pages(caller, case)))
    result = ask(caller, case.operation, case.body)
    if case.is_invalid_write:
        result["stored"] = ask(caller, "Scan", {"TableName": invalid_requests.TABLE.name}).get("Items")
    elif case.written:
        reads = [ask(caller, "GetItem", {"TableName": table.name, "Key": key}) for table, key in case.written]
        result["stored"] = [read.get("Item", {}) if read["status"] == 200 else read for read in reads]
    return normalised(case, result)


def documented_result(case):
    stored = [invalid_requests.ITEM] if case.is_invalid_write else [table.get(key) for table, key in case.written]
    return normalised(case, encode(case.expected | ({"stored": stored} if stored else {}), normal_spelling))


def rewritten(part, spell, name=None):
    """Sorts the members of sets, and passes the text of each number through `spell`."""
    if isinstance(part, dict):
        return {name: rewritten(child, spell, name) for name, child in part.items()}
    if isinstance(part, list):
        elements = [rewritten(child, spell, name) for child in part]
        return sorted(elements, key=str) if name in SETS else elements
    return spell(part) if name in ("N", "NS") else part


def normalised(case, result, spell=str):
    """Sorts everything whose order is undefined."""
    result = rewritten(result, spell)
    unordered = list(result.get("Responses", {}).values()) if case.operation == "BatchGetItem" else []
    if case.paging and not case.paging.is_ordered:
        unordered.append(result.get("Items", []))
    for items in unordered:
        items.sort(key=lambda item: json.dumps(item, sort_keys=True))
    return result


def corrected(case, result):
    """Corrects two constant errors of moto: it keeps the spelling of numbers, and adds unrequested fields."""
    def spell(text):
        with contextlib.suppress(InvalidOperation):
            return normal_spelling(Decimal(text))
        return text
    return normalised(case, {name: part for name, part in result.items()
                             if name not in ("ConsumedCapacity", "ItemCollectionMetrics")}, spell)


def differing_parts(result, documented):
    if result["status"] == 500:
        return {"crash"}
    return {name for name in result | documented if result.get(name) != documented.get(name)}
