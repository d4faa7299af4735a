"""Three nodes change from plain connections to TLS, one by one and under load, and then refuse everything else.

The test fails if
  - a strong write or read fails during the change, or a write is missing afterwards;
  - a handshake and a request fail if their records are cut anywhere, or a client that leaves in the middle or closes
    its sending side disturbs a node;
  - many handshakes under load hold up the event loop for more than 50 ms at a time;
  - a node accepts an old version of TLS, a renegotiation, a certificate of another authority, plain HTTP, or a message
    that claims to come from another node;
  - the log and /readyz do not name an expired certificate that was refused;
  - SIGHUP does not put a new certificate to use, or ends connections, or a broken file stops what worked;
  - a client may take for ever for its handshake, or a node with a private key may write a core dump;
  - spans do not reach a collector that requires TLS and a client certificate.
"""

import concurrent.futures
import http.client
import http.server
import random
import re
import signal
import socket
import ssl
import subprocess
import threading
import time

from faults.wall_clock import library
from harness.certificates import Certificates
from harness.checks import figure, wait_until
from harness.cluster import Cluster
from harness.http_client import Connection, Unanswered, ask_once, request
from harness.node import Node, NodeFailure
from harness.node_queries import ask_json, item_target, long_iterations, metric, unequal_keys

TABLE = "secrets"
MODES = ["accept", "prefer", "require"]
WAIT_SECONDS = 30
HANDSHAKE_THREADS = 16
RANDOM_CUTS = 200
# The test fails if TLS handshakes make a loop iteration last longer than this many seconds. The number must be a bucket
# bound of the histogram of loop iterations.
ITERATION_BOUND = "0.05"


class Writer(threading.Thread):
    """Writes and reads items through all nodes over TLS until it is stopped. Asks another node if one is down."""

    def __init__(self, nodes, tls):
        super().__init__()
        self.nodes = nodes
        self.tls = tls
        self.written = 0
        self.problems = []
        self.is_stopped = False

    def run(self):
        while not self.is_stopped:
            key = f"item-{self.written}"
            self.perform("PUT", item_target(TABLE, key, "strong"), b'{"n":%d}' % self.written)
            self.perform("GET", item_target(TABLE, key, "strong"))
            self.written += 1

    def perform(self, method, target, body=None):
        answers = []
        for attempt in range(3 * len(self.nodes)):
            node = self.nodes[(self.written + attempt) % len(self.nodes)]
            try:
                response = ask_once(node.address, method, target, body, timeout_seconds=30, tls=self.tls)
            except (OSError, Unanswered) as error:
                answers.append(str(error))
                continue
            if response.status == 200:
                return
            answers.append(f"{response.status} {response.body[:200]!r}")
        self.problems.append(f"{method} {target}: {answers}")

    def stop(self):
        self.is_stopped = True
        self.join()


