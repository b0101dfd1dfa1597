"""The counts that the outputs state about a whole corpus, from one pass over its clip table."""

from __future__ import annotations

from collections import Counter

from .._audit.decide.results import Results
from .._base.clip_shards import ClipShards
from .._base.clip_table import REFERENCE_SPLITS, usable
from .._inputs.datasets.side_rows import is_clip
from .._records.values import Side
from .clip_counts import UnusableCounter, clips_to_compare

MAX_LISTED_ITEMS = 100_000
"""Items of a corpus up to which corpus_status.csv may have a row for each."""


class CorpusCounts:
    """The counts of a corpus. Side files, such as labels and weights, enter none of them; see is_clip.

    Attributes:
        n_rows: of its clip table.
        training: the number of training items by status; see clips_to_compare.
        copies: how often a row was in training -> the number of such rows.
        n_training_read, n_training_videos: the usable training items, and those of them with several frames.
        has_only_stills: whether every usable item has one frame.
        unusable: 'training' and 'held_out' -> the key of UnusableCounter.
    """

    def __init__(self, shards: ClipShards) -> None:
        self.n_rows = 0
        self.copies = Counter[int]()
        self.n_training_videos = 0
        self.has_only_stills = True
        statuses = Counter[str]()
        unusable: dict[Side, UnusableCounter] = {"training": UnusableCounter(), "held_out": UnusableCounter()}
        for rows in shards.each("split", "status", "reason", "reason_code", "provenance", "count", "copies"):
            clips = rows[is_clip(rows)]
            training = clips[clips["split"].isin(REFERENCE_SPLITS)]
            self.n_rows += len(clips)
            self.copies.update(training["copies"].tolist())
            self.n_training_videos += int((usable(training)["count"] > 1).sum())
            self.has_only_stills &= bool((usable(clips)["count"] == 1).all())
            statuses.update(clips_to_compare(training))
            unusable["training"].add(training)
            unusable["held_out"].add(clips[clips["split"] == "heldout"])
        self.training = dict(sorted(statuses.items()))
        self.n_training_read = statuses["ok"]
        self.unusable = {side: counted.key() for side, counted in unusable.items()}


def counts_of(run: Results, corpus: str) -> CorpusCounts:
    """The counts of a corpus of a run."""
    return run.compute_once(lambda: CorpusCounts(run.clip_shards(f"corpus-{corpus}")), ("counts", corpus))
