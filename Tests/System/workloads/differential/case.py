"""One generated request with its documented result."""

import re

from workloads.differential.paths import children, collide, find
from workloads.differential.values import MAP_NAMES, TYPES, draw_value

RESERVED_WORDS = ("name", "null", "count")


class Undecided(Exception):
    """The documentation does not decide the result of the request, so it is not sent."""


class Refusal(Exception):
    """The request must fail with status 400 and change nothing."""

    def __init__(self, name="ValidationException", **fields):
        self.result = {"status": 400, "error": name, **fields}


class Case:
    def __init__(self, random, operation):
        self.random, self.operation = random, operation
        self.body, self.expected = {}, {}
        # A request has either expressions or legacy parameters.
        self.is_legacy = self.chance(0.2)
        # The table and key of each item that the request may write.
        self.written = []
        self.is_invalid_write = False
        # The Paging of a Query or Scan.
        self.paging = None
        self.moto_errors = []

    def chance(self, probability):
        return self.random.random() < probability

    def pick(self, *choices):
        return self.random.choice(choices)

    def note(self, moto_error, applies=True):
        if applies and moto_error not in self.moto_errors:
            self.moto_errors.append(moto_error)

    def option(self, name, *choices):
        """Sets a parameter to one of the choices, or leaves it out and returns None."""
        choice = self.pick(None, *choices)
        if choice is not None:
            self.body[name] = choice
        return choice

    def keyword(self, word):
        return self.pick(word, word, word.lower(), word.title())

    def symbol(self, text):
        return self.pick(f" {text} ", f" {text} ", text, f"{text}  ")

    def value_text(self, value):
        values = self.body.setdefault("ExpressionAttributeValues", {})
        placeholder = f":{self.pick('v', 'V_', '')}{len(values)}"
        values[placeholder] = value
        return placeholder

    def name_text(self, name):
        if re.fullmatch(r"[a-z0-9_]+", name) and name not in RESERVED_WORDS and self.chance(0.8):
            return name
        placeholder = "#" + name.encode().hex()
        self.body.setdefault("ExpressionAttributeNames", {})[placeholder] = name
        return placeholder

    def path_text(self, path):
        return "".join(f"[{step}]" if isinstance(step, int) else "." + self.name_text(step) for step in path)[1:]

    def draw_path(self, item, names, types=TYPES):
        """Returns a path that begins with one of the names. It usually leads to a value of one of the types."""
        for _ in range(30 if self.chance(0.85) else 1):
            path = self.descend(item, (self.pick(*names),))
            if (value := find(item, path)) and value.type in types:
                break
        return path

    def descend(self, item, path):
        if self.is_legacy:
            return path
        steps = list(children(find(item, path)))
        if steps and self.chance(0.7):
            others = (len(steps), 12) if isinstance(steps[0], int) else MAP_NAMES[:2]
            return self.descend(item, (*path, self.pick(*steps, *others)))
        return (*path, self.pick(0, "x")) if self.chance(0.03) else path

    def draw_separate_paths(self, item, names):
        """Returns up to four paths that do not collide, often within one attribute."""
        documents = [name for name in names if children(item.get(name))]
        names = [self.pick(*documents)] if documents and self.chance(0.3) else names
        paths = []
        for _ in range(self.random.randint(1, 4)):
            path = self.draw_path(item, names) if self.chance(0.6) else self.descend(item, (self.pick(*names),))
            if not any(collide(path, other) for other in paths):
                paths.append(path)
        return paths

    def draw_similar(self, value, types=TYPES):
        """Returns a value of one of the types: usually the given one, or another of its type."""
        if value and value.type in types and self.chance(0.93):
            return value if self.chance(0.5) else draw_value(self.random, [value.type])
        return draw_value(self.random, types)
