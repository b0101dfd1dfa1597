"""Hold the frames that were decoded last in memory. The tests of one pair of videos ask for the same frames many times."""

from __future__ import annotations

import threading
from collections import Counter, OrderedDict
from collections.abc import Hashable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

import numpy as np

MAX_BYTES = 160_000_000
"""About a minute of video, which holds a clip and its closest neighbours."""

Frame = tuple[np.ndarray, bool]
"""Pixels uint8 [h, w, 3], and whether they are damaged."""


class RecentFrames:
    """Frames by a key. The one that was used longest ago is dropped first. Threads may share the object.

    A video that is read above its frame rate gives one array under several keys. Its bytes count once.
    """

    def __init__(self) -> None:
        self._frames = OrderedDict[Hashable, Frame]()
        self._n_keys = Counter[int]()  # by the id of an array
        self._bytes = 0
        self._lock = threading.Lock()

    def get(self, key: Hashable) -> Frame | None:
        """A frame; None if it is not held."""
        with self._lock:
            if key in self._frames:
                self._frames.move_to_end(key)
            return self._frames.get(key)

    def add(self, key: Hashable, frame: Frame) -> None:
        """Hold a frame, which nobody may change afterwards."""
        with self._lock:
            if key not in self._frames:
                self._frames[key] = frame
                if id(frame[0]) not in self._n_keys:
                    self._bytes += frame[0].nbytes
                self._n_keys[id(frame[0])] += 1
            while self._bytes > MAX_BYTES:
                self._drop_oldest()

    def _drop_oldest(self) -> None:
        _, (pixels, _) = self._frames.popitem(last=False)
        self._n_keys[id(pixels)] -= 1
        if not self._n_keys[id(pixels)]:
            del self._n_keys[id(pixels)]
            self._bytes -= pixels.nbytes


RECENT: ContextVar[RecentFrames | None] = ContextVar("recent frames", default=None)


@contextmanager
def holding_frames() -> Iterator[None]:
    """Inside this block, or a function with this decorator, recordings share the frames that they have decoded lately."""
    token = RECENT.set(RECENT.get() or RecentFrames())
    try:
        yield
    finally:
        RECENT.reset(token)
