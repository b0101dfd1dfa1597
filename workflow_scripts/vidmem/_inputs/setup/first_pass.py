"""Decide whether an audit uses a first pass."""

from __future__ import annotations

import sys
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from ..._base.machine.faults import with_patience
from ..datasets.items.item import Item
from ..datasets.layouts import is_still

MIN_VIDEO_S = 20 * 60
"""Seconds of training video from which a first pass pays. In a smaller set, most videos are looked at closely anyway."""


def first_pass_by_size(training: Sequence[Item], n_videos: float | None = None) -> dict[str, Any]:
    """The key `first_pass` for a new search of some training items; {} for a small set. They may stand for `n_videos`."""
    videos = [item for item in training if not is_still(item)]
    if not videos:
        return {}
    from ..datasets.video_lengths import mean_seconds  # it loads the decoders

    seconds = with_patience(partial(mean_seconds, videos)) * (n_videos or len(videos))
    return {"first_pass": "auto"} if seconds >= MIN_VIDEO_S else {}


def with_chosen_first_pass(
    settings: dict[str, Any], chosen: bool | None, stored: Mapping[str, Any] | None = None
) -> dict[str, Any]:
    """A configuration with the user's choice, or else with that of its stored run: another would read everything again."""
    if chosen:  # images are read as windows by default, which have no first pass
        return settings | {"first_pass": chosen, "coverage": settings.get("coverage", "whole")}
    if chosen is not None:
        return settings | {"first_pass": chosen}
    if not stored:
        return settings
    if stored.get("first_pass") is False:
        print("--no-first-pass of the last run still holds; --first-pass drops it.", file=sys.stderr)
    kept = {"first_pass": stored["first_pass"]} if "first_pass" in stored else {}
    return {key: value for key, value in settings.items() if key != "first_pass"} | kept
