"""Processor time that each script of an audit takes until Python runs and while it imports. benchmarks/audit.py uses this.

The process that forks scripts does nothing else, so all of its time counts. A fork is a script and starts at zero.
"""

import atexit
import importlib._bootstrap as bootstrap
import os
import sys
import time
from collections.abc import Callable

FORKING = "vidmem._workflow.script_forks" in sys.orig_argv


def watch(path: str) -> None:
    """Add a line with these seconds to a file when the process ends."""
    spent, depth, find = time.process_time(), 0, bootstrap._find_and_load  # the time until now is the start of Python
    first = os.getpid()

    def timed(name: str, load: object) -> object:
        nonlocal spent, depth
        began, depth = time.process_time(), depth + 1
        try:
            return find(name, load)
        finally:
            depth -= 1
            if not depth:  # an import within an import counts once
                spent += time.process_time() - began

    def forget() -> None:
        nonlocal spent
        spent = 0.0

    def save() -> None:
        with open(path, "a") as file:
            file.write(f"{time.process_time() if FORKING and os.getpid() == first else spent:.3f}\n")

    def leave(status: int, end: Callable = os._exit) -> None:
        save()
        end(status)

    bootstrap._find_and_load = timed
    os.register_at_fork(after_in_child=forget)
    if FORKING:
        os._exit = leave  # forks end without the exit functions of this process
    else:
        atexit.register(save)


if FORKING or any(".snakemake/scripts" in argument for argument in sys.orig_argv):
    watch(os.environ["START_TIMES"])
