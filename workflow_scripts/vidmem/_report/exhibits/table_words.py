"""Words for people in place of the values that a CSV keeps for programs."""

from __future__ import annotations

import re
from collections.abc import Iterable

import pandas as pd

from ..._models.generation.detector_records import FIRST_STEP

TERMS = {
    "member": "training", "image": "training (stills)", "heldout": "held out", "loss": "training loss", "secmi": "SecMI",
    "invmm": "InvMM", "reencode": "re-encoded", "crop": "cropped", "blur": "blurred", "mirror": "mirrored",
    "reverse": "reversed", "shuffle": "shuffled", "motion-twin": "motion twin", "picture-of-motion-twin": "warped image",
    "unrelated, any of the corpus": "unrelated, best pair of each video", "walkers apart": "walks in two directions",
    "together": "all real items", "pairs": "unrelated pairs", "magnitude": "Wen's magnitude",
}  # fmt: skip
FEW_IMAGES = 10
"""Below this size of a group, a printed table has counts in place of an AUC. It is a rule of thumb, and changes no CSV."""
RANKING = "For InvMM, images that were not replicated rank last, ordered by their best {score}."
_REWORDED = {
    re.escape(FIRST_STEP): "the further guidance pass that is needed was not run",
    r" \(detection\.[^)]*\)|, up to detection\.[\w.]+": "",
    r"; vidmem configs/motion-study\.yaml trains .*": "",
    "its prompts cannot be": "its samples cannot be",
    "to search the start noise with": "to invert",
}
CHANCE_AUC = 0.5


def term(value: str) -> str:
    """A split, status, control, method or factor in words.

    >>> term("heldout"), term("not_replicated")
    ('held out', 'not replicated')
    """
    return TERMS.get(value, value.replace("_", " "))


def printed_reason(reason: str) -> str:
    """Why something was not measured, without the keys of the configuration, which the reader of a paper does not have."""
    for pattern, words in _REWORDED.items():
        reason = re.sub(pattern, words, reason)
    return reason


def ranking_note(sizes: Iterable[float]) -> str:
    """What an AUC or a correlation of InvMM rests on, given the numbers of images in the groups that it compares."""
    few = f"\nGroups of fewer than {FEW_IMAGES} images, as here, support no conclusion."
    return RANKING.format(score="similarity") + (few if any(0 < size < FEW_IMAGES for size in sizes) else "")


def duplication(copies: int) -> str:
    """The number of copies of an item in training."""
    return str(copies) if copies else "held out"


def below_chance_note(areas: pd.Series, is_later_magnitude: pd.Series) -> str:
    """The note under a detection table with an AUC below 0.5; '' for any other table.

    Args:
        is_later_magnitude: for each AUC, whether it is that of a guidance magnitude over several steps.
    """
    is_below = areas < CHANCE_AUC
    if not is_below.any():
        return ""
    meaning = "An AUC below 0.5 is worse than chance: the detector gives the positives the lower scores."
    if not (is_below & is_later_magnitude).any():
        return meaning
    return (
        f"{meaning} After the first step, the guidance magnitude can fail in this way if a model was trained on little data. "
        "Its unconditional prediction has then memorized the same items, and agrees with the conditional one "
        "once a copy emerges. So a low magnitude at later steps is no evidence against memorization."
    )
