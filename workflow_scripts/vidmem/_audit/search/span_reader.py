"""Read several spans of a video in one pass of the decoder."""

from __future__ import annotations

from collections import deque
from functools import cached_property

import numpy as np

from ..._inputs.datasets.recording import Recording
from ..._inputs.video.regions import FRAME
from ...errors import ClipError
from ..align.thumbnails import Thumbnail
from ..extract.indexing import kept_thumbnails


class SpanReader:
    """Frames of a recording, which are decoded only when they are asked for. The spans must begin in ascending order."""

    def __init__(self, recording: Recording) -> None:
        self._recording = recording
        self._asked: deque[int] = deque()
        self._reader = recording.pictures(iter(self._asked.popleft, None))
        self._held: dict[int, np.ndarray] = {}
        self._next = 0
        self._fault = "its frames could not be read again"

    @cached_property
    def _is_kept(self) -> bool:
        return self._recording.is_kept

    def frame(self, number: int, span: range) -> np.ndarray:
        """A frame of a span, uint8 [h, w, 3]. Raises ClipError if it cannot be read."""
        self._held = {held: frame for held, frame in self._held.items() if held >= span.start}
        if number in self._held:
            return self._held[number]
        cached = self._recording.kept_picture(number) if self._is_kept else None
        if cached is not None:
            return cached
        # A decoder cannot go back, so the frames that it passes are held.
        for missing in range(max(span.start, self._next), number + 1):
            self._held[missing] = self._decode(missing)
            self._next = missing + 1
        return self._held[number]

    def _decode(self, number: int) -> np.ndarray:
        self._asked.append(number)
        try:
            _, frame, _ = next(self._reader)
        except (ClipError, StopIteration) as error:
            self._fault = getattr(error, "reason", self._fault)
            raise ClipError("undecodable", self._fault) from error
        return frame

    def thumbnails(self, span: range, with_bars: int | None = None) -> list[Thumbnail]:
        """Thumbnails of a span, from the cache if it has them. If `with_bars` names a frame, only its bars are looked for."""

        def thumbnail(number: int) -> Thumbnail:
            frame = self.frame(number, span)
            if with_bars in (None, number):
                return Thumbnail.of(frame)
            return Thumbnail(Thumbnail.grey_of(frame), frame.shape[:2], FRAME)

        return kept_thumbnails(self._recording, span) or [thumbnail(number) for number in span]
