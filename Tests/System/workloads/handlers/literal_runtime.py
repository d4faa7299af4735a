"""A client of the Runtime API that answers each event with the request in a file, until it is corrected.

In that request, `$ID` stands for the id of the invocation, and `$LAST` for the last sequence number.
The client waits PAUSE_SECONDS before the last line, and ignores a refusal, as Ruby's does.
"""

import contextlib
import http.client
import json
import os
import socket
import time
from string import Template

from scripted import NOTES, is_corrected, note

ADDRESS = os.environ["AWS_LAMBDA_RUNTIME_API"]
SUCCESS = "POST /2018-06-01/runtime/invocation/$ID/response HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n"

while True:
    with contextlib.closing(http.client.HTTPConnection(ADDRESS)) as connection:
        connection.request("GET", "/2018-06-01/runtime/invocation/next")
        event = connection.getresponse()
        numbers = [record["dynamodb"]["SequenceNumber"] for record in json.load(event)["Records"]]
    note(batch=len(numbers), pid=os.getpid(), trace=event.headers["Lambda-Runtime-Trace-Id"],
         environment=dict(os.environ))
    request = SUCCESS if is_corrected() else NOTES.with_name("request").read_bytes().decode()
    request = Template(request).substitute(ID=event.headers["Lambda-Runtime-Aws-Request-Id"], LAST=numbers[-1])
    host, port = ADDRESS.split(":")
    with socket.create_connection((host, int(port))) as raw:
        raw.sendall(request[:-2].encode())
        time.sleep(int(os.environ.get("PAUSE_SECONDS", "0")))
        raw.sendall(request[-2:].encode())
        note(status=int(raw.makefile("rb").readline().split()[1]))
