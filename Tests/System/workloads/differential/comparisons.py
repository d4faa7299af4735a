"""The documented results of comparisons, by their legacy names. A missing operand is None."""

import operator

from workloads.differential import moto_errors as moto
from workloads.differential.values import SCALARS, SETS, Value

SYMBOLS = {"EQ": "=", "NE": "<>", "LT": "<", "LE": "<=", "GT": ">", "GE": ">="}


def holds(case, comparison, value, *operands):
    match comparison:
        case "NULL" | "NOT_NULL":
            return (value is None) == (comparison == "NULL")
        case "TYPE":
            return value is not None and value.type == operands[0].content
        case "EQ" | "IN":
            return any(equal(case, value, operand) for operand in operands)
        case "NE":
            return not equal(case, value, *operands)
        case "BETWEEN":
            case.note(moto.MISSING_BOUND, value and any(not bound or bound.type == "NULL" for bound in operands))
            return ordered(case, "GE", value, operands[0]) and ordered(case, "LE", value, operands[1])
        case "BEGINS_WITH":
            return has_part(case, value, *operands, lambda whole, part: whole.startswith(part))
        case "CONTAINS":
            return contains(case, value, *operands)
        case "NOT_CONTAINS":
            case.note(moto.NOT_CONTAINS_MISSING, value is None)
            return value is not None and not contains(case, value, *operands)
    return ordered(case, comparison, value, *operands)


def untyped(value):
    """Returns the Python object that moto compares."""
    if value is None or value.type == "NULL":
        return None
    if value.type == "M":
        return {name: untyped(child) for name, child in value.content.items()}
    return [untyped(child) for child in value.content] if value.type == "L" else value.content


def equal(case, left, right):
    result = left is not None and left == right
    case.note(moto.UNTYPED_EQUALITY, not result and untyped(left) == untyped(right))
    return result


def ordered(case, comparison, left, right):
    if not left or not right:
        return False
    comparable = left.type == right.type and left.type in SCALARS
    case.note(moto.UNTYPED_ORDER, not comparable)
    return comparable and getattr(operator, comparison.lower())(left.content, right.content)


def has_part(case, whole, part, test):
    if not whole or not part or whole.type != part.type or whole.type not in ("S", "B"):
        return False
    result = test(whole.content, part.content)
    case.note(moto.BINARY_PART, result and whole.type == "B")
    return result


def members(value):
    if value and value.type in SETS:
        return [Value(value.type[0], member) for member in sorted(value.content)]
    return value.content if value and value.type == "L" else []


def contains(case, whole, part):
    return any(equal(case, part, member) for member in members(whole)) or has_part(case, whole, part, operator.contains)
