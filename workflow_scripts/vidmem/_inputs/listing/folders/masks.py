"""Find the images and videos of a folder that are masks of other files, and so no training items.

This module uses the standard library only, until a mask is opened.

Special cases:
    * A file such as `cat_mask.png` or `masks/cat.png` beside `cat.jpg` is ignored if it has few colours.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from pathlib import Path

from ...datasets.items.guesses import Guesses, spread
from ...datasets.items.item import Place
from ..roles.vocabulary import MASK_FOLDER, NAMED_MASK
from .tree import Tree

PROBED = 8
"""If so many of the masks of a folder look like masks, the others are not opened."""


def masks_among(tree: Tree, files: Mapping[str, Path], guesses: Guesses) -> set[Path]:
    """The images and videos that are named as the mask of another one, and that look like a mask."""
    names = {path: name for name, path in files.items()}
    in_folders = {path for path, name in names.items() if MASK_FOLDER.search(name)}
    stems = {path.stem for path in names if path not in in_folders}
    named = defaultdict[Path, list[Path]](list)
    for path in names:
        found = NAMED_MASK.fullmatch(path.stem)
        of = {Path(found[1] or found[2]).stem, found[1] or found[2]} if found else set()
        if not stems.isdisjoint(of | ({path.stem, Path(path.stem).stem} if path in in_folders else set())):
            named[path.parent] += [path]

    def is_mask(path: Path) -> bool:
        place = tree.place(path)
        return guesses.of(f"mask {place.part}", [place.file], lambda: looks_like_mask(place))

    chosen = (paths if all(map(is_mask, spread(paths, PROBED))) else filter(is_mask, paths) for paths in named.values())
    return {path for paths in chosen for path in paths}


def looks_like_mask(place: Place) -> bool:
    """Whether an image is grey and mostly black or white, or has no more than 16 colours."""
    import numpy as np

    from ...datasets.contents import glimpses

    for frame in glimpses(place):
        pixels = frame[:: 1 + len(frame) // 128, :: 1 + frame.shape[1] // 128].reshape(-1, 3).astype(int)
        if len(np.unique(pixels @ [65536, 256, 1])) <= 16:
            return True
        black, white = (np.mean(abs(pixels.mean(axis=1) - end) < 24) for end in (0, 255))
        return bool(np.ptp(pixels, axis=1).max() <= 12 and min(black, white) > 0 and black + white >= 0.5)
    return False
