"""Matches that a person has looked at and dismissed: pairs with the label 0 in the file of labels, or by a decision."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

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


def is_dismissed(pair: tuple[str, str], sets: tuple[str, str], kind: str, pairs: Dismissed) -> bool:
    """Whether a person has dismissed a generated clip and its match.

    Args:
        pair: ids of the generated clip and of the training clip.
        sets: names of the set of the generated clip and of the corpus.
        kind: 'content' or 'motion'.
    """
    return any((kind, frozenset(names)) in pairs for names in _names(sets, *pair))


def _names(sets: tuple[str, str], clip: str, match: str) -> Collection[tuple[str, str]]:
    """All ways to name a match: each clip by its id, or by set/id."""
    generated, corpus = sets
    return [(one, other) for one in (clip, f"{generated}/{clip}") for other in (match, f"{corpus}/{match}")]
