"""The orders that `prompts.rank` selects.

Each is a series from the hash of a caption, which takes a tenth of the memory of its text, to a number. The lowest comes first.
"""

from __future__ import annotations

from collections.abc import Iterable

import numpy as np
import pandas as pd

from ..._base.clip_table import REFERENCE_SPLITS
from ..._base.identity import video_of
from ..._base.logs import LOGGER
from ..._inputs.datasets.items.item import CAPTION_ROWS, stated_rows
from .captions import text_hashes

MOST_DUPLICATES = "most_near_duplicates"
"""Column of the static signals: the near-duplicates of the most duplicated video with the caption."""
REPEAT_COLUMNS = ("clip_id", "source", "caption", "split", "provenance")
"""Columns of the clip table that ranks_by_repeats reads."""


def caption_hashes(captions: pd.Series) -> np.ndarray:
    """A hash of each caption without its surrounding blanks, uint64 [n]."""
    return text_hashes(captions.str.strip())


def counts_as_training(clips: pd.DataFrame) -> pd.Series:
    """Whether each clip's caption counts as a training caption, which it does once for a video, not for each window.

    Clips whose file cannot be read here count, too: their captions were in the training data all the same.
    """
    return clips["split"].isin(REFERENCE_SPLITS) & (clips["clip_id"] == clips["clip_id"].map(video_of))


def curated_ranks(signals: Iterable[pd.DataFrame]) -> pd.Series:
    """The order by all signals together, from parts of a table of static_signals."""
    return _joined(_by_caption(part["prompt"], part["rank"]) for part in signals)


def ranks_by_duplicates(signals: Iterable[pd.DataFrame]) -> pd.Series:
    """The captions of the videos with the most near-duplicates first, as for Table 2 of arXiv 2410.21669.

    Args:
        signals: parts of a table of static_signals.
    """
    ranks = _joined([_by_caption(part["prompt"], -part[MOST_DUPLICATES].fillna(0)) for part in signals])
    LOGGER.info("%d of %d captions have a video with near-duplicates", (ranks < 0).sum(), len(ranks))
    return ranks


def ranks_by_repeats(shards: Iterable[pd.DataFrame]) -> pd.Series:
    """The captions of the most training items first. A source with `repeated_captions` counts with its whole list.

    Args:
        shards: clip tables with REPEAT_COLUMNS.
    """
    parts = []
    of_lists: dict[tuple[str, str], int] = {}
    for clips in shards:
        rows = np.array([stated_rows(text, CAPTION_ROWS) for text in clips["provenance"].tolist()], int)
        stating = clips[rows > 0]
        of_lists.update(zip(zip(stating["source"], stating["caption"].str.strip()), rows[rows > 0].tolist()))
        parts.append(_by_caption(clips["caption"], counts_as_training(clips) & (rows == 0)))
    captions = pd.Series([caption for _, caption in of_lists], dtype="str")
    parts.append(_by_caption(captions, pd.Series(list(of_lists.values()), dtype=float)))
    return -_joined(parts)


def most_by_caption(captions: pd.Series, counts: np.ndarray) -> pd.Series:
    """The largest of the counts of each caption, by its hash."""
    return _by_caption(captions, pd.Series(counts, index=captions.index)).groupby(level=0).max()


def counts_of(captions: pd.Series, counts: pd.Series) -> np.ndarray:
    """Look captions up in a series of most_by_caption: int64 [n], and 0 for those that it lacks."""
    return counts.reindex(caption_hashes(captions), fill_value=0).to_numpy(np.int64)


def _by_caption(captions: pd.Series, values: pd.Series) -> pd.Series:
    """Values by the hash of their caption, without missing values and empty captions."""
    is_kept = (captions.str.strip() != "") & values.notna()
    return pd.Series(values[is_kept].to_numpy(dtype=float), index=caption_hashes(captions[is_kept]))


def _joined(parts: Iterable[pd.Series]) -> pd.Series:
    """One series of several, with the sum for a caption that occurs more than once."""
    values = pd.concat(parts)
    distinct, places = np.unique(values.index.to_numpy(np.uint64), return_inverse=True)
    return pd.Series(np.bincount(places, values.to_numpy()), index=distinct, dtype=float)
