"""Files that releases read otherwise: animations as stills, cut-outs with hidden colours, folders without their conventions."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ._lost_clips import _open

NOTED = ("frames: read as a still", "transparent parts: read with the colours")
"""Parts of the reasons that releases gave the clips which they may have misread."""
DEEP, DARK = (".png", ".tif", ".tiff", ".pgm", ".ppm", ".pnm", ".jp2", ".j2k"), 4.2
"""Endings of images that may have 16 bits, and the most bits of information that releases kept of a small range."""
MATROSKA = (".webm", ".mkv")
"""Endings of videos that may have an alpha track, which releases up to 0.2.0 ignored."""
AFTER_0_2 = ("alpha_tracks", "joined_tars", "photographs", "size_limits", "unread_archives")
"""Conventions that 0.2.0 did not know."""


def with_other_reading(now: Mapping[str, Any], before: Mapping[str, Any]) -> tuple[Mapping[str, Any], str]:
    """The older of two verdicts as the gate compares it, and a note on the difference; '' if there is none.

    The key `read_as` of a model names the conventions by which its files were read. A verdict without the key knew none.
    """
    stated = [model.get("read_as", {}) for model in now["models"].values()]
    marks = {side: sorted({mark for own in stated for mark in own.get(side, ())}) for side in ("training", "generated")}
    marks["training"] = [mark for mark in marks["training"] if mark != "metadata"]  # only `vidmem audit` lost that of samples
    if any("read_as" in model for model in before["models"].values()):
        marks = {side: [mark for mark in own if _was_unknown(mark, side, before)] for side, own in marks.items()}
    if not any(marks.values()):
        return before, ""
    # Photographs that were a video had motion.
    still = any("photographs" in own for own in marks.values()) and not any(map(_has_motion, now["models"].values()))
    known = [model["prompts"] for model in now["models"].values()]
    models = {}
    for name, model in before["models"].items():
        kinds = {kind: {**_open(model[kind]), "tries": None} for kind in ("content", "motion", "regions") if kind in model}
        kinds |= {"motion": {**kinds["motion"], "share": None}} if still and "motion" in kinds else {}
        unpaired = {} if model["prompts"] in known else {"prompts": None, "replayed": None}
        models[name] = model | kinds | unpaired | {"read_otherwise": True}
    words = ", ".join(sorted({mark.replace("_", " ") for own in marks.values() for mark in own}))
    note = f"the older audit read the files in another way ({words})"
    if not marks["training"] or now["provenance"]["corpus_sha256"] == before["provenance"]["corpus_sha256"]:
        return {**before, "models": models}, note
    provenance = before["provenance"] | {"corpus_sha256": None}
    return {**before, "models": models, "provenance": provenance}, f"{note}, so it cannot be verified that both had one corpus"


def _was_unknown(mark: str, side: str, verdict: Mapping[str, Any]) -> bool:
    """Whether a verdict that names its conventions lacks one because its version did not know it."""
    version = tuple(map(int, re.findall(r"\d+", verdict["provenance"].get("vidmem") or "")[:3]))
    stated = any(mark in model.get("read_as", {}).get(side, ()) for model in verdict["models"].values())
    return mark in AFTER_0_2 and version <= (0, 2, 0) and not stated


def _has_motion(model: Mapping[str, Any]) -> bool:
    return model.get("motion", {}).get("share") is not None
