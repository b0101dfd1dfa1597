"""Step 1: decode each video once, for the descriptors of its keyframes, its optical flow and its thumbnails."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import astuple, replace
from functools import cache, partial
from itertools import groupby
from typing import Any, cast

import numpy as np

from .._base.cache import Entry
from .._base.logs import LOGGER, progress
from .._base.machine.devices import in_order
from .._base.store import hash_file
from .._datasets.recording import Recording
from .._extract.flow import Estimator, clip_flows, estimator_mark, load_estimator
from .._extract.indexing import Companion, Features, index_video, indexed_rows
from .._metrics.background import GRID, on_grid
from .._metrics.flow_measures import flow_features
from .._metrics.registry import KINDS
from .._video.borders import without_borders
from ..errors import ClipError
from .records import Settings, Video

PAIRS_AT_ONCE = 32
"""Frame pairs of a whole video in memory at once."""

Extracted = Iterator[tuple[dict[str, Any], Features | None]]
"""Each video's row of the clip table, and its features; None where the row says why there are none."""


def extract(videos: Iterable[Video], settings: Settings, kinds: Collection[str] = KINDS) -> Extracted:
    """The features of videos, in their order. What the cache has for a file's content is not computed again.

    Args:
        kinds: 'content' for descriptors and thumbnails, 'motion' for flow.

    Raises:
        VidmemError: our own code fails on several files. A file that cannot be read only gets a status.
    """
    estimator = cache(partial(load_estimator, settings.flow.estimator, settings.flow_weights, settings.device))
    ahead = settings.flow_follows and settings.flow.estimator == "dis"
    companion: Callable[[], Companion] = partial(Companion, settings.shards)
    if "motion" in kinds or ahead:
        companion = partial(_FlowEstimator, settings, estimator, flow_mark(settings), "motion" in kinds)
    threads = settings.threads if settings.flow.estimator == "dis" or "motion" not in kinds else 1  # RAFT has its own

    def with_flow(found: tuple[dict[str, Any], Features | None]) -> tuple[dict[str, Any], Features | None]:
        return found[0], found[1] and companion().added_to(found[1])

    for (form, is_sample), group in groupby(videos, lambda one: (type(one.source), one.is_sample)):
        if form is tuple:
            listed = [(row, *source) for row, source, _ in cast(Any, group)]
            found = indexed_rows(listed, settings.describe, is_sample, settings.longest_s, companion, threads)
            yield from progress(found, "read samples" if is_sample else "read real videos", len(listed), "video")
        else:
            found = (_of_recordings if form is Recording else _of_windows)(group, settings, "content" in kinds)
            yield from in_order(with_flow, found, threads) if "motion" in kinds else found


def _of_recordings(videos: Iterable[Any], settings: Settings, embed: bool) -> Extracted:
    """Samples whose length is known; or, without `embed`, any videos that lack only their flow."""
    for row, recording, _ in videos:
        try:
            video = index_video(recording, settings.describe, True) if embed else Features(recording, np.zeros(0), np.zeros(0))
            yield row | {"count": video.recording.frames}, video
        except ClipError as error:
            yield row | {"status": error.status, "reason": error.reason}, None


def _of_windows(videos: Iterable[Any], settings: Settings, embed: bool) -> Extracted:
    """Every frame is a keyframe. A batch of the network takes several windows, because one image would leave a GPU idle."""
    for batch in _batches(videos, settings.describe.batch * embed):
        descriptors = settings.describe([frame for one in batch for frame in one.source] if embed else [])
        for row, frames, _ in batch:
            recording = Recording.of_frames(frames, row["fps"], frames.shape[1:3])
            yield row, Features(recording, np.arange(len(frames)), descriptors[: len(frames)]) if len(frames) else None
            descriptors = descriptors[len(frames) :]


def _batches(videos: Iterable[Any], frames: int) -> Iterator[list]:
    batch = []
    for video in videos:
        batch.append(video)
        if sum(len(one.source) for one in batch) >= frames:
            yield batch
            batch = []
    yield batch


def flow_mark(settings: Settings) -> str:
    """What flows state in computed_by."""
    flow, weights = settings.flow, f" {hash_file(settings.flow_weights)[:16]}" if settings.flow_weights else ""
    return f"{estimator_mark(flow.estimator)} side {flow.side} grid {flow.grid}{f' pooled {GRID}' * settings.whole}{weights}"


class _FlowEstimator(Companion):
    """Estimates the flow of one video, from the frames that are decoded for its descriptors if there are any.

    Args:
        mark: see flow_mark.
        is_due: whether flow is asked for now. If not, it is computed only for frames that the cache has no room for.
            The job that asks later then finds it there, and need not decode the video again.
    """

    def __init__(self, settings: Settings, estimator: Callable[[], Estimator], mark: str, is_due: bool) -> None:
        super().__init__(settings.shards)
        self._settings, self._estimator, self._is_due = settings, estimator, is_due
        self._key = mark, "cpu" if settings.flow.estimator == "dis" else settings.device
        self._frames, self._parts = list[np.ndarray](), list[tuple]()

    def has_room(self, size: int) -> bool:
        """See Companion."""
        has_room = super().has_room(size)
        self._is_due |= not has_room
        return has_room

    def observe(self, recording: Recording, frame: np.ndarray) -> None:
        """Take the next frame."""
        if self._is_due and self._settings.frames > 1:
            self._frames.append(recording.fitted(frame))
        if len(self._frames) > PAIRS_AT_ONCE:
            self._parts.append(self._measure(np.stack(self._frames)))
            del self._frames[:-1]

    def added_to(self, video: Features) -> Features:
        """Features with their flow. An image has none, and neither has a video whose file is gone."""
        recording = video.recording
        try:
            if self._is_due and recording.frames > 1 and (recording.held is not None or self._settings.frames > 1):
                flows, measures = Entry(recording.key, self._key).get(lambda: self._compute(recording))
                video = replace(video, flows=flows, flow_measures=measures)
        except ClipError as error:
            LOGGER.warning("%s could not be read again: %s", recording.file, error)
        return video

    def _compute(self, recording: Recording) -> tuple[np.ndarray, ...]:
        if recording.held is not None:
            return self._measure(recording.held)
        if not self._frames:
            for _, frame, _ in recording.pictures(range(recording.frames)):
                self.observe(recording, frame)
        parts = self._parts + ([self._measure(np.stack(self._frames))] if self._frames[1:] else [])
        if sum(len(flows) for flows, _ in parts) < recording.frames - 1:
            raise ClipError("undecodable", "it has fewer frames now")
        return tuple(map(np.concatenate, zip(*parts)))

    def _measure(self, frames: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Flows and their measures; see Features. Those of whole videos are measured on the full grid, and kept pooled."""
        flows = clip_flows(frames, self._estimator(), self._settings.flow.side, self._settings.flow.grid)
        measures = np.column_stack(astuple(flow_features(flows, size=frames.shape[1:3], picture=without_borders(frames))))
        return on_grid(flows.astype(np.float32)).astype(np.float16) if self._settings.whole else flows, measures
