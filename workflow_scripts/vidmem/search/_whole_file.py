"""One file of the user, looked up as the samples of an audit of whole videos are: window by window, all of it."""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd

from ..base.clip_table import clip_row, clip_table
from ..base.logs import progress
from ..base.store import save_table
from ..corpus._recording import Recording
from ..corpus.clip_frames import Frames
from ..corpus.item import Item, Place
from ..corpus.reading import wanted_of
from ..corpus.whole_file import FILE_SET
from ..errors import ClipError, VidmemError
from ..features.clip_features import ClipFeatures, open_features
from ._indexing import Describer, Indexed, as_features, index_video
from ._video_flows import chunks_of, save_flows
from ._videos import VideoSearch, held_recording
from .file_search import FileSearch, SearchedSet
from .motion_search import search_motion_set

SHORTEST = 16
"""Frames of a window at least. A corpus of stills has one frame a clip."""


class WholeFile:
    """The windows of a file with their keyframes and flows.

    Args:
        corpus, flow: entry of the corpus, and section `flow`, of the configuration.
        weights: of the flow estimator; None for one without.

    Attributes:
        windows: their clip table; a window that cannot be decoded has count 0 and a reason.

    Raises:
        VidmemError: the file cannot be read as footage.
    """

    def __init__(self, path: Path, corpus: Mapping, describe: Describer, flow: Mapping, weights: Path | None):
        self._corpus, self._describe = corpus, describe
        self._samples: dict[str, Indexed] = {}
        self.windows = clip_table(self._read(*one) for one in progress(list(_windows(path, corpus)), "read", unit="window"))
        with tempfile.TemporaryDirectory() as folder:
            table, array, rows = (str(Path(folder, name)) for name in ("clips", "flows", "pairs"))
            save_table(table, self.windows)
            moving = ((name, chunks_of(one.recording)) for name, one in self._samples.items())
            save_flows(moving, flow, weights, "cpu", array, rows)
            self._flows = open_features(table, array, rows)

    def _read(self, name: str, window: Recording) -> dict:
        about = {"clip_id": name, "set": FILE_SET, "fps": float(window.fps)}
        try:
            self._samples[name] = index_video(window, self._describe, sample=True)
        except ClipError as error:
            return clip_row({"start_s": window.start_s}, status=error.status, reason=error.reason, **about)
        return clip_row({"start_s": window.start_s}, count=self._samples[name].recording.frames, **about)

    def frames(self, window: str) -> np.ndarray:
        """Frames of a window at the size of the corpus, uint8 [T, H, W, 3]."""
        video = self._samples[window].recording
        return np.stack([video.fitted(picture) for _, picture, _ in video.pictures(range(video.frames))])

    def verified_by(self) -> tuple[ClipFeatures, Callable[[Collection[str]], dict[str, Recording]]]:
        """The descriptors of the windows, and what gives their footage."""
        features = as_features(self._samples, self._describe.computed_by)
        return features, lambda names: {name: self._samples[name].recording for name in names}

    def matches(self, lookup: FileSearch, searched: SearchedSet, frames: Frames) -> pd.DataFrame:
        """What FileSearch.matches gives. `frames` knows the clips of the searched set."""

        def recording(clip_id: str) -> Recording:
            key = searched.name, clip_id
            return frames._recording(*key) or held_recording(frames.of(*key), frames.fps(*key), self._corpus)

        indexes, search = searched.indexes, dict(lookup.search)
        found = VideoSearch(searched.references["content"], self._describe, search, recording, indexes.get("content"))
        wanted = replace(lookup.comparison, metrics=(lookup.comparison.configured,))
        moved = search_motion_set(wanted, self._flows, searched.references, search, lambda _: None, indexes.get("motion"))
        kinds = {"content": found(self._samples)[0], "motion": moved[moved["metric"] == wanted.configured.name]}
        tables = [table.assign(kind=kind) for kind, table in kinds.items()]
        return pd.concat([table for table in tables if len(table)] or tables[:1], ignore_index=True)


def _windows(path: Path, corpus: Mapping) -> Iterator[tuple[str, Recording]]:
    """Windows that cover a file, at each rate and fit of the corpus. The last one ends with the file."""
    for manner, (fps, fit) in enumerate(sorted({(source["fps"], source["fit"]) for source in corpus["sources"]})):
        try:
            whole = Recording.of_item(
                Item("", FILE_SET, "folder", Place(str(path))), wanted_of(dict(corpus), {"fps": fps, "fit": fit})
            )
            seconds = whole.seconds()
            frames = max(1, int(seconds[0] * whole.fps + 1e-6)) if seconds else sum(1 for _ in whole.pictures(range(2**31)))
        except ClipError as error:
            raise VidmemError("a video or an image", str(error), str(path), "config key clip") from error
        length = min(frames, max(SHORTEST, corpus["frames"]))
        for number, first in enumerate(range(0, frames, length), 1):
            yield f"{manner}-{number:04d}", whole.excerpt(min(first, frames - length), length)
