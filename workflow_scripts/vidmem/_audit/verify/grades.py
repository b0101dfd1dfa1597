"""The words for what a pair is, and the table in which the verifier reports its tests."""

from __future__ import annotations

import math
from collections.abc import Iterable

import pandas as pd

# The values of the column `finding`.
COPY = "copy"
SCENE = "same scene"
UNRELATED = "unrelated"

# The values of the column `grade`, beside SCENE.
VERIFIED = "verified"
FLAGGED = "flagged"
TEMPLATE = "template"
LOOK = "worth a look"

# The values of the column `role`: what a query is.
SAMPLE = "sample"
HELD_OUT = "held-out"
LEFT_OUT = "leave-one-out"
OTHER_MOMENT = "other moment"

DECIDED = "a person decided: "
"""The prefix of the `reason` of a pair that a person has decided on."""
WORTH_A_LOOK = 0.35
"""GSSCD from which a pair below the threshold has the grade LOOK. Copies by Stable Diffusion have scored as little as 0.36."""

VERIFICATION_TYPES = {
    "query": "str",
    "role": "str",
    "reference": "str",
    "query_frame": "int64",
    "reference_frame": "int64",
    "score": "float64",
    "verified": "bool",
    "shared": "int64",
    "duplicates": "str",
    "counted": "bool",
    "reason": "str",
    "scene": "bool",
    "tested": "bool",
    "contested": "bool",
    "versions": "str",
    "untested_versions": "str",
    "overlaps": "str",
    "same_footage": "str",
    "mismatch": "float64",
    "only_first_frame": "bool",
}
"""The columns of the verifier's table.

role: what the query is. A row of OTHER_MOMENT pairs the two halves of one training video.
shared: the number of training items with the template that explains the pair; 0 if none does.
duplicates: the ids of the other training clips that show the copied footage, separated by spaces.
counted: whether this pair stands for its query in a rate. That is the best pair outside template frames and, for a real
    clip, outside its duplicates.
scene: whether the pixels show the same scene, and no copy.
tested: whether the pixels were compared. If that failed, `reason` says why.
contested: whether the pixels agree, and the pair fails only because a rival explains the query nearly as well.
versions, untested_versions, overlaps: the ids in the match's Versions; '' if they were not sought.
same_footage: the ids of the items with footage of the match's source, or of a real query's. They are no rivals.
mismatch: how loose a copy is, from 0 for an exact one to about 1; NaN for any other pair, and for an untested duplicate.
only_first_frame: whether a sample with unknown inputs starts with the first frame of the video, and lacks what follows it.
"""
UNTESTED_ROW = {
    "verified": False,
    "shared": 0,
    "duplicates": "",
    "counted": False,
    "reason": "",
    "scene": False,
    "tested": False,
    "contested": False,
    "versions": "",
    "untested_versions": "",
    "overlaps": "",
    "same_footage": "",
    "mismatch": math.nan,
    "only_first_frame": False,
}
"""The values of a pair without a finding."""


def verification_table(rows: Iterable[dict] = ()) -> pd.DataFrame:
    """Rows as a table of VERIFICATION_TYPES."""
    return pd.DataFrame([UNTESTED_ROW | row for row in rows], columns=[*VERIFICATION_TYPES]).astype(VERIFICATION_TYPES)


def dismisses(kind: str, word: str | None) -> bool:
    """Whether a person's decision takes a match out of the rates. None stands for no decision."""
    return word == UNRELATED or (kind == "motion" and word not in (None, COPY))


def template_words(shared: int) -> str:
    """Why a pair does not count. Only the closest training items are tested, so there may be more."""
    return f"a template shared by {shared} training items or more"
