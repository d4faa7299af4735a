"""Sends bodies that are larger than the limit through the HTTP clients of this machine. Each must get the answer 413.

A server that answers and closes the connection over unread input resets it, and the reset destroys the answer before
many clients have read it. The test prints one line per client with its answers by size, and checks afterwards that a
body within the limit is accepted.
"""

import http.client
import importlib.util
import os
import shutil
import subprocess

from harness.node import Node
from harness.programs import program_folder

MEBIBYTES = (2, 5, 8, 32)
TARGET = "/api/v1/tables/t/items/large"
TIMEOUT_SECONDS = 60
FETCH = """
const [url, path] = process.argv.slice(1)
fetch(url, {method: 'PUT', body: require('fs').readFileSync(path)})
  .then(answer => console.log(answer.status), error => console.log(error.cause || error))
"""
REQUEST = """
const [url, path] = process.argv.slice(1)
const end = word => { console.log(word); process.exit() }
const request = require('http').request(url, {method: 'PUT'}, answer => end(answer.statusCode))
request.on('error', error => end(error.code))
require('fs').createReadStream(path).pipe(request)
"""
JAVA_PROGRAM = """
import java.net.URI;
import java.net.http.*;
import java.nio.file.Path;

class Put {
    public static void main(String[] arguments) throws Exception {
        var body = HttpRequest.BodyPublishers.ofFile(Path.of(arguments[1]));
        var request = HttpRequest.newBuilder(URI.create(arguments[0])).PUT(body).build();
        var answer = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());
        System.out.println(answer.statusCode());
    }
}
"""
GO_PROGRAM = """
package main

import ("bytes"; "fmt"; "net/http"; "os")

func main() {
    body, _ := os.ReadFile(os.Args[2])
    request, _ := http.NewRequest("PUT", os.Args[1], bytes.NewReader(body))
    if answer, err := http.DefaultClient.Do(request); err != nil { fmt.Println(err) } else {
        fmt.Println(answer.StatusCode)
    }
}
"""


def by_http_client(node, path):
    connection = http.client.HTTPConnection(*node.address, timeout=TIMEOUT_SECONDS)
    try:
        with open(path, "rb") as body:
            connection.request("PUT", TARGET, body=body.read())
        return connection.getresponse().status
    except OSError as error:
        return repr(error)
    finally:
        connection.close()


def by_requests(node, path):
    import requests
    try:
        with open(path, "rb") as body:
            return requests.put(node.url + TARGET, data=body, timeout=TIMEOUT_SECONDS).status_code
    except requests.RequestException as error:
        return repr(error)


def by_command(*command):
    def ask(node, path):
        places = {"URL": node.url + TARGET, "FILE": path}
        done = subprocess.run([places.get(part, part) for part in command], capture_output=True, text=True,
                              timeout=TIMEOUT_SECONDS, check=False)
        return (done.stdout or done.stderr).split("\n")[0]
    return ask


def clients(folder):
    """Returns the clients that are installed, each with a function that puts a file and returns the status."""
    found = {"http.client": by_http_client}
    if importlib.util.find_spec("requests"):
        found["requests"] = by_requests
    if shutil.which("curl"):
        curl = ("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "-T", "FILE", "URL")
        found["curl"] = by_command(*curl)
        found["curl without Expect"] = by_command(*curl, "-H", "Expect:")
    if shutil.which("node"):
        found["node fetch"] = by_command("node", "-e", FETCH, "URL", "FILE")
        found["node http, chunked"] = by_command("node", "-e", REQUEST, "URL", "FILE")
    if shutil.which("javac"):
        source = os.path.join(folder, "Put.java")
        with open(source, "w", encoding="ascii") as file:
            file.write(JAVA_PROGRAM)
        found["java HttpClient"] = by_command("java", source, "URL", "FILE")
    if shutil.which("go"):
        with open(os.path.join(folder, "put.go"), "w", encoding="ascii") as file:
            file.write(GO_PROGRAM)
        program = os.path.join(program_folder(), "put")
        subprocess.run(["go", "build", "-o", program, file.name], check=True,
                       env={**os.environ, "GOCACHE": os.path.join(folder, "go")})
        found["go net/http"] = by_command(program, "URL", "FILE")
    return found


def make_file(folder, name, count):
    path = os.path.join(folder, name)
    with open(path, "wb") as file:
        file.write(b'{"a":"' + b"x" * (count - 8) + b'"}')
    return path


def run(test):
    node = Node(test.folder, flags=["--log-format", "text", "--access-log", "off", "--max-item-bytes", "1MiB"])
    test.at_end(node.end)
    node.start_and_wait()
    node.ask("POST", "/api/v1/tables", b'{"name":"t"}')
    small = make_file(test.folder, "small", 1 << 20)
    files = [make_file(test.folder, f"body-{size}", size << 20) for size in MEBIBYTES]
    for name, ask in clients(test.folder).items():
        answers = [str(ask(node, path)) for path in [small, *files]]
        test.say(f"  {name:<20} " + "; ".join(
            f"{size} MiB: {answer}" for size, answer in zip((1, *MEBIBYTES), answers)))
        test.checks.expect(answers == ["200"] + ["413"] * len(files),
                           f"{name} puts a body of 1 MiB and gets 413 for each larger one")
