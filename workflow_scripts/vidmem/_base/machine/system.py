"""What differs between Linux, macOS and Windows: paths, names, links and commands. Standard library only."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

WINDOWS = os.name == "nt"
DEVICE = re.compile(r"(con|prn|aux|nul|com\d|lpt\d)(?= *(\.|$))", re.I)
"""Beginning of a file name that means a device on Windows."""


def relative(path: Path | str, start: Path | str = os.curdir) -> str:
    """A path as seen from a folder, with forward slashes. It is absolute if it lies on another drive."""
    try:
        return os.path.relpath(path, start).replace(os.sep, "/")
    except ValueError:
        return os.path.abspath(path).replace(os.sep, "/")


def legal_name(name: str) -> str:
    """The name of a file with underscores for whatever one of the systems forbids.

    >>> legal_name("a:b?.png"), legal_name("aux.png"), legal_name("take 1."), legal_name("console.png")
    ('a_b_.png', 'aux_.png', 'take 1_', 'console.png')
    """
    name = re.sub(r'[\x00-\x1f\\/:*?"<>|]|[. ]$', "_", name)
    return f"{found[0]}_{name[found.end() :]}" if (found := DEVICE.match(name)) else name


def stand_in(source: Path | str, path: Path | str) -> None:
    """Let a new path read as a file or a folder does. Windows lets few users make symbolic links, so it may be a copy."""
    source = Path(source).resolve()
    with suppress(OSError):
        Path(path).symlink_to(source, source.is_dir())
        if os.path.lexists(path):
            return
    if source.is_dir():
        shutil.copytree(source, path, copy_function=stand_in)
        return
    try:
        os.link(source, path)
    except OSError:
        shutil.copyfile(source, path)


def as_typed(words: Iterable[str]) -> str:
    """A command as the user would type it in a shell of this system."""
    return subprocess.list2cmdline(words) if WINDOWS else shlex.join(words)
