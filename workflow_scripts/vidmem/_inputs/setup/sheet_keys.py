"""What the training data says about sheets of samples: how large their tiles are, and which of them copy a collage.

Standard library only, unless a guess has to look at pixels.
"""

from __future__ import annotations

import glob
from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import partial
from itertools import islice
from typing import Any

from ..._config.schema import Config
from ...errors import VidmemError
from ..datasets.items.guesses import Guesses, spread
from ..datasets.items.item import Place, names_image
from ..listing.corpus import listed_items
from ..listing.samples.listing import Made, list_made
from ..listing.samples.tiles import has_lattices, tiles_of

MOST_ITEMS = 2000
"""Training items of a source that are looked at, from its first."""
MEASURED_ITEMS = 16
"""So many of them are opened for their size."""
THUMBNAIL_PIXELS, COLLAGE_CORRELATION = 16, 0.85
"""Pixels of the side of a thumbnail, and the correlation from which two thumbnails show one collage."""
MAX_SQUASH = 2
"""A copy of a collage is less than so many times as elongated as the collage."""


def sheet_keys(name: str, model: Config, sources: Sequence[Config]) -> dict[str, Any]:
    """The keys `training_sizes` and `unsplit` of a model, each only if it changes how the samples are listed."""
    keys: dict[str, Any] = {}
    if not sources or model.get("grid", "auto") != "auto":
        return keys
    with suppress(VidmemError):  # the checks before the first job say what is wrong
        made = list_made(name, model)
        files = _files(made)
        if "training_sizes" not in model and has_lattices(files, model):
            sized = {"training_sizes": training_sizes(sources)}
            if tiles_of(files, model | sized) != tiles_of(files, model):
                keys |= sized
                made = list_made(name, model | keys)
        if not model.keys() & {"grid", "unsplit"} and (whole := _copied_collages(made, model, sources)):
            keys["unsplit"] = whole
    return keys


def training_sizes(sources: Iterable[Config]) -> list[list[int]]:
    """Each height and width in pixels that at least a quarter of the training items of a source have."""
    usual = set()
    for source in sources:
        sizes = measured_training_sizes(source)
        usual |= {size for size, count in Counter(sizes).items() if size and 4 * count >= len(sizes)}
    return sorted(map(list, usual))


def measured_training_sizes(source: Config) -> list[tuple[int, ...]]:
    """The sizes_at of MEASURED_ITEMS training items of a source."""
    return sizes_at(spread(_training_places(source), MEASURED_ITEMS), source["path"])


def sizes_at(places: Iterable[Place], path: str) -> list[tuple[int, ...]]:
    """Height and width in pixels of some items of the source at a path; () for one that cannot be read."""
    with Guesses("sizes", path) as guesses:
        return [tuple(guesses.of(place.part, [place.file], partial(_size_at, place))) for place in places]


def _size_at(place: Place) -> tuple[int, ...]:
    from ..datasets.contents import glimpses

    frames = glimpses(place)
    return frames[0].shape[:2] if frames else ()


def _training_places(source: Config) -> list[Place]:
    items = islice(listed_items(source), MOST_ITEMS)
    return [item.place for item in items if item.split != "heldout" and not item.problem]


def _files(made: Iterable[Made]) -> dict[str, Place]:
    return {one.whole_file: one.item.place for one in made if not one.item.problem}


def _copied_collages(made: Iterable[Made], model: Config, sources: Iterable[Config]) -> list[str]:
    """Patterns of the sample images that would be split, although they resemble a training image as a whole."""
    # The tiles of a copied collage would hardly match it.
    grids = _files(one for one in made if one.item.crop and names_image(one.item.place))
    images = [place for source in sources for place in _training_places(source) if names_image(place)] if grids else []
    if not images:
        return []
    places = [*grids.values(), *images]
    with Guesses("collages", model["path"]) as guesses:
        found = guesses.of(str(places), dict.fromkeys(place.file for place in places), lambda: _alike(grids.values(), images))
    return [f"/{glob.escape(file)}" for file, alike in zip(grids, found) if alike]


def _alike(grids: Iterable[Place], images: Iterable[Place]) -> list[bool]:
    import cv2
    import numpy as np

    from ..datasets.contents import glimpses

    def small(place: Place) -> tuple[np.ndarray, float]:
        frames = glimpses(place) or [np.zeros((THUMBNAIL_PIXELS, THUMBNAIL_PIXELS, 3), np.uint8)]
        pixels = cv2.resize(frames[0], (THUMBNAIL_PIXELS, THUMBNAIL_PIXELS), interpolation=cv2.INTER_AREA).astype(np.float32)
        centred = (pixels - pixels.mean(axis=(0, 1))).ravel()
        return centred / (np.linalg.norm(centred) + 1e-6), frames[0].shape[1] / frames[0].shape[0]

    samples, sample_aspects = zip(*map(small, grids))
    training, training_aspects = zip(*map(small, images))
    # Squeezed into a square, a batch with a mostly black last row looks like any bright sky above dark ground.
    fits = np.divide.outer(sample_aspects, training_aspects) < MAX_SQUASH
    return (fits & (np.stack(samples) @ np.stack(training).T >= COLLAGE_CORRELATION)).any(axis=1).tolist()
