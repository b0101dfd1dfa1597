"""Pieces: extracted videos in the file format of a shard, which a later job takes instead of decoding them again.

A running job saves a piece every few minutes. A finished shard becomes a piece through hard links to its files, which take
no room, and outlast the deletion of the outputs before the job runs again.
"""

from __future__ import annotations

import json
import os
import shutil
import uuid
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, fields, replace
from pathlib import Path
from typing import Any

import numpy as np

from ..._base.machine.faults import raise_if_machine_fault
from ..._base.store import CheckedArray, load_table, save_json
from ..._inputs.datasets.recording import Recording
from ..._video_paper.method.flow_measures import FlowFeatures
from ..extract.indexing import Features
from .files import save_shard
from .records import Settings

INDEX = "index.json"
"""The file of a piece that is written last. A folder without it is what a killed job left."""
NO_FOOTAGE = Recording("", "", "", 0.0, (0, 0))
"""Stands for the recording in features that are only saved."""
Result = tuple[dict[str, Any], Features | None]
"""A video's row of the clip table, and its features."""


@dataclass(frozen=True)
class Index:
    """What a piece says about itself.

    Attributes:
        keys: clip id -> digest of all that determines its row and its features.
        reader: hash of the library and the decoders that made it.
        began_s: when its job began, in seconds since 1970.
        finished: the recipe of its job if it is a finished shard; else ''.
    """

    keys: dict[str, str]
    reader: str
    began_s: float
    finished: str = ""

    @classmethod
    def of(cls, piece: Path) -> Index:
        """Load the index of a piece. Raises OSError, ValueError or TypeError if it is gone or damaged."""
        return cls(**json.loads((piece / INDEX).read_text(encoding="utf-8")))


def save_piece(folder: Path, results: Sequence[Result], index: Index, settings: Settings, groups: Collection[str]) -> Path:
    """Save videos as a new piece in a folder, and return its path. `groups` are those of save_shard."""
    piece = folder / uuid.uuid4().hex
    save_shard(iter(results), settings, {group: str(piece / group) for group in groups})
    save_json(piece / INDEX, asdict(index))
    return piece


def link_piece(folder: Path, paths: Mapping[str, str], index: Index) -> Path:
    """Make the files of a shard a new piece in a folder, and return its path. Without hard links they are copied."""
    piece = folder / uuid.uuid4().hex
    piece.mkdir(parents=True)
    for group, path in paths.items():
        try:
            os.link(path, piece / group)
        except OSError as error:
            raise_if_machine_fault(error)
            shutil.copyfile(path, piece / group)
    save_json(piece / INDEX, asdict(index))
    return piece


class Piece:
    """Some videos of a piece. Their tables lie in memory, and their arrays are read on demand.

    Args:
        groups: the groups of files that it has; see save_shard.

    Attributes:
        rows: clip id -> its row of the clip table. In a piece of flows alone, the row has only the id.

    Raises:
        VidmemError, OSError: a file is damaged or gone.
    """

    def __init__(self, path: Path, groups: Collection[str], clip_ids: Collection[str]) -> None:
        self._path = path
        self.rows: dict[str, dict[str, Any]] = {clip_id: {"clip_id": clip_id} for clip_id in clip_ids}
        if "clips" in groups:
            clips = load_table(path / "clips")
            self.rows = {row["clip_id"]: row for row in clips[clips["clip_id"].isin(list(clip_ids))].to_dict("records")}
        self._keyframes = self._spans("rows", ["frame"]) if "rows" in groups else {}
        self._pairs = self._spans("pairs", [one.name for one in fields(FlowFeatures)]) if "pairs" in groups else {}

    def _spans(self, group: str, columns: list[str]) -> dict[str, tuple[slice, np.ndarray]]:
        """Clip id -> its rows in an array, and some columns of them from the array's table, [n, columns]."""
        table = load_table(self._path / group, ["clip_id", *columns])
        values = table[columns].to_numpy()
        numbers = table.groupby("clip_id", sort=False).indices
        return {name: (slice(own[0], own[-1] + 1), values[own]) for name, own in numbers.items() if name in self.rows}

    def read(self, clip_ids: Sequence[str]) -> list[Result]:
        """Some of its videos. The arrays are mapped for this call only, because mapped pages count as memory of the job."""
        found: dict[str, Features] = {}
        if described := [name for name in clip_ids if name in self._keyframes]:
            descriptors = CheckedArray(self._path / "descriptors")
            for name in described:
                span, frames = self._keyframes[name]
                found[name] = Features(NO_FOOTAGE, frames[:, 0], np.array(descriptors[span]))
        if moving := [name for name in clip_ids if name in self._pairs]:
            flows = CheckedArray(self._path / "flows")
            for name in moving:
                span, measures = self._pairs[name]
                video = found.get(name) or Features(NO_FOOTAGE, np.zeros(0), np.zeros(0))
                found[name] = replace(video, flows=np.array(flows[span]), flow_measures=measures)
        return [(self.rows[name], found.get(name)) for name in clip_ids]
