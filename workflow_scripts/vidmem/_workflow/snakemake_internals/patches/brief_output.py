"""The command `vidmem` hides the line that names the profile, and the usage above a wrong option.

No logger plugin can, because Snakemake prints both before it starts one. So this file is run in place of `python -m snakemake`.
It imports nothing of vidmem, because the rules choose which copy of the library they use.
"""

from __future__ import annotations

import argparse
import atexit
import gc
from typing import Any

BRIEF_SNAKEMAKE = ("-c", f"import runpy; runpy.run_path({__file__!r}, run_name='__main__')")
"""Arguments of Python that run this file, with the same `sys.path` as `-m snakemake` has."""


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
    cli.main()
