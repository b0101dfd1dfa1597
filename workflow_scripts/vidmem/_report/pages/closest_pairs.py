"""The closest pairs on the first screen of the report page, for samples that are or may be of several checkpoints."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ..._audit.decide.results import Results
from ..._records.verdict import Verdict
from ..closest_pairs import closest_pairs
from .page_rows import SampleRow
from .previews import Address
from .stills import frames_of
from .thumbnails import thumbnails_of

SIDE = 224
"""Pixels along the longer side of an image."""


def closest_pair_parts(
    run: Results, verdict: Verdict, rows: Sequence[SampleRow], address: Address, threads: int
) -> list[dict[str, Any]]:
    """Each `match` that the terminal names, with its `row` and its two `images`. That of a lost file is None."""
    models = {name: model for name, model in verdict["models"].items() if "checkpoints" in model or "possible_steps" in model}
    page_ids = {(row.model, row.sample): row.page_id for row in rows}
    pairs = []
    for number, (model, match) in enumerate(closest_pairs(list(models.values()))):
        name = next(name for name, candidate in models.items() if candidate is model)
        frames = dict(zip(("training", "sample"), frames_of(run, replace(match, model=name))))
        thumbnails = thumbnails_of(run.frames, list(frames.values()), SIDE, threads)
        images: dict[str, str | None] = dict.fromkeys(frames)
        for side, frame in frames.items():
            if thumbnail := thumbnails.get(frame):
                images[side] = address(f"closest-{number}-{side}{thumbnail['ending']}", thumbnail["bytes"].tobytes())
        row = f"{name}/{page_ids.get((name, match.sample))}"
        pairs.append({"match": replace(match, model=name), "row": row, "images": images})
    return pairs
