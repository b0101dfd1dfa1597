"""What a person decided on the page. A decision names the contents of two files, so it outlives their names and their run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import product
from pathlib import Path

import pandas as pd

from ..base.identity import hash_text
from ..corpus._recording import Recording
from ._grades import COPY, UNRELATED

Decided = Mapping[tuple[str, str, str], str]
"""Kind and the ids of two clips -> 'copy', 'same scene' or 'unrelated'."""


def contents_of(clips: pd.DataFrame) -> dict[str, str]:
    """Clip id -> the name of its content in a file of labels. A clip that could not be read has none."""
    found = dict[str, str]()
    for name, provenance, pixels in zip(clips["clip_id"], clips["provenance"], clips["pixels"]):
        video = Recording.of_provenance(provenance or "{}")
        # The tiles of a grid, and the rows of a list, may be parts of one file.
        parts = (video.fingerprint, video.crop, float(video.start_s)) if video and video.fingerprint else (pixels,)
        found |= {name: f"content:{hash_text(*parts)[:16]}"} if parts[0] else {}
    return found


def listed_decisions(path: Path | str | None) -> list[tuple[str, str, str, str]]:
    """Kind, both contents and the decision, for each decision in a file of labels. See listed_labels for errors."""
    if not path:
        return []
    from ..scoring.labels import _DECISIONS, KINDS, _rows_of

    rows = (row for row in _rows_of(path) if row[3] in _DECISIONS)
    return [(kind, first, second, label) for _, first, second, label, counted in rows for kind in KINDS[counted]]


def decided_pairs(path: Path | str | None, clips: pd.DataFrame, others: pd.DataFrame) -> Decided:
    """The decisions of a file that are about a clip of one clip table and a clip of another."""
    if not (listed := listed_decisions(path)):
        return {}
    sides: tuple[dict[str, list[str]], ...] = {}, {}
    for side, table in zip(sides, (clips, others)):
        for name, content in contents_of(table).items():
            side.setdefault(content, []).append(name)

    def pairs(first: str, second: str) -> Iterator[tuple[str, str]]:
        for one, other in ((first, second), (second, first)):
            yield from product(sides[0].get(one, ()), sides[1].get(other, ()))

    return {(kind, *pair): word for kind, *contents, word in listed for pair in pairs(*contents)}


def with_decisions(scores: pd.DataFrame, decided: Decided, metrics: Mapping[str, str]) -> pd.DataFrame:
    """Scores whose `verdict` follows the decisions. By content, the same scene stays flagged, as when the verifier finds it.

    Args:
        metrics: kind -> metric of the verdict.
    """
    if not decided:
        return scores
    kinds, verdicts = {metric: kind for kind, metric in metrics.items()}, []
    for metric, clip, match, verdict in scores[["metric", "clip_id", "match", "verdict"]].itertuples(index=False):
        word = decided.get((kind := kinds.get(metric, ""), clip, match))
        verdicts.append(word == COPY or bool(verdict and not dismisses(kind, word)))
    return scores.assign(verdict=verdicts)


def dismisses(kind: str, word: str | None) -> bool:
    """Whether a decision takes a match out of the rates. None stands for no decision."""
    return word == UNRELATED or (kind == "motion" and word not in (None, COPY))
