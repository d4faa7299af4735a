"""A client of the Runtime API that needs no package. It runs scripted.handler, and notes the names that it is given."""

import http.client
import json
import os

from scripted import handler, note

connection = http.client.HTTPConnection(os.environ["AWS_LAMBDA_RUNTIME_API"])


def ask(method, path, value=None):
    body = json.dumps(value).encode() if method == "POST" else None
    connection.request(method, f"/2018-06-01/runtime/invocation/{path}", body)
    answer = connection.getresponse()
    return answer.headers, answer.read()


while True:
    headers, event = ask("GET", "next")
    note(headers=headers.keys(), variables=list(os.environ))
    invocation = headers["Lambda-Runtime-Aws-Request-Id"]
    try:
        ask("POST", f"{invocation}/response", handler(json.loads(event), None))
    except KeyError as error:
        ask("POST", f"{invocation}/error", {"errorType": "KeyError", "errorMessage": str(error)})
