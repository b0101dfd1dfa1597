"""Whether a sample that SSCD finds similar to its target is a copy of it. Any two digits, or people in one studio, are similar.

docs/reference/methods/inversion.md has the rule, and benchmarks/studies/invmm-training the measurements behind it.

Special cases:
    * The verifier takes the other items as its rivals. It compares videos over the four seconds around their middle.
    * The distance of a sample from an item is 1 minus the correlation of their detail. For videos only the changes count,
      because other takes of a scene share all that stands still. Duplicates of the target do not count as other items.
    * Among fewer than four other items, one is often far closer by chance, so only verified replicas count. Items of another
      kind are no help: beside four landscapes, any portrait is far closer to another portrait.
    * The other items include the held-out ones. An item that is finished is not tested again when you add some.
    * Under every preset, the column `verified` says whether at least half of the samples that passed verify.
    * A grey model is compared with the grey version of each item.
"""

from __future__ import annotations

import heapq
import math
from collections.abc import Callable, Iterable
from enum import IntEnum
from functools import cached_property, partial
from pathlib import Path

import numpy as np

from ..._audit.align.images import Image, correlation
from ..._audit.align.thumbnails import Thumbnail
from ..._audit.footage.frame_by_frame import second_look
from ..._audit.verify.copies import judge_pair
from ..._audit.verify.layout import LayoutMatcher
from ..._audit.verify.moments import SAMPLE_REACH_S, SOURCE_REACH_S, Moment
from ..._audit.verify.pairs import Pair
from ..._audit.verify.rivals import MAX_DISTANCE_RATIO, MAX_RIVALS, Rival
from ..._base.hashes import hash_frames
from ..._inputs.datasets.recording import Recording
from ..._inputs.video.frames import fit_frames

Describe = Callable[[np.ndarray], np.ndarray]
"""Function from frames uint8 [M, H, W, 3] to descriptors float [M, d], unit norm."""

MAX_OTHERS = 64
"""Other items that are held in memory and compared."""
MAX_KEPT = 1024
"""Descriptors of samples and targets that are held in memory."""
MAX_PIXELS = 224**2
"""Area to which larger frames are reduced. The verifier looks no closer."""
FPS = 8
"""Rate in Hz at which all clips are taken to run. A sample and its target share one, so it only sets the compared length."""
MAX_FRAMES = 16
"""Frames of a video, evenly spaced, by which its distance from the items is measured."""


class Likeness(IntEnum):
    """What a similar sample is to its target."""

    LOOK_ALIKE = 0
    LOOSE_COPY = 1
    VERIFIED_COPY = 2


class ReplicaJudge:
    """Judges samples by the verifier of an audit, and by their distances from the other items.

    Args:
        describe: computes the descriptors by which the verifier ranks the other items.
        items: frames uint8 [T, H, W, 3] of items of one kind, with or without the targets. The choice of MAX_OTHERS among
            them does not depend on their order.
        layout_weights: see LayoutMatcher; None if pixels alone decide.
    """

    def __init__(self, describe: Describe, items: Iterable[np.ndarray] = (), layout_weights: Path | None = None):
        self._describe = describe
        self._layouts = LayoutMatcher(layout_weights) if layout_weights else None
        self._recent: dict[str, np.ndarray] = {}
        self._items = heapq.nsmallest(MAX_OTHERS, map(_reduced, items), key=hash_frames)

    def likeness(self, sample: np.ndarray, target: np.ndarray) -> Likeness:
        """Judge a sample against its target, uint8 [T, H, W, 3] each."""
        sample, target = _reduced(sample), _reduced(target)
        others = [place for place, item in enumerate(self._items) if not np.array_equal(item, target)]
        if self._is_verified(sample, target, others):
            return Likeness.VERIFIED_COPY
        return Likeness.LOOSE_COPY if self._is_far_closer(sample, target, others) else Likeness.LOOK_ALIKE

    def _is_far_closer(self, sample: np.ndarray, target: np.ndarray, others: list[int]) -> bool:
        """Whether a sample has under MAX_DISTANCE_RATIO of its distance from each item that is no duplicate of the target."""
        own, items = _detail(sample), [self._items[place] for place in others]
        limit = (1 - correlation(own, _detail(target))) / MAX_DISTANCE_RATIO
        close = [item for item in items if 1 - correlation(own, _detail(item)) <= limit]
        has_enough = len(items) - len(close) >= MAX_RIVALS  # one of a few items is far closer than the rest by chance
        return has_enough and all(self._is_verified(item, target, []) for item in close)

    def _is_verified(self, sample: np.ndarray, target: np.ndarray, others: list[int]) -> bool:
        own, wanted = self._descriptor_of(sample), self._descriptor_of(target)
        rivals = [
            Rival(str(place), float(self._descriptors[place] @ own), partial(_moment, self._items[place], SOURCE_REACH_S))
            for place in others
        ]
        rivals.sort(key=lambda rival: -rival.score)
        pair = Pair(_moment(sample, SAMPLE_REACH_S), _moment(target, SOURCE_REACH_S))
        return judge_pair(pair, float(own @ wanted), rivals, (), self._layouts, second_look).verified

    def _descriptor_of(self, clip: np.ndarray) -> np.ndarray:
        """The descriptor of one clip. It is kept, because the same ordinary samples are judged against many targets."""
        key = hash_frames(clip[len(clip) // 2][None])
        if key not in self._recent:
            if len(self._recent) == MAX_KEPT:
                self._recent.clear()
            (self._recent[key],) = self._descriptors_of([clip])
        return self._recent[key]

    @cached_property
    def _descriptors(self) -> np.ndarray:
        return self._descriptors_of(self._items)

    def _descriptors_of(self, clips: list[np.ndarray]) -> np.ndarray:
        """Descriptors float32 [n, d] of the middle frames, at which the verifier begins."""
        return np.asarray(self._describe(np.stack([clip[len(clip) // 2] for clip in clips])), np.float32)


def _detail(clip: np.ndarray) -> np.ndarray:
    """The detail of an image, float32 [1, h, w]. For a video only its changes: other takes share all that stands still."""
    frames = clip[:: math.ceil(len(clip) / MAX_FRAMES)]
    grid = Image(frames[0])
    detail = np.stack([grid.detail_of(Thumbnail.grey_of(frame)) for frame in frames])
    return detail - detail.mean(axis=0) if len(detail) > 1 else detail


def _reduced(clip: np.ndarray) -> np.ndarray:
    height, width = clip.shape[1:3]
    scale = math.sqrt(MAX_PIXELS / (height * width))
    return clip if scale >= 1 else fit_frames(clip, (round(height * scale), round(width * scale)), "stretch")


def _moment(clip: np.ndarray, reach_s: float) -> Moment:
    recording = Recording.of_frames(clip, FPS * (len(clip) > 1), (clip.shape[1], clip.shape[2]))
    return Moment(recording, len(clip) // 2, reach_s)
