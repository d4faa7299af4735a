"""PartiQL statements on three nodes, each beside the plain request that it stands for."""

from bench_dynamodb import Orders
from comparison import alternate
from dynamodb_traffic import STATEMENTS
from report import table
from throughput import HEADINGS, Section, cells, rate_target, ratio

SETUP, PARAMETERS = (), ()
ITEMS, CLIENTS, GOAL = 5000, 33, 0.85
BASES = {case: case.split()[0] for case in STATEMENTS}


def measure(test):
    store, cases = Orders(test, ITEMS), [name for case, base in BASES.items() for name in (base, case)]
    runs = alternate(cases, test.values.rounds, lambda case, turn: store.run_wrk(case, turn, connections=CLIENTS))
    rows = [(case, *cells(runs[case]), ratio(runs[case], runs[BASES[case]]).text(".2f") if case in BASES else "")
            for case in cases]
    return Section([table((f"{CLIENTS} clients, {ITEMS:,} items", *HEADINGS, "ratio"), rows)],
                   [rate_target(f"{case} / {base}", runs[case], runs[base], GOAL) for case, base in BASES.items()], {})
