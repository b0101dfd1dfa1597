"""Two verdicts of which the newer has settings that we chose later: COFS in new audits, and the video paper's own equations."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ._lost_clips import _open

PAPER: dict[str, dict[str, tuple[Any, Any]]] = {
    "content": {"threshold": (0.5, 0.4)},
    "motion": {
        "cosine": ("field", "all_pixels"), "views": (["mirrored", "cropped"], []), "filter.static": (0.005, None),
        "filter.static_magnitude": (None, 0.0005), "filter.affine": (0.65, None), "filter.entropy": (0.1, 1.0),
    },
}  # fmt: skip
"""Setting -> its values in the preset and the configuration paper-video, as released and now."""


def with_other_motion(now: Mapping[str, Any], before: Mapping[str, Any]) -> Mapping[str, Any]:
    """The older of two verdicts with leave to differ in these settings. The gate names those that do."""
    new, models = next(iter(now["models"].values())), dict(before["models"])  # all models of an audit have the same settings
    for name, old in models.items():
        if _value(new["motion"], "metric") == "cofs" != _value(old["motion"], "metric"):
            old = old | {"motion": _leaving(_open(old["motion"]), ["metric"])}
        for kind, changes in PAPER.items() if "ofs_k" in [_value(own["motion"], "metric") for own in (old, new)] else ():
            keys = [key for key, values in changes.items() if (_value(old[kind], key), _value(new[kind], key)) == values]
            old = old | {kind: _leaving(old[kind], keys)}
        models[name] = old
    return {**before, "models": models}


def _value(found: Mapping[str, Any], key: str) -> Any:
    section, _, name = key.rpartition(".")
    return (found["definition"].get(section, {}) if section else found["definition"]).get(name)


def _leaving(found: Mapping[str, Any], keys: list[str]) -> dict[str, Any]:
    return {**found, "defaults": [*found.get("defaults", ()), *keys]}
