"""A trigger that the hedgehogctl of any release from b0bf7e45 on runs, with a handler that needs no package."""

import json
import os
import subprocess
import sys
from pathlib import Path

from harness.checks import CheckFailed
from harness.dynamo import Caller, definition
from harness.dynamo_values import item
from harness.streams import Consumer, stream
from harness.triggers import Runner, Trigger

TABLE = "triggered"


class ReleaseTrigger(Trigger):
    """Uses node-1 of a `Cluster`. `prefix` has the first words of each runner's command line."""

    def __init__(self, cluster, program, prefix=()):
        super().__init__(cluster, TABLE, cluster.folder)
        self.program, self.prefix, self.node = os.path.abspath(program), prefix, cluster.node(1)
        self.caller = Caller(self.node)

    def create_table(self):
        """Returns a consumer of the table's stream."""
        description = self.caller.call("CreateTable", **definition(TABLE, id="S"), **stream())["TableDescription"]
        return Consumer(lambda: self.caller, description["LatestStreamArn"])

    def put(self, number, key="a", **more):
        self.caller.call("PutItem", TableName=TABLE, Item=item(id=key, n=number, **more))

    def launch(self, *options):
        words = [*self.prefix, self.program, "trigger", TABLE, "--name", "mailer", "--url", self.node.url,
                 *map(str, options), "--", sys.executable, "-B", "plain_runtime.py"]
        log = Path(self.folder, f"runner-{len(self.runners)}.log")
        self.runners.append(Runner(words, {"PATH": os.environ["PATH"], "NOTES": str(self.notes)}, log))
        return self.runners[-1]

    def ask(self, *words):
        """Returns the JSON output of a command that must succeed."""
        done = subprocess.run([self.program, *words, "--json", "--url", self.node.url], stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=600, check=False)
        if done.returncode != 0:
            raise CheckFailed(f"hedgehogctl {' '.join(words)} succeeds: {done.stderr}")
        return json.loads(done.stdout)

    def command(self, name, *options):
        return self.ask(name, TABLE, "--name", "mailer", *options)

    def listed(self):
        return self.ask("list-triggers", TABLE)["triggers"]

    def saved(self):
        return self.command("saved-batches")["batches"]

    def saved_records(self):
        """Returns a list of records for each saved batch."""
        return [self.command("saved-batches", "--show", batch["id"])["Records"] for batch in self.saved()]
