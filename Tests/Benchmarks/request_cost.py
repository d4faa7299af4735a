"""Counts what one request costs a node, in numbers that do not depend on how busy the machine is.

The node runs under callgrind, which counts the instructions outside the kernel, and then under strace, which counts the
system calls. A strong PUT is counted on its coordinator, one of three nodes. A "lone GetItem" shows the cost of a
message: one client reads orders from two members, of which both are counted, so each request has a message of its own.
All other requests are counted on a single node. GET and PUT name no consistency, and that of their table is eventual.
The transaction is a TransactWriteItems that updates two items. The Query returns 25 of the orders of application.py,
and PutItem replaces one and moves it in a global index. 16 connections send their requests while the node is
paused, so that it handles all of them in one iteration of its event loop. Periodic work is left out, and traces and the
log of slow requests are off, because their amount follows the time and not the number of requests.
Before each count, reads of a large item make the node sample for `top` as it does at about 2,000 requests a second.

The numbers are compared with those in request_cost.json. WRITE=1 stores the new ones there: an improvement updates the
file in the same commit. A commit that raises a number says why, in a line "Bought: ..." (scripts/check-baseline).
CASE=Query,strong-PUT counts only these kinds, and WRITE=1 then leaves the numbers of the others as they are.
"""

import contextlib
import functools
import glob
import itertools
import json
import os
import re
import signal
import subprocess
from collections import Counter, namedtuple

from application import SELLER_MARK, SHAPES, OrderBook, filled_value
from application_nodes import ORDERS, create_orders_table, dynamodb_call, import_line
from harness.checks import CheckFailed
from harness.cluster import Cluster
from harness.dynamo import Caller, definition
from harness.dynamo_values import item
from harness.http_client import request
from harness.node import BINARY, PATIENT
from harness.tables import call
from harness.transactions import update
from load_items import document, put_items
from traffic import import_lines

KNOWN = os.path.join(os.path.dirname(os.path.abspath(__file__)), "request_cost.json")
CONNECTIONS = 16
# The size of the cluster whose members are all counted, and which has one client.
PAIR = 2
ITEMS = 1008
LARGE_ITEM = "/api/v1/tables/load/items/large"
# The threads of a node share their work a little differently each time, so the least of several counts is taken.
COUNTS = 3
# strace is fast, and fewer requests would give too much weight to the calls of periodic work.
FEWEST_TRACED_REQUESTS = 144
STALLS = 10
# With tcmalloc, each of these functions also has a name that begins with tc_, and callgrind may show either.
ALLOCATIONS = {"malloc", "calloc", "realloc", "posix_memalign", "aligned_alloc", "memalign"}
TYPED_TABLE = "typed"
CUSTOMERS = 16
SELLERS = itertools.count()
# Patterns for the symbols of the functions that do periodic work: timers, the tick of the commit thread, and the
# encoding of the history's samples.
PERIODIC = ["*Reactor5TimerC5start*To", "*Storage9CommitterC4tick*F", "*HedgehogNode13PendingRecordO7encoded*_SbtF"]
# A member's tick ends by running the deferred steps of requests, and timing decides which of them it finds. Each
# pattern toggles the counting, so the first turns it on again within the timer, and the others off for periodic parts.
MEMBER_TICK = ["*s7Cluster0A4NodeC4tickyyF", "*s11Replication11SteadyClockC4tickyyF", "*s11Replication5PacerC4tickyyF",
               "*s11Replication7ArrearsC4tickyyF", "*s7Cluster9BootstrapC17prepareNextRecordyyF",
               "*s7Cluster6GossipC4tickyyF", "*s7Cluster12ActiveMemberC4tick7hasLeftySb_tF"]
# Periodic work makes these system calls. The number of the last three also depends on how threads are scheduled.
UNCOUNTED_CALLS = "%%stat,%statfs,%fstatfs,%file,getdents64,close,futex,restart_syscall,epoll_wait,epoll_pwait"
# With these settings, a node sends hardly any message that no request has caused.
QUIET = ["--heartbeat-interval-ms", "5000", "--failure-timeout-ms", "60000", "--anti-entropy-interval-ms", "3600000",
         "--scrub-rate", "0", "--slow-ms", "0", *PATIENT]
