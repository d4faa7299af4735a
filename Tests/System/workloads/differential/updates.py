"""Generates the actions of UpdateItem, as an expression and as AttributeUpdates, and applies them."""

from collections import namedtuple
from decimal import Decimal

from workloads.differential import moto_errors as moto
from workloads.differential.case import Refusal, Undecided
from workloads.differential.conditions import Term, attribute, constant
from workloads.differential.paths import find, replace
from workloads.differential.tables import ATTRIBUTES, key_type
from workloads.differential.values import DOCUMENTS, EXACT, SETS, TYPES, Value, digit_count, draw_value

# `operand` is a Term; REMOVE has none.
Action = namedtuple("Action", "verb path operand")


def required(value, types=TYPES):
    if not value or value.type not in types:
        raise Refusal()
    return value


def calculate(case, sign, *operands):
    left, right = (required(operand, ["N"]).content for operand in operands)
    result = (EXACT.add if sign == "+" else EXACT.subtract)(left, right)
    if len(result.as_tuple().digits) > 38:
        result = EXACT.normalize(result)
    fits = digit_count(result) <= 38 and (not result or -130 <= result.adjusted() <= 125)
    case.note(moto.ARITHMETIC, not fits or digit_count(result) > 28 or "E" in f"{left}{right}{result}")
    if not fits:
        raise Refusal()
    return Value("N", result)


def draw_operand(case, item, names, kind, depth=0):
    """Returns a constant, a path or a function, which usually has the type `kind`."""
    if kind == "L" and depth < 2 and case.chance(0.5 - 0.3 * depth):
        parts = [draw_operand(case, item, names, kind, depth + 1) for _ in range(2)]

        def concatenate(old):
            case.note(moto.APPEND_MISSING, not parts[1].evaluate(old))
            return Value("L", [element for part in parts for element in required(part.evaluate(old), ["L"]).content])
        return Term(f"list_append({parts[0].text}{case.symbol(',')}{parts[1].text})", concatenate)
    path = case.draw_path(item, names, [kind])
    value = find(item, path)
    if case.chance(0.5 if value and value.type == kind else 0.8):
        return constant(case, draw_value(case.random, [kind]))
    source = attribute(case, path)
    case.note(moto.KEY_AS_OPERAND, path[0] in case.body["Key"])
    case.note(moto.SHARED_COPY, value and value.type in (*SETS, *DOCUMENTS))
    if case.chance(0.7 if value else 0.2):
        return source
    parent = find(item, path[:-1])
    case.note(moto.POSITION_IN_NO_LIST, isinstance(path[-1], int) and parent and parent.type != "L")
    default = constant(case, draw_value(case.random, [kind]))
    return Term(f"if_not_exists({source.text}, {default.text})",
                lambda old: source.evaluate(old) or default.evaluate(old))


def draw_assigned(case, item, names, kind):
    left = draw_operand(case, item, names, kind)
    if kind != "N" or case.chance(0.3):
        return left
    sign, right = case.pick("+", "-"), draw_operand(case, item, names, kind)
    return Term(left.text + case.symbol(sign) + right.text,
                lambda old: calculate(case, sign, left.evaluate(old), right.evaluate(old)))


def draw_action(case, table, item, path):
    old = find(item, path)
    if case.chance(0.1) or (len(path) > 1 and not old):
        kind = case.pick(*TYPES)
    else:
        kind = old.type if old else ATTRIBUTES.get(path[0]) or key_type(path[0])
    verb = case.pick("SET", "SET", "SET", "REMOVE", *["ADD"] * 3 * (kind in ("N", *SETS)),
                     *["DELETE"] * 3 * (kind in SETS))
    value = case.draw_similar(old, [kind])
    if verb == "REMOVE":
        return Action(verb, path, None)
    if case.is_legacy:
        case.note(moto.LEGACY_UPDATE_TYPES, kind in ("B", "BS", "BOOL", "NULL"))
        return Action(verb, path, Term(None, lambda _: value))
    if verb == "SET":
        names = [*table.attributes, *(table.keys if item and case.chance(0.2) else ())]
        return Action(verb, path, draw_assigned(case, item, names, kind))
    return Action(verb, path, constant(case, value))


def legacy_entry(case, action):
    if action.verb == "REMOVE":
        return {"Action": "DELETE"}
    verb = case.pick({}, {"Action": "PUT"}) if action.verb == "SET" else {"Action": action.verb}
    return verb | {"Value": action.operand.evaluate({})}


def add_update(case, table, item):
    """Adds actions that suit the item to the request, and returns them."""
    actions = [draw_action(case, table, item, path) for path in case.draw_separate_paths(item, table.attributes)]
    if case.is_legacy:
        case.body["AttributeUpdates"] = {action.path[0]: legacy_entry(case, action) for action in actions}
        return actions
    clauses = {}
    for verb, path, operand in actions:
        rest = (case.symbol("=") if verb == "SET" else " ") + operand.text if operand else ""
        clauses.setdefault(verb, []).append(case.path_text(path) + rest)
    case.body["UpdateExpression"] = " ".join(f"{case.keyword(verb)} {case.symbol(',').join(texts)}"
                                             for verb, texts in clauses.items())
    return actions


def combine_sets(case, action, old, operand):
    present = old.content if old else frozenset()
    case.note(moto.SET_SPELLING, any(one == other and str(one) != str(other)
                                     for one in present for other in operand.content))
    result = present | operand.content if action.verb == "ADD" else present - operand.content
    case.note(moto.EMPTIED_SET, not result and (case.is_legacy or isinstance(action.path[-1], int)))
    return Value(operand.type, result) if result else None


def new_value(case, action, item):
    """Returns None if the action leaves nothing at its path."""
    verb, path, term = action
    parent, old = find(item, path[:-1]), find(item, path)
    if not parent or parent.type != ("L" if isinstance(path[-1], int) else "M"):
        case.note(moto.NAME_IN_NO_MAP, parent and isinstance(path[-1], str))
        raise Refusal()
    if verb == "REMOVE":
        return None
    operand = required(term.evaluate(item))
    if verb == "SET":
        return operand
    if old and old.type != operand.type:
        case.note(moto.LEGACY_UPDATE_MISMATCH if case.is_legacy else moto.PARTIAL_UPDATE)
        raise Refusal()
    if operand.type == "N":
        return calculate(case, "+", old or Value("N", Decimal(0)), operand)
    return combine_sets(case, action, old, operand)


def note_moved_positions(case, actions, item):
    for verb, path, _ in actions:
        if isinstance(path[-1], int) and (verb == "REMOVE" or not find(item, path)):
            case.note(moto.LIST_POSITIONS, sum(other.path[:len(path) - 1] == path[:-1] for other in actions) > 1)


def apply_update(case, actions, key, item):
    """Returns the new item. All operands and positions are those of the old one."""
    if not item and all(action.verb in ("REMOVE", "DELETE") for action in actions):
        if not case.is_legacy and any(action.verb == "DELETE" or len(action.path) > 1 for action in actions):
            raise Undecided("an expression that only deletes within attributes of a missing item")
        case.note(moto.REMOVAL_CREATES)
        return {}
    note_moved_positions(case, actions, item)
    case.note(moto.DOTTED_NAME, len({".".join(map(str, action.path)) for action in actions}) < len(actions))
    changes, refusal = {}, None
    # The actions after a refused one are evaluated too, because moto may fail on them first.
    for action in actions:
        try:
            changes[action.path] = new_value(case, action, item)
        except Refusal as error:
            refusal = error
    if refusal:
        raise refusal
    return replace(Value("M", item or key), changes).content
