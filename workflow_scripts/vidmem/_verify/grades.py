"""The words for what a pair is, and the table in which the verifier reports its tests."""

from __future__ import annotations

from collections.abc import Iterable

import pandas as pd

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
    "tested": "bool",
}  # fmt: skip
"""The verifier's table. `shared` counts the training items with the template that explains a pair. `duplicates` has the ids of
the training clips that also show the copied footage. `counted` marks the pair that stands for its query in a rate.
It is the best outside template frames and, for a real clip, outside its duplicates. `tested` marks a pair whose pixels were
compared, and `reason` says why that failed. `scene` marks a pair whose pixels show the same scene, and no copy.
The role OTHER_MOMENT pairs two moments of one video."""


def verification_table(rows: Iterable[dict] = ()) -> pd.DataFrame:
    """Rows as a table of TYPES."""
    return pd.DataFrame(list(rows), columns=[*TYPES]).astype(TYPES)


def dismisses(kind: str, word: str | None) -> bool:
    """Whether a decision takes a match out of the rates. None stands for no decision."""
    return word == UNRELATED or (kind == "motion" and word not in (None, COPY))


def template_words(shared: int) -> str:
    """Why a pair does not count. Only the closest training items are tested, so there may be more."""
    return f"a template shared by {shared} training items or more"
