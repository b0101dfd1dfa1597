"""Samples that look like grids because a training image does. Their tiles would hardly match it, so they stay whole."""

from __future__ import annotations

import glob
from collections.abc import Iterable
from contextlib import suppress
from itertools import islice

from ..config import Config
from ..corpus._guesses import Guesses
from ..corpus._samples import list_made
from ..corpus.item import Place, _names_image
from ..corpus.listing import listed_items
from ..errors import VidmemError

MOST = 2000
"""Training items of a source that are looked at, from its first."""
SIDE, ALIKE = 16, 0.85
"""Pixels of the side of a thumbnail, and the correlation from which two thumbnails show one collage."""


def copied_collages(name: str, model: Config, sources: Iterable[Config]) -> list[str]:
    """Patterns of the sample images that would be split, although they resemble a training image as a whole."""
    with suppress(VidmemError):  # the checks before the first job say what is wrong
        tiles = (one for one in list_made(name, model) if one.item.crop and _names_image(one.item.place))
        grids = {one.item.place: one.file.rpartition(" (")[0] for one in tiles}
        items = (item for source in sources for item in islice(listed_items(source), MOST)) if grids else ()
        images = [item.place for item in items if item.split != "heldout" and not item.problem and _names_image(item.place)]
        if images:
            with Guesses("collages", model["path"]) as guesses:
                files = [place.file for place in (*grids, *images)]
                found = guesses.of(str([*grids, *images]), dict.fromkeys(files), lambda: _alike([*grids], images))
            return [f"/{glob.escape(file)}" for file, alike in zip(grids.values(), found) if alike]
    return []


def _alike(grids: list[Place], images: list[Place]) -> list[bool]:
    import cv2
    import numpy as np

    from ..corpus._contents import glimpses

    def small(place: Place) -> np.ndarray:
        frames = glimpses(place) or [np.zeros((SIDE, SIDE, 3), np.uint8)]
        pixels = cv2.resize(frames[0], (SIDE, SIDE), interpolation=cv2.INTER_AREA).astype(np.float32)
        centred = (pixels - pixels.mean(axis=(0, 1))).ravel()
        return centred / (np.linalg.norm(centred) + 1e-6)

    return ((np.stack([*map(small, grids)]) @ np.stack([*map(small, images)]).T).max(axis=1) >= ALIKE).tolist()
