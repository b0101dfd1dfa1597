"""The section of the report page that shows the versions of memorized training items."""

from __future__ import annotations

from itertools import islice
from typing import Any

from ...decide.results import Results
from ..version_rows import OVERLAP, UNTESTED, versions_table
from .previews import Address
from .thumbnails import FrameId, thumbnails_of

SIDE = 112
"""Pixels along the longer side of an image."""
MAX_GROUPS = 24
MAX_IMAGES = 12
"""So many groups are shown, each with so many of its files. Together they take about 1 MB."""


def version_parts(run: Results, address: Address, threads: int) -> list[dict[str, Any]]:
    """Groups of versions_table. Each has `files`, with a name and an image, which is None if the file is lost."""
    table = versions_table(run)
    groups = (
        (model, rows[rows["relation"] != OVERLAP])
        for (model, name), rows in table.groupby(["model", "matched_id"], sort=False)
        if run.matched_sources(model).versions[name].n_files > 1
    )
    parts = []
    for number, (model, rows) in enumerate(islice(groups, MAX_GROUPS)):
        corpus = f"corpus-{run.models[model]['corpus']}"
        videos = {name: run.frames.recording(corpus, name) for name in rows["training_id"][:MAX_IMAGES]}
        frames = [FrameId(corpus, name, video.frames // 2 if video else 0) for name, video in videos.items()]
        images = {
            frame: address(f"version-{number}-{place}{thumbnail['ending']}", thumbnail["bytes"].tobytes())
            for place, (frame, thumbnail) in enumerate(thumbnails_of(run.frames, frames, SIDE, threads).items())
        }
        parts.append(
            {
                "label": run.models[model]["label"],
                "samples": int(rows["samples"].iloc[0]),
                "count": run.matched_sources(model).versions[frames[0].clip_id].n_files,
                "source": rows["training_source"].iloc[0],
                "n_untested": int((rows["relation"] == UNTESTED).sum()),
                "files": list(zip(rows["training_file"], map(images.get, frames))),
                "n_hidden": len(rows) - len(frames),
            }
        )
    return parts
