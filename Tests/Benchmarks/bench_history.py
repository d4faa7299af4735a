"""Measures the processor time and the space that the recorder takes, and how long history and charts need.

After each sample of node-1, it and node-3, which records nothing, get requests for all tables. The recorder's time is
the difference of their processor times from then until the next sample. The bytes of a day follow from the sizes of
these samples. The days are made of copies of them, so with few SAMPLES, blocks are shorter than real ones.
The heads of the copies call for a closer look during five minutes of every sixth hour.
"""

import ctypes
import ctypes.util
import itertools
import random
import re
import shutil
import statistics
import struct
import time
from pathlib import Path
from typing import Any

from harness.browser import Browser
from harness.checks import CheckFailed, figure, require, wait_until
from harness.cluster import Cluster
from harness.node import PATIENT, Node
from harness.process_use import all_seconds

MARKER: bytes = b"\xc8\x1d"
HEADER_BYTES: int = 20
SAMPLE_SECONDS: int = 10
SAMPLES_PER_DAY: int = 8640
SAMPLES_PER_BLOCK: int = 60
OPEN_SECONDS: int = 60
# A sample begins with nine numbers: its position, its span, a leap, a flag, four outcomes, and its digest.
HEAD: re.Pattern[bytes] = re.compile(rb"(?:[\x80-\xff]*[\x00-\x7f]){9}")
TEN_SECONDS: bytes = b"\x90\x4e"


def bodies(node: Node, stream: str) -> list[bytes]:
    paths = sorted(Path(node.store, "history").glob(f"{stream}-*"), key=lambda path: int(path.name.split("-")[1]))
    content = b"".join(path.read_bytes() for path in paths)
    found = []
    while content:
        end = HEADER_BYTES + int.from_bytes(content[6:10], "big")
        found.append(content[HEADER_BYTES:end])
        content = content[end:]
    return found


def send_requests(node: Node, tables: int) -> None:
    connection = node.connect()
    statuses = set()
    for number in range(tables + random.randrange(100)):
        target = f"/api/v1/tables/t{number % tables}/items/item-{random.randrange(100)}"
        if number % tables < 10 or random.random() < 0.1:
            statuses.add(connection.ask("PUT", target, b'{"a":1}').status)
        statuses.add(connection.ask("GET", target).status)
    connection.close()
    if not statuses <= {200, 201, 404}:
        raise CheckFailed(f"requests were answered with {statuses}")


def stop_and_clear(cluster: Cluster) -> None:
    for node in cluster.nodes:
        node.terminate()
        shutil.rmtree(Path(node.store, "history"))


def seconds_of_a_sample(cluster: Cluster, tables: int) -> float:
    recording = cluster.node(1)
    plain = cluster.node(3)
    send_requests(recording, tables)
    send_requests(plain, tables)
    count = len(bodies(recording, "samples"))
    before = all_seconds(recording) - all_seconds(plain)
    wait_until(lambda: len(bodies(recording, "samples")) > count, "the next sample is written")
    # The other node takes its sample for `doctor` at about the same time, and `top` follows a sample.
    time.sleep(0.5)
    return all_seconds(recording) - all_seconds(plain) - before


def report_space(node: Node) -> None:
    sizes = [HEADER_BYTES + len(body) for body in bodies(node, "samples")]
    # The first two samples of a run define the series, as the first of each later block does.
    first = sizes[0] + sizes[1]
    usual = statistics.mean(sizes[2:])
    top = HEADER_BYTES + statistics.mean(map(len, bodies(node, "top")))
    megabytes = (SAMPLES_PER_DAY * (usual + first / SAMPLES_PER_BLOCK) + 24 * 60 * top) / 1e6
    figure(f"a day takes {megabytes:.1f} MB: {usual:.0f} B a sample, {first} B a block, {top:.0f} B for top",
           "15 MB", megabytes <= 15)


def with_head(body: bytes, second: int) -> bytes:
    is_suspect = second % (6 * 3600) < 300
    return body[:1] + TEN_SECONDS + bytes(6) + bytes([is_suspect]) + HEAD.sub(b"", body, count=1)


