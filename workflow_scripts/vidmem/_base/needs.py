"""One thing that an audit needs, as a row of the preflight page; and helpers that put rows into words."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from ..errors import VidmemError
from .quantities import size_of
from .spans import Span
from .where import ConfigKey, file_named_by

STATES = {"here": "here", "fetch": "to fetch", "missing": "MISSING", "unknown": "unknown"}
SECTIONS = ("Weights", "Models", "Lists", "Training data", "Memory", "Jobs", "Disk", "Packages")
"""Sections of the page. A user can follow the remedies in this order: data is downloaded with the help of lists."""


class Mismatch(str):
    """The words of a row on something that is not as expected. They keep both parts for as_error.

    >>> Mismatch("16 frames", "8")
    '16 frames expected, 8'
    """

    __slots__ = ("expected", "got")
    expected: str
    got: str

    def __new__(cls, expected: str, got: str) -> Mismatch:
        words = super().__new__(cls, f"{expected} expected, {got}")
        words.expected, words.got = expected, got
        return words

    def __reduce__(self) -> tuple:
        return Mismatch, (self.expected, self.got)


@dataclass(frozen=True)
class Need:
    """One thing that an audit needs.

    Attributes:
        section: one of SECTIONS; name: name of the thing.
        state: one of STATES. 'here': present. 'fetch': the fetch stage will download it. 'missing': the user has to act.
            'unknown': it cannot be told beforehand.
        found: what was found, in words; remedy: the command or the page that helps, '' if nothing has to be done.
            Users paste commands, so a remark on one has a line of its own, as a comment.
        is_absent: whether nothing lies at the path of a list or of samples.
    """

    section: str
    name: str
    state: str
    found: str
    remedy: str = ""
    is_absent: bool = False


def as_error(need: Need, expected: str) -> VidmemError:
    """A need as the error that stops a run.

    Args:
        expected: what was expected, unless the row has a Mismatch.
    """
    if isinstance(need.found, Mismatch):
        return VidmemError(need.found.expected, need.found.got, need.name, need.remedy)
    return VidmemError(expected, need.found, need.name, need.remedy)


def in_words(error: VidmemError, placed: bool = True) -> Mismatch:
    """An error as a short text for a row: what was expected, what was found and, if `placed`, where."""
    return Mismatch(error.expected, f"{error.got}" + f" at {error.where}" * placed)


def correction(error: VidmemError, path: str, otherwise: str) -> str:
    """Remedy for a list or folder that cannot be read.

    Args:
        error: why it cannot be read.
        path: the list or folder.
        otherwise: remedy if there is nothing at this path, or nothing better is known.

    Returns:
        The hint of the error, else the advice to correct the file, else `otherwise`.
    """
    if isinstance(error.where, ConfigKey):
        return error.hint or f"correct {error.where}"
    if not Path(path).exists():
        return otherwise
    return error.hint or (f"correct {error.where}" if Path(file_named_by(error.where)).is_file() else otherwise)


def file_size(path: str) -> str:
    """Size of a file in words; 'a folder' for a folder."""
    return size_of(Span.of(Path(path).stat().st_size)) if Path(path).is_file() else "a folder"
