"""How jobs keep the memory that they free."""

from __future__ import annotations

from collections.abc import MutableMapping

MEBIBYTE = 2**20
KEPT = {
    "MALLOC_MMAP_THRESHOLD_": str(64 * MEBIBYTE),  # glibc: larger blocks are given back at once
    "MALLOC_TRIM_THRESHOLD_": str(1024 * MEBIBYTE),  # glibc: more free memory than this is given back
    "THP_MEM_ALLOC_ENABLE": "1",  # PyTorch: large tensors lie in pages of 2 MiB, where the system has them
}


def keep_freed_memory(environment: MutableMapping[str, str]) -> None:
    """Let the processes that are started from now on keep memory that they free, unless the user has other settings.

    A step of a denoiser asks for hundreds of large tensors and frees them. By default their memory goes back to the system each
    time, and the system clears every page that it hands out again. On a CPU that takes up to a fifth of a generation.

    Args:
        environment: variables that these processes will have.
    """
    for name, value in KEPT.items():
        environment.setdefault(name, value)
