"""Schemathesis loads this module. It sends JSON lines as the generated text, removes no member and follows no feed."""

import json

import schemathesis


@schemathesis.serializer("application/x-ndjson")
def json_lines(_context, value):
    if isinstance(value, bytes):
        return value
    return (value if isinstance(value, str) else json.dumps(value)).encode(errors="ignore")


@schemathesis.hook
def before_call(_context, case, _options):
    keep_members(case)
    if case.path.startswith("/api/v1/tables/") and case.path.endswith("/changes") and isinstance(case.query, dict):
        shorten_wait(case.query)


def shorten_wait(query):
    """Turns a stream or a long poll into a poll of one second. Invalid values stay."""
    def sent(name):
        value = query.get(name)
        return ",".join(str(each) for each in (value if isinstance(value, list) else [value]) if each is not None)

    if sent("feed") in ("sse", "longpoll") and not sent("wait"):
        query.update(feed="longpoll", wait=1)
    elif sent("wait").isdecimal() and 1 < int(sent("wait")) <= 300:
        query["wait"] = 1


def keep_members(case):
    """Keeps the members in the cluster: Schemathesis reuses the ids that it has seen, also to remove a node."""
    if not case.path.startswith("/api/v1/cluster/") or case.path.endswith("/plan"):
        return
    for fields in (case.body, case.path_parameters, case.query):
        for name, value in fields.items() if isinstance(fields, dict) else ():
            if value in ("node-1", "node-2", "node-3"):
                fields[name] = "node-9"
