"""The drills in which a node has a wrong setting, key or certificate."""

import subprocess

from drills.signs import Alert, Diagnosis, Panel
from harness.findings import ANY_NODE
from harness.reloading import reloaded_file


def other_secret(scene):
    """One node has another secret for the key of the application."""
    sick = scene.sick.node_id
    key_id, secret = scene.cluster.credentials
    with reloaded_file([scene.sick], "tokens", scene.cluster.tokens.read_text().replace(secret, secret[::-1])):
        scene.expect(Diagnosis("key_mismatch", sick), Alert("HedgehogClientsRefused", node_id=sick),
                     Panel("Requests not served in time", lambda rate: rate > 0.1, node_id=sick, outcome="refused"))
        scene.expect_soon({"the log has the id of the key": lambda: scene.sick.has_logged(f'"key_id":"{key_id}"')})


def other_setting(scene):
    """One node accepts only smaller items than the others."""
    def restart(flags):
        scene.sick.terminate()
        scene.sick.flags = flags
        scene.sick.start_and_wait()

    sick = scene.sick.node_id
    usual = scene.sick.flags
    restart([*usual, "--max-item-bytes", "512KiB"])
    try:
        scene.expect(Diagnosis("settings_differ", sick, names=["max-item-bytes"]),
                     Alert("HedgehogSettingsDiffer", node_id=sick),
                     Panel("Settings that differ", lambda rows: rows > 0, node_id=sick))
    finally:
        restart(usual)


def old_authority(scene):
    """The authority keeps its key and ends in three days, while the certificates of the nodes last for years."""
    cluster = scene.cluster
    authority = subprocess.run(
        ["openssl", "x509", "-in", cluster.authority, "-days", "3",
         "-signkey", cluster.certificates.path("authority.key")], capture_output=True, text=True, check=True)
    with reloaded_file(cluster.nodes, "authority.pem", authority.stdout):
        scene.expect(Diagnosis("certificate_expires", ANY_NODE, names=["authority"]),
                     Alert("HedgehogCertificateExpires"),
                     Panel("Certificate validity left", lambda seconds: 2 * 86400 < seconds < 4 * 86400))
