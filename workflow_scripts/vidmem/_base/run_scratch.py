"""Where jobs put what shows the user's files: results/<run>/decoded. Standard library only.

Ctrl-C and a cluster's time limit kill a job before it can clean up, so the system's temporary folder is no place for that.
"""

from __future__ import annotations

import shutil
import tempfile
from contextvars import ContextVar
from pathlib import Path

DECODED = "decoded"
_FOLDER: ContextVar[Path | None] = ContextVar("scratch folder of the run", default=None)


def enter_run(log: Path) -> Path | None:
    """Let the rest of a job use the scratch folder of its run, which has the `logs` above its log. Return that folder.

    The folder is made when it is first needed. A job that belongs to no run has none.
    """
    _FOLDER.set(next((above.parent.absolute() / DECODED for above in log.parents if above.name == "logs"), None))
    return _FOLDER.get()


def temporary_folder() -> tempfile.TemporaryDirectory[str]:
    """A folder for a block: with the run in a job, and else in TMPDIR."""
    if folder := _FOLDER.get():
        folder.mkdir(exist_ok=True)
    return tempfile.TemporaryDirectory(dir=folder, ignore_cleanup_errors=True)


def remove_decoded(run: Path) -> None:
    """Delete the scratch folder of a run whose jobs have ended."""
    shutil.rmtree(run / DECODED, ignore_errors=True)
