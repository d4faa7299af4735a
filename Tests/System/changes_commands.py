"""Follows the changes feed with `hedgehogctl watch` and `curl -N`, while nodes are frozen and killed."""

import hashlib
import json
import subprocess
from pathlib import Path

from harness.certificates import write_secret
from harness.checks import require, wait_until
from harness.cluster import Cluster
from harness.control import control, delete_all, put_all
from harness.node import CONTROL, Node
from harness.node_queries import count_of
from harness.tables import attempt, call


class Follower:
    """A program that runs in the background, with its outputs in files."""

    def __init__(self, test, name, *command, output=None):
        self.name = name
        self.out, self.err = Path(test.folder, f"{name}.out"), Path(test.folder, f"{name}.err")
        with self.out.open("wb") as out, self.err.open("wb") as err:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output or out, stderr=err)
        test.at_end(self.end)

    def end(self):
        self.process.kill()
        self.process.wait()

    def outcome(self):
        wait_until(lambda: self.process.poll() is not None, f"{self.name} ends")
        return self.process.returncode, self.err.read_text()

    def keys(self):
        lines = [line.removeprefix("data: ") for line in self.out.read_text().split("\n")[:-1]]
        return {json.loads(line)["key"] for line in lines if line.startswith('{"key"')}

    def prints(self, keys, when):
        sentence = f"{self.name} prints the changes {when}"
        wait_until(lambda: self.process.poll() is not None or self.keys() >= set(keys), sentence)
        require(self.process.poll() is None, f"{sentence} {self.err.read_text().splitlines()}")


def watch(test, name, *arguments):
    """Returns when the command has its first token."""
    state = Path(test.folder, f"{name}.state")
    follower = Follower(test, name, CONTROL, "watch", "--output", "jsonl", "--state-file", state, *arguments)
    wait_until(state.exists, f"{name} saves its token")
    return follower


def write(node, prefix):
    keys = [f"{prefix}-{number}" for number in range(5)]
    for key in keys:
        wait_until(lambda key=key: attempt(node, "PUT", f"t/items/{key}?consistency=strong", {}).status == 200,
                   f"{key} is stored")
    return keys


def expect(test, node, words, code, text, *more):
    done = control(node, *words.split(), *more)
    test.checks.expect(done.code == code and text in " ".join((done.out + done.err).split()), f"{words}: {done}")


def set_options(test, node):
    for words, code, text in [
        ("create-table t --changes on --changes-retention 2h --changes-max-bytes 65536", 0, "created"),
        ("describe-table t", 0, "changes on, kept for 7200s, up to 64 KiB"),
        ("update-table t --changes-retention 0 --changes-max-bytes 0", 0, "updated"),
        ("describe-table t", 0, "changes on, kept for 86400s, up to 1024 MiB"),
        ("update-table t --changes-max-bytes 5", 1, "4096"), ("update-table t --changes maybe", 64, "--changes"),
        ("update-table t --changes-retention none", 64, "--changes-retention"),
        ("create-table plain", 0, "created"), ("describe-table plain", 0, "changes off"),
        ("watch plain", 1, f"`hedgehogctl update-table plain --changes on --url {node.url}`"),
        ("watch absent", 1, "create-table"), ("watch t --since damaged", 1, "since"),
    ]:
        expect(test, node, words, code, text)


