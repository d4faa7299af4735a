"""A folder for the programs and libraries that a test builds or installs.

They cannot be in the folder of the test, because LOAD_FOLDER may forbid their execution, as /dev/shm does in Docker.
"""

import atexit
import functools
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness.node import ROOT


@functools.cache
def program_folder() -> Path:
    """Returns a temporary folder that every user can read. It is deleted when this process ends."""
    folder = Path(tempfile.mkdtemp(prefix="hedgehog-programs-"))
    folder.chmod(0o755)
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    return folder


def public_folder() -> Path:
    """Returns a new folder within `program_folder`. Other users cannot enter the folders of pytest."""
    folder = Path(tempfile.mkdtemp(dir=program_folder()))
    folder.chmod(0o755)
    return folder


@functools.cache
def fault_library(name: str) -> Path:
    """Compiles faults/NAME.c for LD_PRELOAD, and returns the path of the library."""
    # Threads that ask for the same library at once each compile it, so each needs a place of its own.
    library = Path(tempfile.mkdtemp(dir=program_folder()), f"{name}.so")
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, Path(ROOT, f"Tests/System/faults/{name}.c")], check=True)
    return library
