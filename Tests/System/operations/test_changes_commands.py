"""Follows the changes feed with `hedgehogctl watch` and `curl -N`, also while nodes are frozen and killed."""

import json
import subprocess

import pytest
from harness.certificates import write_secret
from harness.checks import wait_until
from harness.control import control, delete_all, put_all
from harness.feed import make_feed
from harness.local_database import token_line
from harness.node import CONTROL
from harness.node_queries import count_of
from harness.tables import attempt, call


class Follower:
    """A program that runs in the background, with its outputs in files."""

    def __init__(self, folder, name, command, output=None):
        self.name = name
        self.out, self.err = folder / f"{name}.out", folder / f"{name}.err"
        with self.out.open("wb") as out, self.err.open("wb") as err:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output or out, stderr=err)

    def outcome(self):
        wait_until(lambda: self.process.poll() is not None, f"{self.name} ends")
        return self.process.returncode, self.err.read_text()

    def keys(self):
        lines = [line.removeprefix("data: ") for line in self.out.read_text().split("\n")[:-1]]
        return {json.loads(line)["key"] for line in lines if line.startswith('{"key"')}

    def prints(self, keys):
        wait_until(lambda: self.process.poll() is not None or self.keys() >= set(keys), f"{self.name} prints {keys}")
        assert self.process.poll() is None, self.err.read_text()


@pytest.fixture
def follow(request, tmp_path):
    def start(name, *command, output=None):
        follower = Follower(tmp_path, name, command, output)
        request.addfinalizer(follower.process.wait)
        request.addfinalizer(follower.process.kill)
        return follower

    return start


@pytest.fixture
def watch(follow, tmp_path):
    """Starts `hedgehogctl watch`, and returns when it has its first token."""
    def start(name, *arguments):
        state = tmp_path / f"{name}.state"
        follower = follow(name, CONTROL, "watch", "--output", "jsonl", "--state-file", state, *arguments)
        wait_until(state.exists, f"{name} saves its token")
        return follower

    return start


def write(node, table, prefix):
    keys = [f"{prefix}-{number}" for number in range(5)]
    for key in keys:
        wait_until(lambda key=key: attempt(node, "PUT", f"{table}/items/{key}?consistency=strong", {}).status == 200,
                   f"{key} is stored")
    return keys


def assert_ends(done, code, text):
    assert done.code == code
    assert text in " ".join((done.out + done.err).split())


def test_commands_set_and_show_the_options(cluster, name):
    for command, options, code, text in [
        ("create-table", "--changes on --changes-retention 2h --changes-max-bytes 65536", 0, "created"),
        ("describe-table", "", 0, "changes on, kept for 7200s, up to 64 KiB"),
        ("update-table", "--changes-retention 0 --changes-max-bytes 0", 0, "updated"),
        ("describe-table", "", 0, "changes on, kept for 86400s, up to 1024 MiB"),
        ("update-table", "--changes-max-bytes 5", 1, "4096"), ("update-table", "--changes maybe", 64, "--changes"),
        ("update-table", "--changes-retention none", 64, "--changes-retention"),
        ("watch", "--since damaged", 1, "since"),
    ]:
        assert_ends(cluster.command(command, name, *options.split(), node=cluster.first), code, text)


@pytest.mark.clusters("one", "three", "five")
def test_watch_tells_how_to_get_a_table_with_a_feed(cluster, ctl, name):
    node = cluster.first
    assert_ends(ctl("watch", name), 1, "create-table")
    assert_ends(ctl("create-table", name, node=node), 0, "created")
    assert_ends(ctl("describe-table", name, node=node), 0, "changes off")
    assert_ends(ctl("watch", name, node=node), 1, f"`hedgehogctl update-table {name} --changes on --url {node.url}`")


