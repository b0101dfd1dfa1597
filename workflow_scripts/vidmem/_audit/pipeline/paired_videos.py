"""The real videos that get optical flow where motion is compared in pairs alone. They form a small corpus of their own."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.logs import LOGGER
from ..._base.store import save_table
from ..._inputs.datasets.items.item import shard_of_clip
from ..calibrate.calibration import best_elsewhere
from ..calibrate.labels import listed_labels
from ..calibrate.negatives import items_of
from ..search.pairing import MATCHED


def real_pairs(excerpts: pd.DataFrame, matches: pd.DataFrame, verification: pd.DataFrame) -> pd.DataFrame:
    """Each real video of the baseline with its best match by content, outside its own source and its duplicates."""
    best = best_elsewhere(matches, list(excerpts["clip_id"]), items_of(excerpts, verification))
    return best[["clip_id", "match"]].assign(pair=MATCHED).astype("str")


def labelled_videos(files: Iterable[str], corpus: str) -> set[str]:
    """The ids that the user's labels may name in a corpus."""
    names = (name for path in files for _, *pair, _, _ in listed_labels(path) for name in pair)
    return {name.removeprefix(f"corpus-{corpus}/") for name in names}


def save_paired_videos(corpus: ClipShards, clip_ids: set[str], paths: Sequence[str]) -> None:
    """Save the rows of some clips as clip tables, which are sharded by id as a corpus is."""
    rows = corpus.rows(clip_ids).sort_values("clip_id")
    shards = rows["clip_id"].map(lambda clip_id: shard_of_clip(clip_id, len(paths)))
    for number, path in enumerate(paths):
        save_table(path, rows[shards == number].reset_index(drop=True))
    LOGGER.info("%d real items are in a pair, in the baseline or behind a control", len(rows))
