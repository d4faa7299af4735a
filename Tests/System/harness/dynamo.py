"""Clients of the DynamoDB API: boto3 for a node, and `Caller`, which is cheaper and neither validates nor retries.

Importing this module replaces the AWS settings of this process and its children, so that no client reads the user's
credentials or reaches anything but loopback.
"""

import contextlib
import hashlib
import hmac
import json
import os
import time
from collections import namedtuple
from pathlib import Path

from harness.checks import CheckFailed, wait_until


class Credentials(namedtuple("Credentials", "key_id secret")):
    @classmethod
    def read(cls, path):
        """Reads a file that `hedgehogctl token --aws` has written."""
        variables = dict(line.split("=", 1) for line in Path(path).read_text().splitlines())
        return cls(variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"])


DUMMY = Credentials("example", "only-an-example")
REGION = "us-east-1"
TARGET_PREFIX = "DynamoDB_20120810."
STREAM_OPERATIONS = "ListStreams", "DescribeStream", "GetShardIterator", "GetRecords"
CONTENT_TYPE = "application/x-amz-json-1.0"


def isolate_environment():
    for name in list(os.environ):
        if name.startswith("AWS_") or name.lower() in ("http_proxy", "https_proxy", "all_proxy"):
            del os.environ[name]
    os.environ.update(
        AWS_ACCESS_KEY_ID=DUMMY.key_id, AWS_SECRET_ACCESS_KEY=DUMMY.secret, AWS_DEFAULT_REGION=REGION,
        AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull,
        BOTO_CONFIG=os.devnull, PYNAMODB_CONFIG=os.devnull,
        AWS_ENDPOINT_URL="http://127.0.0.1:0")  # a client without an endpoint fails, because nothing can listen there


isolate_environment()


def environment(node, credentials=None):
    """Returns the environment of a client program that uses `node`."""
    key_id, secret = credentials or DUMMY
    return {**os.environ, "AWS_ENDPOINT_URL": node.url, "AWS_ACCESS_KEY_ID": key_id,
            "AWS_SECRET_ACCESS_KEY": secret}


def client(node, credentials=None, attempts=1, authority=None, kind="client", service="dynamodb", **config):
    """Returns a boto3 client, or with `kind` a "resource". `authority` is the path of a CA certificate, and `config`
    has options of botocore's Config. Only one thread at a time may call this."""
    import boto3
    from botocore.config import Config
    key_id, secret = credentials or DUMMY
    return getattr(boto3, kind)(
        service, endpoint_url=node.url, aws_access_key_id=key_id, aws_secret_access_key=secret,
        verify=authority, config=Config(**{"retries": {"total_max_attempts": attempts}, **config}))


def signed(headers, body, credentials, seconds=None, region=REGION, service="dynamodb", uncovered=(), dated=None):
    """Returns `headers`, whose names are in lower case, with a Signature Version 4 made at the time `seconds`.

    `dated` has the fields that take the place of X-Amz-Date.
    """
    date = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(seconds))
    headers = {**headers, **(dated or {"x-amz-date": date})}
    names = sorted(set(headers) - set(uncovered))
    canonical = "\n".join(["POST", "/", "", *(f"{name}:{headers[name]}" for name in names), "", ";".join(names),
                           hashlib.sha256(body).hexdigest()])
    scope = f"{date[:8]}/{region}/{service}/aws4_request"
    text = "\n".join(["AWS4-HMAC-SHA256", date, scope, hashlib.sha256(canonical.encode()).hexdigest()])
    digest = f"AWS4{credentials.secret}".encode()
    for part in (*scope.split("/"), text):
        digest = hmac.digest(digest, part.encode(), "sha256")
    return {**headers, "authorization": f"AWS4-HMAC-SHA256 Credential={credentials.key_id}/{scope}, "
                                        f"SignedHeaders={';'.join(names)}, Signature={digest.hex()}"}


def encoded(headers, body):
    lines = "".join(f"{name}: {value}\r\n" for name, value in {"content-length": len(body), **headers}.items())
    return f"POST / HTTP/1.1\r\n{lines}\r\n".encode() + body


class Result(str):
    """Compares as its name. A failed assertion also shows the answer, which has the reason."""

    answer = None

    def __repr__(self):
        return super().__repr__() if self == "ok" else f"{super().__repr__()} {self.answer!r}"


def result_of(answer):
    """Returns "ok", the name of the exception, or the status and body of an answer in another format."""
    try:
        result = Result("ok" if answer.status == 200 else answer.json()["__type"].rpartition("#")[2])
    except (ValueError, KeyError):
        return f"{answer.status} {answer.body[:200]!r}"
    result.answer = answer
    return result


class Caller:
    """Signs if it has credentials. Each request has its own connection, so threads can share a caller; to keep one
    open, send the bytes of `request` through `node.connect()`."""

    def __init__(self, node, credentials=None, timeout_seconds=60):
        self.node, self.credentials, self.timeout_seconds = node, credentials, timeout_seconds

    def headers(self, operation):
        prefix = "DynamoDBStreams_20120810." if operation in STREAM_OPERATIONS else TARGET_PREFIX
        return {"host": self.node.host_port, "content-type": CONTENT_TYPE, "x-amz-target": prefix + operation}

    def request(self, operation, body, headers=None):
        """`body` is bytes or a JSON value."""
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        headers = self.headers(operation) | (headers or {})
        return encoded(signed(headers, body, self.credentials) if self.credentials else headers, body)

    def send(self, request):
        with contextlib.closing(self.node.connect(self.timeout_seconds)) as connection:
            connection.send(request)
            return connection.receive()

    def attempt(self, operation, body, headers=None):
        """Returns the response, whatever its status. A node that a busy machine has stalled for a second refuses the
        writes that waited meanwhile. Like an SDK, and unlike `send`, this repeats such a write."""
        request = self.request(operation, body, headers)
        answer = self.send(request)
        if answer.status >= 500 and b"this node was stalled" in answer.body:
            return self.send(request)
        return answer

    def call(self, operation, **body):
        """Returns the JSON answer to a request that must succeed."""
        answer = self.attempt(operation, body)
        if answer.status != 200:
            raise CheckFailed(f"{self.node.node_id}: {operation} {str(body)[:200]} answered {answer.status} "
                              f"{answer.body[:400]!r}")
        return answer.json()


def wait_for_api(nodes, credentials=None):
    wait_until(lambda: all(Caller(node, credentials).attempt("ListTables", {}).status == 200 for node in nodes),
               "all nodes serve the DynamoDB API")


def key_schema(*names):
    return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(names, ("HASH", "RANGE"), strict=False)]


def attributes(**types):
    return [{"AttributeName": name, "AttributeType": kind} for name, kind in types.items()]


def definition(table, **types):
    """Returns the parameters of CreateTable. The first two attributes are the key, and others are for indexes."""
    return {"TableName": table, "KeySchema": key_schema(*types), "AttributeDefinitions": attributes(**types),
            "BillingMode": "PAY_PER_REQUEST"}