@pytest.mark.clusters("three", "five")
def test_watch_resumes_with_the_changes_that_it_has_not_printed(cluster, table, tmp_path):
    def lines(*more):
        return set(control(node, *words, *more).out.splitlines())

    node = cluster.first
    words = ["watch", table, "--since", "0", "--no-follow", "--prefix", "k", "--state-file", tmp_path / "state"]
    put_all(node, table, {"other": {}, **{f"k{number}": {} for number in range(1100)}})
    wait_until(lambda: count_of(node, table) == (1101, True), "the replicas are in sync")
    assert lines() == {f"put\tk{number}\t{{}}" for number in range(1100)}
    delete_all(node, table, ["k1"])
    put_all(node, table, {"k\x1b": {}})
    with open("/dev/full", "wb") as full:
        assert control(node, *words, output=full).code == 1
    printed = lines("--keys-only")
    assert {"delete\tk1", 'put\t"k\\u001b"'} <= printed
    assert len(printed) < 1100
    call(node, "PUT", f"{table}/items/k2?ttl=1", {})
    wait_until(lambda: "expire\tk2" in lines(), "an expiry is printed")


def test_watch_refuses_a_bad_state_file(ctl, table, tmp_path):
    (tmp_path / "notes").write_text("my notes\n")
    assert_ends(ctl("watch", table, "--state-file", tmp_path / "notes"), 1, "not a state file")
    assert_ends(ctl("watch", table, "--state-file", tmp_path / "absent/state"), 1, "cannot write")


def test_a_closed_pipe_ends_watch_quietly_on_an_idle_table(cluster, table, follow):
    put_all(cluster.first, table, {"other": {}})
    follower = follow("piped", CONTROL, "watch", table, "--since", "0", "--prefix", "other", "--url", cluster.url,
                      *cluster.access_options, output=subprocess.PIPE)
    with follower.process.stdout as pipe:
        assert pipe.readline() == b"put\tother\t{}\n"
    assert follower.outcome() == (141, "")


@pytest.mark.clusters("one", "three", "five")
def test_curl_prints_a_stream(cluster, table, follow):
    url = f"{cluster.url}/api/v1/tables/{table}/changes?feed=sse"
    curl = follow("curl", "curl", "-sSN", "--noproxy", "*", url)
    wait_until(lambda: "event: progress" in curl.out.read_text(), "curl -N prints the first event")
    curl.prints(write(cluster.nodes[-1], table, "streamed"))


def test_watch_outlasts_lost_nodes_and_ends_with_advice_at_a_410(fresh_cluster, watch):
    def all_print(prefix):
        keys = write(third, "t", prefix)
        for follower in followers:
            follower.prints(keys)

    cluster = fresh_cluster(base_flags=())
    first, second, third = cluster.nodes
    make_feed(cluster.nodes, "t")
    followers = [watch("one-url", "t", "--url", first.url),
                 watch("two-urls", "t", "--url", f"{first.url},{second.url}")]
    first.pause()
    all_print("frozen")
    first.resume()
    all_print("resumed")
    second.kill()
    all_print("killed")
    cluster.processes.end()
    assert_ends(control(first, "watch", "t"), 1, "no node answers")
    for follower in followers:
        wait_until(lambda err=follower.err: "trying all nodes" in err.read_text(), "the outage is reported")
    cluster.processes.start_all()
    all_print("restarted")
    assert_ends(control(third, "update-table", "t", "--changes", "off"), 0, "updated")
    for follower in followers:
        code, text = follower.outcome()
        assert code == 1
        assert f"{follower.name}.state, and begin again with --since 0" in text


def test_watch_works_with_a_token_that_may_not_list_the_members(fresh_cluster, watch, tmp_path):
    cluster = fresh_cluster(count=1, has_tokens=True, flags=["--bootstrap-expect", "1"], start=False)
    cluster.tokens.write_text(cluster.tokens.read_text() + "\n" + token_line("carts", "write", "carts-token", "shop-"))
    node, token = cluster.start().first, ["--token-file", write_secret(tmp_path / "token", "carts-token")]
    assert_ends(control(node, "create-table", "shop-carts", "--changes", "on", *token), 0, "created")
    assert_ends(control(node, "watch", "shop-carts"), 1, "--token-file")
    follower = watch("limited", "shop-carts", "--url", node.url, *token)
    assert_ends(control(node, "put", "shop-carts", "k", "{}", *token), 0, "saved")
    follower.prints(["k"])
