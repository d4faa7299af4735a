"""The part of the test `indexes` that runs hedgehogctl, and copies tables by export and by backup."""

import json
import shlex
import time

from harness.checks import CheckFailed
from harness.control import control
from harness.tables import expiry_of, options_of, queried_keys, rows_of, wait_for_index
from indexes_expiry import has_lifetime


def command(used, words, *more):
    done = control(used.next_node, *shlex.split(words), *more, *used.token)
    if done.code != 0:
        raise CheckFailed(f"hedgehogctl {words} succeeds: {done}")
    return done


def prints(used, words, *texts):
    done = command(used, words)
    used.expect(all(text in " ".join((done.out + done.err).split()) for text in texts), f"{words}: {done}")


def set_lifetimes(used):
    command(used, "create-table carts --ttl 2h --consistency strong")
    used.wait_for_options("carts", ttl=7200, consistency="strong")
    path = used.folder / "cart.jsonl"
    path.write_text('{"key":"k","item":{}}\n')
    for words, lifetime in [
        ("put carts k {} --ttl 30m", 1800), ("patch carts k {} --ttl 900", 900), ("touch carts k", 7200),
        ("touch carts k --ttl 1w", 604800), ("touch carts k --ttl '1.5 hours'", 5400),
        ("increment carts k /n --initial 0 --ttl 1d", 86400), ("touch carts k --ttl none", None),
        (f"import carts {shlex.quote(str(path))} --ttl 3h", 10800), ("touch carts k --ttl 7d", 604800),
    ]:
        began = time.time()
        command(used, words)
        used.expect(has_lifetime(expiry_of(used.next_node, "carts", "k"), lifetime, began), f"{words}: {lifetime}")
    began = time.time()
    used.call("POST", "carts/items/k/touch?ttl=1h30m")
    used.expect(has_lifetime(expiry_of(used.next_node, "carts", "k"), 5400, began), "the parameter ttl has units")
    prints(used, "get carts k --with-expiry", "expires: " + used.call("GET", "carts/items/k").header("X-Expires-At"))


def use_indexes(used):
    prints(used, "create-index carts owner /owner /n", "index owner is active")
    prints(used, "list-indexes carts", "owner /owner /n active")
    prints(used, "describe-table carts", "ttl 7200s", "consistency strong", "index owner: /owner /n")
    prints(used, "delete-index carts owner", "index deleted")
    command(used, "update-table carts --ttl none --consistency eventual")
    used.wait_for_options("carts")
    adults = used.by_age("Rome", range(18, 65))
    condition = """--filter '/city in ["Rome"] and not (/age lt 18 or /age ge 65)'"""
    for words, lines in [
        ("query people place Rome --ge 18 --lt 65 --limit 30 --all --keys-only", adults),
        ("query people place Rome --gt 17 --le 64 --reverse --keys-only", adults[::-1]),
        ("query people place --prefix Os --count", [str(len(used.by_age("Oslo")))]),
        (f"query people early {condition} --fields /city", [key + '\t{"city":"Rome"}' for key in adults]),
        (f"scan people {condition} --consistency strong --keys-only", sorted(adults)),
        (f"count people {condition} --consistency strong", [str(len(adults))]),
    ]:
        used.expect(command(used, words).out.splitlines() == lines, f"{words} prints its {len(lines)} lines")


def export(used):
    rows = rows_of(used.next_node, "sessions")
    used.expect({expiry is None for _, expiry in rows.values()} == {True, False}, "some items expire, and some do not")
    path = used.folder / "sessions.jsonl"
    path.write_text(command(used, "export sessions").out)
    for table in "by-http", "by-command":
        used.call("POST", "", {"name": table, "consistency": "strong"})
    used.call("POST", "by-http/import", used.call("GET", "sessions/export").body)
    command(used, "import by-command", path)
    for table in "by-http", "by-command":
        used.expect(rows_of(used.next_node, table) == rows, f"export and import {table} keep each expiry")


def back_up(used):
    command(used, "create-table empty --ttl 60 --consistency strong")
    command(used, "create-index empty user /user --no-wait")
    wait_for_index(used.nodes, "empty", "user", ["/user"])
    path = used.folder / "backup"
    command(used, "backup", path, *used.secret)
    used.expect(json.loads((path / "manifest.json").read_text())["manifest"]["format"] == 3
                and control(None, "verify", path).code == 0, "the backup has format 3 and is undamaged")
    for table in "sessions", "empty":
        options, rows = options_of(used.next_node, table), rows_of(used.next_node, table)
        used.call("DELETE", f"{table}?confirm={table}")
        used.wait_for_options(table)
        for target in table, f"{table}-copy":
            command(used, f"restore --table {table} --as {target}", path, *used.secret)
            used.wait_for_options(target, **options)
            wait_for_index(used.nodes, target, "user", ["/user"])
            used.expect(len(options) == 3 and rows_of(used.next_node, target) == rows
                        and sorted(queried_keys(used.next_node, target, "user")) == list(rows),
                        f"{target} is restored with its options, its index and the expiry of {len(rows)} items")


def check(used):
    set_lifetimes(used)
    use_indexes(used)
    export(used)
    back_up(used)
