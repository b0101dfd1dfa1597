"""How a place names a member of an archive, a folder of frames, or an item of an array or a table. Standard library only."""

from __future__ import annotations

import importlib.util
import json
import os
import re
from collections.abc import Iterable
from functools import lru_cache
from pathlib import Path
from typing import Any, NamedTuple

from ...._base.machine.faults import suppress_file_faults
from ...._base.machine.installed import install_command
from ....errors import VidmemError

MEMBER, FRAMES, ARRAY = "member", "frames", "array"
CELL = "cell"
CELL_FRAMES = "cell frames"
EVENT = "event"
PAGE = "page"
STORED = "stored"
NUMBERED = re.compile(r"(.*?)([0-9]+)((?:[^0-9/]+[0-9]+x[0-9]+)?[^0-9/]*\.[^./]+)", re.S)
"""A path with a number in its file name: what stands before the last number, the number, and the rest."""
Runs = dict[tuple[str, str], list[tuple[int, str]]]


class Row(NamedTuple):
    """A row of a list or a Parquet file, with its number as open_list gives it."""

    table: str
    line: int


class Episode(NamedTuple):
    """An episode of the LeRobot data set in a folder."""

    root: str
    number: int


def part_text(kind: str, *values: Any) -> str:
    """The part of a place.

    Args:
        kind, values: MEMBER has the name of the member.
            FRAMES has the rate in Hz, the last number, the excluded numbers, and the first frame's name in its archive or ''.
            ARRAY has the rate (0 for an image), the array's name, the item (-1 for all as one video), black and white.
                A mapping may follow; see open_batch in arrays/listed_arrays.py.
            CELL has whether it is a video, its row in a Parquet file from 0, and its address; see formats/cells.py.
            CELL_FRAMES has the rate, the column with the frames, their first row and their number.
            EVENT has whether it is a video, and the offset, size and checksum of its bytes in an event file.
            STORED has the rate (0 for an image), and the first row and the number of rows in a run's array of frames.
            PAGE has the rate 0, the fields of a Page of a TIFF, and the file's name in its archive or ''.
    """
    return json.dumps([kind, *values])


def parse_part(part: str) -> list[Any]:
    """The kind and the values of part_text; [''] for any other part."""
    return json.loads(part) if part.startswith('["') else [""]


def is_stack(part: str) -> bool:
    """Whether a part is a video of numbered images or of an array. Its frames may also be the slices of a volume."""
    kind, *values = parse_part(part)
    return kind in (FRAMES, ARRAY) and bool(values[0])


def is_joined(part: str) -> bool:
    """Whether a part is a stack whose frames `sequences: never` would list as images."""
    kind, *values = parse_part(part)
    return kind == FRAMES or (kind == ARRAY and values[2] < 0)


def numbered(name: str) -> tuple[tuple[str, str], int] | None:
    """What the paths of the frames of one video share, and the number of this one; None for a name without a number.

    >>> numbered("take2/ComfyUI_00017_.jp2"), numbered("take2/cat.png")
    ((('take2/ComfyUI_', '_.jp2'), 17), None)
    """
    found = NUMBERED.fullmatch(name)
    return ((found[1], found[3]), int(found[2])) if found and len(found[2]) < 20 else None


def runs_of(names: Iterable[str]) -> Runs:
    """The numbered ones of some names by what they share, each with its number, in their order."""
    runs: Runs = {}
    for name in names:
        if found := numbered(name):
            runs.setdefault(found[0], []).append((found[1], name))
    return {pattern: sorted(run) for pattern, run in runs.items()}


def frames_from(first: str, last: int, skipped: Iterable[int], runs: Runs) -> list[str]:
    """The names that continue that of a first frame up to a last number, without the skipped numbers."""
    (pattern, start), gone = numbered(first) or (("", ""), 0), set(skipped)
    return [name for number, name in runs.get(pattern, ()) if start <= number <= last and number not in gone]


@lru_cache(maxsize=4)
def _runs_in(folder: Path, changed: int) -> Runs:
    return runs_of(os.listdir(folder))


def files_of(file: str, part: str) -> list[str]:
    """The files that hold the footage of a place: all frames of a folder of frames, else the file itself."""
    kind, *values = parse_part(part)
    if kind == FRAMES and not values[-1]:
        path = Path(file)
        with suppress_file_faults(OSError):
            runs = _runs_in(path.parent.absolute(), os.stat(path.parent).st_ctime_ns)
            return [str(path.parent / name) for name in frames_from(path.name, values[1], values[2], runs)] or [file]
    return [file]


def resolve_path(name: str, folder: Path) -> Path:
    """Path of a listed file.

    Args:
        name: an absolute path, a path relative to `folder`, or 'package:NAME/...' for a file inside an installed package.
        folder: folder of the list.

    Raises:
        VidmemError: no such package. The package is located, but not imported.
    """
    if not name.startswith("package:"):
        return folder / name
    package, _, inner = name.removeprefix("package:").partition("/")
    found = importlib.util.find_spec(package) if package.isidentifier() else None
    if found is None or not found.submodule_search_locations:
        raise VidmemError("an installed package", package, name, install_command(package))
    return Path(next(iter(found.submodule_search_locations))) / inner


def array_name(item_name: str) -> str:
    """The name of the array or the stack of an item.

    >>> array_name("mnist.npz/x_test#7"), array_name("take#2.npy")
    ('mnist.npz/x_test', 'take#2.npy')
    """
    return re.sub(r"#\d+$", "", item_name)
