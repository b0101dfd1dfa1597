"""Step 1: decode each video once, for the descriptors of its keyframes, its optical flow and its thumbnails."""

from __future__ import annotations

import threading
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import astuple, replace
from functools import cache, partial
from itertools import groupby
from typing import Any

import numpy as np

from ..._base.cache import Entry
from ..._base.hashes import hash_file
from ..._base.logs import LOGGER, progress
from ..._base.machine.threads import in_order
from ..._base.reasons import reason_cells
from ..._inputs.datasets.recording import Recording
from ..._inputs.video.borders import without_borders
from ..._inputs.video.stored_frames import at_set_size
from ..._metrics.background import GRID, on_grid
from ..._metrics.registry import KINDS
from ..._video_paper.method.flow_measures import flow_features
from ...errors import ClipError
from ..extract.fast_flow import fast_flows, small_grey
from ..extract.flow import Estimator, clip_flows, estimator_mark, load_estimator
from ..extract.indexing import Companion, Features, index_video, indexed_rows
from .records import Settings, Video

FRAME_PAIRS_AT_ONCE = 32
"""Flow is estimated for so many frame pairs at once, so that a whole video need not fit into memory."""
_LOADING_ESTIMATOR = threading.Lock()
"""Without it, each thread would load a network of its own."""

Extracted = Iterator[tuple[dict[str, Any], Features | None]]
"""Each video's row of the clip table, and its features; None where the row says why there are none."""


def extract(videos: Iterable[Video], settings: Settings, kinds: Collection[str] = KINDS) -> Extracted:
    """The features of videos, in their order. What the cache has for a file's content is not computed again.

    Args:
        kinds: 'content' for descriptors and thumbnails, 'motion' for flow.

    Raises:
        VidmemError: our own code fails on several files. A file that cannot be read only gets a status.
    """
    wants_content = "content" in kinds
    wants_flow = "motion" in kinds
    raft_fills_cores = wants_flow and settings.flow.is_network and settings.device == "cpu"
    threads = 1 if raft_fills_cores else settings.threads
    companion: Callable[..., Companion] = partial(Companion, settings.shards)
    if wants_flow or (settings.flow_follows and not settings.flow.is_network):
        estimator = cache(partial(load_estimator, settings.flow.estimator, settings.flow_weights, settings.device))
        companion = partial(_FlowEstimator, settings, estimator, flow_mark(settings), is_due=wants_flow)

    def with_flow(extracted: tuple[dict[str, Any], Features | None]) -> tuple[dict[str, Any], Features | None]:
        row, features = extracted
        if features is None:
            return row, None
        return row, companion().added_to(features)

    for (form, is_sample), group in groupby(videos, lambda video: (type(video.source), video.is_sample)):
        if form is tuple:  # listed files, whose flow is estimated while they are decoded
            beside = partial(companion, keeps_pixels=is_sample or not settings.first_pass)
            yield from _of_files(group, settings, is_sample, beside, threads)
            continue
        if form is Recording:
            found = _of_recordings(group, settings, embed=wants_content)
        else:
            found = _of_windows(group, settings, embed=wants_content)
        if wants_flow:
            found = in_order(with_flow, found, threads)
        yield from found


def _of_files(
    videos: Iterable[Any], settings: Settings, is_sample: bool, companion: Callable[[], Companion], threads: int
) -> Extracted:
    """The features of listed files, which are read whole."""
    listed = [(row, item, wanted) for row, (item, wanted), _ in videos]
    found = indexed_rows(
        listed, settings.describe, is_sample, settings.longest_s, companion, threads, settings.describe.is_on_gpu
    )
    task = "read samples" if is_sample else "read real videos"
    yield from progress(found, task, len(listed), "video")


def _of_recordings(videos: Iterable[Any], settings: Settings, embed: bool) -> Extracted:
    """The features of recordings, whose length is known.

    With `embed` they are embedded as samples. Without it they get empty features, to which the caller adds the flow.
    """
    for row, recording, _ in videos:
        try:
            if embed:
                video = index_video(recording, settings.describe, sample=True)
            else:
                video = Features(recording, np.zeros(0), np.zeros(0))
            yield row | {"count": video.recording.frames}, video
        except ClipError as error:
            yield row | {"status": error.status, **reason_cells(error.reason)}, None


def _of_windows(videos: Iterable[Any], settings: Settings, embed: bool) -> Extracted:
    """The features of windows, in which every frame is a keyframe.

    A batch of the network takes several windows, because a single image would leave a GPU idle.
    While a GPU has one batch, the next is read and resized.
    """

    def described(batch: list) -> tuple[list, np.ndarray]:
        frames = (frame for video in batch for frame in at_set_size(video.source, video.row.get("provenance", "")))
        return batch, settings.describe([*frames] if embed else [])

    batches = _batches(videos, settings.describe.batch if embed else 0)
    threads = min(settings.threads, 2) if embed and settings.describe.is_on_gpu else 1
    for batch, descriptors in in_order(described, batches, threads):
        for row, frames, _ in batch:
            recording = Recording.of_frames(frames, row["fps"], frames.shape[1:3])
            if len(frames):
                yield row, Features(recording, np.arange(len(frames)), descriptors[: len(frames)])
            else:
                yield row, None
            descriptors = descriptors[len(frames) :]


