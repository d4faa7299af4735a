"""Requests with PartiQL statements."""

from harness.dynamo_values import typed


def statement(text, *parameters):
    return {"Statement": text, **({"Parameters": list(map(typed, parameters))} if parameters else {})}


def execute(cluster, text, *parameters, **more):
    """Returns the items of all pages."""
    items, token = [], None
    while True:
        page = cluster.caller().call("ExecuteStatement", **statement(text, *parameters), **more, NextToken=token)
        items += page["Items"]
        if not (token := page.get("NextToken")):
            return items
