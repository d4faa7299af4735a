"""Runs wrk against one node, GET and durable PUT, in short runs that alternate with a bare libuv server.

This is the quick form of `make bench`, for the time before and after a change. It needs no other yardstick.
"""

from comparison import Case, Comparison
from machine import describe_machine, fdatasync_milliseconds
from report import RUN_HEADINGS, run_cells, table
from traffic import Traffic


def run(test):
    values = test.values
    test.say(f"machine: {describe_machine(test.folder, fdatasync_milliseconds(test.folder))}")
    bare = Case("bare server", Traffic("GET"), values.connections)
    cases = [bare, *(Case("1 node", Traffic(method), values.connections) for method in ("GET", "PUT"))]
    comparison = Comparison(test)
    comparison.run_rounds([(cases, values.seconds_each)])
    test.say(table(("server", "requests", *RUN_HEADINGS, "of the bare server"),
                   [(case.server, case.operation, *run_cells(comparison, case),
                     comparison.ratio(case, bare).text(".2f")) for case in cases]))
    for warning in comparison.warnings(bare):
        test.say(warning)
