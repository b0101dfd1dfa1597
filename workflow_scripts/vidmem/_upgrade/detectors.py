"""Bring a file of detectors of any release into today's layout."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def upgraded_detectors(record: Mapping[str, Any]) -> dict[str, Any]:
    """The content of detection/<model>.json as format 3 has it. The detectors keep their scores and thresholds.

    Format 1 has one draw, and the time of the first step alone. Up to format 2, every detector took the mean over frames.
    """
    made_for = dict(record["made_for"])
    if "time" in made_for:  # later formats state it, too, but a guard compares `times`
        made_for.setdefault("times", [made_for.pop("time")])
    quantities = {name: {"over_frames": "mean", **entry} for name, entry in record["quantities"].items()}
    return {"draws": 1, **record, "made_for": made_for, "quantities": quantities}
