"""Decide which files of samples are grids or panels side by side, and where their tiles lie.

This module uses the standard library only, until a file has to be opened.
_inputs/video/sheets.py finds tiles by their visible seams, and batch_layouts.py chooses among the lattices of a batch.

Special cases:
    * A sheet is split where straight seams or even padding divide it into tiles of at least 24 pixels. Empty cells at the end
      of a grid are left out.
    * Strips of one colour with labels are left out, whether they lie at each tile or at an edge of the sheet. So an XY plot
      or a figure of matplotlib is split, too.
    * The tiles of a file count as samples of one prompt. They count as independent samples if the file has no prompt, and has
      more than four tiles in several rows.
    * An image stays whole if it resembles one of the first 2,000 training items of a source, such as a character sheet. The
      key `unsplit` names such files.
    * A file is named under `NOT SPLIT` if it looks like a sheet whose tiles cannot be located. Examples are a scaled sheet, a
      strip as wide as three or more squares, and a file with the size of the other sheets in its folder. `verdict.json` has
      them under `coverage.generated.unsplit_sheets`.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import product
from pathlib import Path
from typing import Any, NamedTuple

from ...._base.machine.faults import with_patience
from ....errors import VidmemError
from ...datasets.items.guesses import Guesses, spread
from ...datasets.items.item import Place, names_image
from ...datasets.items.places import files_of
from ...datasets.sample_provenance import UNSPLIT_SHEETS
from ..trainers.conventions import TENSORBOARD, WANDB, read_by_convention
from .batch_layouts import Batches, Lattice, Origin, Size

PROBED = 200
"""If so many of the files of a folder are no grids, the others are not opened."""
RARE = 0.7
"""Strength that up to four tiles need where less than a third of the files of a size clearly have their layout."""
MIN_SUSPECTS = 0.2
"""Least part of the files of a size that seem to be sheets, for a weak sign to count. Fewer have it by chance."""
TIMES = (0.0, 0.5, 1.5, 3.5, 7.5)
"""Seconds of the frames of a video that are looked at. The later ones count if the first has seams, or is black in part."""
SHEETS = "sheets"
"""Mark in Item.read_as of a tile that was located by leaving out strips."""
BATCH_SHEETS = "batch_sheets"
"""Mark in Item.read_as of a tile, or of an unsplit sheet, that visible seams alone would not have given."""

_Look = Mapping[str, Any]
"""What _look says of a file."""


class Tile(NamedTuple):
    """A part of a file: its position in words, its crop as in Item, and whether the parts of the file share one prompt."""

    position: str
    crop: tuple[float, float, float, float] | None
    together: bool
    marks: tuple[str, ...] = ()
    """What it adds to Item.read_as."""


def _unsplit(*marks: str) -> list[Tile]:
    """The only tile of a file that seems to be a sheet, and stays whole."""
    return [Tile("", None, True, (UNSPLIT_SHEETS, *marks))]


def tiles_of(files: Mapping[str, Place], model: Mapping[str, Any]) -> dict[Place, list[Tile]]:
    """The tiles of those files that are split or seem to be sheets, by the keys `grid` and `training_sizes` of their model.

    A weak seam counts if at least a third of the files of that size in the same folder clearly have the same layout.

    Args:
        files: relative path of a sample -> where it lies.
    """
    grid = model.get("grid", "auto")
    if grid == "none" or not files:
        return {}
    names = {place: file for file, place in files.items()}
    sizes = model.get("training_sizes", ())
    found: dict[Place, list[Tile]] = {}
    with Guesses("grids", model["path"]) as guesses:
        for places in _by_folder(names):
            probed = _looks(spread(places, PROBED), grid, guesses)
            has_seams = any(layout["sure"] for look in probed.values() for layout in look["layouts"])
            if has_seams or _chosen(probed, names, sizes):
                found |= _chosen(_looks(places, grid, guesses), names, sizes)
    return found


def has_lattices(files: Mapping[str, Place], model: Mapping[str, Any]) -> bool:
    """Whether the size of the training images may change what tiles_of gives."""
    guesses = Guesses("grids", model["path"])  # not entered: it would store only these guesses
    probed = (place for places in _by_folder(files.values()) for place in spread(places, PROBED))
    return any(look["lattices"] or look["has_rows"] for look in _looks(probed, "auto", guesses).values())


def _by_folder(places: Iterable[Place]) -> Iterable[list[Place]]:
    folders = defaultdict[Path, list[Place]](list)
    for place in places:
        folders[Path(place.file) if place.part else Path(place.file).parent].append(place)
    return folders.values()


def _looks(places: Iterable[Place], grid: str, guesses: Guesses) -> dict[Place, _Look]:
    def look(place: Place) -> _Look:
        return guesses.of(f"{grid} {place.part}", files_of(*place)[:1], lambda: with_patience(lambda: _look(place, grid)))

    return {place: look(place) for place in places}


def _look(place: Place, grid: str) -> dict[str, Any]:
    """Size of a file's frames, the layouts and lattices that it may have, and whether it seems to be a sheet."""
    import cv2

    from ...datasets.contents import glimpses
    from ...video.grids import DARK, Layout, grey_of, shown
    from ...video.lattices import filled_cells, lattices_of
    from ...video.sheet_signs import has_rows_of_objects, seems_sheet
    from ...video.sheets import all_layouts, stated_layout

    frames = glimpses(place)
    if not frames:
        return {"size": [0, 0], "layouts": [], "lattices": [], "seems_sheet": False, "has_rows": False}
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

    def stored(one: Layout, filled: list[bool]) -> dict[str, Any]:
        return {"spans": one[:2], "sure": one.is_sure, "strength": one.strength, "shown": filled, "strips": one.has_strips}

    grey = grey_of(frames)
    return {
        "size": [height, width],
        "layouts": [stored(one, shown(frames, one)) for one in layouts[:8]],
        "lattices": [stored(one, filled_cells(grey, one)) for one in lattices_of(grey)] if grid == "auto" else [],
        "seems_sheet": seems_sheet(frames, layouts),
        "has_rows": grid == "auto" and has_rows_of_objects(grey[0]),
    }


