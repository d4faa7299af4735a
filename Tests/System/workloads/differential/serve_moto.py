"""Usage: serve_moto.py PORT

Serves moto's DynamoDB on loopback. This takes less CPU time than moto's own server, which starts a thread and searches
for the service in each request.
"""

import gc
import sys
from wsgiref.simple_server import ServerHandler, make_server

from moto.server import create_backend_app

if __name__ == "__main__":
    application = create_backend_app("dynamodb")
    application.register_error_handler(Exception, lambda error: (repr(error), 500))
    ServerHandler.http_version = "1.1"
    gc.freeze()
    make_server("127.0.0.1", int(sys.argv[1]), application).serve_forever()