# The size of the messages between nodes follows the timing of three processes. So the counts of a strong PUT differ by
# a tenth between a quiet and a busy machine, and get this many percent in addition to TOLERANCE.
STRONG_PUT_PERCENT = 15
# A change of the code adds whole allocations or system calls to a request, while timing adds fractions.
FRACTION = 0.4


def native(method, query=""):
    def encode(_node, number):
        body = document(number) if method == "PUT" else None
        return request(method, f"/api/v1/tables/load/items/item-{number:08d}{query}", body)

    return encode


def get_item(node, number):
    return Caller(node).request("GetItem", {"TableName": TYPED_TABLE, "Key": item(id=f"item-{number}")})


def update_item(node, number):
    return Caller(node).request("UpdateItem", update(TYPED_TABLE, f"item-{number}", 1)["Update"])


def transfer(node, number):
    actions = [update(TYPED_TABLE, f"from-{number}", -1), update(TYPED_TABLE, f"to-{number}", 1)]
    return Caller(node).request("TransactWriteItems", {"TransactItems": actions})


@functools.cache
def order_book():
    shape = SHAPES["orders"]
    return OrderBook(shape, CUSTOMERS * shape.orders_each)


def order_request(node, operation, number, seller=0):
    book = order_book()
    name, parameters = dynamodb_call(operation, book.shape, book.templates[number])
    return Caller(node).request(name, filled_value(parameters, book.marks_of(number) | {SELLER_MARK: seller}))


def query(node, number):
    return order_request(node, "query", number % CUSTOMERS * order_book().shape.orders_each)


def get_order(node, number):
    return order_request(node, "get", number)


def put_item(node, number):
    return order_request(node, "put", number, next(SELLERS))


def create_table(node, name):
    if name == TYPED_TABLE:
        Caller(node).call("CreateTable", **definition(TYPED_TABLE, id="S"))
        return
    create_orders_table(node)
    import_lines(node, ORDERS, order_book().encoded(import_line))
    page = Caller(node).send(query(node, 0))
    if page.json().get("Count") != order_book().shape.orders_each:
        raise CheckFailed(f"a Query does not return all orders of its customer: {page!r}")


# `encode` returns the request for a numbered item. Callgrind is slow, so the costly kinds divide the numbers of items
# and of requests by `divisor`. `table` is the DynamoDB table that the kind needs, and `profiles` how often callgrind
# counts it.
Kind = namedtuple("Kind", "name encode divisor table profiles", defaults=(1, None, COUNTS))
# The kinds for each size of a cluster. UpdateItem creates the items that GetItem reads.
KINDS = {
    1: [Kind("GET", native("GET")), Kind("PUT", native("PUT")), Kind("UpdateItem", update_item, 3, TYPED_TABLE),
        Kind("GetItem", get_item, 3, TYPED_TABLE), Kind("transaction", transfer, 7, TYPED_TABLE),
        Kind("Query", query, 31, ORDERS, profiles=2), Kind("PutItem", put_item, 12, ORDERS, profiles=2)],
    PAIR: [Kind("lone GetItem", get_order, 12, ORDERS, profiles=8)],
    3: [Kind("strong PUT", native("PUT", "?consistency=strong"))],
}


class Stalled(CheckFailed):
    """A node that was held up for a second refuses the DynamoDB writes that have waited meanwhile."""


def without_stall(count, *arguments):
    """Repeats a count in which requests were refused after a stall, because those cost less than served ones."""
    for _ in range(STALLS):
        with contextlib.suppress(Stalled):
            return count(*arguments)
    return count(*arguments)


