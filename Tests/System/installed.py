"""Installs the programs from a copy of the tree, deletes the copy, and starts clusters with them.

The first cluster follows what `hedgehogctl init-cluster` prints, with TLS and tokens, as a user other than root. The
second has the command, the variables, the probes and the Secret of the Kubernetes file, with processes in place of
pods. Each gets a new node.
"""

import contextlib
import json
import os
import re
import ssl
import subprocess
from pathlib import Path

import yaml

from harness.certificates import write_secret
from harness.checks import require
from harness.http_client import Connection
from harness.installation import OWNER, Installation, machine
from harness.node import ROOT, free_port
from harness.programs import program_folder
from harness.shell import Shell

FILES = ("doc/hedgehogdb/docs/alerts.md", "hedgehogdb/dashboards/ring.json", "hedgehogdb/rules/alerts.yml",
         "hedgehogdb/hedgehogdb.logrotate", "man/man1/hedgehogctl.1.gz", "doc/hedgehogdb/CHANGELOG.md",
         "hedgehogdb/hedgehogdb@.service")


def machines(test, programs):
    site = Installation(test, programs)
    hosts = [f"{host}:{free_port()}" for host in ("localhost", machine(2), machine(3), machine(4), machine(5))]
    site.create(" ".join(f"{zone}={host}" for zone, host in zip("abc", hosts, strict=False)))
    require("it exists" in site.run("hedgehogctl init-cluster other", fails=True), "a folder is not written twice")
    site.run("export HEDGEHOG_TOKEN_FILE=hedgehogdb-cluster/application.token; hedgehogctl create-table t; "
             "hedgehogctl put t k '{\"n\":1}' --consistency strong")
    site.follow(f"--add a={hosts[3]}")
    site.run(f"hedgehogctl ready --wait --url https://{hosts[3]}")
    get = f"hedgehogctl get t k --consistency strong --url https://{hosts[3]}"
    require('{"n":1}' in site.run(get), "the fourth node serves the item")
    for command, words in ((f"{get} --token-file hedgehogdb-cluster/prometheus.token", "needs the role read"),
                           (f"hedgehogctl list-tables --url {hosts[1]}", "requires TLS"),
                           ("HEDGEHOG_TOKEN_FILE= hedgehogctl ready --all --wait", "requires a token")):
        test.checks.expect(words in site.run(command, fails=True), f"the refusal says: {words}")
    site.run("cd hedgehogdb-cluster; openssl verify -x509_strict -CAfile authority.pem node-4/node.pem")
    test.checks.expect(Path(test.folder, "data/node-4/CURRENT").owner() == OWNER != "root", f"{OWNER} runs the nodes")
    replace_dead_machine(site, hosts[4])
    site.kill_all()


def replace_dead_machine(site, host):
    site.install_balancer()
    site.wait_for_balancer(["node-1", "node-2", "node-3", "node-4"])
    site.kill("node-2")
    site.test.checks.expect("not ready: node-2" in site.run("hedgehogctl ready --all --wait --timeout 2", fails=True),
                            "the wait for a dead member ends")
    site.run("until hedgehogctl cluster-nodes | grep dead; do sleep 1; done")
    site.follow(f"--replace b {host}")
    site.run("hedgehogctl ready --all --wait")
    site.install_balancer()
    site.wait_for_balancer(["node-1", "node-3", "node-4", "node-5"])
    zones = {node["id"]: node["zone"] for node in site.ask("GET", "/api/v1/cluster/status").json()["nodes"]}
    require(zones == {"node-1": "a", "node-3": "c", "node-4": "a", "node-5": "b"}, f"node-5 is in zone b: {zones}")


def pod_variables(container, number, secrets):
    """Expands the variables as Kubernetes does. The last pod has no label, as before Kubernetes 1.35."""
    fields = {"metadata.name": f"hedgehogdb-{number}", "metadata.namespace": "shop",
              "metadata.labels['topology.kubernetes.io/zone']": "abc"[number:number + 1]}
    values = {}
    for entry in container["env"]:
        text = entry.get("value") or fields[entry["valueFrom"]["fieldRef"]["fieldPath"]]
        values[entry["name"]] = re.sub(r"\$\((\w+)\)", r"{\1}", text).format(**values).replace("/secrets", secrets)
    return values