def write_days(node: Node, block: list[bytes], days: int) -> None:
    xxh3 = ctypes.CDLL(ctypes.util.find_library("xxhash")).XXH3_64bits
    xxh3.argtypes = [ctypes.c_char_p, ctypes.c_size_t]
    xxh3.restype = ctypes.c_uint64
    folder = Path(node.store, "history")
    folder.mkdir()
    end = int(time.time())
    for number, hour in enumerate(range(end // 3600 * 3600 - days * 86400, end, 3600)):
        with Path(folder, f"samples-{number}-{hour}").open("wb") as file:
            for second, sample in zip(range(hour, min(hour + 3600, end), SAMPLE_SECONDS), itertools.cycle(block)):
                body = with_head(sample, second)
                checked = struct.pack(">IBBQ", len(body), 1, 1, second * 1000) + body
                file.write(MARKER + struct.pack(">I", xxh3(checked, len(checked)) & 0xFFFFFFFF) + checked)


def measure_reading(cluster: Cluster, days: int) -> None:
    cluster.node(3).flags[-1] = "1GiB"
    blocks = [bodies(node, "samples") for node in cluster.nodes[:2]]
    stop_and_clear(cluster)
    for node, block in zip(cluster.nodes, itertools.cycle(blocks)):
        write_days(node, block, days)
    cluster.start_all()
    first = cluster.node(1)
    used = first.cpu_seconds()
    began = time.monotonic()
    answer = first.connect(timeout_seconds=300).ask("GET", f"/api/v1/cluster/history?since={days * 24}h").json()
    seconds = time.monotonic() - began
    print(f"  the asked node has used {first.cpu_seconds() - used:.2f} s of processor time")
    reasons = {entry.get("reason") for entry in answer["entries"]}
    require(not answer["silent"], f"all members answer: {answer['silent']}")
    require(not reasons & {"damaged", "unreadable"}, f"all history is read: {reasons}")
    figure(f"the history of three nodes over {days} days takes {seconds:.2f} s, with {len(answer['entries'])} entries",
           "5 s for 14 days", seconds <= 5)


def seconds_to_draw(browser: Browser, node: Node, view: str, last: str) -> float:
    browser.open("about:blank")
    browser.wait_for("!document.querySelector('main')", "nothing")
    # The search for incidents of the page before may still run.
    node.connect(timeout_seconds=300).ask("GET", "/api/v1/cluster/history?since=1m")
    began = time.monotonic()
    browser.open(f"{node.url}/console#/metrics/{view}?last={last}")
    browser.wait_for("document.querySelector('.cards[aria-busy=false] .line')", "complete charts", 300)
    return time.monotonic() - began


def share_of_a_core(cluster: Cluster, browser: Browser, address: str) -> float:
    """Returns the processor time of the busiest node while a page is open."""
    browser.open(address)
    time.sleep(5)
    before = [all_seconds(node) for node in cluster.nodes]
    time.sleep(OPEN_SECONDS)
    return max(all_seconds(node) - used for node, used in zip(cluster.nodes, before, strict=True)) / OPEN_SECONDS


def measure_charts(test: Any, cluster: Cluster) -> None:
    browser = Browser(test.folder)
    test.at_end(browser.end)
    browser.resize(1280)
    node = cluster.node(1)
    for view, (last, goal) in itertools.product(("overview", "tables"), (("1h", 1), ("24h", 3))):
        seconds = statistics.median(seconds_to_draw(browser, node, view, last) for _ in range(5))
        figure(f"the charts of {view} for {last} are drawn in {seconds:.2f} s", f"{goal} s", seconds <= goal)
    print(f"  all days are drawn in {seconds_to_draw(browser, node, 'overview', '14d'):.1f} s")
    closed = share_of_a_core(cluster, browser, "about:blank")
    for page in ("metrics", "", "tables"):
        percent = 100 * (share_of_a_core(cluster, browser, f"{node.url}/console#/{page}") - closed)
        figure(f"the open page #/{page} takes {percent:.2f} % of a core of its node", "2 %", percent <= 2)


def run(test: Any) -> None:
    values = test.values
    cluster = Cluster(test.folder, flags=[*PATIENT, "--metrics-max-tables", str(values.labelled)])
    test.at_end(cluster.end)
    for node, size in zip(cluster.nodes, ("1GiB", "1GiB", "0"), strict=True):
        node.flags += ["--history-size", size]
    cluster.start_all()
    for number in range(values.tables):
        cluster.make_table(f"t{number}")
    stop_and_clear(cluster)
    cluster.start_all()
    times = [seconds_of_a_sample(cluster, values.tables) for _ in range(values.samples)]
    percent = statistics.mean(times[1:]) / SAMPLE_SECONDS * 100
    figure(f"with {values.tables} tables, the recorder takes {percent:.2f} % of a core", "0.5 %", percent <= 0.5)
    report_space(cluster.node(1))
    measure_reading(cluster, values.days)
    measure_charts(test, cluster)
