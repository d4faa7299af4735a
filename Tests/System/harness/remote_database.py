"""A cluster that runs already. A test that needs its processes, files or spans is skipped."""

import ssl
import urllib.parse
from pathlib import Path

import pytest

from harness.database import Database
from harness.dynamo import Credentials
from harness.endpoint import Endpoint
from harness.node_queries import ask_json


class Remote:
    def __getattr__(self, name):
        if name.startswith("_"):
            raise AttributeError(name)
        pytest.skip(f"the test uses `{name}`, which a cluster of --url does not have")


class RemoteNode(Endpoint, Remote):
    def __init__(self, url, token, authority):
        parts = urllib.parse.urlsplit(url)
        if parts.scheme not in ("http", "https") or not parts.hostname or not parts.port:
            raise pytest.UsageError(f"--url needs URLs such as http://127.0.0.1:8081, not '{url}'")
        super().__init__((parts.hostname, parts.port), node_id=url)
        self.tls = ssl.create_default_context(cafile=authority) if parts.scheme == "https" else None
        self.token = token
        self.node_id = ask_json(self, "/api/v1/cluster/status")["node_id"]


class RemoteDatabase(Database, Remote):
    """`key_file` is a file that `hedgehogctl token --aws` has written."""

    def __init__(self, urls, token_file, authority, key_file):
        token = token_file and Path(token_file).read_text().strip()
        nodes = [RemoteNode(url, token, authority) for url in urls]
        super().__init__(nodes, key_file and Credentials.read(key_file), token_file, authority)

    def __repr__(self):
        return f"<the cluster at {self.url}>"
