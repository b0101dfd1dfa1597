"""Moments."""

from __future__ import annotations

import math
from copy import copy
from functools import lru_cache

import cv2
import numpy as np

from .._align.images import Image
from .._align.thumbnails import Thumbnail
from .._datasets.recording import Recording
from .._extract.indexing import kept_thumbnails
from ..errors import ClipError
from .changes import SEGMENT_S

REACH_S = (SEGMENT_S, 1.5 * SEGMENT_S)
"""Seconds on either side of the matching frame that are compared in the sample, and searched in the training clip."""


class Moment:
    """A frame of a recording with the seconds around it, which are read when they are first needed.

    Its attributes raise ClipError if the source cannot be read.

    Args:
        within: the frames that may be taken; None for all.
        direction: -1 for a part of a sample that plays its source backwards.
    """

    def __init__(self, recording: Recording, frame: int, reach_s: float, within: range | None = None, direction: int = 1):
        self.recording, self.frame, self.direction = recording, frame, direction
        reach, within = math.ceil(reach_s * recording.fps), within or range(recording.frames)
        first = max(within.start, min(frame - reach, within.stop - 2 * reach - 1))
        self.span = range(first, min(within.stop, first + 2 * reach + 1))
        self._decoded, self._greys, self._images = list[np.ndarray](), list[np.ndarray](), dict[int, Image]()

    def _pictures(self) -> list[np.ndarray]:
        if not self._decoded:
            self._decoded += [frame for _, frame, _ in self.recording.pictures(self.span)]
        if len(self._decoded) <= self.frame - self.span.start:
            raise ClipError("undecodable", "its frames could not be read again")
        return self._decoded

    @property
    def image(self) -> Image:
        """The frame itself."""
        if self.frame not in self._images:
            kept = None if self._decoded else self.recording.kept_picture(self.frame)
            self._images[self.frame] = Image(self._pictures()[self.frame - self.span.start] if kept is None else kept)
        return self._images[self.frame]

    @property
    def greys(self) -> list[np.ndarray]:
        """The thumbnails of its span, uint8 [h, w] each."""
        if not self._greys:
            kept = kept_thumbnails(self.recording, self.span)
            self._greys += [one.grey for one in kept] if kept else map(Thumbnail.grey_of, self._pictures())
        return self._greys

    def at(self, frame: int) -> Moment:
        """Another frame of its span, with all that was read and computed of the span. Its frames are read now."""
        other = copy(self)
        other.frame = frame
        _ = other.image, other.greys
        return other


def on_grid(moment: Moment, sample: Image, warp: np.ndarray) -> np.ndarray:
    """The frames of a moment on the grid of a sample, float32 [n, h, w]. `warp`: see Overlay."""

    def scaling(size: tuple[int, ...], to: tuple[int, ...]) -> np.ndarray:
        across, down = np.divide(to, size)
        return np.array([[across, 0, (across - 1) / 2], [0, down, (down - 1) / 2], [0, 0, 1]])

    def warped(grey: np.ndarray) -> np.ndarray:
        own = scaling(moment.image.size, grey.shape[::-1]) @ onto
        flags = cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP
        return cv2.warpAffine(grey.astype(np.float32), own[:2], sample.grid, flags=flags, borderMode=cv2.BORDER_REPLICATE)

    onto = np.vstack([warp, (0, 0, 1)]) @ scaling(sample.grid, sample.size)
    return np.stack([*map(warped, moment.greys)])


def band_pass(frames: np.ndarray, sigmas: tuple[float, float]) -> np.ndarray:
    """Band-passed frames at every other pixel, float32 [n, h, w]. As matrices the filters take all frames at once."""
    narrow, wide = (_blur(frames.shape[1], sigma) @ frames @ _blur(frames.shape[2], sigma).T for sigma in sigmas)
    return narrow - wide


@lru_cache(64)
def _blur(length: int, sigma: float) -> np.ndarray:
    return cv2.GaussianBlur(np.eye(length, dtype=np.float32), (1, 0), 0, sigmaY=sigma)[::2].copy()
