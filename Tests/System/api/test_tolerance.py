"""Terminals and token files that hedgehogctl copes with."""

import json

import pytest
from harness.control import control, on_terminal
from harness.local_database import BEARER
from harness.tables import call


def test_terminal_gets_no_control_characters(cluster, table):
    stored = '{"a":"\u202e\u009bé"}'
    call(cluster.first, "PUT", f"{table}/items/k?consistency=strong", stored.encode())
    get = "get", table, "k", "--consistency", "strong"
    for options in [], ["--json"]:
        shown = on_terminal(cluster.first, *get, *options, *cluster.access_options)
        assert r'{"a":"\u202e\u009bé"}' in shown
    assert cluster.command(*get).out == stored + "\n"


@pytest.mark.clusters("used")
def test_token_file_with_blanks(cluster, tmp_path):
    path = tmp_path / "token"
    path.touch(0o600)
    path.write_text(f" {BEARER} \t\r\n")
    done = control(cluster.first, "list-tables", "--json", "--ca-file", cluster.authority, "--token-file", path)
    assert json.loads(done.out)["tables"]
