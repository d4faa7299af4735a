"""A program that fails an internal check prints where. No input causes that, so a copy gets an illegal instruction."""

import os
import platform
import re
import shutil
import signal
import subprocess

import pytest
from harness.node import BINARY, CONTROL

ILLEGAL_INSTRUCTIONS = {"x86_64": b"\x0f\x0b", "aarch64": bytes(4)}
# A debug build would leave the signal to the Swift runtime.
ENVIRONMENT = {**os.environ, "SWIFT_BACKTRACE": "enable=no"}

pytestmark = pytest.mark.skipif(platform.system() != "Linux", reason="macOS writes crash reports itself")


def output_of(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def break_function(program, function):
    listing = output_of("objdump", f"--disassemble={function}", "--file-offsets", program)
    offset = re.search(rf"<{function}> \(File Offset: (0x\w+)\):", listing)[1]
    with open(program, "r+b") as file:
        file.seek(int(offset, 16))
        file.write(ILLEGAL_INSTRUCTIONS[platform.machine()])


@pytest.mark.parametrize("original", [BINARY, CONTROL], ids=["hedgehogdb", "hedgehogctl"])
def test_printed_command_names_the_failed_check(original, tmp_path):
    program = shutil.copy(original, tmp_path)
    break_function(program, "hedgehog_argument_count")

    ended = subprocess.run([program, "--version"], capture_output=True, text=True, env=ENVIRONMENT, check=False)

    assert ended.returncode == -signal.SIGILL
    assert ended.stderr.startswith("fatal: an internal check has failed; ")
    command = ended.stderr.split("output of: ")[1].replace("PROGRAM", program)
    assert output_of(*command.split()).startswith("hedgehog_argument_count at ")


def test_signal_of_another_process_is_no_failed_check(fresh_cluster):
    node = fresh_cluster(count=1, sampler=None).first
    node.process.send_signal(signal.SIGILL)
    assert node.process.wait() == -signal.SIGILL
    assert not node.has_logged("an internal check has failed")
