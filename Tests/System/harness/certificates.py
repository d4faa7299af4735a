"""Certificates and tokens for nodes and clients under test. scripts/certificates makes the certificates."""

import hashlib
import os
import secrets
import ssl
import subprocess

from faults.wall_clock import library
from harness.node import ROOT


def write_secret(path, text):
    """Writes a file that no other user may read, as nodes require."""
    with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="ascii") as file:
        file.write(f"{text}\n")
    return path


class Certificates:
    def __init__(self, folder, names, environment=None):
        """`names` are those of nodes, each perhaps followed by a comma and further names or addresses."""
        self.folder = folder
        self.environment = {**os.environ, **(environment or {})}
        self.make(names)

    def make(self, names):
        """Makes new certificates for `names`, signed by the same authority."""
        subprocess.run([os.path.join(ROOT, "scripts/certificates"), self.folder, *names], check=True,
                       stdout=subprocess.DEVNULL, env=self.environment)

    def path(self, name):
        return os.path.join(self.folder, name)

    def expiry(self, name):
        """Returns when the certificate in a file expires, in seconds since 1970."""
        done = subprocess.run(["openssl", "x509", "-noout", "-enddate", "-in", self.path(name)], capture_output=True,
                              text=True, check=True)
        return ssl.cert_time_to_seconds(done.stdout.strip().partition("=")[2])

    def flags(self, name):
        """The settings of a node with the certificate `name`."""
        return ["--tls-certificate-file", self.path(f"{name}.pem"), "--tls-key-file", self.path(f"{name}.key"),
                "--tls-peer-ca-file", self.path("authority.pem")]

    def context(self, client=None, maximum=None):
        """The ssl.SSLContext of a client, which shows the certificate `client` if there is one."""
        context = ssl.create_default_context(cafile=self.path("authority.pem"))
        if client:
            context.load_cert_chain(self.path(f"{client}.pem"), self.path(f"{client}.key"))
        if maximum:
            context.maximum_version = maximum
        return context


def require_access(cluster, folder):
    """Makes all nodes of a cluster that is not started yet require TLS and tokens. The test's requests to them then
    use both.

    The certificates are valid since yesterday, because tests set the clocks of nodes back.
    """
    certificates = Certificates(
        os.path.join(folder, "tls"), [f"{node.node_id},{node.address[0]}" for node in cluster.nodes],
        environment={"LD_PRELOAD": library(), "FAKETIME": "-1d"})
    token = secrets.token_hex(32)
    digest = hashlib.sha256(token.encode()).hexdigest()
    tokens = write_secret(os.path.join(folder, "tokens"), f"test admin {digest}")
    for node in cluster.nodes:
        node.flags += [*certificates.flags(node.node_id), "--auth-token-file", tokens]
    cluster.connect_with(certificates.context(), token)
