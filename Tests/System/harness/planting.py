"""Keys for encryption, and the search for planted texts in files."""

import contextlib
import secrets
from pathlib import Path

from harness.bundle_content import reveals, unpacked
from harness.certificates import write_secret
from harness.checks import CheckFailed

ATTEMPTS = 100


def planted():
    """Returns a text that no compression shortens, and that occurs nowhere else."""
    return "".join(secrets.choice("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ") for _ in range(24))


def new_key(path, former=None):
    """Writes a key file. The keys of the file `former` follow the new one."""
    return write_secret(path, secrets.token_hex(32) + "\n" + (Path(former).read_text() if former else ""))


def contents(folder):
    """Returns the files below a folder by their paths in it. Starts over if one vanishes meanwhile, because a flush or
    a compaction has then moved its values to a file that was not listed."""
    for _ in range(ATTEMPTS):
        with contextlib.suppress(FileNotFoundError):
            paths = [path for path in Path(folder).rglob("*") if not path.is_dir()]
            return {str(path.relative_to(folder)): path.read_bytes() for path in paths}
    raise CheckFailed(f"files of {folder} vanished during each of {ATTEMPTS} readings")


def files_with(folder, *texts):
    """Returns the paths of the files that show one of the texts. Snappy leaves half of such a text as it is."""
    halves = [half for text in texts for half in (text[:12], text[12:])]
    inflated = {name: unpacked(content) for name, content in contents(folder).items()}
    return sorted(name for name, content in inflated.items() if any(reveals(content, half) for half in halves))
