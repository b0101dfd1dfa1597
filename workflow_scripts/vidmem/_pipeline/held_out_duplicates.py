"""Find the held-out items that duplicate each other. The search compares them only with the training items."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import takewhile

import pandas as pd

from .._calibrate.sources import HELD_OUT_DUPLICATE
from .._search.references import OpenReferences
from .._verify.candidates import Match, keyframes_of, look_up
from .._verify.grades import UNTESTED_ROW, verification_table
from .._verify.rivals import MIN_DUPLICATE_SCORE
from ..errors import ClipError, VidmemError
from .duplicates import shares_footage
from .records import Corpus, Settings

MAX_MATCHES = 16
"""Closest held-out items that are looked up for each."""


def held_out_duplicates(names: Collection[str], held_out: Sequence[str], corpus: Corpus, settings: Settings) -> pd.DataFrame:
    """Rows for the verifier's table: each of some held-out items with its duplicates among all of them."""
    if not names:
        return verification_table()
    stored = corpus.references["content"].features_of(held_out)
    queries = {name: keyframes_of(stored, name) for name in sorted(names) if name in stored.spans}
    pairs = look_up(queries, OpenReferences(stored, held_out), MAX_MATCHES)
    are_apart = pairs["query"].map(corpus.sources.of) != pairs["reference"].map(corpus.sources.of)

    def is_duplicate(pair: Match) -> bool:
        try:
            return shares_footage(corpus, settings, pair["query"], pair["reference"])
        except (VidmemError, ClipError):
            return False

    rows: list[Match] = []
    for _, ranked in pairs[are_apart & (pairs["score"] >= MIN_DUPLICATE_SCORE)].groupby("query"):
        rows += takewhile(is_duplicate, ranked.to_dict("records"))  # duplicates outscore look-alikes
    return verification_table(UNTESTED_ROW | row | {"role": HELD_OUT_DUPLICATE} for row in rows)
