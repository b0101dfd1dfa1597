"""The ranges of values by which the arrays of each side were read: the key `levels` of a verdict, and its sentences."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from ..._base.text import some
from ..._datasets.arrays.range_words import range_in_words

if TYPE_CHECKING:
    import pandas as pd

    from ..decide.results import Results

NOUNS = {"training": "training item", "held_out": "held-out item", "generated": "sample"}


def levels_key(run: Results, name: str) -> dict[str, Any]:
    """The key `levels` of the verdict on a model; {} if no side has arrays."""
    corpus = run.settings["models"][name]["corpus"]
    shards = run.clip_shards(f"corpus-{corpus}")
    real = run.compute_once(lambda: _ranges(shards.each("provenance", "split"), "training"), ("levels", corpus))
    found = [*real, *_ranges([run.clips(f"generated-{name}")], "generated")]
    return {"levels": found} if found else {}


def _ranges(parts: Iterable[pd.DataFrame], side: str) -> list[dict[str, Any]]:
    counts = Counter[tuple[str, str]]()
    for clips in parts:
        of_arrays = clips[clips["provenance"].str.contains('"value_range": {', regex=False)]
        for provenance, split in zip(of_arrays["provenance"], of_arrays["split"]):
            own_side = "held_out" if (side, split) == ("training", "heldout") else side
            counts[own_side, json.dumps(json.loads(provenance)["value_range"])] += 1
    return [{"side": own_side, "n": count, **json.loads(text)} for (own_side, text), count in sorted(counts.items())]


def ranges_sentence(ranges: Iterable[Mapping[str, Any]]) -> str:
    """The entries of the key `levels` as one sentence."""
    parts = [f"{some(found['n'], NOUNS[found['side']])} as {range_in_words(found)}" for found in ranges]
    return f"Read from arrays: {'; '.join(parts)} (levels)."
