"""Read the moments that rows of the search point at, and hold the latest ones in memory."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from typing import NamedTuple

import pandas as pd

from ..._inputs.datasets.recording import Recording, Recordings
from ...errors import ClipError, VidmemError
from ..search.segments import SEGMENT_TYPES, Segment
from .candidates import Match
from .moments import SAMPLE_REACH_S, SOURCE_REACH_S, Moment
from .parts import part_of
from .rivals import COMPARED_ITEMS

MAX_HELD_SPANS = 3 * COMPARED_ITEMS
"""Decoded spans in memory. The pairs of one sample share their rivals, and all moments of a short video share one span."""


class Position(NamedTuple):
    """Where a moment lies. `side` is 'query' or 'reference', and `name` a clip id; the rest are arguments of Moment."""

    side: str
    name: str
    frame: int
    within: range | None = None
    direction: int = 1


class Footage:
    """The frames of some queries and of the training items. Reading raises ClipError or VidmemError if a file is lost.

    Args:
        segments: those of these queries, which say where one has several parts; None for windows.

    Attributes:
        failed_reads: how many moments could not be read so far.
    """

    def __init__(self, queries: Recordings, corpus: Recordings, segments: pd.DataFrame | None = None) -> None:
        self.failed_reads = 0
        self._fetch = {"query": queries, "reference": corpus}
        self._recordings: dict[str, dict[str, Recording]] = {"query": {}, "reference": {}}
        self._held: dict[tuple, Moment] = {}
        self._segments = _aligned_segments(segments)

    def prefetch(self, matches: Collection[Match]) -> None:
        """Look up the recordings of many matches at once, because each look-up lists a streamed corpus."""
        for side, fetch in self._fetch.items():
            with suppress(VidmemError, ClipError):  # each clip is then asked for alone, and gets its own reason
                self._recordings[side].update(fetch({match[side] for match in matches}))

    def recording(self, side: str, name: str) -> Recording:
        """The recording of a clip; see Position."""
        if name not in self._recordings[side]:
            self._recordings[side].update(self._fetch[side]([name]))
        return self._recordings[side][name]

    def query_fps(self, name: str) -> float:
        """Frame rate of a query in Hz; 0 if its recording has not been found."""
        recording = self._recordings["query"].get(name)
        return 0.0 if recording is None else recording.fps

    def source_position(self, match: Match) -> Position:
        """Where a match lies in its source."""
        return Position("reference", match["reference"], int(match["reference_frame"]))

    def sample_position(self, match: Match) -> Position:
        """Where a match lies in its sample, with the part of the sample that it concerns."""
        name = match["query"]
        frame = int(match["query_frame"])
        part = part_of(frame, match["reference"], self._segments.get(name, []), self._frames_left)
        return Position("query", name, frame, *part)

    def _frames_left(self, segment: Segment) -> float:
        """How many frames of its source remain after a segment; infinite if that file is lost."""
        with suppress(VidmemError, ClipError):
            sample = self.recording("query", segment.query)
            source = self.recording("reference", segment.reference)
            return source.frames - segment.reference_first - segment.frames * segment.speed * source.fps / (sample.fps or 1)
        return math.inf

    def moment(self, position: Position) -> Moment:
        """Read a frame with the seconds around it."""
        side, name, frame, within, direction = position
        reach_s = SAMPLE_REACH_S if side == "query" else SOURCE_REACH_S
        with self.counting_failures():
            unread = Moment(self.recording(side, name), frame, reach_s, within, direction)
            key = (side, name, unread.span, direction)
            self._held[key] = self._held.pop(key, unread)  # the span that was used last comes last
            if len(self._held) > MAX_HELD_SPANS:
                del self._held[next(iter(self._held))]
            return self._held[key].at(frame)

    def single_frame(self, video: Recording, frame: int) -> Moment:
        """Read one frame of a video, as if it were an image."""
        with self.counting_failures():
            return Moment(video, frame, reach_s=0).at(frame)

    @contextmanager
    def counting_failures(self) -> Iterator[None]:
        """Add to `failed_reads` if a block, or a decorated function, cannot read a file."""
        try:
            yield
        except VidmemError, ClipError:
            self.failed_reads += 1
            raise


def _aligned_segments(segments: pd.DataFrame | None) -> dict[str, list[Segment]]:
    """Query -> its aligned segments."""
    if segments is None or "fit" not in segments:
        return {}
    aligned = segments.loc[segments["fit"] > 0, list(SEGMENT_TYPES)].groupby("query")
    return {name: [Segment(**row) for row in rows.to_dict("records")] for name, rows in aligned}
