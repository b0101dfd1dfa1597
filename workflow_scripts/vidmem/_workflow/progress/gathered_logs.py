"""One file for the logs of jobs that have succeeded.

Special cases:
    * Once an audit that loads no model has succeeded, the logs of its jobs are in one file, `work/logs/jobs.log`.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

GATHERED = "jobs.log"


def gather(folder: Path, logs: Iterable[Path]) -> None:
    """Move those logs that lie below a folder to the end of its file GATHERED. A log stays if that cannot be written."""
    for log in sorted(log for log in logs if log.is_relative_to(folder)):
        with suppress(OSError):
            if text := log.read_bytes():
                with open(folder / GATHERED, "ab") as file:
                    file.write(f"==> {log.relative_to(folder).as_posix()} <==\n".encode() + text)
            log.unlink()
            if log.parent != folder and not any(log.parent.iterdir()):
                log.parent.rmdir()