def _batches(videos: Iterable[Any], min_frames: int) -> Iterator[list]:
    batch = []
    for video in videos:
        batch.append(video)
        if sum(len(window.source) for window in batch) >= min_frames:
            yield batch
            batch = []
    yield batch


def flow_mark(settings: Settings) -> str:
    """How flow is computed, as a text. Stored flows carry it in their column computed_by, and the cache in its keys."""
    flow = settings.flow
    mark = f"{estimator_mark(flow.estimator)} side {flow.side} grid {flow.grid}"
    if settings.whole:
        mark += f" pooled {GRID}"
    if settings.flow_weights:
        mark += f" {hash_file(settings.flow_weights)[:16]}"
    return mark


def full_flow(settings: Settings, recording: Recording, pairs: range) -> tuple[np.ndarray, np.ndarray]:
    """The flows of some frame pairs and their measures, as an audit without a first pass has them; see Features.

    Raises:
        ClipError: the file cannot be read again.
    """
    full = replace(settings, flow=settings.flow._replace(estimator="dis"))

    def compute() -> tuple[np.ndarray, np.ndarray]:
        frames = [recording.fitted(frame) for _, frame, _ in recording.pictures(range(pairs.start, pairs.stop + 1))]
        if len(frames) <= len(pairs):
            raise ClipError("undecodable", "it has fewer frames now")
        return _measure_flow(np.stack(frames), load_estimator("dis"), full)

    return Entry(recording.key, flow_mark(full), pairs).get(compute)


def _measure_flow(frames: np.ndarray, estimator: Estimator, settings: Settings) -> tuple[np.ndarray, np.ndarray]:
    """The flows between some frames, uint8 [T, H, W, 3], and their measures; see Features.

    The flows of whole videos are measured on the full grid, and then pooled.
    """
    flows = clip_flows(frames, estimator, settings.flow.side, settings.flow.grid)
    measures = flow_features(flows, size=frames.shape[1:3], picture=without_borders(frames))
    if settings.whole:
        flows = on_grid(flows.astype(np.float32)).astype(np.float16)
    return flows, np.column_stack(astuple(measures))


class _FlowEstimator(Companion):
    """Estimates the flow of one video, from the frames that are decoded for its descriptors if there are any.

    Args:
        mark: see flow_mark.
        is_due: whether flow is asked for now. If not, it is computed only for frames that the cache has no room for.
            The job that asks later then finds it there, and need not decode the video again.
    """

    def __init__(
        self, settings: Settings, estimator: Callable[[], Estimator], mark: str, is_due: bool, keeps_pixels: bool = True
    ) -> None:
        super().__init__(settings.shards, keeps_pixels)
        self._settings = settings
        self._estimator = estimator
        self._is_due = is_due
        device = settings.device if settings.flow.is_network else "cpu"
        self._cache_key = (mark, device, settings.size if settings.flow.is_first_pass else ())
        self._frames: list[np.ndarray] = []
        self._parts: list[tuple[np.ndarray, np.ndarray]] = []

    def has_room(self, size: int) -> bool:
        """See Companion."""
        has_room = super().has_room(size)
        if not has_room:
            self._is_due = True
        return has_room

    def observe(self, recording: Recording, frame: np.ndarray) -> None:
        """Take the next frame."""
        if self._is_due and self._settings.frames > 1:
            self._frames.append(small_grey(recording, frame) if self._settings.flow.is_first_pass else recording.fitted(frame))
        if len(self._frames) > FRAME_PAIRS_AT_ONCE:
            self._parts.append(self._measure(np.stack(self._frames)))
            del self._frames[:-1]

    def added_to(self, video: Features) -> Features:
        """Features with their flow. An image has none, and neither has a video whose file is gone."""
        recording = video.recording
        has_motion = recording.frames > 1 and (recording.held is not None or self._settings.frames > 1)
        if not self._is_due or not has_motion:
            return video
        try:
            flows, measures = Entry(recording.key, self._cache_key).get(lambda: self._compute(recording))
        except ClipError as error:
            LOGGER.warning("%s could not be read again: %s", recording.file, error)
            return video
        return replace(video, flows=flows, flow_measures=measures)

    def _compute(self, recording: Recording) -> tuple[np.ndarray, ...]:
        if recording.held is not None and self._settings.flow.is_first_pass:
            return self._measure(np.stack([small_grey(recording, frame) for frame in recording.held]))
        if recording.held is not None:
            return self._measure(recording.held)
        if not self._frames:
            for _, frame, _ in recording.pictures(range(recording.frames)):
                self.observe(recording, frame)
        parts = list(self._parts)
        if len(self._frames) > 1:
            parts.append(self._measure(np.stack(self._frames)))
        if sum(len(flows) for flows, _ in parts) < recording.frames - 1:
            raise ClipError("undecodable", "it has fewer frames now")
        flows, measures = zip(*parts)
        return np.concatenate(flows), np.concatenate(measures)

    def _measure(self, frames: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        if self._settings.flow.is_first_pass:
            flows, measures = fast_flows(frames, self._settings.size, self._settings.flow.grid)
            return flows, np.column_stack(astuple(measures))
        with _LOADING_ESTIMATOR:
            estimator = self._estimator()
        return _measure_flow(frames, estimator, self._settings)
