"""The chain of backups in the fixtures from release d8804d19 on: a full one and two increments, by its hedgehogctl."""

import os
import subprocess

from harness.checks import require
from harness.control import control, delete_all, exported, put_all

FOLDER = "backups"
TABLE = "chained"
FULL = {f"k{number}": {"n": number} for number in range(10)}
FIRST = {key: item for key, item in FULL.items() if key != "k0"} | {"k1": {"n": -1}}
SECOND = FIRST | {"k0": {"n": "again"}, "new": {}}


def fill(cluster, old):
    def back_up(name, *options):
        command = [os.path.join(os.path.dirname(old), "hedgehogctl"), "backup", name, *options, "--url", node.url]
        subprocess.run(command, cwd=folder, check=True, capture_output=True)

    node, folder = cluster.node(1), os.path.join(cluster.folder, FOLDER)
    os.mkdir(folder)
    cluster.make_table(TABLE)
    put_all(node, TABLE, FULL)
    back_up("full")
    delete_all(node, TABLE, ["k0"])
    put_all(node, TABLE, {"k1": FIRST["k1"]})
    back_up("first", "--since", "full")
    put_all(node, TABLE, {key: SECOND[key] for key in ("k0", "new")})
    back_up("second", "--since", "first")


def check(cluster):
    node, folder = cluster.node(1), os.path.join(cluster.folder, FOLDER)
    put_all(node, TABLE, {"later": {}})
    done = control(node, "backup", f"{folder}/third", "--since", f"{folder}/second")
    require(done.code == 0, f"this build continues the chain of backups {done.err}")
    for name, items in ("full", FULL), ("first", FIRST), ("second", SECOND), ("third", SECOND | {"later": {}}):
        steps = [control(None, "verify", f"{folder}/{name}"),
                 control(node, "restore", f"{folder}/{name}", "--table", TABLE, "--as", name)]
        require(all(step.code == 0 for step in steps) and exported(node, name) == items,
                f"the backup {name} is undamaged, and restores its items {[step.err for step in steps if step.code]}")
