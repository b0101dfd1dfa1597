"""What a person decided on the page. A decision names the contents of two files, so it outlives their names and their run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import product
from pathlib import Path

import pandas as pd

from .._base.identity import hash_text
from .._datasets.recording import Recording
from .._verify.grades import COPY, dismisses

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
    from .._calibrate.labels import DECISIONS, KINDS, label_rows_of

    rows = (row for row in label_rows_of(path) if row[3] in DECISIONS)
    return [(kind, first, second, label) for _, first, second, label, counted in rows for kind in KINDS[counted]]


def decided_pairs(path: Path | str | None, clips: pd.DataFrame, others: pd.DataFrame) -> Decided:
    """The decisions of a file that are about a clip of one clip table and a clip of another."""
    if not (listed := listed_decisions(path)):
        return {}
    sides: tuple[dict[str, list[str]], ...] = {}, {}
    for side, table in zip(sides, (clips, others)):
        # An audit of windows has no fingerprints. What was decided there on an image holds in a search of whole files, too.
        as_windows = contents_of(table[table["count"] == 1].assign(provenance=""))
        for name, content in sorted({*contents_of(table).items(), *as_windows.items()}):
            side.setdefault(content, []).append(name)

    def pairs(first: str, second: str) -> Iterator[tuple[str, str]]:
        for one, other in ((first, second), (second, first)):
            yield from product(sides[0].get(one, ()), sides[1].get(other, ()))

    return {(kind, *pair): word for kind, *contents, word in listed for pair in pairs(*contents)}


def with_decisions(scores: pd.DataFrame, decided: Decided, kind: str, metric: str, matches: pd.DataFrame) -> pd.DataFrame:
    """Scores in which a sample stands by a match that a person called a copy, or else by its best one that is not dismissed.

    By content, the same scene stays flagged, as when the verifier finds it.

    Args:
        metric: that of the verdict on `kind`.
        matches: all that the search has kept by that kind.
    """
    scores, asked = scores.copy(), {clip for own, clip, _ in decided if own == kind}
    known = matches[(matches["metric"] == metric) & matches["query"].isin(asked) & matches["score"].notna()]
    for place, row in scores[(scores["metric"] == metric) & scores["clip_id"].isin(asked)].iterrows():
        own = known[known["query"] == row["clip_id"]].sort_values("score", ascending=False, kind="stable").to_dict("records")
        words = {name: decided.get((kind, row["clip_id"], name)) for name in (row["match"], *(one["reference"] for one in own))}
        left = [name for name, word in words.items() if not dismisses(kind, word)]
        best = max(left, key=lambda name: words[name] == COPY, default=None)
        if best not in (None, row["match"]):
            other = next(one for one in own if one["reference"] == best)
            cells = {"match": best, "value": other["score"], "verdict": bool(other["score"] >= row["threshold"])}
            for column, cell in (cells | {name: other[name] for name in ("query_frame", "reference_frame", "view")}).items():
                scores.at[place, column] = cell
        scores.at[place, "verdict"] = best is not None and bool(words[best] == COPY or scores.at[place, "verdict"])
    return scores
