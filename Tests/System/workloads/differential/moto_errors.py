"""The errors of moto, in the version of scripts/requirements.txt.

The generators note an error for a request when they reach the situation that causes it. It excuses only moto's answer
to that request, and only the named parts of it. The node must always give the documented answer.

The sources are AWS's API reference and developer guide. "Observed" marks behaviour that they leave open, and that
ScyllaDB's Alternator tests record for the real service.
"""

from collections import namedtuple

# `parts` are the parts of a result that may differ; None stands for all, and CRASH permits only status 500.
MotoError = namedtuple("MotoError", "name documented parts", defaults=(None,))
CRASH = {"crash"}
READ_ITEMS = {"Item", "Items", "Responses"}
WRITTEN_ITEM = {"Attributes", "stored"}

# Conditions
UNTYPED_EQUALITY = MotoError("takes true for 1, and a missing attribute for NULL", "different types are unequal")
UNTYPED_ORDER = MotoError("orders values of any types", "only two strings, numbers or binaries have an order")
MISSING_BOUND = MotoError("fails on a missing bound of BETWEEN", "observed: the comparison is false", CRASH)
NO_SIZE = MotoError("fails on size() of an attribute that has none", "observed: it is no error")
BINARY_PART = MotoError("finds no part of a binary", "BEGINS_WITH and CONTAINS apply to binaries")
DOUBLE_NOT = MotoError("fails on NOT NOT", "NOT applies to any condition")
WHITE_SPACE = MotoError("fails on tabs and line breaks in a condition", "white space only separates tokens")

# Updates
ARITHMETIC = MotoError("rounds sums to 28 digits, and fails on exponents", "38 digits are exact, and more are refused")
SET_SPELLING = MotoError("compares members of number sets as text", "numbers are normalised", WRITTEN_ITEM | CRASH)
EMPTIED_SET = MotoError("cannot remove an emptied set in a list or by AttributeUpdates", "no set is empty",
                        WRITTEN_ITEM | CRASH)
KEY_AS_OPERAND = MotoError("refuses a key attribute as an operand of SET", "an operand is any path")
SHARED_COPY = MotoError("changes a copied set or document with its source", "operands are old values",
                        WRITTEN_ITEM | CRASH)
LIST_POSITIONS = MotoError("moves list elements between actions", "positions are old ones, and order appended elements")
APPEND_MISSING = MotoError("fails on appending a missing list", "both operands must be lists", CRASH)
POSITION_IN_NO_LIST = MotoError("refuses if_not_exists of a position in no list", "a missing path gives the default")
NAME_IN_NO_MAP = MotoError("updates a name in a value that is no map", "the document path is invalid")
DOTTED_NAME = MotoError("takes a name with a dot for the path of another action", "a placeholder stands for one name")
PARTIAL_UPDATE = MotoError("keeps the actions before a refused ADD or DELETE", "an update is atomic", {"stored"})
INDEX_KEY_UPDATE = MotoError("misses invalid index keys in updates", "they have the declared type and are not empty")
REMOVAL_CREATES = MotoError("creates an item to remove attributes", "no item is created (observed for REMOVE)",
                            WRITTEN_ITEM)
UPDATED_VALUES = MotoError("returns the difference as UPDATED_OLD or UPDATED_NEW",
                           "observed: they have exactly the updated paths", {"Attributes"})

# Projections
PROJECTED_PLACEHOLDER = MotoError("does not resolve #name[0] in a projection", "any name may be a placeholder")
PROJECTED_LISTS = MotoError("loses nested or several list elements in a projection", "each path is returned",
                            READ_ITEMS | CRASH)
PROJECTED_NO_MAP = MotoError("fails on projecting a name in a value that is no map", "missing paths are omitted", CRASH)

# Query and Scan
LAST_FULL_PAGE = MotoError("has no LastEvaluatedKey on a full last page", "a page that reaches Limit has one",
                           {"cursors", "full page without cursor"})
LOCAL_FETCH = MotoError("returns only what a local index projects", "other attributes come from the table", {"Items"})
BINARY_SEGMENTS = MotoError("fails on segments of binary partition keys", "any table has segments", CRASH)
SORT_CONDITION_FIRST = MotoError("misreads a key condition that begins with a range", "observed: any order is valid")
KEY_ON_THE_RIGHT = MotoError("refuses a key condition with the value first", "observed: either side may be the key")

# Transactions
TRANSACTION_PROJECTION = MotoError("ignores projections in TransactGetItems", "each Get may have one", READ_ITEMS)
CRASH_CANCELS = MotoError("cancels a transaction on one of its own failures", "only an action's failure cancels")

