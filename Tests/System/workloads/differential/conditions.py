"""Generates conditions and filters, as expressions and as legacy parameters."""

from collections import namedtuple
from decimal import Decimal

from workloads.differential import moto_errors as moto
from workloads.differential.case import Undecided
from workloads.differential.comparisons import SYMBOLS, holds, members
from workloads.differential.paths import find
from workloads.differential.values import DOCUMENTS, SCALARS, SETS, TYPES, Value, draw_value

# A part of an expression. `evaluate` takes an item. A term needs parentheses below an operator of higher precedence.
Term = namedtuple("Term", "text evaluate precedence", defaults=(4,))
PRECEDENCE = {"OR": 1, "AND": 2, "NOT": 3}
FUNCTIONS = {"NOT_NULL": "attribute_exists", "NULL": "attribute_not_exists", "TYPE": "attribute_type",
             "BEGINS_WITH": "begins_with", "CONTAINS": "contains"}
SIZED = ("S", "B", *SETS, *DOCUMENTS)
# The types of attributes for which a comparison can be true.
SUBJECT_TYPES = {**dict.fromkeys(("EQ", "NE", "IN", "NULL", "NOT_NULL", "TYPE"), TYPES),
                 **dict.fromkeys(("LT", "LE", "GT", "GE", "BETWEEN"), SCALARS),
                 **dict.fromkeys(("CONTAINS", "NOT_CONTAINS"), ("S", "B", "L", *SETS)), "BEGINS_WITH": ("S", "B")}


def constant(case, value):
    return Term(case.value_text(value), lambda _: value)


def attribute(case, path):
    return Term(case.path_text(path), lambda item: find(item, path))


def size(case, path):
    def evaluate(item):
        value = find(item, path)
        if not value or value.type not in SIZED:
            case.note(moto.NO_SIZE)
            return None
        if value.type == "S" and not value.content.isascii():
            raise Undecided("the unit of a string's length")
        return Value("N", Decimal(len(value.content)))
    return Term(f"size({case.path_text(path)})", evaluate)


def comparison_text(case, comparison, subject, *operands):
    if comparison in FUNCTIONS:
        return f"{FUNCTIONS[comparison]}{case.pick('', '', ' ')}({', '.join([subject, *operands])})"
    if comparison == "BETWEEN":
        return f"{subject} {case.keyword('BETWEEN')} {operands[0]} {case.keyword('AND')} {operands[1]}"
    if comparison == "IN":
        return f"{subject} {case.keyword('IN')} ({case.symbol(',').join(operands)})"
    return subject + case.symbol(SYMBOLS[comparison]) + operands[0]


def draw_operands(case, comparison, value):
    """Returns valid operands, with which the comparison of `value` is often true."""
    types = SCALARS if case.is_legacy else TYPES
    if comparison in ("NULL", "NOT_NULL"):
        return []
    if comparison == "TYPE":
        return [Value("S", value.type if value and case.chance(0.6) else case.pick(*TYPES))]
    if comparison in ("CONTAINS", "NOT_CONTAINS"):
        return [case.draw_similar(case.pick(*members(value) or [value]), types)]
    first = case.draw_similar(value, types if comparison == "IN" else SUBJECT_TYPES[comparison])
    if comparison == "IN":
        return [*(draw_value(case.random, [first.type]) for _ in range(case.pick(0, 1, 3))), first]
    return sorted([first, draw_value(case.random, [first.type])]) if comparison == "BETWEEN" else [first]


def draw_comparison(case, sample, names):
    comparison = case.pick(*SYMBOLS, *FUNCTIONS, "IN", "BETWEEN")
    of_size = comparison not in FUNCTIONS and case.chance(0.15)
    path = case.draw_path(sample, names, SIZED if of_size else SUBJECT_TYPES[comparison])
    terms = [(size if of_size else attribute)(case, path)]
    for value in draw_operands(case, comparison, terms[0].evaluate(sample)):
        other = case.draw_path(sample, names, [value.type]) if comparison != "TYPE" and case.chance(0.15) else path
        terms.append(constant(case, value) if other == path else attribute(case, other))
    if comparison in SYMBOLS and case.chance(0.15):
        terms.reverse()
    return Term(comparison_text(case, comparison, *(term.text for term in terms)),
                lambda item: holds(case, comparison, *(term.evaluate(item) for term in terms)))


def draw_expression(case, sample, names, depth=0):
    if case.chance(0.5 + depth / 6):
        return draw_comparison(case, sample, names)
    word = case.pick(*PRECEDENCE)
    terms = [draw_expression(case, sample, names, depth + 1) for _ in range(1 if word == "NOT" else 2)]
    texts = [f"({term.text})" if term.precedence < PRECEDENCE[word] or case.chance(0.2) else term.text
             for term in terms]
    if word == "NOT":
        case.note(moto.DOUBLE_NOT, texts[0].upper().startswith("NOT "))
        return Term(f"{case.keyword(word)} {texts[0]}", lambda item: not terms[0].evaluate(item), PRECEDENCE[word])
    combine = all if word == "AND" else any
    return Term(f" {case.keyword(word)} ".join(texts), lambda item: combine(term.evaluate(item) for term in terms),
                PRECEDENCE[word])


def legacy_entry(comparison, operands):
    return {"ComparisonOperator": comparison} | ({"AttributeValueList": operands} if operands else {})


def add_legacy_condition(case, parameter, sample, names):
    entries, tests = case.body.setdefault(parameter, {}), {}
    for _ in range(case.pick(1, 1, 2, 3)):
        comparison = case.pick("EQ", "EQ", *(name for name in SUBJECT_TYPES if name != "TYPE"))
        name, = case.draw_path(sample, names, SUBJECT_TYPES[comparison])
        operands = draw_operands(case, comparison, sample.get(name))
        tests[name], entries[name] = (comparison, operands), legacy_entry(comparison, operands)
        if parameter == "Expected" and comparison in ("EQ", "NULL") and case.chance(0.6):
            entries[name] = {"Value": operands[0]} | case.pick({}, {"Exists": True}) if operands else {"Exists": False}
    combine = any if len(tests) > 1 and case.option("ConditionalOperator", "AND", "OR") == "OR" else all

    def evaluate(item):
        results = []
        for name, (comparison, operands) in tests.items():
            value = item.get(name)
            results.append(holds(case, comparison, value, *operands))
            case.note(moto.EXISTS_WITH_VALUE, entries[name].get("Exists") and value and not results[-1])
            if parameter != "Expected":
                case.note(moto.FILTER_NE_MISSING, comparison == "NE" and not value)
                case.note(moto.FILTER_PART, comparison in ("BEGINS_WITH", "CONTAINS", "NOT_CONTAINS") and value
                          and (value.type != operands[0].type or value.type == "N"))
        case.note(moto.LEGACY_OR, combine(results) != all(results))
        return combine(results)
    return evaluate


def add_condition(case, parameter, legacy_parameter, sample, names):
    """Adds a condition to half of the requests, with operands that suit `sample`. Returns its function of an item."""
    if not names or case.chance(0.5):
        return lambda _: True
    if case.is_legacy:
        return add_legacy_condition(case, legacy_parameter, sample, names)
    term = draw_expression(case, sample, names)
    case.body[parameter] = term.text
    if case.chance(0.01) and " " in term.text:
        case.body[parameter] = term.text.replace(" ", case.pick("\n", "\t"))
        case.note(moto.WHITE_SPACE)
    return term.evaluate
