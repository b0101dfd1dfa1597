"""Search the training images of an audit by their pixels, for its samples and real items."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import islice
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._base.clip_table import REFERENCE_SPLITS
from ..._base.logs import progress
from ..._decide.results import Results
from ..._metrics.literature import PIXEL_RULES
from ..._metrics.pixel_distances import nearest_distances
from ..._sources.table import Sources
from .images import Images, NotComparable, Size
from .scores import stated_sources

BYTES_PER_PASS = 2**29
"""Most bytes of samples and real items in memory. Further ones take another pass over the training set."""
N_NEIGHBOURS = max(rule.last for rule in PIXEL_RULES.values())


class Side(NamedTuple):
    """The samples of a model, or one kind of real items, for which `model` is ''."""

    model: str
    set: str


class _Query(NamedTuple):
    side: Side
    clip_id: str
    image: np.ndarray


@dataclass
class PixelSearch:
    """What the search has found.

    Attributes:
        distances: side and clip id -> the distances to its N_NEIGHBOURS nearest training images.
        reasons: why the pixel rules are not defined for a side.
        n_resized: the number of real images that were brought to `size`.
    """

    distances: dict[tuple[Side, str], np.ndarray] = field(default_factory=dict)
    reasons: dict[Side, str] = field(default_factory=dict)
    size: Size = (0, 0)
    n_resized: int = 0


def search_pixels(run: Results, corpus: str, sides: Mapping[Side, Sequence[str]]) -> PixelSearch:
    """Search some usable items, given by their clip ids.

    Samples are never resized. Real images are if the `size` of their corpus is that of some samples, because it then says
    how the model saw them. But a model whose samples have the size of the training files comes first.
    """
    real = Images(run, f"corpus-{corpus}")
    training = list(real.clips.ids(REFERENCE_SPLITS))
    images = {side: Images(run, f"generated-{side.model}") if side.model else real for side in sides}
    configured = tuple(run.settings["corpora"][corpus]["size"])
    sizes = {_first_size(images[side], ids) for side, ids in sides.items() if side.model} - {None}
    may_resize = configured in sizes and _first_size(real, training) not in sizes - {configured}
    sources = stated_sources(run, corpus)
    found = PixelSearch()

    def read_queries() -> Iterator[_Query]:
        for side, ids in sides.items():
            try:
                for clip_id, image in zip(ids, images[side].read(ids, found.size, may_resize and not side.model), strict=True):
                    yield _Query(side, clip_id, image)
            except NotComparable as error:
                found.reasons[side] = str(error)
            if all(other in found.reasons for other in sides if other.model):  # a baseline alone is not worth the scan
                raise NotComparable(found.reasons[side])

    try:
        found.size = configured if may_resize else real.size_of(training[0])
        per_pass = max(1, BYTES_PER_PASS // (3 * found.size[0] * found.size[1]))
        queries = read_queries()
        while chunk := list(islice(queries, per_pass)):
            stream = progress(real.read(training, found.size, may_resize), "compare pixels", len(training), "image")
            for query, distances in zip(chunk, _scan(chunk, training, stream, sources), strict=True):
                found.distances[query.side, query.clip_id] = distances
    except NotComparable as error:
        found.reasons = dict.fromkeys(sides, str(error)) | found.reasons
    found.n_resized = len(real.resized)
    return found


def _first_size(images: Images, clip_ids: Sequence[str]) -> Size | None:
    with suppress(NotComparable):
        return images.size_of(clip_ids[0]) if clip_ids else None
    return None


def _scan(queries: Sequence[_Query], training: Sequence[str], images: Iterator[np.ndarray], sources: Sources) -> np.ndarray:
    """As in the audit's baseline, a real item is compared neither with its own source nor with regularization images."""
    training_sources, names = pd.Series(training).map(sources.of).factorize()
    query_sources = names.get_indexer([sources.of(query.clip_id) for query in queries])
    is_real = np.array([not query.side.model for query in queries])
    is_regularization = np.array([clip_id in sources.regularization for clip_id in training])

    def excluded(rows: slice, columns: slice) -> np.ndarray:
        is_own = query_sources[rows, None] == training_sources[columns]
        return is_real[rows, None] & (is_own | is_regularization[columns])

    return nearest_distances([query.image for query in queries], images, N_NEIGHBOURS, excluded)
