"""Seeded statements on one table give the same results as their plain requests on its twin."""

import random

from api.dynamodb.partiql import execute, statement
from harness.dynamo import result_of
from harness.dynamo_values import index, item, puts, same_items, typed

CASES = 300
DOMAINS = {"p": ["a", "b", "o'k"], "r": ["a", "ab", "b", "b'", "c"], "g": ["x", "y"], "n": [-1, 0, 2, 10]}
RETURNED = {"ALL OLD": "ALL_OLD", "ALL NEW": "ALL_NEW", "MODIFIED OLD": "UPDATED_OLD", "MODIFIED NEW": "UPDATED_NEW"}


class Case:
    """Most methods return a pair: a part of a statement, and the same as an expression."""

    def __init__(self, seed):
        self.chance, self.parameters, self.values = random.Random(seed), [], {}

    def any(self, name):
        return self.chance.choice(DOMAINS[name])

    def literal(self, value):
        if isinstance(value, dict) or self.chance.random() < 0.5:
            self.parameters.append(value)
            return "?"
        return "'" + value.replace("'", "''") + "'" if isinstance(value, str) else str(value)

    def fill(self, ours, theirs, *given):
        names = [f":v{len(self.values) + place}" for place in range(len(given))]
        self.values |= dict(zip(names, map(typed, given), strict=True))
        return ours.format(*map(self.literal, given)), (theirs or ours).format(*names)

    def test(self, name):
        pair, sign = sorted([self.any(name), self.any(name)]), self.chance.choice("= = <> < <= > >=".split())
        forms = [(f"{name} {sign} {{}}", None, pair[0]), (f"{{}} {sign} {name}", None, pair[1]),
                 (f"{name} BETWEEN {{}} AND {{}}", None, *pair), (f"{name} in [{{}}, {{}}]", name + " IN ({}, {})",
                                                                  *pair),
                 (f'"{name}" IS MISSING', f"attribute_not_exists({name})"), ("begins_with(r, {})", None, self.any("r")),
                 ("contains(tags, {})", None, "x"), ("SIZE(l) > {}", "size(l) > {}", 1),
                 ("m.k[0] IS NOT NULL", "m.k[0] <> :null")]
        return self.fill(*self.chance.choices(forms, [4, 3, 2, 3, 1, 2, 1, 1, 1])[0])

    def condition(self, depth=2):
        if depth == 0 or self.chance.random() < 0.3:
            return self.test(self.chance.choice("prrgnn"))
        form = self.chance.choice(["({} AND {})", "({} OR {})", "({} AND NOT {})"])
        return joined(form, self.condition(depth - 1), self.condition(depth - 1))

    def in_partition(self, name):
        return joined("{} AND {}", self.fill(name + " = {}", None, self.any(name)), self.condition())

    def update(self):
        return self.fill(*self.chance.choice([
            ("SET n = n - {}", None, 1), ("SET n = {} REMOVE g", None, self.any("n")),
            ("SET g = {} SET l = list_append(l, [0])", "SET g = {}, l = list_append(l, :l)", self.any("g")),
            ("SET tags = set_add(tags, {})", "ADD tags {}", {"SS": ["x"]}),
            ("SET tags = set_delete(tags, {})", "DELETE tags {}", {"SS": ["x"]}),
            ("SET m.k[0] = if_not_exists(g, {})", None, {"NULL": True})]))

    def plain(self, table, **parameters):
        fixed = {name: value for name, value in {":null": {"NULL": True}, ":l": {"L": [typed(0)]}}.items()
                 if name in str(parameters)}
        return {"TableName": f"{table}_twin", **parameters, "ExpressionAttributeValues": self.values | fixed or None}

    def item(self, **key):
        return item(**key, g=self.any("g"), n=self.any("n"), l={"L": []}, m={"M": {"k": {"L": []}}})


def joined(form, *pairs):
    return tuple(form.format(*parts) for parts in zip(*pairs, strict=True))


def select(cluster, table, case):
    name, partition = case.chance.choice([(None, "p"), ("local", "p"), ("global", "g")])
    ours, theirs = case.chance.choice([
        case.condition, lambda: case.in_partition(partition),
        lambda: joined("{} OR {}", case.in_partition(partition), case.in_partition(partition))])()
    columns = case.chance.choice([None, "p, r, n"])
    text = f"SELECT {columns or '*'} FROM {table}{'.' + name if name else ''} WHERE {ours}"
    found = execute(cluster, text, *case.parameters, Limit=case.chance.choice([1, 4, None]),
                    ConsistentRead=name != "global" and case.chance.random() < 0.5)
    plain = case.plain(table, IndexName=name, FilterExpression=theirs, ProjectionExpression=columns)
    assert same_items(found, cluster.caller().call("Scan", **plain)["Items"]), (text, case.parameters)


def write(cluster, table, case):
    key, kind = {name: case.any(name) for name in "pr"}, case.chance.choice(["Put", "Update", "Update", "Delete"])
    if kind == "Put":
        new = case.item(**key)
        members = ", ".join(f"'{name}': {case.literal(new[name])}" for name in new)
        text = f"INSERT INTO {table} VALUE {{{members}}}"
        plain = case.plain(table, Item=new, ConditionExpression="attribute_not_exists(p)")
    else:
        changes, expression = case.update() if kind == "Update" else ("", None)
        where = f"WHERE r = {case.literal(key['r'])} AND p = {case.literal(key['p'])}"
        (ours, theirs), returned = case.condition(1), case.chance.choice(list(RETURNED)) if changes else "ALL OLD"
        text = f"{'UPDATE' if changes else 'DELETE FROM'} {table} {changes} {where} AND {ours} RETURNING {returned} *"
        guard = "attribute_exists(p) AND " if changes else "attribute_not_exists(p) OR "
        plain = case.plain(table, Key=item(**key), UpdateExpression=expression, ConditionExpression=guard + theirs,
                           ReturnValues=RETURNED[returned])
    found = cluster.caller().attempt("ExecuteStatement", statement(text, *case.parameters))
    wanted = cluster.caller().attempt(kind + "Item", plain)
    result = result_of(found).replace("DuplicateItem", "ConditionalCheckFailed")
    assert result == result_of(wanted) != "ValidationException", (text, case.parameters)
    assert (found.json().get("Items") or [None]) == [wanted.json().get("Attributes")], (text, case.parameters)


def test_statements_equal_plain_requests(cluster, bare_name):
    start, twin = Case(0), f"{bare_name}_twin"
    items = [start.item(p=p, r=r) for p in DOMAINS["p"] for r in DOMAINS["r"]]
    for table in bare_name, twin:
        cluster.create(table, {"GlobalSecondaryIndexes": [index("global", "g", "r")],
                               "LocalSecondaryIndexes": [index("local", "p", "n")]}, p="S", r="S", g="S", n="N")
        cluster.write(table, puts(items))
    for seed in range(len(cluster.nodes) * CASES, (len(cluster.nodes) + 1) * CASES):
        case = Case(seed)
        case.chance.choice([select, write])(cluster, bare_name, case)
    assert same_items(cluster.items("Scan", bare_name), cluster.items("Scan", twin))