def mount_secret(test, shell, pod):
    shell.require(f"cd {test.folder}; hedgehogctl init-kubernetes --namespace shop --pods 3",
                  "--current-replicas=1 --replicas=3")
    shell.require(f"cd {test.folder}; hedgehogctl init-kubernetes --namespace shop", "kubectl apply -n shop")
    secret = json.loads(Path(test.folder, "hedgehogdb-kubernetes/secret.json").read_text())
    volume = pod["volumes"][0]["secret"]
    require(secret["metadata"] == {"name": volume["secretName"], "namespace": "shop"}, "the pods mount this Secret")
    Path(test.folder, "secrets").mkdir()
    for name, text in secret["stringData"].items():
        os.chmod(write_secret(f"{test.folder}/secrets/{name}", text), volume["defaultMode"])
    return f"{test.folder}/secrets"


def pods(test, shell):
    *_, stateful = yaml.safe_load_all(Path(ROOT, "packaging/kubernetes/hedgehogdb.yaml").read_text())
    test.checks.expect("replicas" not in stateful["spec"], "an apply does not change the number of pods")
    pod = stateful["spec"]["template"]["spec"]
    container, secrets, ports = pod["containers"][0], mount_secret(test, shell, pod), [free_port() for _ in range(4)]
    environments = [pod_variables(container, number, secrets) | {
        "PATH": shell.environment["PATH"], "HEDGEHOG_DATA_DIR": f"{test.folder}/pod-{number}",
        "HEDGEHOG_BIND": f"127.0.0.1:{port}", "HEDGEHOG_ADVERTISE": f"127.0.0.1:{port}",
        "HEDGEHOG_SEED_NODES": f"127.0.0.1:{ports[0]}"} for number, port in enumerate(ports)]
    for environment in environments:
        environment["HEDGEHOG_URL"] = environment["HEDGEHOG_URL"].replace("8081", str(ports[0]))
        with open(Path(test.folder, "log"), "ab") as log:
            process = subprocess.Popen(container["command"], env=environment, cwd="/", stdout=log, stderr=log)
        test.at_end(process.wait)
        test.at_end(process.kill)
    for command in "ready --wait", "add-node hedgehogdb-3 --wait":
        done = subprocess.run(["hedgehogctl", *command.split()], env=environments[0], capture_output=True, check=False)
        require(done.returncode == 0, f"{command} works in a pod {done.stderr[-300:] if done.returncode else ''}")
    tls = ssl.create_default_context(cafile=f"{secrets}/authority.pem")

    def ask(target, *headers):
        with contextlib.closing(Connection(("127.0.0.1", ports[0]), 60, tls)) as connection:
            return connection.ask("GET", target, None, list(headers))

    for probe in (container[name]["httpGet"] for name in ("startupProbe", "livenessProbe", "readinessProbe")):
        test.checks.expect(probe["scheme"] == "HTTPS" and ask(probe["path"]).status == 200, f"the probe {probe} passes")
    test.checks.expect(ask("/api/v1/tables").status == 401, "a request needs a token")
    token_file = Path(test.folder, "hedgehogdb-kubernetes/application.token")
    token = token_file.read_text().strip()
    members = ask("/api/v1/cluster/status", f"Authorization: Bearer {token}").json()["nodes"]
    test.checks.expect([node.get("zone") for node in members] == ["a", "b", "c", None], "pods have their zones")
    for host in "hedgehogdb", "hedgehogdb.shop", "hedgehogdb.shop.svc", "hedgehogdb.shop.svc.cluster.local":
        shell.require(f"curl -fsS --noproxy '*' --cacert {secrets}/authority.pem "
                      f"--oauth2-bearer $(cat {token_file}) "
                      f"--connect-to ::127.0.0.1:{ports[0]} https://{host}:8081/api/v1/tables", '"tables"')
    for host, status in {"hedgehogdb.shop": "401", "hedgehogdb.shop.svc": "401", "example.com": "403"}.items():
        shell.require(f"curl -sS --noproxy '*' --cacert {secrets}/authority.pem -H 'Host: {host}:8081' "
                      f"-w 'status %{{http_code}}' https://127.0.0.1:{ports[0]}/api/v1/tables", f"status {status}")


def run(test):
    os.chmod(test.folder, 0o755)
    shell, copy, prefix = Shell(test), f"{program_folder()}/copy", f"{program_folder()}/prefix"
    shell.require(f"mkdir {copy}; git ls-files -co --exclude-standard | tar -cT - | tar -xC {copy}; "
                  f"make -C {copy} install PREFIX={prefix}; rm -r {copy}")
    test.checks.expect(all(Path(prefix, "share", file).exists() for file in FILES), "the other files are installed")
    shell.environment["PATH"] = f"{prefix}/bin:/usr/bin:/bin"
    if test.wants("machines"):
        machines(test, f"{prefix}/bin")
    if test.wants("pods"):
        pods(test, shell)
