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
INT32, DOUBLE = struct.Struct("<i"), struct.Struct("<d")
# The lengths of the kinds of BSON values that have a fixed one: object id, boolean, date, null, timestamp and integers.
FIXED_BYTES = {0x07: 12, 0x08: 1, 0x09: 8, 0x0A: 0, 0x10: 4, 0x11: 8, 0x12: 8}


class Encoded(bytes):
    """A BSON document."""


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
    if isinstance(value, Encoded):
        kind, body = 0x03, value
    elif isinstance(value, bytes):
        kind, body = 0x02, b"%s%s\0" % (INT32.pack(len(value) + 1), value)
    elif isinstance(value, dict):
        kind, body = 0x03, document(value.items())
    elif isinstance(value, list):
        kind, body = 0x04, document(enumerate(value))
    elif isinstance(value, uuid.UUID):
        kind, body = 0x05, INT32.pack(16) + b"\x04" + value.bytes
    elif isinstance(value, float):
        kind, body = 0x01, DOUBLE.pack(value)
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


def decoded(raw):
    """Decodes a BSON document. The values of FIXED_BYTES become integers."""
    members, position = {}, INT32.size
    while kind := raw[position]:
        start = raw.index(0, position + 1) + 1
        name = raw[position + 1:start - 1].decode()
        members[name], position = decoded_value(kind, raw, start)
    return members


def decoded_value(kind, raw, start):
    """Returns the value and the position of its end."""
    if kind in FIXED_BYTES:
        end = start + FIXED_BYTES[kind]
        return int.from_bytes(raw[start:end], "little", signed=True), end
    if kind == 0x01:
        return DOUBLE.unpack_from(raw, start)[0], start + DOUBLE.size
    end = start + INT32.unpack_from(raw, start)[0]
    if kind == 0x02:
        return raw[start + INT32.size:end + INT32.size - 1].decode(), end + INT32.size
    if kind == 0x05:  # the length is followed by a subtype
        return raw[start + INT32.size + 1:end + INT32.size + 1], end + INT32.size + 1
    members = decoded(raw[start:end])
    return members if kind == 0x03 else list(members.values()), end


def message(command):
    body = document({**command, "$db": command.get("$db", "bench")}.items())
    return MESSAGE_HEAD.pack(MESSAGE_HEAD.size + len(body), 1, 0, OP_MSG, 0, 0) + body


def receive(connection):
    answer = b""
    while piece := connection.recv(65536):
        answer += piece
        if len(answer) >= INT32.size and len(answer) == INT32.unpack_from(answer)[0]:
            return answer
    raise CheckFailed("MongoDB closed the connection before it answered")
