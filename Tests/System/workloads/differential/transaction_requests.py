"""Generates transactions from the requests for single items."""

from workloads.differential import moto_errors as moto
from workloads.differential.case import Refusal, Undecided
from workloads.differential.item_requests import check_condition, draw_batch
from workloads.differential.projections import add_projection
from workloads.differential.updates import add_update, apply_update


def distinct_items(case, tables):
    case.is_legacy = False
    return [(table, key) for table, keys in draw_batch(case, tables) for key in keys[:2]]


def transact_get_items(case, tables):
    actions, responses = [], []
    for table, key in distinct_items(case, tables):
        case.body, item = {"TableName": table.name, "Key": key}, table.get(key)
        projection = add_projection(case, item, [*table.keys, *table.attributes]) if case.chance(0.2) else dict
        case.note(moto.TRANSACTION_PROJECTION, "ProjectionExpression" in case.body)
        actions.append({"Get": case.body})
        # Unlike GetItem, this operation omits an item of which the projection keeps nothing.
        kept = item and projection(item)
        responses.append({"Item": kept} if kept else {})
    case.body = {"TransactItems": actions}
    return {"Responses": responses}


def new_item(case, kind, table, key):
    """Fills the body of an action, and returns the item that it leaves."""
    old = table.get(key)
    if kind == "Put":
        case.body = {"TableName": table.name, "Item": table.draw_item(case.random, key)}
        return case.body["Item"]
    case.body = {"TableName": table.name, "Key": key}
    if kind != "Update":
        return old if kind == "ConditionCheck" else None
    actions = add_update(case, table, old)
    try:
        new = apply_update(case, actions, key, old)
    except Refusal:
        raise Undecided("an invalid update is refused or cancels, depending on its kind") from None
    if not actions or any(path[0] in table.index_keys for _, path, _ in actions):
        raise Undecided("an update without an expression, or of an index key")
    return new


def transact_write_items(case, tables):
    actions, reasons, results = [], [], []
    for table, key in distinct_items(case, tables):
        kind = case.pick("Put", "Put", "Update", "Update", "Delete", "ConditionCheck")
        results.append((table, key, new_item(case, kind, table, key)))
        reasons.append({"Code": "None"})
        try:
            if kind == "ConditionCheck" or case.chance(0.3):
                check_condition(case, table, table.get(key))
        except Refusal as refusal:
            if refusal.result["error"] == "ValidationException":
                raise Undecided("an invalid condition") from None
            reasons[-1] = {"Code": "ConditionalCheckFailed", "Message": "The conditional request failed",
                           **{name: part for name, part in refusal.result.items() if name == "Item"}}
        if kind == "ConditionCheck" and "ConditionExpression" not in case.body:
            raise Undecided("a check without a condition")
        actions.append({kind: case.body})
        case.written.append((table, key))
    case.body = {"TransactItems": actions}
    case.note(moto.CRASH_CANCELS, any(error.parts and error.parts >= moto.CRASH for error in case.moto_errors))
    if any(reason["Code"] != "None" for reason in reasons):
        raise Refusal("TransactionCanceledException", CancellationReasons=reasons)
    for table, key, new in results:
        table.store(key, new)
    return {}
