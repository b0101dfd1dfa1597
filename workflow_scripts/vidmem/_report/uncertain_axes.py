"""Whether an array was read as images although it may be a video. Its content was searched, but not its motion."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from .._inputs.datasets.arrays.set_axes import AXES_HINT, UNCERTAIN_AXES

if TYPE_CHECKING:
    import pandas as pd

    from .._audit.decide.results import Results

MAY_BE_VIDEOS = f"arrays that were read as images may be videos, whose motion was not compared: {AXES_HINT}"


def has_uncertain_axes(run: Results, name: str) -> bool:
    """Whether the samples of a model or its training data have such an array."""
    corpus = run.settings["models"][name]["corpus"]
    real = run.clip_shards(f"corpus-{corpus}").each("provenance", "split", "count")
    return run.compute_once(lambda: _has_any(real), ("uncertain axes", corpus)) or _has_any([run.clips(f"generated-{name}")])


def _has_any(parts: Iterable[pd.DataFrame]) -> bool:
    images = (clips[(clips["count"] == 1) & (clips["split"] != "heldout")] for clips in parts)
    return any(clips["provenance"].str.contains(f'"{UNCERTAIN_AXES}"', regex=False).any() for clips in images)
