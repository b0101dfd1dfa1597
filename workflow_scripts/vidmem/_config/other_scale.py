"""What changes in a configuration whose descriptor lacks SSCD's scale. _audit/extract/scale.py does the same for scores."""

from __future__ import annotations

import math
from collections.abc import Sequence

from .._base.where import ConfigKey
from ..errors import VidmemError
from .audit import CALIBRATED
from .descriptors import has_sscd_scale
from .first_look import is_of_folders
from .paths import Origin
from .schema import Config

CURATION_SIMILARITY = 0.65
"""The default of `curation.similarity`, which was chosen for SSCD."""


def require_scale(config: Config, what: str) -> None:
    """Raise VidmemError unless the descriptor has SSCD's scale. `what` names the tool or the key that needs it."""
    if not has_sscd_scale(descriptor := config["descriptors"]["preset"]):
        hint = "it decides by thresholds that were chosen for SSCD; use the default descriptor, in a run of its own"
        raise VidmemError("a descriptor with SSCD's scale", descriptor, what, hint)


def check_scale(config: Config) -> None:
    """Raise VidmemError if a completed configuration asks for something that its chosen descriptor cannot give."""
    if config["regions"]["use"]:
        require_scale(config, ConfigKey("regions.use"))
    if config.get("training_sources") == "scenes":
        require_scale(config, "--sources scenes")


def drop_threshold_for_sscd(config: Config, origins: Sequence[Origin]) -> list[str]:
    """Calibrate in place of a content threshold that a preset or a file has for SSCD, if another encoder has replaced that.

    Args:
        config: a completed configuration with its chosen descriptor; changed in place.
        origins: what it was merged from, in that order.

    Returns:
        A notice for the user, or none.
    """
    descriptor, threshold = config["descriptors"]["preset"], config["content"]["threshold"]
    if has_sscd_scale(descriptor) or threshold == CALIBRATED or not _is_for_sscd(origins):
        return []
    config["content"]["threshold"] = CALIBRATED
    return [f"content.threshold {threshold:g} is for SSCD, so {descriptor} gets a calibrated one, or --content-threshold."]


def _is_for_sscd(origins: Sequence[Origin]) -> bool:
    """Whether the threshold comes from a preset, or from a file at which the descriptor was still one with SSCD's scale."""
    is_for_sscd = names_sscd = True  # so has the default descriptor
    for origin in origins:
        keys = origin.content
        if "preset" in keys.get("descriptors", {}):
            names_sscd = has_sscd_scale(keys["descriptors"]["preset"])
        elif keys.get("preset", "standard") != "standard":
            names_sscd = True
        if "descriptors" in keys.get("weights", {}):
            names_sscd = False
        if "threshold" in keys.get("content", {}):
            is_for_sscd = names_sscd and origin.file is not None and not is_of_folders(origin.file)
    return is_for_sscd


def curation_in_force(config: Config) -> Config:
    """The section `curation`. If no similarity is stated for another scale, no clip has enough information to be linked."""
    curation = config["curation"]
    if has_sscd_scale(config["descriptors"]["preset"]) or curation["similarity"] != CURATION_SIMILARITY:
        return curation
    return curation | {"min_information": math.inf}
