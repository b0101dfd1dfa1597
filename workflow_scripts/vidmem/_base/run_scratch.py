"""Where jobs put what shows the user's files: the run's folder DECODED. Standard library only.

Ctrl-C and a cluster's time limit kill a job before it can clean up, so the system's temporary folder is no place for that.
"""

from __future__ import annotations

import shutil
import tempfile
from contextvars import ContextVar
from pathlib import Path

from .._run import paths

_FOLDER: ContextVar[Path | None] = ContextVar("scratch folder of the run", default=None)


def enter_run(log: Path) -> Path | None:
    """Let the rest of a job use the scratch folder of its run, in which its log lies. Return that folder.

    The folder is made when it is first needed. A job that belongs to no run has none.
    """
    logs = next(filter(paths.LOGS.fits, log.parents), None)
    _FOLDER.set(paths.DECODED.below(paths.LOGS.root_of(logs).absolute()) if logs else None)
    return _FOLDER.get()


def temporary_folder() -> tempfile.TemporaryDirectory[str]:
    """A folder for a block: with the run in a job, and else in TMPDIR."""
    if folder := _FOLDER.get():
        folder.mkdir(parents=True, exist_ok=True)
    return tempfile.TemporaryDirectory(dir=folder, ignore_cleanup_errors=True)


def remove_decoded(run: Path) -> None:
    """Delete the scratch folder of a run whose jobs have ended."""
    shutil.rmtree(paths.DECODED.below(run), ignore_errors=True)
