"""A moment: one frame of a sample or a source with the seconds around it, and its frames on the grid of the comparison."""

from __future__ import annotations

import math
from collections.abc import Sequence
from copy import copy
from functools import lru_cache

import cv2
import numpy as np

from ..._inputs.datasets.recording import Recording
from ...errors import ClipError
from ..align.images import DETAIL_SIGMAS, Image, scaling
from ..align.in_time import SURE_CORRELATION
from ..align.movement import SEGMENT_S, correlations_of
from ..align.thumbnails import Thumbnail
from ..extract.indexing import kept_thumbnails

SAMPLE_REACH_S = SEGMENT_S
"""Seconds on either side of the matching frame that are compared in the sample. They hold any segment with that frame."""
SOURCE_REACH_S = 1.5 * SEGMENT_S
"""Seconds on either side of the matching frame that are searched in the source, at any offset and speed."""


class Moment:
    """A frame of a recording with the seconds around it, which are read when they are first needed.

    Its attributes raise ClipError if the file cannot be read.

    Args:
        reach_s: seconds on either side of the frame. Near an end of the video, the span is shifted to keep its length.
        within: the frames that may be taken; None for all.
        direction: -1 for a part of a sample that plays its source backwards.
    """

    def __init__(self, recording: Recording, frame: int, reach_s: float, within: range | None = None, direction: int = 1):
        self.recording = recording
        self.frame = frame
        self.direction = direction
        within = within or range(recording.frames)
        reach = math.ceil(reach_s * recording.fps)
        length = 2 * reach + 1
        first = max(within.start, min(frame - reach, within.stop - length))
        self.span = range(first, min(within.stop, first + length))
        # These are filled in place, because the moments that `at` makes share them.
        self._decoded: list[np.ndarray] = []
        self._greys: list[np.ndarray] = []
        self._images: dict[int, Image] = {}

    @property
    def is_video(self) -> bool:
        """Whether its span has more than one frame."""
        return len(self.span) > 1

    @property
    def image(self) -> Image:
        """The frame itself."""
        self._read_image()
        return self._images[self.frame]

    @property
    def greys(self) -> list[np.ndarray]:
        """The thumbnails of its span, uint8 [h, w] each."""
        self._read_greys()
        return self._greys

    def at(self, frame: int) -> Moment:
        """The moment at any frame of the same span. It is read now, so that a lost file raises ClipError here."""
        other = copy(self)
        other.frame = frame
        other._read_image()
        other._read_greys()
        return other

    def _read_image(self) -> None:
        if self.frame in self._images:
            return
        pixels = None if self._decoded else self.recording.kept_picture(self.frame)
        if pixels is None:
            pixels = self._frames()[self.frame - self.span.start]
        self._images[self.frame] = Image(pixels)

    def _read_greys(self) -> None:
        if self._greys:
            return
        thumbnails = kept_thumbnails(self.recording, self.span)
        if thumbnails:
            self._greys += [thumbnail.grey for thumbnail in thumbnails]
        else:
            self._greys += [Thumbnail.grey_of(frame) for frame in self._frames()]

    def _frames(self) -> list[np.ndarray]:
        if not self._decoded:
            self._decoded += [frame for _, frame, _ in self.recording.pictures(self.span)]
        if len(self._decoded) <= self.frame - self.span.start:
            raise ClipError("undecodable", "its frames could not be read again")
        return self._decoded


def at_frame_shown(source: Moment, sample: Image) -> Moment:
    """A moment of a video at the frame that a small sample surely shows, if that is not its own frame. Else it is unchanged.

    SSCD scores all frames of a small video alike if the sample is grainy, so it may match one that is a little off.
    A registration of these two would follow whatever has moved between them.
    """
    if not sample.is_small or not source.is_video:
        return source
    frames = on_grid(source.greys, source.image, sample, scaling(sample.size, source.image.size)[:2])
    correlations = correlations_of(sample.detail[None, ::2, ::2], band_pass(frames, DETAIL_SIGMAS))[0]
    if correlations[source.frame - source.span.start] < SURE_CORRELATION <= correlations.max():
        return source.at(source.span.start + int(correlations.argmax()))
    return source


def on_grid(greys: Sequence[np.ndarray], image: Image, sample: Image, warp: np.ndarray) -> np.ndarray:
    """Thumbnails of a video, registered onto the grid of a sample, float32 [n, h, w].

    Args:
        image, warp: a frame of that video, and the map from the sample to it; see Overlay.
    """
    grid_to_image = np.vstack([warp, (0, 0, 1)]) @ scaling(sample.grid, sample.size)
    flags = cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP
    frames = []
    for grey in greys:
        grid_to_thumbnail = scaling(image.size, grey.shape[::-1]) @ grid_to_image
        levels = grey.astype(np.float32)
        frames.append(cv2.warpAffine(levels, grid_to_thumbnail[:2], sample.grid, flags=flags, borderMode=cv2.BORDER_REPLICATE))
    return np.stack(frames)


def band_pass(frames: np.ndarray, sigmas: tuple[float, float]) -> np.ndarray:
    """The difference of two Gaussian blurs of frames float32 [n, h, w], at every other pixel."""
    narrow, wide = sigmas
    return _blurred(frames, narrow) - _blurred(frames, wide)


def _blurred(frames: np.ndarray, sigma: float) -> np.ndarray:
    """As a product of matrices, the blur takes all frames at once."""
    _, height, width = frames.shape
    return _blur_matrix(height, sigma) @ frames @ _blur_matrix(width, sigma).T


@lru_cache(maxsize=64)
def _blur_matrix(length: int, sigma: float) -> np.ndarray:
    return cv2.GaussianBlur(np.eye(length, dtype=np.float32), (1, 0), 0, sigmaY=sigma)[::2].copy()