# Legacy parameters
LEGACY_OR = MotoError("ignores ConditionalOperator", "with OR, one true condition is enough")
EXISTS_WITH_VALUE = MotoError("ignores Value beside Exists", "the attribute must have that value")
NOT_CONTAINS_MISSING = MotoError("takes NOT_CONTAINS as true for a missing attribute", "observed: it is false")
DELETE_EXPECTED = MotoError("ignores Expected in DeleteItem", "a false condition prevents the delete")
EXPECTED_SORT_KEY = MotoError("tests the item with the expected sort key", "PutItem tests the item that it replaces")
EXPECTED_ITEM = MotoError("returns no item if Expected fails", "ReturnValuesOnConditionCheckFailure applies", {"Item"})
LEGACY_UPDATE_TYPES = MotoError("mistakes B, BS, BOOL and NULL in AttributeUpdates", "values keep their types",
                                WRITTEN_ITEM | CRASH)
LEGACY_UPDATE_MISMATCH = MotoError("mixes types in ADD and DELETE of AttributeUpdates", "the types must match")
ATTRIBUTES_TO_GET = MotoError("ignores AttributesToGet outside of batches", "only those are returned", READ_ITEMS)
QUERY_FILTER = MotoError("joins QueryFilter with the key condition by OR, before Limit", "it filters examined items")
SCAN_FILTER_LIMIT = MotoError("applies Limit after ScanFilter", "Limit counts examined items",
                              {"page above limit", "full page without cursor"})
FILTER_NE_MISSING = MotoError("takes NE as false for a missing attribute in a filter", "observed: it is true")
FILTER_PART = MotoError("ignores types in a filter's CONTAINS and BEGINS_WITH", "other types do not match")

# For kinds of invalid requests, the operations in which moto accepts some, fails on them or gives another error.
PUT, UPDATE, DELETE, GET, QUERY, SCAN = "PutItem", "UpdateItem", "DeleteItem", "GetItem", "Query", "Scan"
BATCH_WRITE, BATCH_GET = "BatchWriteItem", "BatchGetItem"
UNCHECKED = {
    "table name": {GET, SCAN},
    "no number": {UPDATE, BATCH_WRITE},
    "number range": {PUT, UPDATE, BATCH_WRITE},
    "empty set": {PUT, UPDATE, BATCH_WRITE},
    "repeated member": {PUT, UPDATE, BATCH_WRITE},
    "value type": {PUT, UPDATE, BATCH_WRITE},
    "nesting": {PUT, UPDATE, BATCH_WRITE},
    "item size": {BATCH_WRITE},
    "index key": {PUT, UPDATE, BATCH_WRITE},
    "incomplete key": {BATCH_WRITE},
    "key type": {DELETE, GET, BATCH_WRITE, BATCH_GET},
    "key size": {UPDATE, DELETE, GET, BATCH_WRITE, BATCH_GET},
    "attribute in key": {BATCH_WRITE, BATCH_GET},
    "batch size": {BATCH_WRITE, BATCH_GET},
    "equivalent key": {BATCH_WRITE, BATCH_GET},
    "condition syntax": {PUT, UPDATE, DELETE, QUERY},
    "path syntax": {PUT, UPDATE, DELETE, GET, QUERY, SCAN},
    "function": {PUT, UPDATE, DELETE, QUERY, SCAN},
    "operand": {PUT, UPDATE, DELETE, QUERY, SCAN},
    "expression size": {PUT, UPDATE, DELETE, QUERY, SCAN},
    "undefined placeholder": {PUT, UPDATE, DELETE, GET, QUERY, SCAN},
    "unused value": {PUT, DELETE, QUERY, SCAN},
    "update syntax": {UPDATE},
    "overlapping paths": {UPDATE, GET, QUERY, SCAN},
    "key condition": {QUERY},
    "sort key condition": {QUERY},
    "key condition type": {QUERY},
    "key in filter": {QUERY},
    "start key": {QUERY, SCAN},
    "limit": {QUERY, SCAN},
    "segment range": {SCAN},
    "missing index": {QUERY},
    "legacy with expression": {PUT, UPDATE, DELETE, QUERY, SCAN},
    "legacy comparison": {PUT, QUERY, SCAN},
    "legacy expectation": {PUT},
    "legacy update": {UPDATE},
    "legacy projection": {GET, SCAN},
}


def unchecked(mistake):
    return MotoError(f"validates incompletely ({mistake})", "ValidationException, and nothing is written")


def explain(errors, parts):
    """Returns errors that together explain the differing parts, narrow ones if possible, or nothing if they do not."""
    narrow = [error for error in errors if error.parts and error.parts & parts]
    if parts <= {part for error in narrow for part in error.parts}:
        return narrow
    return [error for error in errors if error.parts is None]
