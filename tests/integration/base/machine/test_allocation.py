"""Freed memory stays with its process, and the settings of a user stay as they are."""

import os
import platform
import subprocess
import sys

import pytest

from vidmem._base.machine.allocation import KEPT, keep_freed_memory

FAULTS = """
import resource
before = resource.getrusage(resource.RUSAGE_SELF).ru_minflt
for _ in range(20):  # asking once in ten rounds would lie exactly on the bound
    first, second = (bytes([1]) * 4_000_000 for _ in range(2))
    del first, second
print(resource.getrusage(resource.RUSAGE_SELF).ru_minflt - before)
"""


def test_a_setting_of_the_user_stays():
    variables = {"MALLOC_TRIM_THRESHOLD_": "7"}
    keep_freed_memory(variables)
    assert variables == KEPT | {"MALLOC_TRIM_THRESHOLD_": "7"}


@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="the settings are those of glibc")
def test_a_process_asks_for_the_same_memory_once():
    plain = {name: value for name, value in os.environ.items() if name not in KEPT}
    fresh, kept = (
        int(subprocess.run([sys.executable, "-c", FAULTS], env=variables, capture_output=True, check=True, text=True).stdout)
        for variables in (plain | {"MALLOC_TRIM_THRESHOLD_": "131072", "MALLOC_MMAP_THRESHOLD_": "131072"}, plain | KEPT)
    )
    assert kept < fresh / 10
