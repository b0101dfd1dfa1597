"""Verdicts from before verification, which name no verified copies."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def _is_verified(model: Mapping[str, Any]) -> bool:
    return "verified" in model["content"]


def why_unverified(one: Mapping[str, Any], other: Mapping[str, Any]) -> str:
    """A note for the gate if only one of two models was verified; else ''."""
    if _is_verified(one) == _is_verified(other):
        return ""
    return "one verdict has no verification, so rates are compared, and newly copied training items are not"
