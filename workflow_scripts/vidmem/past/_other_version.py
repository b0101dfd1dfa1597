"""Verdicts of two versions of vidmem. A better search gives the negatives other scores, and so another calibrated threshold."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ._lost_clips import _open
from ._unverified import _is_verified


def with_other_version(now: Mapping[str, Any], before: Mapping[str, Any]) -> Mapping[str, Any]:
    """The older of two verdicts as the gate compares it. The gate names a threshold that differs."""
    models = ((verdict, model) for verdict in (now, before) for model in verdict["models"].values())
    if len({(verdict["provenance"].get("vidmem"), _is_verified(model)) for verdict, model in models}) == 1:
        return before
    kinds = ("content", "motion", "regions")
    opened = {name: one | {kind: _open(one[kind]) for kind in kinds if kind in one} for name, one in before["models"].items()}
    return {**before, "models": opened}


def version_note(now: Mapping[str, Any], before: Mapping[str, Any]) -> str:
    """A note for the gate if the versions differ; else ''. A verdict from before verification gets notes of its own."""
    mine, theirs = (verdict["provenance"].get("vidmem") for verdict in (now, before))
    if mine == theirs or not all(_is_verified(model) for verdict in (now, before) for model in verdict["models"].values()):
        return ""
    return f"the older verdict is of vidmem {theirs}, and CHANGELOG.md says which of its results were wrong"
