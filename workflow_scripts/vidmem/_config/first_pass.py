"""Whether an audit has a first pass, and what that changes. See docs/reference/methods/first-pass.md.

Special cases:
    * The total length of the training videos is estimated from eight files.
    * Images get a first pass only on request, which also gives their run `coverage: whole`.
    * A stored run keeps its choice until you give the other option, and `vidmem find` searches as its audit did. Together with
      a configuration file, the option holds for that command only.
    * Up to five times as many real videos are searched if they are shorter than the samples, and must be combined. Only an
      eighth of the real videos serve to check the verifier, because that check sets no threshold.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from .._base.where import ConfigKey
from ..errors import VidmemError
from .coverage import is_whole
from .descriptors import AUTO_ON_GPU, for_first_pass

FAST_ESTIMATOR = "dis-fast"
SPARE_NEGATIVES = 0.1
"""Share of further training items that are searched. A duplicate, or a video that cannot be read again, drops out."""


def settle_first_pass(completed: dict[str, Any], stated: Mapping[str, Any]) -> None:
    """Turn `first_pass: auto` into true or false, and give a first pass its number of negatives.

    Args:
        completed: a configuration with its defaults; changed in place.
        stated: the same as the user wrote it.

    Raises:
        VidmemError: an audit of windows asks for a first pass.
    """
    if completed.get("first_pass") is True and completed.get("coverage") != "whole":
        hint = "add --config coverage=whole, or --no-first-pass"
        raise VidmemError("coverage: whole with a first pass", "windows", ConfigKey("coverage"), hint)
    if completed.get("first_pass") == "auto":
        completed["first_pass"] = not _states_method(stated)
    if has_first_pass(completed) and "negatives" not in stated.get("calibration", {}):
        calibration = completed["calibration"]
        needed = 2 / calibration["false_positive_rate"]  # two training sources share one pair; see RankTest
        calibration["negatives"] = min(calibration["negatives"], math.floor(needed * (1 + SPARE_NEGATIVES)))


def _states_method(stated: Mapping[str, Any]) -> bool:
    """Whether the user has chosen how features are computed. vidmem itself chooses the preset for a GPU."""
    has_descriptor = stated.get("descriptors", {}).get("preset") not in (None, "auto-288", AUTO_ON_GPU, "sscd-288-gpu")
    has_flow = bool(stated.get("flow") or stated.get("motion", {}).get("background", {}).get("file"))
    return has_descriptor or has_flow or stated.get("preset", "standard") != "standard"


def has_first_pass(config: Mapping[str, Any]) -> bool:
    """Whether a completed configuration has a first pass. An audit of windows never has one."""
    return bool(config.get("first_pass")) and is_whole(config)


def stored_preset(config: Mapping[str, Any]) -> str:
    """The preset of the descriptors that an audit stores and scans."""
    preset = config["descriptors"]["preset"]
    return for_first_pass(preset) if has_first_pass(config) else preset


def stored_estimator(config: Mapping[str, Any]) -> str:
    """The estimator of the flow that an audit stores and scans."""
    estimator = config["flow"]["estimator"]
    is_default = estimator == "dis" and config["motion"]["metric"] == "cofs"
    return FAST_ESTIMATOR if has_first_pass(config) and is_default else estimator
