"""Configurations of a command line, checked before Snakemake reads them: it names no file and no line of a mistake."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from itertools import takewhile
from pathlib import Path

from .._base.run_marks import SETTINGS
from .._run import paths
from ..errors import VidmemError
from .strict_yaml import read_strictly

OPTIONS = ("--configfile", "--configfiles")
JOB = "--target-jobs"
"""Option that only the process of a job has."""
VERBOSE = "VIDMEM_VERBOSE"
"""Variable by which the command asks for the whole answer."""
BRIEF = "VIDMEM_BRIEF"
"""Variable with which the command `vidmem` asks for progress and the answer only; it is empty with --verbose."""


def check(words: Sequence[str]) -> None:
    """End the process with a message if a configuration of a command line of Snakemake cannot be read."""
    if JOB in words:
        return  # the main process has looked at them
    try:
        for path in configurations(words):
            content = read_strictly(path)
            if not isinstance(content, dict):
                raise VidmemError("keys and values", type(content).__name__ if content else "an empty file", str(path))
    except VidmemError as error:
        sys.exit(f"The configuration does not hold.\n{error}")


def configurations(words: Sequence[str]) -> list[Path]:
    """Configurations that a command line names, or else config.yaml; only those that exist."""
    named = [word.partition("=")[2] for word in words if word.startswith(tuple(f"{option}=" for option in OPTIONS))]
    for place, word in enumerate(words):
        if word in OPTIONS:
            named += takewhile(lambda after: not after.startswith("-"), words[place + 1 :])
    return [path for path in map(Path, named or ["config.yaml"]) if path.is_file()]


TOLD_LOADING = "VIDMEM_TOLD_LOADING"
"""Variable by which the command tells the workflow that it has said how the model of --model is loaded."""
COPY_FOR_FOLDERS = ".vidmem-folders.json"
"""Ending of a temporary copy of the configuration of folders. A dry run of it must have the same targets."""


def is_of_folders(configuration: Path | str) -> bool:
    """Whether the command `vidmem` has written this file for the user's folders."""
    file = Path(configuration)
    if file.name.endswith(COPY_FOR_FOLDERS):
        return True
    return file.name in SETTINGS and file.parent.parent.name == paths.RESULTS.name
