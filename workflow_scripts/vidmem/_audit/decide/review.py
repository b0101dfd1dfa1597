"""A person's review: the decisions on pairs that they have saved from the report's page.

A decision identifies its two files by their contents. So it still applies after they are renamed, and in another audit.

Special cases:
    * A decision does not survive an overwrite of its files. Content and motion are decided separately, and a pair of the same
      scene is not flagged by motion.
    * Decisions and undo survive a reload of the page. All its tabs share their decisions, and Z undoes only those of its own
      tab.
    * Among duplicates, a copy that shares only a part is an overlap.
    * A pair with the label 0 is no verified copy. It leaves the rates of the answer, but still counts in the rate by score.
    * `vidmem gate --labels` updates `verdict.json`, but not `report.html`.
"""

from __future__ import annotations

from collections.abc import Mapping
from itertools import product
from pathlib import Path

import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.identity import hash_text
from ..._inputs.datasets.recording import Recording
from ..verify.grades import COPY, dismisses

Decided = Mapping[tuple[str, str, str], str]
"""Kind and the ids of two clips -> 'copy', 'same scene' or 'unrelated'."""


def contents_of(clips: pd.DataFrame) -> dict[str, str]:
    """Clip id -> the name of its content in a file of labels. A clip that could not be read has none."""
    contents = {}
    for name, provenance, pixels in zip(clips["clip_id"], clips["provenance"], clips["pixels"]):
        video = Recording.of_provenance(provenance or "{}")
        if video and video.fingerprint:
            # The tiles of a grid, and the rows of a list, may be parts of one file.
            digest = hash_text(video.fingerprint, video.crop, float(video.start_s))
        elif pixels:
            digest = hash_text(pixels)
        else:
            continue
        contents[name] = f"content:{digest[:16]}"
    return contents


def listed_decisions(path: Path | str | None) -> list[tuple[str, str, str, str]]:
    """Kind, both contents and the decision, for each decision in a file of labels. See listed_labels for errors."""
    if not path:
        return []
    from ..calibrate.labels import DECISIONS, KINDS, label_rows_of

    decisions = []
    for _, first, second, label, counts_for in label_rows_of(path):
        if label in DECISIONS:
            decisions += [(kind, first, second, label) for kind in KINDS[counts_for]]
    return decisions


def decided_pairs(path: Path | str | None, clips: pd.DataFrame, others: pd.DataFrame) -> Decided:
    """The decisions of a file that are about a clip of one clip table and a clip of another."""
    decisions = listed_decisions(path)
    if not decisions:
        return {}
    clip_ids = _ids_by_content(clips)
    other_ids = _ids_by_content(others)
    decided = {}
    for kind, first, second, decision in decisions:
        for content, other_content in ((first, second), (second, first)):
            for clip, other in product(clip_ids.get(content, ()), other_ids.get(other_content, ())):
                decided[kind, clip, other] = decision
    return decided


def reviewed_clips(path: Path | str | None, clips: ClipShards) -> pd.DataFrame:
    """The rows of a set whose contents the decisions of a file name."""
    contents = {content for _, *pair, _ in listed_decisions(path) for content in pair}
    names: list[str] = []
    for part in clips.each("clip_id", "count", "pixels", "provenance") if contents else ():
        ids = _ids_by_content(part)
        names += (name for content in contents & ids.keys() for name in ids[content])
    return clips.rows(names)


def _ids_by_content(clips: pd.DataFrame) -> dict[str, list[str]]:
    """Name of a content -> the ids of the clips that have it.

    An audit of windows names an image by its pixels, and one of whole files by its fingerprint. An image is listed under
    both names, so that a decision from the first kind of audit also holds in the second.
    """
    by_pixels = contents_of(clips[clips["count"] == 1].assign(provenance=""))
    ids: dict[str, list[str]] = {}
    for name, content in sorted({*contents_of(clips).items(), *by_pixels.items()}):
        ids.setdefault(content, []).append(name)
    return ids


def with_decisions(scores: pd.DataFrame, decided: Decided, kind: str, metric: str, matches: pd.DataFrame) -> pd.DataFrame:
    """Apply a person's decisions to a table of best scores.

    A sample's match becomes the one that the person called a copy, or else its best one that they have not dismissed.
    By content, a pair that they called the same scene stays flagged, as it does when the verifier says so.

    Args:
        metric: that of the verdict on `kind`.
        matches: all that the search has kept by that kind.
    """
    scores = scores.copy()
    reviewed = {sample for decided_kind, sample, _ in decided if decided_kind == kind}
    matches = matches[(matches["metric"] == metric) & matches["query"].isin(reviewed) & matches["score"].notna()]
    for index, row in scores[(scores["metric"] == metric) & scores["clip_id"].isin(reviewed)].iterrows():
        sample = row["clip_id"]
        ranked = matches[matches["query"] == sample].sort_values("score", ascending=False, kind="stable")
        decisions = {source: decided.get((kind, sample, source)) for source in (row["match"], *ranked["reference"])}
        remaining = [source for source, decision in decisions.items() if not dismisses(kind, decision)]
        if not remaining:
            scores.at[index, "verdict"] = False
            continue
        copied = [source for source in remaining if decisions[source] == COPY]
        best = copied[0] if copied else remaining[0]
        if best != row["match"]:
            match = ranked[ranked["reference"] == best].to_dict("records")[0]
            scores.at[index, "match"] = best
            scores.at[index, "value"] = match["score"]
            scores.at[index, "verdict"] = bool(match["score"] >= row["threshold"])
            for column in ("query_frame", "reference_frame", "view"):
                scores.at[index, column] = match[column]
        if copied:
            scores.at[index, "verdict"] = True
    return scores
