"""Tells Schemathesis, which loads this module, to send JSON lines as the generated text, and to remove no member."""

import json

import schemathesis


@schemathesis.serializer("application/x-ndjson")
def json_lines(_context, value):
    if isinstance(value, bytes):
        return value
    return (value if isinstance(value, str) else json.dumps(value)).encode(errors="ignore")


@schemathesis.hook
def before_call(_context, case, _options):
    """Keeps the members in the cluster: Schemathesis reuses the ids that it has seen, also to remove a node."""
    if not case.path.startswith("/api/v1/cluster/") or case.path.endswith("/plan"):
        return
    for fields in (case.body, case.path_parameters, case.query):
        for name, value in fields.items() if isinstance(fields, dict) else ():
            if value in ("node-1", "node-2", "node-3"):
                fields[name] = "node-9"
