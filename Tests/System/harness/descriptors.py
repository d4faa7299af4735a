"""The limit on open files of this process, which its children inherit."""

import resource

from harness.checks import CheckFailed


def raise_descriptor_limit(needed):
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if soft < needed:
        if hard != resource.RLIM_INFINITY and hard < needed:
            raise CheckFailed(f"this test needs {needed} file descriptors per process, but the hard limit is {hard} "
                              "(ulimit -Hn)")
        resource.setrlimit(resource.RLIMIT_NOFILE, (needed, hard))
