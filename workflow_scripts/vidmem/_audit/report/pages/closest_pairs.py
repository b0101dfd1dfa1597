"""The closest pairs on the first screen of the report page, for samples that are or may be of several checkpoints."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...decide.results import Results
from ..closest_pairs import closest_pairs
from .previews import Address
from .thumbnails import FrameId, thumbnails_of

SIDE = 224
"""Pixels along the longer side of an image."""


def closest_pair_parts(run: Results, verdict: Mapping[str, Any], address: Address, threads: int) -> list[dict[str, Any]]:
    """The matches of the terminal, each with its `model` and its two `images`. An image is None if its file is lost."""
    models = [
        model | {"name": name}
        for name, model in verdict["models"].items()
        if "checkpoints" in model or "possible_steps" in model
    ]
    pairs = []
    for number, (model, match) in enumerate(closest_pairs(models)):
        frames = {
            "training": FrameId(f"corpus-{model['corpus']}", match["training"], match["training_frame"]),
            "sample": FrameId(f"generated-{model['name']}", match["generated"], match["generated_frame"]),
        }
        thumbnails = thumbnails_of(run.frames, list(frames.values()), SIDE, threads)
        images: dict[str, str | None] = dict.fromkeys(frames)
        for side, frame in frames.items():
            if thumbnail := thumbnails.get(frame):
                images[side] = address(f"closest-{number}-{side}{thumbnail['ending']}", thumbnail["bytes"].tobytes())
        pairs.append({**match, "model": model["name"], "images": images})
    return pairs
