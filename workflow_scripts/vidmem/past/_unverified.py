"""Verdicts from before verification. Their calibration counted duplicates as chance, so its threshold may be another."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ._lost_clips import _open


def _is_verified(model: Mapping[str, Any]) -> bool:
    return "verified" in model["content"]


def without_verification(now: Mapping[str, Any], before: Mapping[str, Any]) -> Mapping[str, Any]:
    """The older of two verdicts as the gate compares it."""
    if len({_is_verified(model) for verdict in (now, before) for model in verdict["models"].values()}) == 1:
        return before
    kinds = ("content", "motion", "regions")
    models = {name: one | {kind: _open(one[kind]) for kind in kinds if kind in one} for name, one in before["models"].items()}
    return {**before, "models": models}


def why_unverified(one: Mapping[str, Any], other: Mapping[str, Any]) -> str:
    """A note for the gate if only one of two models was verified; else ''."""
    if _is_verified(one) == _is_verified(other):
        return ""
    return "one verdict has no verification, so rates are compared, and newly copied training items are not"