class PiecewiseClient:
    """A TLS client that sends its bytes in pieces, each when the node has read the one before.

    `cuts` are the positions in the stream of its bytes at which a piece ends. `probe` is another connection to the
    node. When the node has answered two requests on it, one after the other, its loop has read all that was sent before
    them.
    """

    def __init__(self, address, tls, probe, cuts=()):
        self.socket = socket.create_connection(address, timeout=WAIT_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.session = tls.wrap_bio(self.incoming, self.outgoing, server_hostname=address[0])
        self.probe, self.cuts, self.sent = probe, sorted(cuts), 0

    def perform(self, step):
        while True:
            try:
                result = step()
                self.flush()
                return result
            except ssl.SSLWantReadError:
                self.flush()
                received = self.socket.recv(65536)
                if received:
                    self.incoming.write(received)
                else:
                    self.incoming.write_eof()

    def flush(self):
        rest = self.outgoing.read()
        while rest:
            while self.cuts and self.cuts[0] <= self.sent:
                self.cuts.pop(0)
            length = self.cuts[0] - self.sent if self.cuts else len(rest)
            piece, rest = rest[:length], rest[length:]
            self.socket.sendall(piece)
            self.sent += len(piece)
            if rest:
                for _ in range(2):
                    self.probe.ask("GET", "/livez")

    def ask(self, method, target):
        self.perform(self.session.do_handshake)
        self.perform(lambda: self.session.write(request(method, target)))
        answer = self.perform(lambda: self.session.read(65536))
        self.socket.close()
        return answer


class EncryptedCollector(http.server.ThreadingHTTPServer):
    """Keeps the bodies of all requests. Requires TLS and a client certificate."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.server.received += self.rfile.read(int(self.headers["Content-Length"]))
            self.send_response_only(200)
            self.send_header("Content-Length", "0")
            self.end_headers()

    def __init__(self, certificates):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.received = b""
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=certificates.path("authority.pem"))
        context.load_cert_chain(certificates.path("node-2.pem"), certificates.path("node-2.key"))
        context.verify_mode = ssl.CERT_REQUIRED
        self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()


class TLSTest:
    def __init__(self, test):
        self.values = test.values
        self.checks = test.checks
        self.test = test
        self.certificates = Certificates(f"{test.folder}/tls", ["node-1", "node-2", "node-3"])
        self.foreign = Certificates(f"{test.folder}/foreign", ["node-1"])
        self.tls = self.certificates.context()
        self.cluster = Cluster(test.folder, flags=["--log-format", "text", "--access-log", "errors"])
        self.plain_flags = {node: node.flags for node in self.cluster.nodes}
        test.at_end(self.cluster.end)

    def run(self):
        self.cluster.start_all()
        self.cluster.make_table(TABLE)
        self._change_modes()
        node = self.cluster.node(1)
        self._expiry(node)
        self._refusals(node)
        self._expired_peer(node)
        slow = socket.create_connection(node.address, timeout=WAIT_SECONDS)
        slow.sendall(b"\x16\x03")
        self._sessions(node)
        self._pieces(node)
        self._early_ends(node)
        self._handshakes(node)
        self._refused_reload(node)
        self._reload(node)
        self._core_dumps(node)
        self._export()
        self.checks.expect(is_ended(slow), "a handshake that does not go on is ended")
        self._renegotiation(node)

    def _change_modes(self):
        writer = None
        for mode in MODES:
            for node in self.cluster.nodes:
                node.terminate()
                node.flags = [*self.plain_flags[node], *self.certificates.flags(node.node_id), "--tls-mode", mode]
                node.tls = self.tls
                node.start_and_wait()
                wait_until(self._are_all_alive, f"all nodes see {node.node_id} again")
            if writer is None:
                writer = Writer(self.cluster.nodes, self.tls)
                writer.start()
        writer.stop()
        self.checks.expect(not writer.problems, f"{writer.written} items are written and read over TLS while each node "
                           f"changes its mode twice {writer.problems[:2] or ''}")
        connection = self.cluster.node(1).connect()
        missing = [number for number in range(writer.written) if connection.ask(
            "GET", item_target(TABLE, f"item-{number}", "strong")).json().get("item") != {"n": number}]
        self.checks.expect(writer.written > 0 and not missing, f"none of them is missing {missing[:5] or ''}")

    def _are_all_alive(self):
        return all(member["state"] == "alive" for node in self.cluster.nodes
                   for member in ask_json(node, "/api/v1/cluster/nodes")["nodes"])

    def _refusals(self, node):
        response = ask_once(node.address, "GET", "/readyz")
        self.checks.expect(response.status == 400 and b"use https://" in response.body,
                           "plain HTTP gets 400 and advice")
        self._expect_refused(node, self.certificates.context(maximum=ssl.TLSVersion.TLSv1_2), "TLS 1.2")
        foreign = self.certificates.context()
        foreign.load_cert_chain(self.foreign.path("node-1.pem"), self.foreign.path("node-1.key"))
        self._expect_refused(node, foreign, "a certificate of another authority")
        for client in (None, "node-3"):
            response = ask_once(node.address, "POST", "/internal/v1/gossip", self._heartbeat(),
                                tls=self.certificates.context(client))
            self.checks.expect(response.status == 409 and b"without a certificate" in response.body,
                               f"a message of node-2 with the certificate of {client or 'nobody'} is refused: "
                               f"{response.status}")

    def _expired_peer(self, node):
        Certificates(self.certificates.folder, ["node-9"], {"LD_PRELOAD": library(), "FAKETIME": "-11y"})
        self._expect_refused(node, self.certificates.context("node-9"), "an expired certificate")
        reason = "certificate has expired (subject /CN=node-9)"
        warning = ask_json(node, "/readyz")["checks"]["cluster"].get("warning", "")
        self.checks.expect(reason in warning and wait_until(lambda: node.has_logged(reason), "the refusal is logged"),
                           f"the log and /readyz name it: {warning}")

    def _sessions(self, node):
        done = subprocess.run(["curl", "-sv", "--cacert", self.certificates.path("authority.pem"),
                               f"https://{node.host_port}/livez"], capture_output=True, text=True, check=False)
        self.checks.expect("alive" in done.stdout and re.search(r"ALPN.*accepted.* http/1.1", done.stderr),
                           "curl and the node agree on HTTP/1.1 (ALPN)")
        first = node.connect()
        first.ask("GET", "/livez")
        with self.tls.wrap_socket(socket.create_connection(node.address), server_hostname=node.address[0],
                                  session=first.socket.session) as second:
            self.checks.expect(second.session_reused, "a session is resumed by its ticket")
        first.close()

    def _expiry(self, node):
        end = min(self.certificates.expiry(name) for name in ("node-1.pem", "authority.pem"))
        shown = metric(node, "hedgehog_tls_certificate_expiry_timestamp_seconds")
        self.checks.expect(shown == end, f"the metrics show the end of the certificate or of its authority, {end}")

    def _expect_refused(self, node, tls, name):
        before = metric(node, "hedgehog_tls_handshakes_total", result="failed")
        try:
            answer = ask_once(node.address, "GET", "/readyz", tls=tls).status
        except (OSError, Unanswered) as error:
            answer = str(error)
        self.checks.expect(answer != 200, f"{name} is refused: {answer}")
        failed = metric(node, "hedgehog_tls_handshakes_total", result="failed") - before
        self.checks.expect(failed == 1, f"it is counted as one failed handshake: {failed:.0f}")

    def _heartbeat(self):
        """A heartbeat of node-2, as it arrives at a server of this test instead of at node-1."""
        if not hasattr(self, "heartbeat"):
            self.heartbeat = capture_heartbeat(self.cluster.node(2), self.cluster.node(1), self.certificates)
        return self.heartbeat

    def _pieces(self, node):
        probe = node.connect()
        whole = PiecewiseClient(node.address, self.tls, probe)
        whole.ask("GET", "/livez")
        generator = random.Random(1)
        many = [generator.sample(range(1, whole.sent), generator.randint(2, 20)) for _ in range(RANDOM_CUTS)]
        wrong = []
        for cuts in [[cut] for cut in range(1, whole.sent)] + many:
            answer = PiecewiseClient(node.address, self.tls, probe, cuts).ask("GET", "/livez")
            if not answer.startswith(b"HTTP/1.1 200"):
                wrong.append((cuts, answer[:80]))
        self.checks.expect(not wrong, f"a handshake and a request are answered when their {whole.sent} bytes are cut "
                           f"at any one of them, and at random ones {wrong[:3] or ''}")
        probe.close()

    def _early_ends(self, node):
        for length in range(1, 400, 40):
            client = PiecewiseClient(node.address, self.tls, None)
            try:
                client.session.do_handshake()
            except ssl.SSLWantReadError:
                client.socket.sendall(client.outgoing.read()[:length])
            client.socket.close()
        self.checks.expect(node.is_ready(), "clients that leave during the handshake disturb nobody")
        client = PiecewiseClient(node.address, self.tls, None)
        client.perform(client.session.do_handshake)
        client.perform(lambda: client.session.write(request("GET", "/livez")))
        client.socket.shutdown(socket.SHUT_WR)
        answer = client.perform(lambda: client.session.read(65536))
        client.socket.close()
        self.checks.expect(answer.startswith(b"HTTP/1.1 200"), "a client that closes its sending side gets its answer")

    def _core_dumps(self, node):
        with open(f"/proc/{node.process.pid}/limits", encoding="ascii") as file:
            self.checks.expect(re.search(r"Max core file size +0 +0 ", file.read()), "core dumps are forbidden")

    def _export(self):
        collector = EncryptedCollector(self.certificates)
        self.test.at_end(collector.shutdown)
        path = self.certificates.path
        settings = {"ENDPOINT": f"https://127.0.0.1:{collector.server_port}", "PROTOCOL": "http/json",
                    "COMPRESSION": "none", "CERTIFICATE": path("authority.pem"),
                    "CLIENT_CERTIFICATE": path("node-1.pem"), "CLIENT_KEY": path("node-1.key")}
        node = Node(f"{self.test.folder}/exporting", flags=self.certificates.flags("node-1"), command_prefix=[
            "env", *(f"OTEL_EXPORTER_OTLP_{name}={value}" for name, value in settings.items())])
        self.test.at_end(node.end)
        node.tls = self.tls
        node.start_and_wait()
        node.ask("GET", "/api/v1/tables")
        scheme = wait_until(lambda: re.search(rb'"url.scheme"[^}]*"(\w+)"}', collector.received), "a span arrives")[1]
        self.checks.expect(scheme == b"https", f"a span is exported over TLS, with the URL scheme {scheme.decode()}")

    def _renegotiation(self, node):
        node.terminate()
        node.flags += ["--tls-minimum", "1.2"]
        node.start_and_wait()
        # The test sends a line that begins with the letter R, which makes the client of OpenSSL ask for another
        # handshake on the connection. The node must refuse it.
        done = subprocess.run(
            ["openssl", "s_client", "-tls1_2", "-connect", node.host_port, "-CAfile",
             self.certificates.path("authority.pem")], input=b"R\n", capture_output=True, timeout=WAIT_SECONDS,
            check=False)
        said = done.stdout + done.stderr
        self.checks.expect(b"RENEGOTIATING" in said and b"no renegotiation" in said,
                           "TLS 1.2 is accepted if it is allowed, and a renegotiation is refused")

    def _handshakes(self, node):
        writer = Writer(self.cluster.nodes, self.tls)
        writer.start()
        table = descriptor_table_size(node)
        held = long_iterations(node, ITERATION_BOUND)
        before = metric(node, "hedgehog_tls_handshakes_total", result="complete")
        started = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(HANDSHAKE_THREADS) as pool:
            clients = list(pool.map(lambda _: Connection(node.address, tls=self.tls), range(self.values.handshakes)))
        seconds = time.monotonic() - started
        held = long_iterations(node, ITERATION_BOUND) - held
        writer.stop()
        self.checks.expect(not writer.problems, f"writes succeed meanwhile {writer.problems[:2] or ''}")
        if self.values.timed:
            figure(f"{held:.0f} loop iterations took longer than {ITERATION_BOUND} s", "none", held == 0)
        self.checks.expect(descriptor_table_size(node) == table,
                           f"the kernel did not stop the node to enlarge its table of {table} descriptors")
        for client in clients:
            client.send(request("GET", "/livez"))
        statuses = {client.receive().status for client in clients}
        for client in clients:
            client.close()
        count = metric(node, "hedgehog_tls_handshakes_total", result="complete") - before
        self.checks.expect(statuses == {200} and count >= len(clients),
                           f"{len(clients)} open connections, {len(clients) / seconds:.0f} handshakes per second")

    def _refused_reload(self, node):
        with open(self.certificates.path(f"{node.node_id}.pem"), "w", encoding="ascii") as file:
            file.write("not a certificate\n")
        node.process.send_signal(signal.SIGHUP)
        wait_until(lambda: node.has_logged("settings not reloaded"), "a broken certificate is refused")
        self.cluster.terminate(3)
        self.cluster.node(3).start_and_wait()
        self.checks.expect(wait_until(lambda: not unequal_keys(node, TABLE, ["none"]), "node-3 is reached"),
                           "after a refused reload, new connections to other nodes use the old certificate")

    def _reload(self, node):
        connection = node.connect()
        old = connection.socket.getpeercert()["serialNumber"]
        self.certificates.make([node.node_id])
        node.process.send_signal(signal.SIGHUP)
        deadline = time.monotonic() + WAIT_SECONDS
        new = old
        while new == old and time.monotonic() < deadline:
            new = node.connect().socket.getpeercert()["serialNumber"]
        self.checks.expect(new != old, "new connections get the new certificate after SIGHUP")
        self.checks.expect(connection.ask("GET", "/livez").status == 200, "a connection with the old one goes on")


def is_ended(connection):
    """Waits until the other side ends the connection. False if the socket's timeout comes first."""
    try:
        return connection.recv(1) == b""
    except ConnectionResetError:
        return True
    except TimeoutError:
        return False


def descriptor_table_size(node):
    with open(f"/proc/{node.process.pid}/status", encoding="ascii") as file:
        return int(re.search(r"FDSize:\s+(\d+)", file.read())[1])


def capture_heartbeat(sender, target, certificates):
    """Stops `target`, takes its address until a heartbeat of `sender` has arrived there, and starts it again."""
    target.terminate()
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(certificates.path(f"{target.node_id}.pem"), certificates.path(f"{target.node_id}.key"))
    deadline = time.monotonic() + WAIT_SECONDS
    with socket.create_server(target.address) as server:
        server.settimeout(WAIT_SECONDS)
        message = None
        while message is None:
            if time.monotonic() > deadline:
                raise NodeFailure(f"{sender.node_id} sent no heartbeat to {target.node_id}")
            message = receive_heartbeat(server, context, sender)
    target.start_and_wait()
    return message


def receive_heartbeat(server, context, sender):
    """Returns the body of the next request, or None if it is not a heartbeat of `sender`."""
    with server.accept()[0] as plain:
        plain.settimeout(WAIT_SECONDS)
        try:
            with context.wrap_socket(plain, server_side=True) as stream, stream.makefile("rb") as received:
                head = received.readline()
                body = received.read(int(http.client.parse_headers(received).get("Content-Length", 0)))
        except OSError:
            return None
    # The test recognises a heartbeat of this node by the node id, which is the first field of the message.
    return body if b"gossip" in head and sender.node_id.encode() in body[:40] else None


def run(test):
    TLSTest(test).run()
