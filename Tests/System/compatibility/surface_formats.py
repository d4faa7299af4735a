"""Turns an OpenAPI document, a JSON value or a page of metrics into lines of the surface."""

import re

JSON_TYPES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "number", float: "number"}
ERROR = {"$ref": "#/components/schemas/Error"}

# A node has these metrics only if its kernel and its cgroup supply the numbers.
KERNEL_METRICS = ("hedgehog_cpu_wait_seconds_total", "hedgehog_memory_events_total",
                  "hedgehog_system_pressure_seconds_total")


def value_lines(subject, value):
    yield subject if value is None else f"{subject}: {JSON_TYPES[type(value)]}"
    if isinstance(value, dict):
        for name, member in value.items():
            yield from value_lines(f"{subject}.{re.sub(r'^node-[0-9]+$', 'NODE', name)}", member)
    elif isinstance(value, list):
        for element in value:
            yield from value_lines(f"{subject}[]", element)


def schema_lines(subject, schema, schemas, is_request=False):
    if "$ref" in schema:
        schema = schemas[schema["$ref"].rpartition("/")[2]]
    types = schema.get("type", [])
    for name in [types] if isinstance(types, str) else types:
        yield f"{subject}: {name}"
    for value in schema.get("enum", ()):
        yield f"{subject} = {value}"
    for name, member in schema.get("properties", {}).items():
        yield from schema_lines(f"{subject}.{name}", member, schemas, is_request)
        if is_request and name not in schema.get("required", ()):
            yield f"{subject}.{name} is optional"
    for keyword, suffix in (("items", "[]"), ("additionalProperties", ".*")):
        if isinstance(schema.get(keyword), dict):
            yield from schema_lines(subject + suffix, schema[keyword], schemas, is_request)
    for alternative in (*schema.get("oneOf", ()), *schema.get("anyOf", ()), *schema.get("allOf", ())):
        yield from schema_lines(subject, alternative, schemas, is_request)


def operation_lines(route, operation, schemas):
    for parameter in operation.get("parameters", ()):
        subject = f"{route} {parameter['in']} {parameter['name']}"
        yield from schema_lines(subject, parameter["schema"], schemas)
        if not parameter.get("required"):
            yield f"{subject} is optional"
    for part, message in (("request", operation.get("requestBody", {})), *operation["responses"].items()):
        for name in message.get("headers", ()):
            yield f"{route} {part} header {name}"
        for media_type, content in message.get("content", {}).items():
            if content["schema"] != ERROR:
                yield f"{route} {part} {media_type}"
                yield from schema_lines(f"{route} {part} $", content["schema"], schemas, part == "request")


def openapi_lines(document):
    schemas = document["components"]["schemas"]
    yield from schema_lines("openapi error $", ERROR, schemas)
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            yield from operation_lines(f"openapi {method.upper()} {path}", operation, schemas)


def metric_lines(page):
    family = None
    for line in page.splitlines():
        if line.startswith("# TYPE "):
            family, kind = line.split()[2:]
            yield f"metric {family}: {kind}"
        elif not line.startswith("#"):
            for label in re.findall(r'(\w+)="(?:[^"\\]|\\.)*"', line):
                yield f"metric {family} label {label}"


def kernel_metric_lines(reference):
    """Reads them from the text of docs/reference/metrics.md, which a unit test compares with the catalogue."""
    for family, kind, labels in re.findall(r"^\| `(\w+)` \| (\w+) \|([^|]*)\|", reference, re.MULTILINE):
        if family in KERNEL_METRICS:
            yield f"metric {family}: {kind}"
            yield from (f"metric {family} label {label}" for label in re.findall(r"\w+", labels))
