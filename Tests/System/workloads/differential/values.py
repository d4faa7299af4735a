"""DynamoDB's ten types of values. They are drawn from small pools, so that operands often equal stored values."""

import base64
from collections import namedtuple
from decimal import Context, Decimal

# Values are equal if DynamoDB takes them as equal. The content is a str, Decimal, bytes, bool, frozenset, list or dict.
Value = namedtuple("Value", "type content")

SCALARS, SETS, DOCUMENTS = ("S", "N", "B"), ("SS", "NS", "BS"), ("L", "M")
TYPES = (*SCALARS, *SETS, *DOCUMENTS, "BOOL", "NULL")
# The precision holds the sum of any two numbers.
EXACT = Context(prec=400)
COMMON = {
    "S": ["a", "ab", "abc", "b", "B", "1"],
    "N": [Decimal(text) for text in "0 1 2 3 -1 10 0.5".split()],
    "B": [b"a", b"ab", b"a\xff", b"a\xff\xff", b"\x00", b"\xff"],
}
# The strings have two spellings of one letter, and two characters whose order differs between UTF-8 and UTF-16.
RARE = {
    "S": ["", "\u00e9", "e\u0301", "\uff5e", "\U0001f994", "a\x00", '"\\\n'],
    "N": [Decimal(text) for text in ("1.0", "0.50", "1E+1", "-0", "-10", "-1.5", "-1.55", "0.1", "9007199254740993",
                                     "9" * 38, "0." + "12" * 19, "1E-130", "9.9E+125", "-9.9E+125")],
    "B": [b"", b"\x00\x00", b"a\x00", b"b", b"\x80", b"\xfe", b"\xff\xff"],
}
MAP_NAMES = ("x", "y", "z", "name", "x.y")


def draw_value(random, types=TYPES, depth=0):
    kind = random.choice(types)
    if kind in SCALARS:
        return Value(kind, random.choice((RARE if random.random() < 0.2 else COMMON)[kind]))
    if kind in SETS:
        return Value(kind, frozenset(draw_value(random, [kind[0]]).content for _ in range(random.randint(1, 3))))
    if kind not in DOCUMENTS:
        return Value(kind, kind == "NULL" or random.random() < 0.5)
    children = [draw_value(random, depth=depth + 1) for _ in range(random.randint(0, 4 - depth))]
    return Value(kind, children if kind == "L" else dict(zip(random.sample(MAP_NAMES, 4), children, strict=False)))


def draw_key_value(random, kind):
    while is_empty(value := draw_value(random, [kind])):
        pass
    return value


def is_empty(value):
    return value.content in ("", b"")


def digit_count(number):
    return len(EXACT.normalize(number).as_tuple().digits)


def normal_spelling(number):
    return f"{EXACT.normalize(number):f}" if number else "0"


def encode(value, spell=str):
    """Returns JSON objects for a Value, or for a list or dictionary with Values in it. `spell` writes the numbers."""
    if isinstance(value, Value):
        return {value.type: encode(value.content, spell)}
    if isinstance(value, dict):
        return {name: encode(child, spell) for name, child in value.items()}
    if isinstance(value, list):
        return [encode(child, spell) for child in value]
    if isinstance(value, frozenset):
        return sorted(encode(member, spell) for member in value)
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    return spell(value) if isinstance(value, Decimal) else value
