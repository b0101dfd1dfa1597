"""The ranges of values by which the arrays of each side were read: the key `levels` of a verdict, and its sentences."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable
from typing import TYPE_CHECKING

from .._base.text import some
from .._inputs.datasets.arrays.range_words import range_in_words
from .._records.coverage import Levels
from .._records.values import Side

if TYPE_CHECKING:
    import pandas as pd

    from .._audit.decide.results import Results

NOUNS = {"training": "training item", "held_out": "held-out item", "generated": "sample"}


def levels_of(run: Results, name: str) -> list[Levels]:
    """The key `levels` of the verdict on a model; empty if no side has arrays."""
    corpus = run.settings["models"][name]["corpus"]
    shards = run.clip_shards(f"corpus-{corpus}")
    real = run.compute_once(lambda: _ranges(shards.each("provenance", "split"), "training"), ("levels", corpus))
    return [*real, *_ranges([run.clips(f"generated-{name}")], "generated")]


def _ranges(parts: Iterable[pd.DataFrame], side: Side) -> list[Levels]:
    counts = Counter[tuple[Side, str]]()
    for clips in parts:
        of_arrays = clips[clips["provenance"].str.contains('"value_range": {', regex=False)]
        for provenance, split in zip(of_arrays["provenance"], of_arrays["split"]):
            row_side: Side = "held_out" if (side, split) == ("training", "heldout") else side
            counts[row_side, json.dumps(json.loads(provenance)["value_range"])] += 1
    return [json.loads(text) | {"side": row_side, "n": count} for (row_side, text), count in sorted(counts.items())]


def ranges_sentence(ranges: Iterable[Levels]) -> str:
    """The entries of the key `levels` as one sentence."""
    parts = [f"{some(levels['n'], NOUNS[levels['side']])} as {range_in_words(levels)}" for levels in ranges]
    return f"Read from arrays: {'; '.join(parts)} (levels)."
