"""Decide which files of samples are grids or panels side by side, and where their tiles lie.

This module uses the standard library only, until a file has to be opened. _video/sheets.py finds the tiles in one image.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from itertools import product
from pathlib import Path
from typing import Any, NamedTuple

from ..._base.machine.faults import with_patience
from ...errors import VidmemError
from ..items.guesses import Guesses, spread
from ..items.item import Place
from ..items.places import files_of

PROBED = 200
"""If so many of the files of a folder are no grids, the others are not opened."""
RARE = 0.7
"""Strength that up to four tiles need where less than a third of the files of a size clearly have their layout."""
TIMES = (0.0, 0.5, 1.5, 3.5, 7.5)
"""Seconds of the frames of a video that are looked at. The later ones count if the first has seams, or is black in part."""
SHEETS = "sheets"
"""Mark in Item.read_as of a tile that was located by leaving out strips."""
UNSPLIT_SHEETS = "unsplit_sheets"
"""Mark in Item.read_as of a sample that seems to be a sheet, and was not split."""


class Tile(NamedTuple):
    """A part of a file: its position in words, its crop as in Item, and whether the parts of the file share one prompt."""

    position: str
    crop: tuple[float, float, float, float]
    together: bool
    marks: tuple[str, ...] = ()
    """What it adds to Item.read_as."""


def tiles_of(places: Sequence[Place], model: Mapping[str, Any]) -> dict[Place, list[Tile]]:
    """The tiles of those files that are split, by the key `grid` of their model; [] for an unsplit file that seems a sheet.

    A weak seam counts if at least a third of the files of that size in the same folder clearly have the same layout.
    """
    grid = model.get("grid", "auto")
    if grid == "none" or not places:
        return {}
    folders = defaultdict[Path, list[Place]](list)
    for place in dict.fromkeys(places):
        folders[Path(place.file) if place.part else Path(place.file).parent].append(place)
    found: dict[Place, list[Tile]] = {}
    with Guesses("grids", model["path"]) as guesses:

        def look(place: Place) -> dict[str, Any]:
            return guesses.of(f"{grid} {place.part}", files_of(*place)[:1], lambda: with_patience(lambda: _look(place, grid)))

        for own in folders.values():
            probed = map(look, spread(own, PROBED))
            if any(one["seems_sheet"] or any(layout["sure"] for layout in one["layouts"]) for one in probed):
                found |= _chosen({place: look(place) for place in own})
    return found


def _look(place: Place, grid: str) -> dict[str, Any]:
    """Size of a file's frames, the layouts that it may have, and whether it seems to be a sheet."""
    import cv2

    from ..._video.grids import DARK, shown
    from ..._video.sheet_signs import seems_sheet
    from ..._video.sheets import all_layouts, stated_layout
    from ..formats.contents import glimpses

    frames = glimpses(place)
    if not frames:
        return {"size": [0, 0], "layouts": [], "seems_sheet": False}
    height, width = frames[0].shape[:2]
    if grid != "auto":
        rows, columns = map(int, grid.split("x"))
        if rows > height or columns > width:
            raise VidmemError(f"at least {grid} pixels", f"{height}x{width}", f"{place.file}, config key grid")
        frames = glimpses(place, TIMES) or frames
        layouts = [stated_layout(frames, rows, columns)]
    else:
        layouts = all_layouts(frames)
        if layouts or cv2.meanStdDev(frames[0].reshape(height, -1))[1].item() < 16 or (frames[0][::8, ::8] < DARK).mean() > 0.3:
            frames = glimpses(place, TIMES) or frames
            layouts = all_layouts(frames) if len(frames) > 1 else layouts
    told = [
        {"spans": one[:2], "sure": one.is_sure, "strength": one.strength, "shown": shown(frames, one), "strips": one.has_strips}
        for one in layouts[:8]
    ]
    return {"size": [height, width], "layouts": told, "seems_sheet": seems_sheet(frames, layouts)}


def _chosen(looks: Mapping[Place, Mapping[str, Any]]) -> dict[Place, list[Tile]]:
    sizes, votes = Counter(str(look["size"]) for look in looks.values()), Counter[str]()
    for look in looks.values():
        votes.update([f"{look['size']} {layout['spans']}" for layout in look["layouts"] if layout["sure"]][:1])
    found = {}
    for place, look in looks.items():
        usual = [one for one in look["layouts"] if 3 * votes[f"{look['size']} {one['spans']}"] >= sizes[str(look["size"])]]
        large = [] if usual else [one for one in look["layouts"] if _stands_alone(one)]
        if layouts := [one for one in look["layouts"] if one in usual + large or one["strength"] >= RARE]:
            found[place] = _tiles(layouts[0], _marks(layouts[0], look["layouts"]), *look["size"])
        elif look["seems_sheet"]:
            found[place] = []
    # Tiles with alike edges show no seam, but a script saves all its sheets in one size.
    n_split = Counter(str(looks[place]["size"]) for place, tiles in found.items() if tiles)
    for place, look in looks.items():
        if 2 * n_split[str(look["size"])] > sizes[str(look["size"])]:
            found.setdefault(place, [])
    return found


def _stands_alone(layout: Mapping[str, Any]) -> bool:
    """Whether a layout needs no other file that has it. Strips are a further sign, so fewer tiles will do."""
    return layout["sure"] and math.prod(map(len, layout["spans"])) > (2 if layout["strips"] else 4)


def _marks(chosen: Mapping[str, Any], layouts: Sequence[Mapping[str, Any]]) -> tuple[str, ...]:
    """The marks of the tiles of a layout. They may be sheets themselves if labels come with a finer one."""
    marks = (SHEETS,) if chosen["strips"] else ()
    if any(one["strips"] and len(one["shown"]) >= 2 * len(chosen["shown"]) for one in layouts):
        return (*marks, UNSPLIT_SHEETS)
    return marks


def _tiles(layout: Mapping[str, Any], marks: tuple[str, ...], height: int, width: int) -> list[Tile]:
    """The tiles of a layout, without the blank ones that fill up its last row."""
    rows, columns = layout["spans"]
    count, line = len(rows) * len(columns), 1 in (len(rows), len(columns))
    while not line and count > (len(rows) - 1) * len(columns) + 1 and not layout["shown"][count - 1]:
        count -= 1
    tiles = []
    for (row, (top, bottom)), (column, (left, right)) in product(enumerate(rows, 1), enumerate(columns, 1)):
        position = f"panel {row * column} of {count}" if line else f"row {row}, column {column}"
        crop = left / width, top / height, (right - left) / width, (bottom - top) / height
        tiles.append(Tile(position, crop, line or count <= 4, marks))
    return tiles[:count]
