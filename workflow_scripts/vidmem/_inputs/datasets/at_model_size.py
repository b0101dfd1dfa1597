"""Clips of a corpus at the size of a model, read from their sources where the corpus's own frames have lost too much."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

import numpy as np
import pandas as pd

from ...errors import ClipError, VidmemError
from ..video.resizing import loss_of_resizing
from .listing_calls import find_items
from .reading import wanted_of
from .recording import CHANGED, Recording

UNSHRUNK = (2**16, 2**16)
"""A size that no source exceeds, so that a recording yields its frames at their own size."""


def sources_at(
    clips: pd.DataFrame, clip_ids: Collection[str], corpus: Mapping[str, Any], size: tuple[int, int]
) -> dict[str, Recording]:
    """The sources of those clips whose frames in the corpus cannot be resized to `size`, as recordings of that size.

    Args:
        clips: usable rows of the corpus's clip table.
        corpus: its entry in the configuration. Each source keeps its `fit`, its crops and its frame rate.
        size: (height, width) in pixels.

    Raises:
        VidmemError: a source is gone or has changed.
    """
    lossy = [source for source in corpus["sources"] if loss_of_resizing(corpus["size"], source["fit"], size)]
    rows = clips[clips["clip_id"].isin(clip_ids) & clips["source"].isin([source["name"] for source in lossy])]
    whole = {row.clip_id: Recording.of_provenance(row.provenance) for row in rows.itertuples()}
    found = {clip_id: replace(video, size=size) for clip_id, video in whole.items() if video}
    windows = rows[~rows["clip_id"].isin(found)].set_index("clip_id")
    items = {item.clip_id: (source, item) for source, item in find_items(lossy, windows.index)} if len(windows) else {}
    for clip_id, row in windows.iterrows():
        with _as_error(clip_id):
            if clip_id not in items:
                raise ClipError("missing", "its source no longer lists it")
            source, item = items[clip_id]
            window = replace(item, start_s=json.loads(row["provenance"])["start_s"])
            video = Recording.of_item(window, wanted_of(dict(corpus), source))
            found[clip_id] = replace(video, size=size, frames=int(row["count"]))
    return found


def leading_frames(clip_id: str, video: Recording, count: int) -> np.ndarray:
    """The first frames of a recording of sources_at, uint8 [count, H, W, 3]. Errors: see there."""
    with _as_error(clip_id):
        whole = replace(video, size=UNSHRUNK).pictures(range(count))  # shrinking twice would blur them, and shift the crop
        frames = [frame if video.size == UNSHRUNK else video.fitted(frame) for _, frame, _ in whole]
        if len(frames) < count:
            raise ClipError("mismatch", CHANGED)
    return np.stack(frames)


@contextmanager
def _as_error(clip_id: str) -> Iterator[None]:
    """Stop the job for a source that is lost. A status would outlast a disk that is only away for now."""
    try:
        yield
    except ClipError as error:
        hint = "put the training files back and run again; a corpus of the model's size needs only its stored frames"
        raise VidmemError("the source of a clip, to read it at the model's size", error.reason, clip_id, hint) from error
