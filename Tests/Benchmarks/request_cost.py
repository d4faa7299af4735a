"""Counts what one request costs a node, in numbers that do not depend on how busy the machine is.

The node runs under callgrind, which counts the instructions outside the kernel, and then under strace, which counts the
system calls. 16 connections send their requests together, so that the event loop handles several in one iteration. The
numbers are compared with those in request_cost.json. WRITE=1 stores the new ones there: an improvement updates the file
in the same commit. Traces are off, because at most 100 requests a second are recorded, however many there are.
"""

import glob
import json
import os
import re
import signal
import subprocess
import time
from collections import Counter

from harness.checks import CheckFailed
from harness.http_client import request
from harness.node import Node
from load_items import document, put_items

KNOWN = os.path.join(os.path.dirname(os.path.abspath(__file__)), "request_cost.json")
CONNECTIONS = 16
ITEMS = 1000
ALLOCATIONS = {"malloc", "calloc", "realloc", "posix_memalign", "aligned_alloc"}


class Clients:
    """Sends requests over all connections at once, and waits for all answers before the next ones."""

    def __init__(self, node):
        self.connections = [node.connect() for _ in range(CONNECTIONS)]
        self.number = 0

    def perform(self, method, count):
        for _ in range(count // CONNECTIONS):
            for connection in self.connections:
                self.number = (self.number + 7) % ITEMS
                body = document(self.number) if method == "PUT" else None
                connection.send(request(method, f"/api/v1/tables/load/items/item-{self.number:08d}", body))
            for connection in self.connections:
                if connection.receive().status != 200:
                    raise CheckFailed(f"a {method} was not answered with 200")


def start(test, name, prefix):
    node = Node(os.path.join(test.folder, name),
                command_prefix=["env", "OTEL_TRACES_SAMPLER=always_off", *prefix])
    test.at_end(node.end)
    node.start_and_wait()
    node.ask("POST", "/api/v1/tables", b'{"name":"load"}')
    put_items(node, ITEMS)
    return node


def read_profile(path):
    """Returns the instructions of a callgrind profile, and how often each function was called."""
    names, calls, called, instructions = {}, Counter(), None, 0
    with open(path, encoding="utf-8", errors="replace") as file:
        for line in file:
            found = re.match(r"(c?)fn=\((\d+)\)(?: (.*))?", line)
            if found:
                if found.group(3):
                    names[found.group(2)] = found.group(3).split("'")[0]
                if found.group(1):
                    called = found.group(2)
            elif line.startswith("calls="):
                calls[called] += int(line[len("calls="):].split()[0])
            elif line.startswith("totals:"):
                instructions = int(line.split()[1])
    by_name = Counter()
    for number, count in calls.items():
        by_name[names.get(number, number)] += count
    return instructions, by_name


def count_instructions(test):
    profile = os.path.join(test.folder, "profile")
    node = start(test, "callgrind", [
        "valgrind", "--tool=callgrind", "--instr-atstart=no", f"--callgrind-out-file={profile}"])
    clients = Clients(node)

    def control(*arguments):
        subprocess.run(["callgrind_control", *arguments, str(node.process.pid)], check=True, capture_output=True)

    def profiled(work):
        """Returns the instructions, allocations and retains while `work` runs."""
        before = set(glob.glob(f"{profile}.*"))
        control("-i", "on")
        work()
        control("-i", "off")
        control("-d")
        new, = set(glob.glob(f"{profile}.*")) - before
        instructions, calls = read_profile(new)
        return instructions, sum(calls[name] for name in ALLOCATIONS), calls["swift_retain"]

    results = {}
    for method in ("GET", "PUT"):
        clients.perform(method, CONNECTIONS * 20)
        began = time.monotonic()
        busy = profiled(lambda method=method: clients.perform(method, test.values.requests))
        seconds = time.monotonic() - began
        # An idle node also does work, such as measuring its own load. So it is profiled while idle for as long as the
        # requests took, and that cost is subtracted from the cost of the requests.
        idle = profiled(lambda seconds=seconds: time.sleep(seconds))
        results[method] = [max(0, one - other) / test.values.requests for one, other in zip(busy, idle)]
    node.terminate(timeout_seconds=60)
    return results


def count_system_calls(test):
    node = start(test, "strace", [])
    clients = Clients(node)
    results = {}
    for method in ("GET", "PUT"):
        clients.perform(method, CONNECTIONS * 20)
        output = os.path.join(test.folder, f"system-calls-{method}")
        with subprocess.Popen(["strace", "-f", "-c", "-o", output, "-p", str(node.process.pid)],
                              stderr=subprocess.PIPE, text=True) as tracer:
            tracer.stderr.readline()  # "Process ... attached"
            clients.perform(method, test.values.requests)
            tracer.send_signal(signal.SIGINT)
            tracer.communicate()
        with open(output, encoding="utf-8") as file:
            total = next(line for line in file if line.rstrip().endswith("total"))
        results[method] = int(total.split()[3]) / test.values.requests
    return results


def run(test):
    values = test.values
    instructions, system_calls = count_instructions(test), count_system_calls(test)
    found = {}
    for method, (executed, allocations, retains) in instructions.items():
        found[method] = {"instructions": round(executed), "allocations": round(allocations, 1),
                         "retains": round(retains), "system calls": round(system_calls[method], 2)}
    if values.write:
        with open(KNOWN, "w", encoding="utf-8") as file:
            file.write(json.dumps(found, indent=2) + "\n")
    with open(KNOWN, encoding="utf-8") as file:
        known = json.load(file)
    for method, costs in found.items():
        for name, cost in costs.items():
            before = known[method][name]
            test.checks.expect(cost <= before * (1 + values.tolerance / 100) + 0.1,
                               f"a {method} takes {cost:,} {name} (so far {before:,})")
