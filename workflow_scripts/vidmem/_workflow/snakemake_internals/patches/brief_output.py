"""The command `vidmem` hides the lines that Snakemake prints in every run. Without this patch, they are shown.

Some come before Snakemake reads any rule, so this file is run in place of `python -m snakemake`. It imports nothing of vidmem,
because the rules choose which copy of the library they use. If the words of a line change, that line is shown.
"""

from __future__ import annotations

import argparse
import atexit
import gc
import logging
import re
from typing import Any

BRIEF_SNAKEMAKE = ("-c", f"import runpy; runpy.run_path({__file__!r}, run_name='__main__')")
"""Arguments of Python that run this file, with the same `sys.path` as `-m snakemake` has."""
_ROUTINE = (
    "Using workflow specific profile",
    "Using profile",
    "Assuming unrestricted",
    "Building DAG",
    "Using shell",
    "Provided ",
    "Rules claiming more threads",
    "Conda environments: ignored",
    "Job stats:",
    "Complete log(s)",
    "Elapsed time",
)
"""How the lines begin that Snakemake prints in every run."""
_FRAME = re.compile(r'\AWorkflowError[^\n]*:\n(.*?)(\n  File "[^\n]*)+\s*\Z', re.DOTALL)
"""An error of ours, between the lines in which Snakemake says where it was raised. Its own errors name no such place."""


def _shorten(record: logging.LogRecord) -> bool:
    """Take Snakemake's frame off an error; return whether the record is to be shown."""
    if framed := _FRAME.match(str(record.msg)):
        record.msg = framed[1]
    return not str(record.msg).startswith(_ROUTINE)


def _print_unless_routine(*words: object, **options: Any) -> None:
    """Replaces `print` where Snakemake names its profile."""
    if not (words and str(words[0]).endswith("default command line arguments.")):
        print(*words, **options)


if __name__ == "__main__":
    gc.disable()  # imports leave no garbage, and looking for it takes a fifth of their time
    from snakemake import cli

    gc.freeze()
    gc.set_threshold(50_000)  # planning, too, makes many small objects that stay
    gc.enable()
    atexit.register(gc.freeze)  # else Python searches all objects several times while it ends
    # Above the one line on a wrong option, Snakemake's usage would take two hundred.
    argparse.ArgumentParser.print_usage = lambda *_, **__: None  # type: ignore[method-assign]
    cli.print = _print_unless_routine
    logging.getLogger("snakemake.logging").addFilter(_shorten)
    cli.main()
