"""Whether a sample has the very pixels of a reference. Trainers stretch, crop or shorten it to fit the sample."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import partial

import cv2
import numpy as np

from ...datasets.contents import extent_at, first_frame, frames_at
from ...datasets.items.item import Item, Place
from ...video.frames import crop_fraction
from .same_pixels import MAX_MOMENTS

MOMENTS = (0.0, 0.25, 0.5, 0.75, 1.0)
"""Fractions of a sample's length at which it must show the reference."""
PROPOSAL_SIDE, SAME_SIDE, DETAIL_SIDE = 4, 32, 512
"""Most pixels along a side at which a reference is proposed, is taken for the same, and is told from its target."""
KEPT_SIDE = 48
"""Pixels along a side at which the first frame of each reference stays in memory."""
MAX_PROPOSAL_ERROR = 12.0
MAX_SAME_ERROR = 6.0
"""Root mean square difference, in grey levels, that scaling and compression cause at these sizes."""
MAX_CONTRAST_SHARE = 0.25
"""Nor may it exceed this fraction of the sample's deviation. Any dark frame is close to a sparse map of edges or poses."""
CLOSER = 0.5
"""A repeated reference differs from the sample by less than this fraction of what its target does. A soft copy lies between."""
LUMA = np.array([[0.299], [0.587], [0.114]], np.float32)
MAX_TRIES = 4
"""References with which a sample is compared in full."""


class References:
    """Some references, of which the first frames are read at once.

    Args:
        targets: path of each reference -> the paths of what the model was trained to make of it.
    """

    def __init__(self, targets: Mapping[str, Collection[str]]) -> None:
        self._targets = targets
        frames = ((path, first_frame(Place(path))) for path in sorted(targets))
        self._starts = {path: _start_of(frame) for path, frame in frames if frame is not None}
        self._by_aspect: dict[float, np.ndarray] = {}

    def are_repeated_by(self, sample: Item) -> bool:
        """Whether a sample shows one of them throughout, and not its target, which may be a small edit of it."""
        proposed = self._proposed(sample)
        frames = frames_at(sample.place, MOMENTS, partial(_shown, sample)) if proposed else []
        if not frames:
            return False
        small = [_at_most(frame, SAME_SIDE) for frame in frames]
        allowed = min(MAX_SAME_ERROR, MAX_CONTRAST_SHARE * float(np.std(small, axis=(0, 1, 2)).max()))
        same = [path for path in proposed if _errors(small, path).max() <= allowed]
        targets = {target for path in proposed for target in sorted(self._targets[path])[:MAX_TRIES]}
        if not same or not targets:
            return bool(same)
        # Compression keeps the detail of brightness, and not that of colours.
        return _is_closer(small, same, targets) or _is_closer([frame @ LUMA for frame in frames], same, targets)

    def _proposed(self, sample: Item) -> list[str]:
        """The references that begin with the colours of a sample, the closest first."""
        frame = first_frame(sample.place) if self._starts else None
        if frame is None:
            return []
        frame = _shown(sample, frame)
        aspect = round(frame.shape[1] / frame.shape[0], 2)
        size = PROPOSAL_SIDE, PROPOSAL_SIDE
        if aspect not in self._by_aspect:
            self._by_aspect[aspect] = np.array([_fitted(start, aspect / own, size) for start, own in self._starts.values()])
        errors = _rms(self._by_aspect[aspect] - _resized(frame, size)).min(axis=1)
        paths = list(self._starts)
        return [paths[index] for index in np.argsort(errors, kind="stable")[:MAX_TRIES] if errors[index] <= MAX_PROPOSAL_ERROR]


def _start_of(frame: np.ndarray) -> tuple[np.ndarray, float]:
    """A frame as a small square, and its width over its height."""
    return cv2.resize(frame, (KEPT_SIDE, KEPT_SIDE), interpolation=cv2.INTER_AREA), frame.shape[1] / frame.shape[0]


def _shown(sample: Item, frame: np.ndarray) -> np.ndarray:
    """The sample's part of a frame of its file."""
    return _at_most(crop_fraction(frame[None], sample.crop)[0] if sample.crop else frame, DETAIL_SIDE)


def _is_closer(frames: Sequence[np.ndarray], references: Collection[str], targets: Collection[str]) -> bool:
    to_reference, to_target = (min(_errors(frames, path).mean() for path in paths) for paths in (references, targets))
    return bool(to_reference < CLOSER * to_target)


def _errors(frames: Sequence[np.ndarray], path: str) -> np.ndarray:
    """For each of some frames [H, W, 1 or 3], its difference in grey levels from the closest frame of a file; else inf."""
    height, width, n_channels = frames[0].shape

    def errors(other: np.ndarray) -> np.ndarray:
        fitted = _fitted(other, (width / height) / (other.shape[1] / other.shape[0]), (width, height))
        if n_channels == 1:
            fitted = fitted @ LUMA
        return np.array([_rms(fitted - frame).min() for frame in frames])

    extent = extent_at(Place(path))
    count = min(2 * extent[2], MAX_MOMENTS) if extent else 0  # each frame about twice, because times are rounded
    found = frames_at(Place(path), ((np.arange(count) + 0.5) / count).tolist(), errors) if count else []
    return np.min(found, axis=0) if found else np.full(len(frames), np.inf)


def _fitted(frame: np.ndarray, widening: float, size: tuple[int, int]) -> np.ndarray:
    """A frame stretched, and cropped about its centre, to a shape that is so many times as wide: float32 [2, H, W, 3]."""
    height, width = frame.shape[:2]
    top = int(height * (1 - min(1, 1 / widening)) / 2)
    left = int(width * (1 - min(1, widening)) / 2)
    return np.stack([_resized(frame, size), _resized(frame[top : height - top, left : width - left], size)])


def _at_most(frame: np.ndarray, side: int) -> np.ndarray:
    scale = min(1, side / max(frame.shape[:2]))
    return _resized(frame, (max(1, round(frame.shape[1] * scale)), max(1, round(frame.shape[0] * scale))))


def _resized(frame: np.ndarray, size: tuple[int, int]) -> np.ndarray:
    """A frame with a width and a height, as float32."""
    interpolation = cv2.INTER_AREA if size[0] < frame.shape[1] else cv2.INTER_CUBIC
    return cv2.resize(frame, size, interpolation=interpolation).astype(np.float32)


def _rms(differences: np.ndarray) -> np.ndarray:
    """The root mean square of each frame of [..., H, W, C]."""
    return np.sqrt(np.square(differences).mean(axis=(-3, -2, -1)))
