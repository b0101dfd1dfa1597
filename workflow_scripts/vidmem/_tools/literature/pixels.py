"""Search the training images of an audit by their pixels, for its samples and real items.

Special cases:
    * The pixel rules read the files again as 8-bit RGB, at their own size. For videos or mixed sizes they give `n/a`.
    * If your training resized its images, state the samples' height and width, as in `--config 'corpora={training: {size:
      [64, 64]}}'`. Real images are then cropped and resized to it, by the `fit` of their source. An audit of folders has a
      `size` of 256. Another crop or filter than the training's changes the distances.
    * The pixel rules compare each slice of a stack, that is, of numbered images or an array that were read as one video. For
      `n` and SSCD a stack is one item, unless you give `--sequences never`. The row `training` uses only the middle slice.
      Blank slices of other stacks are left out.
    * Identical training images count once among the distinct ones.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import islice
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._audit.decide.results import Results
from ..._audit.sources.table import Sources
from ..._base.clip_table import REFERENCE_SPLITS
from ..._base.logs import progress
from ..._metrics.literature import PIXEL_RULES
from ..._metrics.pixel_distances import Neighbours, find_neighbours
from .images import Frame, Images, NotComparable, Size
from .scales import Scale, check_scales, scale_of
from .scores import TRAINING, stated_sources

BYTES_PER_PASS = 2**29
"""Most bytes of samples and real items in memory. Further ones take another pass over the training set."""
IMAGES_PER_PASS = 2**13
"""The same limit for small images. Comparing so many takes longer than reading the training set again."""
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
        outcomes: a table for each pass, with a row for each image. It has `model`, `set`, `clip_id`,
            and `nearest`, which is the hash of the nearest training image.
            A column for each pixel rule says whether it counts, and is missing where it has too few neighbours.
        reasons: why the pixel rules are not defined for a side.
        n_resized: the number of real images that were brought to `size`.
        n_training: the number of training images. A stack has several.
        ranges, training_range: the values that were black and white, of each side and of the training images.
    """

    outcomes: list[pd.DataFrame] = field(default_factory=list)
    reasons: dict[Side, str] = field(default_factory=dict)
    size: Size = (0, 0)
    n_resized: int = 0
    n_training: int = 0
    ranges: dict[Side, str] = field(default_factory=dict)
    training_range: str = ""

    def outcomes_of(self, side: Side, clip_ids: pd.Index) -> pd.DataFrame:
        """The rows of `outcomes` for some items."""
        table = pd.concat(self.outcomes)
        return table[(table["model"] == side.model) & (table["set"] == side.set) & table["clip_id"].isin(clip_ids)]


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

    def read_queries(training_scale: Scale) -> Iterator[_Query]:
        for side, ids in sides.items():
            try:
                if ids and side.set != TRAINING:
                    scale = scale_of(images[side], ids)
                    check_scales(scale, training_scale)
                    found.ranges[side] = scale.ranges
                yield from _queries(side, images[side], ids, found.size, may_resize and not side.model)
            except NotComparable as error:
                found.reasons[side] = error.reason
            if all(other in found.reasons for other in sides if other.model):  # a baseline alone is not worth the scan
                raise NotComparable(found.reasons[side])

    try:
        found.size = configured if may_resize else real.size_of(training[0])
        frames = [frame for clip_id in training for frame in real.frames_of(clip_id)]
        training_scale = scale_of(real, training)
        found.n_training = len(frames)
        found.training_range = training_scale.ranges
        per_pass = int(np.clip(BYTES_PER_PASS // (3 * found.size[0] * found.size[1]), 1, IMAGES_PER_PASS))
        queries = read_queries(training_scale)
        while chunk := list(islice(queries, per_pass)):
            stream = progress(real.read(frames, found.size, may_resize), "compare pixels", len(frames), "image")
            found.outcomes.append(_outcomes(chunk, _scan(chunk, frames, stream, sources)))
    except NotComparable as error:
        found.reasons = dict.fromkeys(sides, error.reason) | found.reasons
    found.n_resized = len(real.resized)
    return found


def _queries(side: Side, images: Images, clip_ids: Sequence[str], size: Size, may_resize: bool) -> Iterator[_Query]:
    """A training stack takes part with one frame, so that the baseline keeps its size."""
    for clip_id in clip_ids:
        middle = images.middle_frame(clip_id)
        frames = [middle] if side.set == TRAINING else images.frames_of(clip_id)
        for frame, image in zip(frames, images.read(frames, size, may_resize), strict=True):
            if frame == middle or np.ptp(image):  # the blank end slices of all volumes are equal
                yield _Query(side, clip_id, image)


def _outcomes(queries: Sequence[_Query], neighbours: Neighbours) -> pd.DataFrame:
    table = pd.DataFrame([(*query.side, query.clip_id) for query in queries], columns=[*Side._fields, "clip_id"])
    for name, rule in PIXEL_RULES.items():
        counts = pd.Series(rule.apply(neighbours).ratios < rule.limit, dtype="boolean")
        table[name] = counts.where(rule.is_defined(neighbours))
    return table.assign(nearest=neighbours.hashes)


def _first_size(images: Images, clip_ids: Sequence[str]) -> Size | None:
    with suppress(NotComparable):
        return images.size_of(clip_ids[0]) if clip_ids else None
    return None


def _scan(queries: Sequence[_Query], frames: Sequence[Frame], images: Iterator[np.ndarray], sources: Sources) -> Neighbours:
    """As in the audit's baseline, a real item is compared neither with its own source nor with regularization images."""
    training = [frame.clip_id for frame in frames]
    training_sources, names = pd.Series(training).map(sources.of).factorize()
    query_sources = names.get_indexer([sources.of(query.clip_id) for query in queries])
    is_real = np.array([not query.side.model for query in queries])
    is_regularization = np.array([clip_id in sources.regularization for clip_id in training])

    def excluded(rows: slice, columns: slice) -> np.ndarray:
        is_own = query_sources[rows, None] == training_sources[columns]
        return is_real[rows, None] & (is_own | is_regularization[columns])

    return find_neighbours(np.stack([query.image for query in queries]), images, N_NEIGHBOURS, excluded)
