"""The schemas of the test's tables, and the items that they must hold."""

from collections import namedtuple

from harness.dynamo import definition, key_schema
from workloads.differential.values import COMMON, TYPES, Value, draw_key_value, draw_value, is_empty

# The usual type of each attribute that is no key. Some names can be written only with a placeholder.
ATTRIBUTES = {"s": "S", "n": "N", "b": "B", "ss": "SS", "ns": "NS", "bs": "BS", "l": "L", "m": "M", "is_on": "BOOL",
              "null": "NULL", "count": "N", "l2": "L", "m.x": "M", "\u00e9": "S", "e\u0301": "N"}
INCLUDED = ("n", "m", "ss")
# The items of a table are limited because moto copies and sorts them for each page.
ITEM_LIMIT = 14

Index = namedtuple("Index", "name keys projection is_local", defaults=(False,))


def key_type(name):
    """The last letter of a key attribute's name is its type."""
    return name[-1].upper()


class Table:
    def __init__(self, name, keys, *indexes):
        self.name, self.keys, self.indexes = name, keys, indexes
        self.index_keys = sorted({name for index in indexes for name in index.keys} - set(keys))
        self.attributes = [*ATTRIBUTES, *self.index_keys]
        self.items = {}

    def definition(self):
        body = definition(self.name, **{name: key_type(name) for name in (*self.keys, *self.index_keys)})
        body["KeySchema"] = key_schema(*self.keys)
        for index in self.indexes:
            included = {"NonKeyAttributes": list(INCLUDED)} if index.projection == "INCLUDE" else {}
            body.setdefault("LocalSecondaryIndexes" if index.is_local else "GlobalSecondaryIndexes", []).append(
                {"IndexName": index.name, "KeySchema": key_schema(*index.keys),
                 "Projection": {"ProjectionType": index.projection, **included}})
        return body

    def projected_names(self, index):
        others = {"ALL": self.attributes, "INCLUDE": INCLUDED, "KEYS_ONLY": ()}[index.projection]
        return sorted({*self.keys, *index.keys, *others})

    def get(self, key):
        """Returns an empty dictionary if there is no such item."""
        return self.items.get(tuple(key.values()), {})

    def store(self, key, item):
        self.items.pop(tuple(key.values()), None)
        if item:
            self.items[tuple(key.values())] = item

    def has_valid_index_keys(self, item):
        return all(item[name].type == key_type(name) and not is_empty(item[name])
                   for name in self.index_keys if name in item)

    def draw_key(self, random):
        if self.items and (len(self.items) >= ITEM_LIMIT or random.random() < 0.6):
            return dict(zip(self.keys, random.choice(list(self.items)), strict=True))
        return {name: self.draw_key_attribute(random, name) for name in self.keys}

    def draw_key_attribute(self, random, name):
        """Most partition keys have one of two values, so that a Query finds several items."""
        if name.startswith(("part", "global")) and random.random() < 0.9:
            return Value(key_type(name), random.choice(COMMON[key_type(name)][:2]))
        return draw_key_value(random, key_type(name))

    def draw_item(self, random, key):
        item = {name: draw_value(random, [kind] if random.random() < 0.93 else TYPES)
                for name, kind in ATTRIBUTES.items() if random.random() < (0.8 if name in ("l", "m") else 0.4)}
        indexed = {name: self.draw_key_attribute(random, name) for name in self.index_keys if random.random() < 0.8}
        return key | item | indexed


def make_tables():
    """Each of the three key types occurs as partition key and as sort key, of a table and of an index."""
    return [
        Table("simple", ("id_s",), Index("global", ("global_n", "rank_b"), "ALL")),
        Table("numbers", ("part_s", "sort_n"), Index("local", ("part_s", "rank_s"), "INCLUDE", True),
              Index("global", ("global_b",), "KEYS_ONLY")),
        Table("strings", ("part_b", "sort_s"), Index("local", ("part_b", "rank_n"), "ALL", True),
              Index("global", ("global_s", "rank_n"), "INCLUDE")),
        Table("binaries", ("part_n", "sort_b"), Index("local", ("part_n", "rank_b"), "KEYS_ONLY", True),
              Index("inverted", ("sort_b", "part_n"), "ALL")),
    ]
