"""Choose the real items that are searched as if they were samples."""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence

import numpy as np
import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.clip_table import REFERENCE_SPLITS, usable
from ..._base.statistics import negatives_needed
from ..._base.store import stacked
from ..calibrate.negatives import choose_excerpts, fixed_excerpts
from ..sources.table import Sources
from ..verify.grades import HELD_OUT, LEFT_OUT
from .records import Settings

MOTION_SHARE = 0.6
"""Share of its negatives that a first pass searches by motion. A threshold needs half as many as the margin of content."""
MAX_VIDEOS_PER_NEGATIVE = 5
"""Where videos are shorter than the samples, a first pass searches up to so many times as many."""


def excerpts_of(clips: ClipShards, sources: Sources, sample_seconds: Sequence[np.ndarray], settings: Settings) -> pd.DataFrame:
    """The negatives of a corpus; see choose_excerpts. A window is its own excerpt, and needs only clip_id and kind."""
    count = settings.calibration.negatives
    if settings.first_pass:
        return _few_excerpts(clips, sources, sample_seconds, settings)
    if settings.whole:
        return choose_excerpts(
            _real_items(clips, sources, count, settings.seed),
            sample_seconds,
            count,
            settings.calibration.background,
            settings.seed,
        )
    training = usable(_real_items(clips, sources, count, settings.seed), REFERENCE_SPLITS)["clip_id"]
    kinds = dict.fromkeys(usable(clips.held_out)["clip_id"], HELD_OUT)
    kinds |= dict.fromkeys(sorted(training), LEFT_OUT)
    return pd.DataFrame({"clip_id": [*kinds], "kind": [*kinds.values()]})


def motion_excerpts_of(clips: ClipShards, sources: Sources, settings: Settings) -> pd.DataFrame:
    """The excerpts of whole videos that set the threshold of COFS, whatever the samples are; see fixed_excerpts."""
    count = settings.calibration.negatives
    among = None
    if settings.first_pass:
        count = max(math.ceil(MOTION_SHARE * count), min(count, negatives_needed(settings.calibration.false_positive_rate)))
        parts = clips.each("clip_id", "split", "status", "fps")
        among = (name for part in parts for name in usable(part[part["fps"] > 0], REFERENCE_SPLITS)["clip_id"].tolist())
    chosen = _real_items(clips, sources, count, settings.seed, among)
    return fixed_excerpts(chosen, count, settings.calibration.background, settings.seed)


def _real_items(clips: ClipShards, sources: Sources, count: int, seed: int, among: Iterable[str] | None = None) -> pd.DataFrame:
    """The held-out items, and `count` training items; see Sources.real_items."""
    if among is None and not len(sources.items):
        among = clips.ids(REFERENCE_SPLITS)
    return stacked([clips.held_out, clips.rows(sources.real_items(count, seed, among))])


def _few_excerpts(
    clips: ClipShards, sources: Sources, sample_seconds: Sequence[np.ndarray], settings: Settings
) -> pd.DataFrame:
    """The excerpts of a first pass. Videos that are shorter than the samples share a negative, so more of them are drawn."""
    calibration = settings.calibration

    def drawn(count: int) -> pd.DataFrame:
        chosen = _real_items(clips, sources, count, settings.seed)
        return choose_excerpts(chosen, sample_seconds, count, calibration.background, settings.seed, sources.of)

    excerpts = drawn(calibration.negatives)
    n_negatives = excerpts.loc[excerpts["kind"] == LEFT_OUT, "group"].nunique()
    has_all_sources = sources.n_sources <= calibration.negatives
    if not n_negatives or (has_all_sources and n_negatives >= negatives_needed(calibration.false_positive_rate)):
        return excerpts
    return drawn(round(calibration.negatives * min(MAX_VIDEOS_PER_NEGATIVE, calibration.negatives / n_negatives)))
