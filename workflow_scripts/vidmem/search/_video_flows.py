"""Optical flow of whole videos. It is measured on the full grid, and stored pooled: 1 kB for each frame pair."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from itertools import islice
from pathlib import Path

import numpy as np
import pandas as pd

from ..base.logs import LOGGER
from ..base.store import ArrayWriter, hash_file, save_table
from ..corpus._recording import Recording
from ..errors import ClipError
from ..features.background import GRID, _on_grid
from ..features.borders import without_borders
from ..features.flow import clip_flows, estimator_mark, load_estimator
from ..features.flow_measures import flow_features
from ..features.writers import FlowMeasures, _table

CHUNK = 32
"""Frame pairs in memory at once."""


def flow_mark(flow: Mapping, weights: Path | None) -> str:
    """What such flows state in computed_by."""
    known = [hash_file(weights)[:16]] if weights else []
    return " ".join([f"{estimator_mark(flow['estimator'])} side {flow['side']} grid {flow['grid']} pooled {GRID}", *known])


def chunks_of(recording: Recording) -> Iterator[np.ndarray]:
    """All frames of a recording at the size of its set, uint8 [T, H, W, 3]. A chunk begins with the last frame before it."""
    frames = (recording.fitted(picture) for _, picture, _ in recording.pictures(range(recording.frames)))
    chunk = list(islice(frames, 1))
    while len(chunk := [*chunk[-1:], *islice(frames, CHUNK)]) > 1:
        yield np.stack(chunk)


def save_flows(
    clips: Iterable[tuple[str, Iterable[np.ndarray]]], flow: Mapping, weights: Path | None, device: str, array: str, rows: str
) -> None:
    """Save the flows of a shard, float16 [P, 2, GRID, GRID] in pixels of flow.grid, and their row table.

    Args:
        clips: id of each clip, and its frames in chunks. A clip whose source is gone keeps the flows that it has so far.
        flow: section `flow` of the configuration.
    """
    estimate, types = load_estimator(flow["estimator"], weights, device), dict.fromkeys(FlowMeasures.MEASURED, "float64")
    tables = [pd.DataFrame(columns=["clip_id", "pair", *types])]
    with ArrayWriter(array, (2, GRID, GRID), "float16") as writer:
        for clip_id, chunks in clips:
            first = writer.count
            try:
                for frames in chunks:
                    fields = clip_flows(frames, estimate, flow["side"], flow["grid"])
                    measured = vars(flow_features(fields, size=frames.shape[1:3], picture=without_borders(frames)))
                    pairs = writer.append(_on_grid(fields.astype(np.float32))) - first + np.arange(len(fields))
                    tables.append(pd.DataFrame({"clip_id": clip_id, "pair": pairs, **measured}))
            except ClipError as error:
                LOGGER.warning("%s could not be read again: %s", clip_id, error)
    table = _table(tables, {"clip_id": "str", "pair": "int32", **types})
    save_table(rows, table.assign(computed_by=flow_mark(flow, weights)))
