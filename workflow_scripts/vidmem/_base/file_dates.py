"""Correct the modification times of results before the first job.

Snakemake decides by these times what to run, and a wrong clock gives wrong times.
"""

from __future__ import annotations

import os
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

LONG_AGO_S = 1.0  # seconds since 1970; Snakemake takes a date of 0 for no date, and would leave such a file as it is
SKEW_S = 300.0
"""Seconds by which a result may be dated ahead before it gets the present date. A file server has a clock of its own."""
COPIED_S = 0.2
"""A file has lost its date if that date is within so many seconds of the time at which the file system got the file."""


def whole_files(folders: Iterable[Path]) -> list[Path]:
    """The files below some folders, without temporary ones, which may be renamed at any time. A file stands for itself."""
    paths = (path for folder in folders for path in (folder, *folder.rglob("*")))
    return [path for path in paths if path.suffix != ".tmp" and path.is_file()]


def redate(folders: Iterable[Path], now: float) -> list[Path]:
    """Give files with a date in the future the present date, and keep the order of their dates.

    Otherwise a file that is made from them would look older than they are. Every run would make it again until that date.

    Args:
        folders: folders of results, or single files.
        now: present time, seconds since 1970.

    Returns:
        Paths of the files whose date was changed.
    """
    files = [path for path in whole_files(folders) if not path.is_symlink()]
    future = sorted((path for path in files if path.stat().st_mtime > now + SKEW_S), key=lambda path: path.stat().st_mtime_ns)
    for place, path in enumerate(future):
        moment = int(now * 1e9) - 1000 * (len(future) - place)
        os.utime(path, ns=(moment, moment))
    return future


def date_copy(folders: Iterable[Path]) -> None:
    """Give one date to the files of a copy that have lost theirs. Otherwise the order of copying decides what is repeated."""
    states = [(path, path.stat()) for path in whole_files(folders)]
    oldest = min(state.st_mtime_ns for _, state in states if state.st_mtime > LONG_AGO_S)
    for path, state in states:
        if abs(state.st_ctime - state.st_mtime) < COPIED_S:
            with suppress(PermissionError):
                os.utime(path, ns=(oldest, oldest))


def outdate(paths: Iterable[str]) -> None:
    """Set the dates of files that will be made again to 1970.

    If the run is killed before it has made them again, the next run sees that they are out of date. Their old dates would not
    show this if the clock were set back in between: their inputs could then look older than they are.
    """
    for path in paths:
        if os.path.exists(path):
            os.utime(path, (LONG_AGO_S, LONG_AGO_S))
