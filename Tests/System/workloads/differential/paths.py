"""Document paths: tuples of names and list positions."""

from workloads.differential.values import Value


def children(value):
    """Returns the elements of a list by position, or those of a map by name. Other values have none."""
    if value and value.type == "L":
        return dict(enumerate(value.content))
    return value.content if value and value.type == "M" else {}


def find(item, path):
    """Returns None if the item has nothing at the path."""
    value = Value("M", item)
    for step in path:
        value = children(value).get(step)
    return value


def collide(first, second):
    """Does one path contain the other, or does one take for a list what the other takes for a map?"""
    for one, other in zip(first, second, strict=False):
        if one != other:
            return type(one) is not type(other)
    return True


def document(kind, elements):
    return Value(kind, elements if kind == "M" else [elements[position] for position in sorted(elements)])


def project(item, paths):
    """Returns the parts of the item at the paths. Lists close their gaps."""
    def part(value, rests):
        if () in rests:
            return value
        return document(value.type, {step: part(child, below) for step, child in children(value).items()
                                     if (below := [rest[1:] for rest in rests if rest[0] == step])})
    return part(Value("M", item), [path for path in paths if find(item, path)]).content


def replace(value, changes):
    """Returns a copy with the new value for each path, or without those that map to None. Positions are old ones."""
    if () in changes:
        return changes[()]
    elements = dict(children(value))
    for step in dict.fromkeys(path[0] for path in changes):
        below = {path[1:]: new for path, new in changes.items() if path[0] == step}
        elements[step] = replace(elements.get(step), below)
    return document(value.type, {step: child for step, child in elements.items() if child})
