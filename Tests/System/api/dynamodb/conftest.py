import pytest


@pytest.fixture
def bare_name(cluster, name):
    """Like `name`, but a statement needs no quotes around it."""
    bare = name.replace("-", "_")
    yield bare
    cluster.delete_tables(bare)


@pytest.fixture
def trusted_authority(cluster, monkeypatch):
    """Makes botocore and Go trust the certificates of the nodes."""
    if cluster.authority:
        monkeypatch.setenv("AWS_CA_BUNDLE", str(cluster.authority))
        monkeypatch.setenv("SSL_CERT_FILE", str(cluster.authority))