class Clients:
    """Sends requests over all connections at once, and waits for all answers before the next ones."""

    def __init__(self, cluster):
        self.node = cluster.nodes[0]
        self.connections = [self.node.connect() for _ in range(1 if len(cluster.nodes) == PAIR else CONNECTIONS)]
        self.number = 0

    def seem_busy(self):
        for _ in range(100):
            self.connections[0].ask("GET", LARGE_ITEM)

    def warm_up(self, kind):
        # The table is made only now, so that it does not count for the native requests.
        if kind.table and kind.table not in Caller(self.node).call("ListTables")["TableNames"]:
            create_table(self.node, kind.table)
        without_stall(self.perform, kind, ITEMS)

    def perform(self, kind, count):
        """Returns how many requests it has sent."""
        rounds = max(1, count // kind.divisor // len(self.connections))
        for _ in range(rounds):
            self.node.pause()
            for connection in self.connections:
                self.number = (self.number + 11) % ITEMS
                connection.send(kind.encode(self.node, self.number % (ITEMS // kind.divisor)))
            self.node.resume()
            for answer in [connection.receive() for connection in self.connections]:
                if answer.status != 200:
                    failure = Stalled if b"this node was stalled" in answer.body else CheckFailed
                    raise failure(f"a request was answered with {answer.status} {answer.body[:200]!r}")
        return rounds * len(self.connections)


def counted_nodes(cluster):
    return cluster.nodes if len(cluster.nodes) == PAIR else cluster.nodes[:1]


def start(test, name, count, prefix):
    """Starts a cluster of `count` nodes, the counted ones under the command `prefix`, and stores the items."""
    cluster = Cluster(os.path.join(test.folder, f"{name}-{count}"), count=count, flags=QUIET,
                      prefix=["env", "OTEL_TRACES_SAMPLER=always_off"])
    test.at_end(cluster.end)
    for node in counted_nodes(cluster):
        node.command_prefix += prefix
        # Valgrind 3.19 gives up on the debug information that Swift writes.
        node.binary = os.path.join(node.folder, "hedgehogdb")
        subprocess.run(["objcopy", "--strip-debug", BINARY, node.binary], check=True)
    cluster.start_all()
    cluster.make_table("load")
    # Messages carry the options of a table, so that of a strong PUT keeps the defaults.
    if count == 1:
        call(cluster.nodes[0], "PATCH", "load", {"consistency": "eventual"})
    put_items(cluster.nodes[-1], ITEMS)
    return cluster


def read_profile(path):
    """Returns the instructions of a callgrind profile, and how often each function was called.

    Callgrind's own counts of calls include those of periodic work, so a slow machine would have more. Its counts of
    instructions do not. So the calls of a function are the executions of its first instruction.
    """
    names, entries, executions = {}, set(), Counter()
    function, called, follows_call, instructions = None, None, False, 0
    with open(path, encoding="utf-8", errors="replace") as file:
        for line in file:
            found = re.match(r"(c?)fn=\((\d+)\)(?: (.*))?", line)
            if found:
                if found.group(3):
                    names[found.group(2)] = found.group(3).split("'")[0].removeprefix("tc_")
                if found.group(1):
                    called = names[found.group(2)]
                else:
                    function = names[found.group(2)]
            elif line.startswith("calls="):
                entries.add((called, line.split()[1]))
            elif line.startswith("0x") and not follows_call:
                address, *cost = line.split()
                executions[function, address] += int(cost[0]) if cost else 0
            elif line.startswith("totals:"):
                instructions = int(line.split()[1])
            follows_call = line.startswith("calls=")
    calls = Counter()
    for name, address in entries:
        calls[name] += executions[name, address]
    if not calls["malloc"] or not calls["swift_retain"]:
        raise CheckFailed(f"{path} shows no calls of malloc or of swift_retain")
    return instructions, calls


def count_instructions(test, count, kinds):
    """Returns the instructions, allocations and retains of each kind of request to a cluster of `count` nodes."""
    profile = os.path.join(test.folder, f"profile-{count}")
    cluster = start(test, "callgrind", count, [
        "valgrind", "--tool=callgrind", "--instr-atstart=no", f"--callgrind-out-file={profile}.%p",
        "--dump-instr=yes", "--dump-line=no", "--compress-pos=no",
        *(f"--toggle-collect={pattern}" for pattern in PERIODIC + MEMBER_TICK), "--collect-atstart=yes"])
    node = cluster.nodes[0]
    node.ask("PUT", LARGE_ITEM, json.dumps({"text": "x" * 900_000}).encode())
    clients = Clients(cluster)

    def control(*arguments):
        for each in counted_nodes(cluster):
            subprocess.run(["callgrind_control", *arguments, str(each.process.pid)], check=True, capture_output=True)

    def counted(kind):
        control("-z")
        return clients.perform(kind, test.values.requests)

    def profiled(kind):
        before = set(glob.glob(f"{profile}.*"))
        clients.seem_busy()
        control("-i", "on")
        # Callgrind translates the code anew in the first round, which is slow.
        without_stall(clients.perform, kind, 1)
        sent = without_stall(counted, kind)
        control("-d")
        control("-i", "off")
        profiles = [read_profile(path) for path in set(glob.glob(f"{profile}.*")) - before]
        if len(profiles) != len(counted_nodes(cluster)):
            raise CheckFailed(f"callgrind has written {len(profiles)} profiles of {kind.name}")
        instructions = sum(executed for executed, _ in profiles)
        calls = sum((called for _, called in profiles), Counter())
        totals = instructions, sum(calls[name] for name in ALLOCATIONS), calls["swift_retain"]
        return [total / sent for total in totals]

    results = {}
    for kind in kinds:
        clients.warm_up(kind)
        counts = [profiled(kind) for _ in range(kind.profiles)]
        results[kind.name] = [min(costs) for costs in zip(*counts)]
    cluster.end()
    return results


def count_system_calls(test, count, kinds):
    cluster = start(test, "strace", count, [])
    processes = [f"--attach={node.process.pid}" for node in counted_nodes(cluster)]
    clients = Clients(cluster)

    def traced(kind):
        output = os.path.join(test.folder, "system-calls")
        command = ["strace", "-f", "-c", "-e", f"trace=!{UNCOUNTED_CALLS}", "-o", output, *processes]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as tracer:
            for _ in processes:
                tracer.stderr.readline()  # "Process ... attached"
            try:
                sent = clients.perform(kind, max(test.values.requests, FEWEST_TRACED_REQUESTS * kind.divisor))
            finally:
                tracer.send_signal(signal.SIGINT)
                tracer.communicate()
        with open(output, encoding="utf-8") as file:
            return int(next(line for line in file if line.rstrip().endswith("total")).split()[3]) / sent

    results = {}
    for kind in kinds:
        clients.warm_up(kind)
        results[kind.name] = min(without_stall(traced, kind) for _ in range(COUNTS))
    cluster.end()
    return results


def wanted_kinds(test, count):
    names = {kind.name for kind in KINDS[count] if test.wants(kind.name)}
    if "GetItem" in names:
        names.add("UpdateItem")
    return [kind for kind in KINDS[count] if kind.name in names]


def run(test):
    values = test.values
    found = {}
    for count in KINDS:
        kinds = wanted_kinds(test, count)
        if not kinds:
            continue
        instructions, system_calls = count_instructions(test, count, kinds), count_system_calls(test, count, kinds)
        for kind, (executed, allocations, retains) in instructions.items():
            found[kind] = {"instructions": round(executed), "allocations": round(allocations, 1),
                           "retains": round(retains), "system calls": round(system_calls[kind], 2)}
    with open(KNOWN, encoding="utf-8") as file:
        known = json.load(file)
    if values.write:
        known |= found
        with open(KNOWN, "w", encoding="utf-8") as file:
            file.write(json.dumps(known, indent=2) + "\n")
    for kind, costs in found.items():
        if kind not in known:
            test.checks.expect(False, f"one {kind} takes {costs}, but has no baseline; store it with WRITE=1")
            continue
        for name, cost in costs.items():
            before = known[kind][name]
            percent = values.tolerance + (STRONG_PUT_PERCENT if kind == "strong PUT" else 0)
            test.checks.expect(cost <= before * (1 + percent / 100) + FRACTION,
                               f"one {kind} takes {cost:,} {name} (so far {before:,})")
