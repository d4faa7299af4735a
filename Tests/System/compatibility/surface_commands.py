"""The surface that a shell uses: commands, flags, defaults, environment variables and targets of make."""

import json
import os
import re
import subprocess

from harness.node import free_port

# The last byte is not UTF-8, so no setting accepts this value.
INVALID = "invalid-value\udcff"


def output(command, folder, variables=()):
    return subprocess.run(command, cwd=folder, env={**os.environ, **dict(variables)}, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace", timeout=120).stdout


def make_lines(tree):
    """Reads the database of make. A name that only .PHONY lists has no recipe or prerequisite, and is no target.
    The Makefile defines the tests only if a goal needs them, and --question runs none."""
    database = output(["make", "--print-data-base", "--question", "--no-builtin-rules", "fault-test"], tree,
                      {"MAKEFLAGS": ""})
    for entry in database.split("\n\n"):
        rule = re.search(r"^([a-z][a-z0-9-]*):(.*)", entry, re.MULTILINE)
        if rule and (rule[2].strip() or "\n\t" in entry):
            yield f"make {rule[1]}"


def flags_of(argument):
    return [("--" if name["kind"] == "long" else "-") + name["name"] for name in argument.get("names", ())]


def argument_lines(subject, argument):
    yield f"{subject} ({argument['kind']})"
    if argument["isOptional"]:
        yield f"{subject} is optional"
    if argument["isRepeating"]:
        yield f"{subject} repeats"
    for value in argument.get("allValues", ()):
        yield f"{subject} accepts {value}"
    # The parser has no default for a setting that may also come from the environment. Its help ends with the default.
    stated = re.search(r"\(([^()]*)\)(\.$|; overrides)", argument.get("abstract", ""))
    # The parentheses of --output explain a format.
    if default := argument.get("defaultValue") or (stated and "--output" not in flags_of(argument) and stated[1]):
        yield f"{subject} default: {default}"


def command_lines(command, parent="command"):
    for name in (command["commandName"], *command.get("aliases", ())):
        path, arguments = f"{parent} {name}", command.get("arguments", ())
        yield path
        for index, argument in enumerate(argument for argument in arguments if argument["kind"] == "positional"):
            yield from argument_lines(f"{path} argument {index + 1}", argument)
        for argument in arguments:
            for flag in flags_of(argument):
                yield from argument_lines(f"{path} {flag}", argument)
        for subcommand in command.get("subcommands", ()):
            yield from command_lines(subcommand, path)


def is_read(variable, messages):
    """Whether a program has complained about the value of a variable, and not about its name."""
    return (variable in messages or INVALID[:-1] in messages) and "is not a setting" not in messages


def node_variable_lines(binary, command, folder):
    # A node that ignores the variable ends as well, because it cannot create this directory.
    base = {"HEDGEHOG_DATA_DIR": "/dev/null/store", "HEDGEHOG_BIND": f"127.0.0.1:{free_port()}",
            "OTEL_TRACES_EXPORTER": "none"}
    for flag in (flag for argument in command["arguments"] for flag in flags_of(argument)):
        variable = "HEDGEHOG_" + flag.lstrip("-").upper().replace("-", "_")
        messages = output([binary], folder, {**base, variable: INVALID})
        if is_read(variable, messages) or f"{flag} was given without" in messages:
            yield f"variable hedgehogdb {variable}"


def control_of(binary):
    return os.path.join(os.path.dirname(binary), "hedgehogctl")


def control_variable_lines(binary, node):
    """Only commands of operators read the secret. abort-bootstrap is one that a bootstrapped cluster refuses."""
    # The missing token ends the first command before it connects to the default address.
    for name, words in (("URL", ["status", "--token-file", "missing"]), ("TOKEN_FILE", ["status", "--url", node.url]),
                        ("CA_FILE", ["status", "--url", f"https://{node.host_port}"]),
                        ("CLUSTER_SECRET_FILE", ["abort-bootstrap", "--url", node.url])):
        command, variable = [control_of(binary), *words], f"HEDGEHOG_{name}"
        messages = output(command, node.folder, {variable: f"/{INVALID}"})
        if is_read(variable, messages) or "CA cert" in messages:
            yield f"variable hedgehogctl {variable}"


def program_lines(binary, folder):
    node, control = (json.loads(output([program, "--experimental-dump-help"], folder))["command"]
                     for program in (binary, control_of(binary)))
    return {*command_lines(node), *command_lines(control), *node_variable_lines(binary, node, folder)}
