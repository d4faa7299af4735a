#!/usr/bin/env python3
"""Keeps a copy of a table in SQLite, by its changes feed. The program needs only the standard library.

    hedgehogctl update-table notes --changes on
    examples/mirror.py notes notes.db http://127.0.0.1:8081 http://127.0.0.1:8082
    sqlite3 notes.db "SELECT key, item ->> 'text' FROM items"

Each page of changes is stored with its token in one transaction, so the program may be killed at any time.
"""

import argparse
import http.client
import itertools
import json
import sqlite3
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

WAIT_SECONDS = 10
SCHEMA = """
PRAGMA journal_mode = WAL;
CREATE TABLE IF NOT EXISTS items (key TEXT PRIMARY KEY, item TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS feed (token TEXT NOT NULL);
INSERT INTO feed SELECT '0' WHERE NOT EXISTS (SELECT * FROM feed);
"""


class Feed:
    def __init__(self, table: str, nodes: list[str]) -> None:
        self.path = f"/api/v1/tables/{urllib.parse.quote(table)}/changes?include=item"
        self.nodes = itertools.cycle(node.rstrip("/") for node in nodes)
        self.node = next(self.nodes)

    def page(self, token: str, waits: bool) -> dict[str, Any] | None:
        """Returns the changes after the token, or None if they are gone. A token works at every node."""
        target = f"{self.path}&since={token}" + (f"&wait={WAIT_SECONDS}" if waits else "")
        while True:
            try:
                with urllib.request.urlopen(self.node + target, timeout=WAIT_SECONDS + 10) as response:
                    return json.load(response)
            except urllib.error.HTTPError as error:
                if error.code == 410:
                    return None
                if error.code < 500:
                    sys.exit(error.read().decode().strip())
                self.try_next_node(error)
            except (OSError, http.client.HTTPException) as error:
                self.try_next_node(error)

    def try_next_node(self, error: Exception) -> None:
        print(f"{self.node}: {error}", file=sys.stderr)
        self.node = next(self.nodes)
        time.sleep(0.5)


def store(copy: sqlite3.Connection, page: dict[str, Any]) -> None:
    """A change is the whole state of its key, so one that comes twice does no harm."""
    with copy:
        for change in page["changes"]:
            if change["op"] == "put":
                copy.execute("REPLACE INTO items VALUES (?, ?)", (change["key"], json.dumps(change["item"])))
            else:
                copy.execute("DELETE FROM items WHERE key = ?", (change["key"],))
        copy.execute("UPDATE feed SET token = ?", (page["next"],))


def begin_again(copy: sqlite3.Connection) -> None:
    """The rows must go too: the feed can no longer tell which of them were deleted."""
    print("the changes are gone; copying the table again", flush=True)
    with copy:
        copy.execute("DELETE FROM items")
        copy.execute("UPDATE feed SET token = '0'")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--once", action="store_true", help="end when the copy has caught up")
    parser.add_argument("table")
    parser.add_argument("file")
    parser.add_argument("url", nargs="*", default=["http://127.0.0.1:8081"])
    arguments = parser.parse_args()
    feed, copy = Feed(arguments.table, arguments.url), sqlite3.connect(arguments.file)
    copy.executescript(SCHEMA)
    has_caught_up = False
    while not (has_caught_up and arguments.once):
        page = feed.page(copy.execute("SELECT token FROM feed").fetchone()[0], waits=has_caught_up)
        if page is None:
            begin_again(copy)
        else:
            store(copy, page)
        has_caught_up = page is not None and not page["more"]
    print("items in the copy:", copy.execute("SELECT count(*) FROM items").fetchone()[0])


if __name__ == "__main__":
    main()