def resume_from_file(test, node):
    state = Path(test.folder, "state")
    words = ["watch", "t", "--since", "0", "--no-follow", "--prefix", "k", "--state-file", state]

    def lines(*more):
        return set(control(node, *words, *more).out.splitlines())

    put_all(node, "t", {"other": {}, **{f"k{number}": {} for number in range(1100)}})
    wait_until(lambda: count_of(node, "t") == (1101, True), "the replicas are in sync")
    test.checks.expect(lines() == {f"put\tk{number}\t{{}}" for number in range(1100)}, "--since 0 prints all pages")
    delete_all(node, "t", ["k1"])
    put_all(node, "t", {"k\x1b": {}})
    with open("/dev/full", "wb") as full:
        test.checks.expect(control(node, *words, output=full).code == 1, "output that cannot be written is a failure")
    printed = lines("--keys-only")
    test.checks.expect({"delete\tk1", 'put\t"k\\u001b"'} <= printed and len(printed) < 1100,
                       "the next run resumes with the changes that were not printed")
    call(node, "PUT", "t/items/k2?ttl=1", {})
    wait_until(lambda: "expire\tk2" in lines(), "an expiry is printed")
    state.write_text("my notes\n")
    expect(test, node, "watch t --state-file", 1, "not a state file", state)
    expect(test, node, "watch t --state-file", 1, "cannot write", Path(test.folder, "absent/state"))


def close_pipe(test, node):
    follower = Follower(test, "piped", CONTROL, "watch", "t", "--since", "0", "--prefix", "other", "--url", node.url,
                        output=subprocess.PIPE)
    with follower.process.stdout as pipe:
        test.checks.expect(pipe.readline() == b"put\tother\t{}\n", "a pipe receives a line while the command runs")
    test.checks.expect(follower.outcome() == (141, ""), "a closed pipe ends it quietly, also on an idle table")


def use_curl(test, cluster):
    curl = Follower(test, "curl", "curl", "-sSN", "--noproxy", "*",
                    f"{cluster.node(1).url}/api/v1/tables/t/changes?feed=sse")
    wait_until(lambda: "event: progress" in curl.out.read_text(), "curl -N prints the first event")
    curl.prints(write(cluster.node(2), "streamed"), "of a stream")
    curl.end()


def lose_nodes(test, cluster):
    first, second, third = cluster.nodes
    followers = [watch(test, "one-url", "t", "--url", first.url),
                 watch(test, "two-urls", "t", "--url", f"{first.url},{second.url}")]

    def check(when):
        keys = write(third, when.split()[-1])
        for follower in followers:
            follower.prints(keys, when)

    first.pause()
    check("while its node is frozen")
    first.resume()
    check("after that node has resumed")
    second.kill()
    check("after its next node is killed")
    cluster.end()
    expect(test, first, "watch t", 1, "no node answers")
    for follower in followers:
        wait_until(lambda err=follower.err: "trying all nodes" in err.read_text(), "the outage is reported")
    cluster.start_all()
    check("after all nodes have restarted")
    expect(test, third, "update-table t --changes off", 0, "updated")
    for follower in followers:
        code, text = follower.outcome()
        test.checks.expect(code == 1 and f"{follower.name}.state, and begin again with --since 0" in text,
                           f"a 410 ends it with advice: {text.splitlines()[-1:]}")


def use_limited_token(test):
    tokens = write_secret(f"{test.folder}/tokens", f"shop write {hashlib.sha256(b'shop-token').hexdigest()} shop-")
    token = ["--token-file", write_secret(f"{test.folder}/token", "shop-token")]
    node = Node(f"{test.folder}/alone", flags=["--bootstrap-expect", "1", "--auth-token-file", tokens])
    test.at_end(node.end)
    node.start_and_wait()
    expect(test, node, "create-table shop-carts --changes on", 0, "created", *token)
    expect(test, node, "watch shop-carts", 1, "--token-file")
    follower = watch(test, "limited", "shop-carts", "--url", node.url, *token)
    expect(test, node, "put shop-carts k {}", 0, "saved", *token)
    follower.prints(["k"], "with a token that may not list the members")


def run(test):
    cluster = Cluster(test.folder)
    test.at_end(cluster.end)
    cluster.start_all()
    cluster.wait_for_conditional_writes()
    set_options(test, cluster.node(1))
    resume_from_file(test, cluster.node(1))
    close_pipe(test, cluster.node(1))
    use_curl(test, cluster)
    lose_nodes(test, cluster)
    cluster.end()
    use_limited_token(test)
