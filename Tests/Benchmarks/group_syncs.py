"""Three nodes whose syncs take 10 ms longer, beside etcd with the same delay. Clients use all members alike.

A cell is the mean latency, in syncs. strace adds the delay, and stops a process at no other system call.
"""

from bench_dynamodb import Orders
from cases import PUT
from comparison import Spread, alternate
from machine import fdatasync_milliseconds
from report import table
from servers import Etcd
from targets import Target
from throughput import Section
from traffic import TABLE

SETUP, PARAMETERS = ("yardsticks", "profile"), ()
DELAY_MILLISECONDS = 10
CLIENTS = 3, 48
STRONG_PUT = PUT._replace(consistency="strong")
OPERATIONS = "strong PUT", "etcd put", "UpdateItem", "TransactWriteItems", "TransactWriteItems with a token"
GOALS = {("TransactWriteItems", 3): 9, ("TransactWriteItems", 48): 13}


def slow_syncs(milliseconds=DELAY_MILLISECONDS):
    """With -D, the started process is the server itself, so it can be ended and its CPU time read."""
    return ["strace", "-D", "-f", "--seccomp-bpf", "-o", "/dev/null", "-e", "trace=fsync,fdatasync",
            "-e", f"inject=fsync,fdatasync:delay_exit={milliseconds * 1000}"]


def measure(test):
    def syncs(case, turn):
        operation, clients = case
        if operation == "etcd put":
            run = etcd.measure(PUT, test.values.seconds_each, clients).checked()
        elif operation == "strong PUT":
            run = store.measure(STRONG_PUT, test.values.seconds_each, clients).checked()
        else:
            run = store.run_wrk(operation, turn, connections=clients)
        return 1000 * clients / run.rate / sync_milliseconds

    sync_milliseconds = DELAY_MILLISECONDS + fdatasync_milliseconds(test.folder)
    store = Orders(test, 5000, lambda node: node.command_prefix.extend(slow_syncs()))
    store.cluster.make_table(TABLE)
    etcd = Etcd(test, 3)
    etcd.prefix = [*etcd.prefix, *slow_syncs()]
    etcd.start(PUT.items, PUT.item_bytes)
    syncs(("UpdateItem", 48), "warm-up")
    runs = alternate([(name, count) for name in OPERATIONS for count in CLIENTS], test.values.rounds, syncs)
    rows = [(name, *(Spread.of(runs[name, count]).text(".1f") for count in CLIENTS)) for name in OPERATIONS]
    headings = (f"latency in syncs of {sync_milliseconds:.1f} ms; lower is better",
                *(f"{count} clients" for count in CLIENTS))
    return Section([table(headings, rows)],
                   [Target(f"syncs of {name}, {count} clients", Spread.of(runs[name, count]), goal)
                    for (name, count), goal in GOALS.items()], {"etcd": ("etcd", "--version")})