def _chosen(looks: Mapping[Place, _Look], names: Mapping[Place, str], sizes: Sequence[Size]) -> dict[Place, list[Tile]]:
    """The tiles of the files of one folder."""
    seamed = _by_seams(looks)
    found = {place: _tiles(one, _marks(one, looks[place]["layouts"]), *looks[place]["size"]) for place, one in seamed.items()}
    doubted = {place for place, look in looks.items() if look["seems_sheet"]} | _sized_as_sheets(looks, found)
    found = dict.fromkeys(doubted, _unsplit()) | found
    origins = defaultdict[Origin, list[Place]](list)
    for place, look in looks.items():
        origins[_origin(names[place], place, look)].append(place)
    for origin, places in origins.items():
        batches = Batches(origin, [looks[place]["lattices"] for place in places], sizes)
        suspects = []
        for place in places:
            look = looks[place]
            if layout := batches.layout_of(look["lattices"]):
                if place not in seamed or _is_better(Lattice.of(layout), seamed[place], sizes):
                    is_filled_up = origin.is_video and Lattice.of(layout).is_logged(origin)
                    tiles = _tiles(layout, (BATCH_SHEETS,), *origin.size, is_filled_up)
                    if [tile.crop for tile in tiles] != [tile.crop for tile in found.get(place, ())]:
                        found[place] = tiles
            elif place in seamed:
                if batches.suspected_tiles(look["lattices"]) > len(seamed[place]["shown"]) or _is_framed(seamed[place]):
                    found[place] = [tile._replace(marks=(UNSPLIT_SHEETS, BATCH_SHEETS)) for tile in found[place]]
            elif batches.suspected_tiles(look["lattices"]) or (look["has_rows"] and look["size"] not in sizes):
                suspects.append(place)
        if len(found.keys() & places | {*suspects}) >= MIN_SUSPECTS * len(places):
            found = dict.fromkeys(suspects, _unsplit(BATCH_SHEETS)) | found
    return dict.fromkeys(_sized_as_sheets(looks, found), _unsplit(BATCH_SHEETS)) | found


