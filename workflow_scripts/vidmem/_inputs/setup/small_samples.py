"""Give small images that were generated elsewhere their own `size`, so that larger training images are compared at it.

Without it they have the size of their corpus, and Audit.preset_of cannot tell that they are small.
Standard library only, unless a guess has to look at pixels.

Special cases:
    * A few samples and training items are opened. All of these samples must be small, and most of these training items must
      be at least twice as large. Otherwise no key is added, and so no descriptor changes.
    * Videos keep the size of their corpus, at which their motion is compared.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from statistics import median

from ..._config.audit import is_small
from ..._config.schema import Config
from ...errors import VidmemError
from ..datasets.items.guesses import spread
from ..datasets.layouts import is_still
from ..listing.samples.listing import list_made
from ..listing.stored_samples import has_stored_samples
from .sheet_keys import MEASURED_ITEMS, measured_training_sizes, sizes_at

MIN_SIDE = 16
"""Least height and width in pixels that the key `size` may have."""


def sizes_of_small_samples(config: Config, corpus: str, entries: Mapping[str, Config]) -> dict[str, list[int]]:
    """Model -> its `size`, in the aspect ratio of the corpus. It is empty unless all models of the corpus are small.

    Args:
        entries: name -> keys of the sources and models of the corpus that have files of the user.
    """
    size = config["corpora"][corpus]["size"]
    models = {name: keys for name, keys in config["models"].items() if keys["corpus"] == corpus}
    names = [name for name, keys in models.items() if not is_small(keys["size"], size)]
    if not names or any(name not in entries or models[name]["size"] != size for name in names):
        return {}
    with suppress(VidmemError, OSError):  # the checks before the first job say what is wrong
        scale = max(_largest_scale(name, entries[name], size) for name in names)
        small = [max(MIN_SIDE, round(scale * side)) for side in size]
        if is_small(small, size):
            sources = [keys for name, keys in entries.items() if name not in models and keys["split"] != "heldout"]
            training = [_scale(one, size) for source in sources for one in measured_training_sizes(source) if one]
            if training and median(training) >= 2 * _scale(small, size):
                return {name: list(small) for name in names}
    return {}


def _largest_scale(name: str, model: Config, size: Sequence[int]) -> float:
    """The _scale of the largest of some samples of a model; 1 unless they are images that can be read."""
    if has_stored_samples(Path(model["path"])):
        return 1.0
    items = [made.item for made in list_made(name, model) if not made.item.problem]
    if not all(map(is_still, items)):
        return 1.0
    items = spread(items, MEASURED_ITEMS)
    scales = []
    for item, whole in zip(items, sizes_at([item.place for item in items], model["path"])):
        _, _, width, height = item.crop or (0, 0, 1, 1)
        if whole:
            scales.append(_scale((height * whole[0], width * whole[1]), size))
    return max(scales, default=1.0)


def _scale(own: Sequence[float], size: Sequence[int]) -> float:
    """The factor by which a frame of `size` must be resized to fit into one of another height and width."""
    return min(side / other for side, other in zip(own, size, strict=True))
