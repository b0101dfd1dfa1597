"""Matches that a person has looked at and dismissed: pairs with the label 0 in the file of labels, or by a decision."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

import pandas as pd

Dismissed = frozenset[tuple[str, frozenset[str]]]
"""Kind and names of both clips of each dismissed match; a name is a clip id or set/id."""


def dismissed_pairs(path: Path | str | None) -> Dismissed:
    """Matches that a file of labels dismisses; none without a file. See listed_labels for errors."""
    if not path:
        return frozenset()
    from ..calibrate.labels import KINDS, LABELS, listed_labels

    dismissed = set()
    for _, first, second, label, counts_for in listed_labels(path):
        if not LABELS[label]:
            for kind in KINDS[counts_for]:
                dismissed.add((kind, frozenset((first, second))))
    return frozenset(dismissed)


def without_dismissed(scores: pd.DataFrame, sets: tuple[str, str], kind: str, pairs: Dismissed) -> pd.DataFrame:
    """The scores of samples, with a false verdict for each dismissed match. See dismissed_rows for the arguments."""
    return scores.assign(verdict=scores["verdict"] & ~dismissed_rows(scores, sets, kind, pairs))


def dismissed_rows(matches: pd.DataFrame, sets: tuple[str, str], kind: str, pairs: Dismissed) -> pd.Series:
    """Which matches a person has dismissed, bool.

    Args:
        matches: table with the columns clip_id (of a generated clip) and match (a training clip).
        sets: names of the set of the generated clips and of the corpus.
        kind: 'content' or 'motion'.
    """
    looked = [is_dismissed(pair, sets, kind, pairs) for pair in zip(matches["clip_id"], matches["match"], strict=True)]
    return pd.Series(looked, index=matches.index, dtype=bool)


def is_dismissed(pair: tuple[str, str], sets: tuple[str, str], kind: str, pairs: Dismissed) -> bool:
    """Whether a person has dismissed a generated clip and its match. Args: see dismissed_rows."""
    return any((kind, frozenset(names)) in pairs for names in _names(sets, *pair))


def _names(sets: tuple[str, str], clip: str, match: str) -> Collection[tuple[str, str]]:
    """All ways to name a match: each clip by its id, or by set/id."""
    generated, corpus = sets
    return [(one, other) for one in (clip, f"{generated}/{clip}") for other in (match, f"{corpus}/{match}")]
