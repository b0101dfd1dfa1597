"""Two verdicts of which one has settings that we chose later: COFS in new audits, and the video paper's own equations."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ._lost_clips import _open

PAPER = {
    "content": ["threshold"],
    "motion": ["cosine", "views", *(f"filter.{name}" for name in ("static", "static_magnitude", "affine", "entropy"))],
}
"""What the preset and the configuration paper-video state otherwise than the releases did."""


def with_other_motion(now: Mapping[str, Any], before: Mapping[str, Any]) -> Mapping[str, Any]:
    """The older of two verdicts with leave to differ in these settings. The gate names those that do."""

    def differ(key: str, value: str) -> bool:
        models = (model for verdict in (now, before) for model in verdict["models"].values())
        return len({model["motion"]["definition"].get(key) == value for model in models}) > 1

    models = dict(before["models"])
    for name, model in models.items():
        if differ("metric", "cofs"):
            model = model | {"motion": _leaving(_open(model["motion"]), ["metric"])}
        if differ("cosine", "all_pixels"):
            model = model | {kind: _leaving(model[kind], keys) for kind, keys in PAPER.items()}
        models[name] = model
    return {**before, "models": models}


def _leaving(found: Mapping[str, Any], keys: list[str]) -> dict[str, Any]:
    return {**found, "defaults": [*found.get("defaults", ()), *keys]}
