"""PostgreSQL takes the steps of bench_large.py, with the same texts, clients and share of the machine's memory.

Each import is one COPY into a table that has its primary key. Keys are numbers and rows are stored plainly, so that
four rows fill a page. Commits are synchronous, and a checkpoint follows every few GB of the log. Bytes for a GET are
all that the server's processes read meanwhile, from the disk or the page cache.
"""

import contextlib
import re
import signal
import subprocess
import time
from pathlib import Path

from bench_large import CLIENTS, FILL, FILL_BYTES, IMPORT_ITEMS, ITEM_BYTES, KEYS, SCRAMBLE, fills, sizes_of
from generators import output_of
from harness.percentiles import percentile
from machine import MEMORY_BYTES
from postgresql import SELECT, Postgres, program

CHECKPOINTS = ("checkpoint_timeout=5min", "max_wal_size=4GB")
UPDATE = "UPDATE items SET item = :fill WHERE key = :key;"


class LargePostgres(Postgres):
    def __init__(self, test):
        super().__init__(test, MEMORY_BYTES // 4, CHECKPOINTS)
        self.test = test
        # Like the node, the server has all cores.
        self.prefix = []
        self.scramble = SCRAMBLE if test.values.shuffled else 1
        self.items = 0
        self.lines = b"".join(b"%%d\t%s\n" % fill for fill in fills())
        self.create_store()
        self.start_server()
        self.execute("CREATE TABLE items (key bigint PRIMARY KEY, item text)",
                     "ALTER TABLE items ALTER item SET STORAGE PLAIN")

    def grow(self, gigabytes):
        """Returns the megabytes a second since the last size."""
        began, first = time.monotonic(), self.items
        while self.items * ITEM_BYTES < gigabytes * 1e9:
            keys = tuple(number * self.scramble % KEYS for number in range(self.items, self.items + IMPORT_ITEMS))
            subprocess.run([program("psql"), "-X", "-q", "-d", self.address, "--command=COPY items FROM STDIN"],
                           input=self.lines % keys, check=True)
            self.items += IMPORT_ITEMS
        return (self.items - first) * ITEM_BYTES / 1e6 / (time.monotonic() - began)

    def read_bytes(self):
        """The counter of the first process includes its children that have ended."""
        first = self.processes[0].pid
        total = 0
        for pid in [first, *output_of(["pgrep", "--parent", str(first)]).split()]:
            with contextlib.suppress(OSError):
                total += int(re.search(r"rchar: (\d+)", Path(f"/proc/{pid}/io").read_text())[1])
        return total

    def load(self, seconds, statement):
        """Runs the statement with random keys, and returns the milliseconds of each execution, in ascending order."""
        script = Path(self.folder, "script")
        script.write_text(f"\\set key random(0, {self.items - 1}) * {self.scramble} % {KEYS}\n{statement}\n")
        output_of([program("pgbench"), "--no-vacuum", "--protocol=prepared", f"--client={CLIENTS}", f"--time={seconds}",
                   "--log", f"--log-prefix={self.folder}/times", f"--file={script}",
                   f"--define=fill={FILL[:FILL_BYTES].decode()}", self.address])
        log, = Path(self.folder).glob("times.*")
        with log.open() as lines:
            milliseconds = sorted(int(line.split()[2]) / 1000 for line in lines)
        log.unlink()
        return milliseconds

    def read(self):
        seconds = self.test.values.read_seconds
        before = self.read_bytes()
        gets = len(self.load(seconds, SELECT))
        kibibytes = (self.read_bytes() - before) / gets / 1024
        self.test.say(f"    {gets / seconds:.0f} GETs a second, {kibibytes:.1f} KiB each")

    def restart(self, signal_number):
        self.stop(signal_number)
        began = time.monotonic()
        self.start_server()
        self.test.say(f"  ready {time.monotonic() - began:.1f} s after a start that follows {signal_number.name}")

    def overwrite(self):
        seconds = self.test.values.overwrite_seconds
        times = self.load(seconds, UPDATE)
        p99, p999 = (percentile(times, share) for share in (0.99, 0.999))
        self.test.say(f"  overwrites: {len(times) / seconds:.0f} a second, p99 {p99:.0f} ms, p99.9 {p999:.0f} ms")


def run(test):
    sizes = sizes_of(test)
    store = LargePostgres(test)
    test.say(f"  {output_of(store.version_command).strip()}")
    for size in sizes:
        test.say(f"  {size} GB: import at {store.grow(size):.0f} MB/s")
        store.read()
    # The first is a stop as in a crash, and the second a clean one.
    store.restart(signal.SIGQUIT)
    store.restart(signal.SIGINT)
    store.read()
    store.overwrite()
    store.read()
