"""Span reader."""

from __future__ import annotations

from collections import deque

import numpy as np

from .._align.thumbnails import Thumbnail
from .._datasets.recording import Recording
from .._extract.indexing import kept_thumbnails
from ..errors import ClipError


class SpanReader:
    """Frames of a recording, which are decoded only when they are asked for. The spans must begin in ascending order."""

    def __init__(self, recording: Recording) -> None:
        self._recording, self._asked, self._held = recording, deque[int](), dict[int, np.ndarray]()
        self._reader, self._fault = recording.pictures(iter(self._asked.popleft, None)), "its frames could not be read again"
        self._next = 0

    def frame(self, number: int, span: range) -> np.ndarray:
        """A frame of a span, uint8 [h, w, 3]. Raises ClipError if it cannot be read."""
        self._held = {held: frame for held, frame in self._held.items() if held >= span.start}
        if number not in self._held and (kept := self._recording.kept_picture(number)) is not None:
            return kept
        # A decoder cannot go back, so the frames that it passes are held.
        for missing in range(max(span.start, self._next), number + 1) if number not in self._held else ():
            self._asked.append(missing)
            try:
                self._held[missing], self._next = next(self._reader)[1], missing + 1
            except (ClipError, StopIteration) as error:
                self._fault = getattr(error, "reason", self._fault)
                raise ClipError("undecodable", self._fault) from error
        return self._held[number]

    def thumbnails(self, span: range) -> list[Thumbnail]:
        """Thumbnails of a span, from the cache if it has them."""
        return kept_thumbnails(self._recording, span) or [Thumbnail.of(self.frame(number, span)) for number in span]
