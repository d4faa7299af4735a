"""Makes nodes read their settings and files again."""

import contextlib
import signal
from pathlib import Path

from harness.checks import wait_until
from harness.findings import poll_until
from harness.node import Node


def reload(node):
    """Returns what the node logs about a SIGHUP."""
    log = Path(node.log_path)
    start = len(log.read_text())
    node.process.send_signal(signal.SIGHUP)
    wait_until(lambda: "reloaded" in log.read_text()[start:], "the node has read its settings")
    return log.read_text()[start:]


def times_logged(node: Node, text: str) -> int:
    return Path(node.log_path).read_text().count(text)


def reload_settings(node: Node) -> None:
    """Repeats SIGHUP, because a node refuses new certificates if a peer is too slow to try them."""
    poll_until(lambda: "settings reloaded" in reload(node), f"{node.node_id} reloads its settings")


@contextlib.contextmanager
def reloaded_file(nodes, name, text):
    """Gives a file of each node another content, which the node reads after SIGHUP."""
    def replace(node, content):
        Path(node.folder, name).write_text(content)
        reload_settings(node)

    with contextlib.ExitStack() as stack:
        for node in nodes:
            stack.callback(replace, node, Path(node.folder, name).read_text())
            replace(node, text)
        yield
