"""What verification makes of a score: the grade of a pair, and which samples count. An audit, `find` and `watch` share it."""

from __future__ import annotations

from collections.abc import Iterable

import numpy as np
import pandas as pd

from ..features.metrics import GSSCD

VERIFIED, FLAGGED, TEMPLATE, LOOK, SCENE = "verified", "flagged", "template", "worth a look", "same scene"
COPY, UNRELATED = "copy", "unrelated"
DECIDED = "a person decided: "
"""How the reason of a pair that a person decided on begins in a table."""
WORTH_A_LOOK = 0.35
"""GSSCD from which a pair below the threshold is listed so. Copies by Stable Diffusion have scored as little as 0.36."""
SAMPLE, HELD_OUT, LEFT_OUT, OTHER_MOMENT = "sample", "held-out", "leave-one-out", "other moment"
TYPES = {
    "query": "str", "role": "str", "reference": "str", "query_frame": "int64", "reference_frame": "int64", "score": "float64",
    "verified": "bool", "shared": "int64", "duplicates": "str", "counted": "bool", "reason": "str", "scene": "bool",
}  # fmt: skip
"""A table of findings. `shared` counts the training items with the template that explains a pair. `duplicates` has the ids of
the training clips that are one item with the reference. `counted` marks the pair that stands for its query in a rate.
It is the best outside template frames and, for a real clip, outside its duplicates. `reason` says why a pair is untested.
`scene` marks a pair whose pixels show the same scene, and no copy. The role OTHER_MOMENT pairs two moments of one video."""
_AS_SCORES = {"reference": "match", "score": "value", "query_frame": "query_frame", "reference_frame": "reference_frame"}


def findings_table(rows: Iterable[dict] = ()) -> pd.DataFrame:
    """Rows as a table of TYPES."""
    return pd.DataFrame(list(rows), columns=[*TYPES]).astype(TYPES)


def grade(score: float, threshold: float, verified: bool = False, shared: int = 0, scene: bool = False) -> str:
    """The grade of a pair by content; '' for a pair that nobody needs to look at.

    >>> grade(0.4, 0.5, True), grade(0.9, 0.5, shared=12), grade(0.52, 0.5), grade(0.4, 0.5), grade(0.2, 0.5)
    ('verified', 'template', 'flagged', 'worth a look', '')
    """
    if verified or shared or scene:
        return VERIFIED if verified else TEMPLATE if shared else SCENE
    return FLAGGED if score >= threshold else LOOK if score >= WORTH_A_LOOK else ""


def finding_of(rank: str) -> str:
    """The finding on a pair of a grade. A model may redraw a scene too loosely for the pixels to agree: the score then tells.

    >>> [finding_of(rank) for rank in (VERIFIED, SCENE, FLAGGED, TEMPLATE, LOOK)]
    ['copy', 'same scene', 'same scene', 'unrelated', 'unrelated']
    """
    return COPY if rank == VERIFIED else SCENE if rank in (SCENE, FLAGGED) else UNRELATED


def dismisses(kind: str, word: str | None) -> bool:
    """Whether a decision takes a match out of the rates. None stands for no decision."""
    return word == UNRELATED or (kind == "motion" and word not in (None, COPY))


def template_words(shared: int) -> str:
    """Why a pair does not count. Only the closest training items are tested, so there may be more."""
    return f"a template shared by {shared} training items or more"


def graded(scores: pd.DataFrame, findings: pd.DataFrame, threshold: float, metric: str = GSSCD) -> pd.DataFrame:
    """Scores by one content metric after verification, a row for each clip.

    A verified pair takes the place of the best match. Else, in a clip that shows a template, the best other match does.

    Args:
        scores: rows of that metric with clip_id, match, value, both frames and verdict.
        findings: table of TYPES.

    Returns:
        The rows with `verified`, `shared` and `scene`. Their `verdict` is true for a verified pair, and false for a template.
        `scene` is true where the pixels of that pair show the same scene, and no copy.
    """
    templated = findings["counted"] & findings["query"].isin(findings.loc[findings["shared"] > 0, "query"])
    chosen = findings[findings["verified"] | templated].assign(template=findings["shared"] > 0)
    chosen = chosen.sort_values(["verified", "template", "score"], ascending=[False, True, False]).drop_duplicates("query")
    own = chosen.set_index("query").reindex(scores["clip_id"]).set_axis(scores.index)
    known, verified, shared = own["reference"].notna(), own["verified"].eq(True), own["shared"].fillna(0).astype(int)
    changed = {
        name: own[column].where(known, scores[name]).astype(scores[name].dtype)
        for column, name in _AS_SCORES.items()
        if name in scores and (metric == GSSCD or name != "value")
    }
    # Another metric has no score for a pair but its own best one.
    reached = own["score"] >= threshold if metric == GSSCD else scores["verdict"] & (own["reference"] == scores["match"])
    verdict = np.where(known, verified | (reached & (shared == 0)), scores["verdict"]).astype(bool)
    scenes = {*findings.loc[findings["scene"], ["query", "reference"]].itertuples(index=False, name=None)}
    scene = np.array([pair in scenes for pair in zip(scores["clip_id"], changed["match"])], bool) & ~verified
    return scores.assign(**changed, verdict=verdict, verified=verified, shared=shared, scene=scene)


def item_groups(findings: pd.DataFrame) -> list[list[str]]:
    """The training items that verified pairs show, each as the sorted ids of its duplicates."""
    groups: dict[str, set[str]] = {}
    for reference, duplicates in findings.loc[findings["verified"], ["reference", "duplicates"]].itertuples(index=False):
        joined = {one for name in (reference, *duplicates.split()) for one in groups.get(name, {name})}
        groups |= dict.fromkeys(joined, joined)
    return sorted(map(list, {tuple(sorted(group)) for group in groups.values()}))
