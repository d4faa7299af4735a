"""The access log of a node."""

import json
from pathlib import Path

from harness.checks import wait_until


def logged_request(node, request_id):
    def lines():
        return [line for line in Path(node.log_path).read_text().split("\n")[:-1]
                if f'"request_id":"{request_id}"' in line and '"msg":"request"' in line]

    return json.loads(wait_until(lines, f"the log has the request {request_id}")[0])