def _origin(name: str, place: Place, look: _Look) -> Origin:
    height, width = look["size"]
    parts = read_by_convention(name)
    if parts and parts.trainer in (TENSORBOARD, WANDB):
        return Origin((height, width), parts.trainer, parts.prompt, not names_image(place))
    return Origin((height, width), "", "", not names_image(place))


def _is_better(lattice: Lattice, seamed: Mapping[str, Any], sizes: Sequence[Size]) -> bool:
    """Whether a lattice replaces the layout that the seams give. Seams locate visible padding and labels more exactly."""
    other = Lattice.of(seamed)
    if lattice == other or lattice.has_size(sizes):
        return True
    if other.has_size(sizes):
        return lattice.n_tiles > other.n_tiles
    if lattice.shape == other.shape:
        return lattice.is_square and not other.is_square and (lattice.gap > 0 or not seamed["strips"])
    return lattice.n_tiles >= other.n_tiles or not other.is_square


def _is_framed(seamed: Mapping[str, Any]) -> bool:
    """Whether the outer panels of a row are blank, as the margins of a figure around a scaled sheet are."""
    return len(seamed["spans"][0]) == 1 and not seamed["shown"][0] and not seamed["shown"][-1]


def _sized_as_sheets(looks: Mapping[Place, _Look], found: Mapping[Place, Sequence[Tile]]) -> set[Place]:
    """The files whose size is mostly that of split files. Alike tiles show no seam, but a script keeps its layout."""
    n_files = Counter(str(look["size"]) for look in looks.values())
    n_split = Counter(str(looks[place]["size"]) for place, tiles in found.items() if tiles[0].crop)
    return {place for place, look in looks.items() if 2 * n_split[str(look["size"])] > n_files[str(look["size"])]}


def _by_seams(looks: Mapping[Place, _Look]) -> dict[Place, Mapping[str, Any]]:
    """The layout of each file that its seams part."""
    sizes, votes = Counter(str(look["size"]) for look in looks.values()), Counter[str]()
    for look in looks.values():
        votes.update([f"{look['size']} {layout['spans']}" for layout in look["layouts"] if layout["sure"]][:1])
    found = {}
    for place, look in looks.items():
        usual = [one for one in look["layouts"] if 3 * votes[f"{look['size']} {one['spans']}"] >= sizes[str(look["size"])]]
        large = [] if usual else [one for one in look["layouts"] if _stands_alone(one)]
        if layouts := [one for one in look["layouts"] if one in usual + large or one["strength"] >= RARE]:
            found[place] = layouts[0]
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


def _tiles(
    layout: Mapping[str, Any], marks: tuple[str, ...], height: int, width: int, is_filled_up: bool = False
) -> list[Tile]:
    """The tiles of a layout, without the blank ones that fill up its last row, or any rows if it `is_filled_up`."""
    rows, columns = layout["spans"]
    count, line = len(rows) * len(columns), 1 in (len(rows), len(columns))
    fewest = count if line else count - len(columns) + 1
    while count > (1 if is_filled_up else fewest) and not layout["shown"][count - 1]:
        count -= 1
    tiles = []
    for (row, (top, bottom)), (column, (left, right)) in product(enumerate(rows, 1), enumerate(columns, 1)):
        position = f"panel {row * column} of {count}" if line else f"row {row}, column {column}"
        crop = left / width, top / height, (right - left) / width, (bottom - top) / height
        tiles.append(Tile(position, crop, line or count <= 4, marks))
    return tiles[:count]
