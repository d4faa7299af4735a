"""Generates ProjectionExpression and AttributesToGet."""

import re

from workloads.differential import moto_errors as moto
from workloads.differential.paths import find, project


def add_projection(case, sample, names):
    """Adds a projection that suits `sample` to the request. Returns its function of an item."""
    paths = case.draw_separate_paths(sample, names)
    if case.is_legacy:
        case.body["AttributesToGet"] = [name for name, in paths]
        case.note(moto.ATTRIBUTES_TO_GET, case.operation != "BatchGetItem")
    else:
        text = case.body["ProjectionExpression"] = case.symbol(",").join(case.path_text(path) for path in paths)
        listed = [path for path in paths if any(isinstance(step, int) for step in path)]
        case.note(moto.PROJECTED_PLACEHOLDER, re.search(r"#\w+\[", text))
        case.note(moto.PROJECTED_LISTS, len({path[0] for path in listed}) < len(listed)
                  or re.search(r"\](\[|\.[#\w]+[.\[])", text))

    def evaluate(item):
        parents = [find(item, path[:end]) for path in paths for end in range(1, len(path))
                   if isinstance(path[end], str)]
        case.note(moto.PROJECTED_NO_MAP, any(parent and parent.type != "M" for parent in parents))
        return project(item, paths)
    return evaluate
