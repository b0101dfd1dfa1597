"""One thing that an audit needs, as a row of the preflight page; and helpers that put rows into words."""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

from ..errors import VidmemError
from .quantities import size_of
from .spans import Span

STATES = {"here": "here", "fetch": "to fetch", "missing": "MISSING", "unknown": "unknown"}
SECTIONS = ("Weights", "Models", "Lists", "Training data", "Memory", "Jobs", "Disk", "Packages")
"""Sections of the page. A user can follow the remedies in this order: data is downloaded with the help of lists."""


EXPECTED = " expected, "
"""What stands between the expectation and the finding in the words of a row."""


@dataclass(frozen=True)
class Need:
    """One thing that an audit needs.

    Attributes:
        section: one of SECTIONS; name: name of the thing.
        state: one of STATES. 'here': present. 'fetch': the fetch stage will download it. 'missing': the user has to act.
            'unknown': it cannot be told beforehand.
        found: what was found, in words; remedy: the command or the page that helps, '' if nothing has to be done.
            Users paste commands, so a remark on one has a line of its own, as a comment.
    """

    section: str
    name: str
    state: str
    found: str
    remedy: str = ""


def as_error(need: Need, expected: str) -> VidmemError:
    """A need as the error that stops a run.

    Args:
        expected: what was expected, where the row does not say it as in_words does.
    """
    told, apart, got = need.found.partition(EXPECTED)
    return VidmemError(told if apart else expected, got if apart else told, need.name, need.remedy)


def in_words(error: VidmemError, placed: bool = True) -> str:
    """An error as a short text for a row: what was expected, what was found and, if `placed`, where."""
    return f"{error.expected}{EXPECTED}{error.got}" + f" at {error.where}" * placed


def correction(error: VidmemError, path: str, otherwise: str) -> str:
    """Remedy for a list or folder that cannot be read.

    Args:
        error: why it cannot be read.
        path: the list or folder.
        otherwise: remedy if there is nothing at this path, or nothing better is known.

    Returns:
        The hint of the error, else the advice to correct the file, else `otherwise`.
    """
    if error.where.startswith("config key"):
        return error.hint or f"correct {error.where}"
    if not Path(path).exists():
        return otherwise
    file = re.split(r", (?:after )?(?:line|row) | \(source ", error.where)[0]
    return error.hint or (f"correct {error.where}" if Path(file).is_file() else otherwise)


def file_size(path: str) -> str:
    """Size of a file in words; 'a folder' for a folder."""
    return size_of(Span.of(Path(path).stat().st_size)) if Path(path).is_file() else "a folder"
