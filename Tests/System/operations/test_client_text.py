"""Text that clients have chosen can neither control the operator's terminal nor pass for a command."""

import json
from urllib.parse import quote

import pytest

from api.triggers.steps import put, trigger_on, wait_for_stream
from harness.checks import wait_until
from harness.control import on_terminal
from harness.tables import attempt, call

CONTROLS = "\x7f\x85\x9b\u061c\u200f\u202e\u2066"
TEXT = f"a{CONTROLS}é"
AGENT = ["User-Agent: `reboot`"]


def shown(cluster, *words):
    """Returns the output on a terminal, which must have all of CONTROLS as escapes."""
    text = on_terminal(cluster.first, *words, *cluster.access_options).rstrip("\0")
    assert [each for each in CONTROLS if each in text] == [], words
    assert "\\u009b" in text or "\\u{9b}" in text, (words, text)
    return text


@pytest.mark.parametrize("output", ["table", "json", "jsonl"])
def test_native_items_on_a_terminal(cluster, table, output):
    body = json.dumps({"text": TEXT}, ensure_ascii=False).encode()
    call(cluster.first, "PUT", f"{table}/items/{quote(TEXT)}?consistency=strong", body)
    for words in ["scan", table], ["scan", table, "--keys-only"], ["get", table, TEXT]:
        shown(cluster, *words, "--consistency", "strong", "--output", output)
    shown(cluster, "watch", table, "--since", 0, "--no-follow", "--output", output)
    shown(cluster, "scan", table, "--limit", TEXT, "--output", output)


def test_exports_have_the_same_data_on_a_terminal_and_in_a_file(cluster, tmp_path):
    with trigger_on(cluster, tmp_path) as trigger:
        put(trigger, 1, text=TEXT)
        for form in "dynamodb", "jsonl":
            words = "export", trigger.table, "--format", form, "--consistency", "strong"
            saved = cluster.command(*words).out
            assert CONTROLS[1:] in saved
            lines = [line for line in shown(cluster, *words).split("\r\n") if "{" in line]
            assert [json.loads(line[line.index("{"):]) for line in lines] == [json.loads(saved)]
        statement = "partiql", f'SELECT * FROM "{trigger.table}"'
        wait_until(lambda: "text" in cluster.command(*statement, node=cluster.first).out, "the node has the item")
        shown(cluster, *statement)
        cluster.delete_tables(trigger.table)


def test_streams_and_saved_batches_on_a_terminal(fresh_cluster, tmp_path):
    cluster = fresh_cluster(count=1, sampler=None)
    with trigger_on(cluster, tmp_path) as trigger:
        put(trigger, 1, fault="raise", text=TEXT)
        wait_for_stream(trigger, 1)
        shown(cluster, "watch", trigger.table, "--since", 0, "--no-follow")
        trigger.start("--max-retries", 0)
        wait_until(trigger.saved, "the batch is saved", 120)
        shown(cluster, "saved-batches", trigger.table, "--name", "mailer", "--show", trigger.saved()[0]["id"])


def test_backquotes_of_a_client_mark_no_command(fresh_cluster):
    cluster = fresh_cluster(count=1)
    node = cluster.first
    call(node, "POST", "", {"name": "t"}, AGENT)
    call(node, "PUT", "t/items/%60reboot%60", {}, AGENT)
    call(node, "DELETE", "t/items?prefix=%60reboot%60", None, AGENT)
    assert attempt(node, "GET", "t/items/`reboot`?consistency=`reboot`", None, AGENT).status == 400
    for words in ["history"], ["requests", "--invalid"], ["patterns"]:
        wait_until(lambda words=words: "reboot" in cluster.command(*words).out, f"{words} shows the client")
        assert "`reboot`" not in cluster.command(*words).out
