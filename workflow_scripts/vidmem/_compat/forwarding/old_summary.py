"""What programs for releases up to 0.3.0 import from the summary, and today's code does not have in that form."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..._audit.report import phrases
from ..._audit.report.answer_words import ALL_KINDS
from ..._metrics.registry import KINDS
from ..._records.match import Match, StoredMatch
from ..._records.verdict import ModelVerdict

Model = Mapping[str, Any]
SHOWN = {kind: kind for kind in ALL_KINDS}


def strongest_match(models: Sequence[ModelVerdict]) -> StoredMatch | None:
    """The best match by content of all models, as a verdict spells it; by motion, if there is none by content."""
    for kind in KINDS:
        if matches := [match for model in models for match in model[kind]["worst"][:1]]:
            return max(matches, key=lambda match: match["score"])
    return None


def region_sentence(match: StoredMatch) -> str:
    """Which seconds of a training item appear where in a sample, for a match as a verdict spells it."""
    return phrases.region_sentence(Match.from_verdict(match))
