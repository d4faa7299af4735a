"""MongoDB's executable, and as much of its protocol as a load generator without a driver needs."""

import functools
import os
import shutil
import struct
import subprocess
import uuid

from harness.checks import CheckFailed
from machine import OUTPUT

MONGODB_VERSION = "8.0.23"
# The head of MongoDB's message OP_MSG: length, request id, id of the answered request, opcode, flags, kind of section.
MESSAGE_HEAD = struct.Struct("<iiiiIB")
OP_MSG = 2013
INT32 = struct.Struct("<i")


@functools.cache
def mongod():
    """Returns the path of conda-forge's mongod, which it installs if needed, or None without micromamba."""
    prefix = os.path.join(OUTPUT, f"mongodb-{MONGODB_VERSION}")
    path = os.path.join(prefix, "bin/mongod")
    if not os.path.exists(path):
        if not shutil.which("micromamba"):
            return None
        subprocess.run(["micromamba", "create", "--quiet", "--yes", "--prefix", prefix, "--override-channels",
                        "-c", "conda-forge", f"mongodb={MONGODB_VERSION}"], check=True)
    return path


def element(name, value):
    """Encodes one member of a BSON document. Bytes are encoded as a string."""
    if isinstance(value, str):
        value = value.encode()
    if isinstance(value, bytes):
        kind, body = 0x02, b"%s%s\0" % (INT32.pack(len(value) + 1), value)
    elif isinstance(value, dict):
        kind, body = 0x03, document(value.items())
    elif isinstance(value, list):
        kind, body = 0x04, document(enumerate(value))
    elif isinstance(value, uuid.UUID):
        kind, body = 0x05, INT32.pack(16) + b"\x04" + value.bytes
    elif value >= 1 << 31:
        kind, body = 0x12, value.to_bytes(8, "little")
    elif isinstance(value, bool):
        kind, body = 0x08, bytes([value])
    else:
        kind, body = 0x10, INT32.pack(value)
    return b"%c%s\0%s" % (kind, str(name).encode(), body)


def document(members):
    body = b"".join([element(name, value) for name, value in members])
    return b"%s%s\0" % (INT32.pack(INT32.size + len(body) + 1), body)


def message(command):
    body = document({**command, "$db": command.get("$db", "bench")}.items())
    return MESSAGE_HEAD.pack(MESSAGE_HEAD.size + len(body), 1, 0, OP_MSG, 0, 0) + body


def receive(connection):
    answer = b""
    while piece := connection.recv(4096):
        answer += piece
        if len(answer) >= INT32.size and len(answer) == INT32.unpack_from(answer)[0]:
            return answer
    raise CheckFailed("MongoDB closed the connection before it answered")
