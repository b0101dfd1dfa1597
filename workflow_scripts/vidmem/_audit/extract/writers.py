"""Writers of the feature files of a shard: descriptors and flows, with the tables of their rows.

A stage that has the frames of a clip appends the clip to each writer, whether the frames themselves are stored or not.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from types import TracebackType
from typing import ClassVar

import numpy as np
import pandas as pd

from ..._base.clip_table import clip_table
from ..._base.hashes import hash_file
from ..._base.machine.threads import in_order
from ..._base.run_scratch import temporary_folder
from ..._base.store import ArrayWriter, save_table
from ..._config.descriptors import has_sscd_scale
from ..._inputs.video.borders import without_borders
from ..._inputs.video.regions import FRAME, Box, RegionPlan
from ..._metrics.background import NUMBERS, pooled_fields
from ..._video_paper.method.flow_measures import flow_features
from ..._weights.pinned import weights_hash
from .clip_features import ClipFeatures, open_features
from .descriptors import describe_frames, load_encoder, memoised, preset_named, resized
from .flow import clip_flows, estimator_mark, load_estimator
from .plain_pictures import plain_descriptors, without_plain
from .plain_pixels import probe, without_plain_pixels


class DescriptorFiles:
    """Writer of the descriptors of a shard. Use as a context manager; the files appear when it ends without an error.

    Frames wait in memory until a batch is full. A batch holds frames of several clips, in order. Memory never holds more
    frames than one batch and one clip. A frame that shows nothing has zeros; see plain_pictures.

    Args:
        array, rows: files of the descriptors and of their row table.
        weights: file of the network, whose hash the fetch stage has checked.
            Descriptors of plain pictures may be kept beside it.
        preset: name of a preset, see preset_named.
        batch: frames described at once.
        threads, device: see load_encoder.
    """

    COLUMNS: ClassVar = {"clip_id": "str", "frame": "int32"}

    def __init__(self, array: Path, rows: Path, weights: Path, preset: str, batch: int, threads: int = 1, device: str = "cpu"):
        self._array, self._rows, self._preset, self._batch = array, rows, preset_named(preset), batch
        encode = load_encoder(self._preset, weights, threads, device)
        reusable = self._preset.backend == "onnx"  # the sums of the others depend on the size of a batch
        self._frames = partial(
            describe_frames, encode=memoised(encode) if reusable else encode, preset=self._preset, batch=batch
        )
        self._plain = None
        if has_sscd_scale(preset):
            self._plain = plain_descriptors(self._frames, Path(weights).parent if reusable else None)
        self._computed_by = f"{preset} {weights_hash(Path(weights))[:16]}"
        self._waiting: list[np.ndarray] = []
        self._tables = [pd.DataFrame(columns=list(self.COLUMNS))]

    def __enter__(self) -> DescriptorFiles:
        self._open = ExitStack()
        known = next(self._frames(probe())) if self._plain is None else self._plain
        self._writer = self._open.enter_context(ArrayWriter(self._array, known.shape[1:], "float16"))
        return self

    def append(self, clip_id: str, frames: np.ndarray) -> None:
        """Take the frames uint8 [T, H, W, 3] of the next clip."""
        self._take(pd.DataFrame({"clip_id": clip_id, "frame": range(len(frames))}), frames)

    def _take(self, rows: pd.DataFrame, pictures: np.ndarray) -> None:
        """Take pictures uint8 [n, H, W, 3] and their rows."""
        self._tables.append(rows)
        for first in range(0, len(pictures), self._batch):
            self._waiting.append(pictures[first : first + self._batch])
            self._describe(self._batch)

    def _describe(self, least: int) -> None:
        """Describe waiting frames, batch by batch, as long as at least `least` frames wait."""
        while self._waiting and sum(map(len, self._waiting)) >= least:
            together = np.concatenate(self._waiting)
            frames = together[: self._batch]
            for block in self._frames(frames):
                plain = self._plain
                self._writer.append(
                    without_plain_pixels(block, frames) if plain is None else without_plain(block, plain, frames)
                )
            self._waiting = [together[self._batch :]] if len(together) > self._batch else []

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        if kind is None:
            self._describe(1)
        self._open.__exit__(kind, error, trace)
        if kind is None:
            save_table(self._rows, _table(self._tables, self.COLUMNS).assign(computed_by=self._computed_by))


class RegionFiles(DescriptorFiles):
    """Writer of the descriptors of regions, each with the frame and the box that it shows. Use it as DescriptorFiles.

    Args:
        plan: which regions are described.
        The others are those of DescriptorFiles.
    """

    COLUMNS: ClassVar = {**DescriptorFiles.COLUMNS, "box": "str"}

    def __init__(
        self, plan: RegionPlan, array: Path, rows: Path, weights: Path, preset: str, batch: int, threads: int = 1,
        device: str = "cpu",
    ):  # fmt: skip
        super().__init__(array, rows, weights, preset, batch, threads, device)
        self._plan = plan

    def append(self, clip_id: str, frames: np.ndarray) -> None:
        """Take the frames uint8 [T, H, W, 3] of the next clip."""
        self.extend([(clip_id, frames)])

    def extend(self, clips: Iterable[tuple[str, np.ndarray]], threads: int = 1) -> None:
        """Take the ids and frames of several clips. Their regions are cut and resized in some threads."""
        for rows, regions in in_order(self._regions_of, clips, threads):
            self._take(rows, regions)

    def _regions_of(self, clip: tuple[str, np.ndarray]) -> tuple[pd.DataFrame, np.ndarray]:
        clip_id, frames = clip
        found = list(self._plan.regions(frames))
        places = [(clip_id, frame, box.text()) for frame, box, _ in found]
        return pd.DataFrame(places, columns=list(self.COLUMNS)), resized([pixels for *_, pixels in found], self._preset)


class FlowMeasures:
    """Writer of what is measured on the flows of a shard: their pooled fields, and their row table.

    Use as a context manager; the files appear when it ends without an error.

    Args:
        pooled, rows: files of the pooled fields (see pooled_fields) and of the row table.
        computed_by: what estimated the flows.
    """

    MEASURED = ("magnitude", "area", "energy", "residual", "entropy")

    def __init__(self, pooled: Path, rows: Path, computed_by: str):
        self._rows, self._computed_by = rows, computed_by
        self._pooler = ArrayWriter(pooled, (NUMBERS,), "float16")
        self._tables = [pd.DataFrame(columns=["clip_id", "pair", *self.MEASURED])]

    def __enter__(self) -> FlowMeasures:
        self._pooler.__enter__()
        return self

    def append(self, clip_id: str, fields: np.ndarray, size: tuple[int, int], picture: Box = FRAME) -> None:
        """Measure the flows float [P, 2, h, w] of the next clip.

        Args:
            size: (height, width) of its frames.
            picture: part of its frames without still borders.
        """
        self._pooler.append(pooled_fields(fields))
        if len(fields):
            measured = vars(flow_features(fields, size=size, picture=picture))
            self._tables.append(pd.DataFrame({"clip_id": clip_id, "pair": range(len(fields)), **measured}))

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self._pooler.__exit__(kind, error, trace)
        if kind is None:
            table = _table(self._tables, {"clip_id": "str", "pair": "int32", **dict.fromkeys(self.MEASURED, "float64")})
            save_table(self._rows, table.assign(computed_by=self._computed_by))


class FlowFiles:
    """Writer of the flows of a shard and of FlowMeasures, as a context manager. The workflow uses extract in its place."""

    def __init__(self, array: Path, pooled: Path, rows: Path, weights: Path | None, flow: dict, device: str = "cpu"):
        self._side, self._grid = flow["side"], flow["grid"]
        self._estimate = load_estimator(flow["estimator"], weights, device)
        known = [hash_file(weights)[:16]] if weights else []
        computed_by = " ".join([f"{estimator_mark(flow['estimator'])} side {self._side} grid {self._grid}", *known])
        self._measures = FlowMeasures(pooled, rows, computed_by)
        self._writer = ArrayWriter(array, (2, self._grid, self._grid), "float16")

    def __enter__(self) -> FlowFiles:
        self._open = ExitStack()
        self._open.enter_context(self._writer)
        self._open.enter_context(self._measures)
        return self

    def append(self, clip_id: str, frames: np.ndarray) -> None:
        """Take the frames uint8 [T, H, W, 3] of the next clip."""
        if len(frames) < 2:
            return
        fields = clip_flows(frames, self._estimate, self._side, self._grid)
        self._writer.append(fields)
        self._measures.append(clip_id, fields, frames.shape[1:3], without_borders(frames))

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self._open.__exit__(kind, error, trace)


def write_clips(
    clips: Iterable[tuple[dict, np.ndarray]], descriptors: DescriptorFiles, flows: FlowFiles, table: Path
) -> pd.DataFrame:
    """Write the features of clips, each a row and frames uint8 [T, H, W, 3], and their clip table; return the table."""
    rows = []
    with descriptors, flows:
        for row, pictures in clips:
            rows.append(row)
            if len(pictures):
                descriptors.append(row["clip_id"], pictures)
                flows.append(row["clip_id"], pictures)
    made = clip_table(rows)
    save_table(table, made)
    return made


def features_of(
    clips: Iterable[tuple[dict, np.ndarray]], descriptors: Mapping, flow: dict, weights: str, flow_weights: Sequence[str],
    threads: int,
) -> tuple[pd.DataFrame, dict[str, ClipFeatures]]:  # fmt: skip
    """Clip table, and features by kind, of a few clips as write_clips takes them. Nothing of them is kept on disk."""
    with temporary_folder() as folder:
        table, array, rows, fields, pooled, pairs = (
            Path(folder, name) for name in ("clips", "array", "rows", "fields", "pooled", "pairs")
        )
        described = DescriptorFiles(array, rows, Path(weights), descriptors["preset"], descriptors["batch"], threads)
        flows = FlowFiles(fields, pooled, pairs, Path(flow_weights[0]) if flow_weights else None, flow)
        made = write_clips(clips, described, flows, table)
        return made, {"content": open_features(table, array, rows), "motion": open_features(table, fields, pairs)}


def _table(tables: list[pd.DataFrame], types: dict[str, str]) -> pd.DataFrame:
    """Concatenate tables, the first of which is empty and states the columns.

    Args:
        types: type of each column.
    """
    return pd.concat(tables[1:] or tables, ignore_index=True).astype(types)[list(types)]
