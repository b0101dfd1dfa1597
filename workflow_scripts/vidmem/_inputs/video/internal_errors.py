"""Errors of our own code while a file is read. They say nothing about the file, so they never count as damage."""

from __future__ import annotations

import traceback
from pathlib import Path

import av
import cv2
import numpy as np
import PIL

from ..._base.reasons import Code, Reason, code_of
from ...errors import ClipError, VidmemError

REPEATED, RATE = 3, 0.01
"""Reading stops once so many files, and this fraction of all files so far, have met an internal error."""
PROGRAMMING = (AttributeError, TypeError, NameError)
LIBRARY, PILLOW = Path(__file__).parents[2], Path(PIL.__file__).parent


def is_internal(error: Exception) -> bool:
    """Whether an error is a fault of our code, or of the way in which it calls a library.

    These are the programming errors, and whatever else our code raises without meaning to. Pillow parses files in Python and
    raises any type of error on a damaged one.
    """
    if isinstance(error, ClipError | VidmemError | av.FFmpegError | cv2.error | OSError | EOFError):
        return False
    origin = Path(traceback.extract_tb(error.__traceback__)[-1].filename)
    return origin.is_relative_to(LIBRARY) or (isinstance(error, PROGRAMMING) and not origin.is_relative_to(PILLOW))


def as_failure(error: Exception, message: str) -> ClipError:
    """The row of a file that met an internal error. It names our last line before the error, and the decoders."""
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if Path(frame.filename).is_relative_to(LIBRARY)]
    place = f"{Path(frames[-1].filename).relative_to(LIBRARY)}, line {frames[-1].lineno}"
    text = f"internal error: {message} (vidmem/{place}, PyAV {av.__version__}, Pillow {PIL.__version__})"
    return ClipError("failed", Reason(Code.INTERNAL_ERROR, text))


class InternalErrors:
    """Counts the files of one job that meet an internal error. One odd file is a row; a repeated error is a broken reader."""

    def __init__(self) -> None:
        self._seen = 0
        self._reasons: dict[str, str] = {}

    def see(self, file: str, reasons: list[str]) -> None:
        """Count a file, with the reasons of its clips.

        Raises:
            VidmemError: internal errors repeat; see REPEATED.
        """
        self._seen += 1
        if internal := next((reason for reason in reasons if code_of(reason) is Code.INTERNAL_ERROR), ""):
            self._reasons[file] = internal
        if len(self._reasons) >= max(REPEATED, RATE * self._seen):
            raise self._error()

    def end(self) -> None:
        """Raise VidmemError if a job had too few files for REPEATED, and all of several met an internal error."""
        if len(self._reasons) == self._seen > 1:
            raise self._error()

    def _error(self) -> VidmemError:
        files = list(self._reasons)
        got = f"{len(files)} of the first {self._seen} files failed, the last with an {self._reasons[files[-1]]}"
        hint = (
            f"this is a fault of vidmem with these libraries (OpenCV {cv2.__version__}, NumPy {np.__version__}), not of your "
            "files. Please report it with the job's log. Update vidmem, or install the versions of its requirements.txt, "
            "then run the same command again"
        )
        return VidmemError("a reader that works", got, ", ".join(files[:REPEATED]), hint)
