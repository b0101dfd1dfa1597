"""The codes of the reasons in a verdict of a release up to 0.7.0, which stored only their texts.

The texts below are those of the releases, and must not follow today's wording.
"""

from __future__ import annotations

from copy import deepcopy
from typing import TypeVar

from .._records.verdict import ModelVerdict

_Model = TypeVar("_Model", bound=ModelVerdict)
_GRAINY = "its samples are grainy"
_NOISE = "every frame is noise"
_OWN_PROMPTS = "that bound holds if each sample has its own prompt"
_COUNTS_SOURCES = "it counts sources"
_SAVED_INPUT = "saved by a trainer as its input"


def with_codes(stored: _Model) -> _Model:
    """A copy of the verdict on a model that has every code on which a decision depends."""
    copied = deepcopy(stored)
    model: ModelVerdict = copied
    if model.get("doubt", "").startswith(_GRAINY):
        model.setdefault("doubt_code", "grainy")
    if content := model.get("content"):
        for words, code in ((_NOISE, "noise"), (_OWN_PROMPTS, "own_prompts")):
            if words in content.get("reason", ""):
                content.setdefault("reason_code", code)
    uncalibrated = model["motion"]["definition"].get("uncalibrated") if "motion" in model else None
    if uncalibrated and "reason" in uncalibrated and not uncalibrated["reason"].startswith(_COUNTS_SOURCES):
        uncalibrated.setdefault("reason_code", "raised_threshold" if uncalibrated["n"] < uncalibrated["needs"] else "other")
    for side in ("training", "generated") if "coverage" in model else ():
        for group in model["coverage"][side].get("left_out", ()):
            if group["reason"] == _SAVED_INPUT:
                group.setdefault("reason_code", "saved_input")
    return copied
