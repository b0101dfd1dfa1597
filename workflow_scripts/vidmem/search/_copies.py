"""Is a moment of a sample a copy of a moment of a training clip? Pixels decide: in the frame, over time, and against rivals.

A rival is another training clip that the search found for the sample. What several rivals show, too, is a template.
docs/reference/methods/verification.md has the measurements behind the numbers.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import takewhile
from typing import Any, Literal, NamedTuple, TypeVar

import cv2
import numpy as np
import scipy

from ..corpus._recording import Recording
from ..errors import ClipError, VidmemError
from ._alignment import paths_near
from ._overlay import EQUAL_CORRELATION, MAX_AGREEING_DISTANCE, MIN_INLIERS, Image, Overlay, correlation, overlay

MIN_KEYPOINTS = 15
"""Keypoints of a copy that must fit one affine map."""
MIN_COVERED = 0.25
"""Share of the frame that must agree around them."""
MIN_DETAILED = 0.04
"""Share of the frame that must have detail in any copy."""
MIN_COARSE_CORRELATION = 0.85
"""Correlation that a coarse frame needs beside its keypoints. At 32 pixels, two cars of one make have matching keypoints."""
MIN_SPREAD = 0.5
"""Breadth of what agrees, as a share of the frame's side. A watermark or a subtitle is a narrow band."""
MIN_CORRELATION = 0.9
"""Correlation that stands for matching keypoints, if no rival is nearly as close."""
MAX_DISTANCE_RATIO = 1 / 3
"""Distance to the source of such a copy, as a share of that to the rivals (Carlini et al. 2023, 2301.13188)."""
EXACT_CORRELATION = 0.995
"""Correlation from which no rival can be mistaken for the source."""
MAX_DIFFERING = 0.02
"""Share of their detail in which two frames may differ and be one."""
LETTER_CONTRAST = 0.25
"""Share of a frame's contrast that another letter makes."""
REACH_S = (1.0, 2.25)
"""Seconds on either side of the matching frame that are compared in the sample, and searched in the training clip."""
MOVING_LEVELS = 2.5
"""Standard deviation over time of a pixel that moves, in grey levels."""
MIN_CHANGE_CORRELATION = 0.7
"""Correlation of changes over time that agree."""
SAME_TAKE_CORRELATION = 0.96
"""That correlation in the better frames, where other training videos show the same scene."""
TEMPLATE_ITEMS = 3
"""Training items from which what they share is a template."""
COMPARED_ITEMS = 5
"""Training items that are compared with a sample: its source and the rivals."""
DUPLICATE_SCORE_GAP = 0.01
"""Most by which the scores of two duplicates differ."""
MIN_FILLED = 0.7
"""A rival fills a match if it agrees with the sample over this share of what the source does."""
MIN_FOLLOWED = (0.2, 0.35, 0.7)
"""Share of what the source alone shows, and the sample too: below the first the template explains the match. A copy needs
the second, or the third if a rival fills the match."""

Value = TypeVar("Value")
Change = Literal["agrees", "differs", "still", "frozen"]
"""What changes over time. 'still': nothing does, or one side is an image. 'frozen': only one of two videos moves."""


class Moment:
    """A frame of a recording with the seconds around it, which are decoded when they are first needed.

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
        self._computed: dict[tuple, Any] = {}

    @cached_property
    def frames(self) -> list[np.ndarray]:
        """Frames of `span`, uint8 [h, w, 3] each."""
        found = [frame for _, frame, _ in self.recording.pictures(self.span)]
        if len(found) <= self.frame - self.span.start:
            raise ClipError("undecodable", "its frames could not be read again")
        return found

    @property
    def image(self) -> Image:
        """The frame itself."""
        return self._once(("image", self.frame), lambda: Image(self.frames[self.frame - self.span.start]))

    @property
    def greys(self) -> list[np.ndarray]:
        """Its frames as `image` has its own; see Image.greyed."""
        return self._once(("greys", self.image.size), lambda: [self.image.greyed(one, True) for one in self.frames])

    @property
    def thumbnails(self) -> np.ndarray:
        """The _thumbnails of these."""
        return self._once(("thumbnails", self.image.size), lambda: _thumbnails(self.greys, self.image, np.eye(2, 3)))

    def _once(self, key: tuple, compute: Callable[[], Value]) -> Value:
        if key not in self._computed:
            self._computed[key] = compute()
        return self._computed[key]

    def at(self, frame: int) -> Moment:
        """Another frame of its span, with the same frames around it and all that was computed of them."""
        other = Moment(self.recording, frame, 0, direction=self.direction)
        other.span, other.frames, other._computed = self.span, self.frames, self._computed
        return other


class Pair:
    """A moment of a sample and one of a training clip. If their frames do not agree, a frame nearby that does stands in."""

    def __init__(self, sample: Moment, source: Moment):
        self.sample, self.source, self.overlay = sample, source, overlay(sample.image, source.image)
        if not self.frames_agree and len(source.frames) > 1:
            wanted = self._overlapping(sample.thumbnails)[sample.frame - sample.span.start]
            nearest = source.span.start + int(np.argmax([correlation(wanted, one) for one in self._source_thumbnails]))
            if nearest != source.frame:
                other = source.at(nearest)
                if (found := overlay(sample.image, other.image)).covered > self.overlay.covered:
                    self.source, self.overlay = other, found
                    del self._source_thumbnails

    @property
    def keypoints_agree(self) -> bool:
        """Whether matching points lie in detail that agrees over much of the frame, or in nearly all the detail there is."""
        found = self.overlay
        if self.sample.image.is_coarse and found.correlation < MIN_COARSE_CORRELATION:
            return False
        wide = found.covered >= MIN_COVERED and found.spread >= MIN_SPREAD
        return found.inliers >= MIN_KEYPOINTS and (wide or (found.agreement >= 0.8 and found.covered >= 2 * MIN_DETAILED))

    @property
    def frames_agree(self) -> bool:
        """Whether the two frames show the same."""
        found = self.overlay
        # An affine map turns one silhouette on a plain ground into another, so little detail must agree more closely.
        least = MIN_CORRELATION if found.covered >= 2 * MIN_COVERED else EQUAL_CORRELATION
        return self.keypoints_agree or (found.correlation >= least and found.covered >= MIN_DETAILED)

    @property
    def differs_by_rounding_only(self) -> bool:
        """Whether the frames differ nowhere, and by no more than rounding and light compression."""
        return self.agrees_everywhere and self.overlay.correlation >= EXACT_CORRELATION

    @property
    def agrees_everywhere(self) -> bool:
        """Whether the frames have the same detail everywhere, however little they have."""
        found = self.overlay
        is_close = found.correlation >= EQUAL_CORRELATION and found.covered > 0 and not found.differing
        return is_close and found.largest < LETTER_CONTRAST

    @property
    def is_same_footage(self) -> bool:
        """Whether both show the same footage, whatever rivals there are."""
        if not self.frames_agree or self.change == "differs":
            return False
        is_registered = self.keypoints_agree or self.overlay.correlation >= EQUAL_CORRELATION
        return self.change == "agrees" or (self.overlay.differing <= MAX_DIFFERING and is_registered)

    def _overlapping(self, thumbnails: np.ndarray) -> np.ndarray:
        return thumbnails[:, self.overlay.inside[::2, ::2]]

    @cached_property
    def _source_thumbnails(self) -> np.ndarray:
        return self._overlapping(_thumbnails(self.source.greys, self.sample.image, self.overlay.warp))

    @cached_property
    def _in_time(self) -> tuple[Change, float]:
        if min(len(self.sample.frames), len(self.source.frames)) == 1:
            return "still", 0.0
        sample, source = self._overlapping(self.sample.thumbnails), self._source_thumbnails
        anchor = self.sample.frame - self.sample.span.start, self.source.frame - self.source.span.start
        fps = self.source.recording.fps
        return _change(sample, source, anchor, self.sample.direction * fps / self.sample.recording.fps, fps)

    @property
    def change(self) -> Change:
        """How the changes over time compare, at the speed and offset that fit best."""
        return self._in_time[0]

    @property
    def is_same_take(self) -> bool:
        """Whether the changes agree more closely than two performances of one movement before one camera do."""
        return self._in_time[1] >= SAME_TAKE_CORRELATION


def _thumbnails(greys: Iterable[np.ndarray], sample: Image, warp: np.ndarray) -> np.ndarray:
    """Coarse detail of frames at every other pixel of a sample's grid, float32 [n, h, w]. `warp`: see Overlay.

    Fine detail would differ where two samplings fall between frames.
    """
    twice = 2 * sample.grid[0], 2 * sample.grid[1]  # OpenCV averages whole pixels ten times as fast as parts of them
    across, down = np.divide(sample.size, twice)
    warp = warp @ [[across, 0, (across - 1) / 2], [0, down, (down - 1) / 2], [0, 0, 1]]
    flags = cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP
    warped = (cv2.warpAffine(grey, warp, twice, flags=flags, borderMode=cv2.BORDER_REPLICATE) for grey in greys)
    small = (cv2.resize(one, sample.grid, interpolation=cv2.INTER_AREA).astype(np.float32) for one in warped)
    return np.stack([(cv2.GaussianBlur(one, (0, 0), 1.5) - cv2.blur(one, (25, 25)))[::2, ::2] for one in small])


def _change(sample: np.ndarray, source: np.ndarray, anchor: tuple[int, int], step: float, fps: float) -> tuple[Change, float]:
    """See Pair.change; and where the changes agree, the upper quartile of their correlations frame by frame.

    Args:
        sample, source: thumbnails, float [frames, n].
        step: see paths_near.
        fps: rate of the training clip in Hz.
    """
    units = [side / np.maximum(np.linalg.norm(side, axis=1, keepdims=True), 1e-6) for side in (sample, source)]
    paths = paths_near(units[0] @ units[1].T, anchor, step, fps)
    lengths = (paths >= 0).sum(axis=1)
    if lengths.max() < 2:
        return "still", 0.0
    paths, lengths = (own[lengths >= 0.75 * lengths.max()] for own in (paths, lengths))
    least_pixels, may_move = 0.003 * sample.shape[1], np.maximum(np.ptp(sample, 0), np.ptp(source, 0)) > 2 * MOVING_LEVELS
    sides = [side[:, may_move] - side[:, may_move].mean(axis=0) for side in (sample, source)]
    # Means along all paths at once, as products with the share that each frame has in each path.
    visits = paths >= 0, (paths[:, :, None] == np.arange(len(source))).sum(axis=1)
    shares = [(own / lengths[:, None]).astype(np.float32) for own in visits]
    means = [own @ side for own, side in zip(shares, sides)]
    variances = [own @ side**2 - mean**2 for own, side, mean in zip(shares, sides, means)]
    moving = [own > MOVING_LEVELS**2 for own in variances]
    moves, either = np.sum([own.sum(axis=1) > least_pixels for own in moving], axis=0), moving[0] | moving[1]
    (path, row), products = np.nonzero(visits[0]), (sides[0][:, None] * sides[1]).reshape(len(sample) * len(source), -1)
    pairs = shares[0][path, row], (path, row * len(source) + paths[path, row])
    covariances = scipy.sparse.csr_array(pairs, (len(paths), len(products))) @ products - means[0] * means[1]
    agreeing, *spreads = (np.einsum("pn,pn->p", own, either) for own in (covariances, *variances))
    fits = []
    for index in np.flatnonzero((moves == 2) & (agreeing >= MIN_CHANGE_CORRELATION * np.sqrt(np.abs(spreads[0] * spreads[1])))):
        rows = np.flatnonzero(paths[index] >= 0)
        one, other = (
            (side[at] - mean[index]) * either[index] for side, mean, at in zip(sides, means, (rows, paths[index, rows]))
        )
        norms = np.maximum(np.linalg.norm(one, axis=1) * np.linalg.norm(other, axis=1), 1e-6)
        # Frames of fast movement fall between those of the other clip, so the better frames speak for all.
        fits.append(float(np.quantile(np.einsum("tn,tn->t", one, other) / norms, 0.75)))
    fewest = moves[lengths == lengths.max()].min()
    return ("agrees", max(fits)) if fits else ("still" if not fewest else "frozen" if fewest == 1 else "differs", 0.0)


class Finding(NamedTuple):
    """What the pixels say of a pair.

    Attributes:
        shared: training items that show what the pair has in common, if that explains the match; else 0.
        duplicates: rivals that are one item with the source of a copy.
    """

    verified: bool
    shared: int = 0
    duplicates: tuple[str, ...] = ()


class Rival(NamedTuple):
    """Another training clip that the search found: its id, its score, and what reads its matching moment."""

    name: str
    score: float
    read: Callable[[], Moment]


def _apart_from_duplicates(source: Moment, rivals: Iterable[Rival], least: float) -> tuple[tuple[str, ...], list[Rival]]:
    """Ids of the duplicates of the source, and the first rivals that are items of their own. One that is lost is no rival.

    Args:
        least: score below which a rival is no duplicate of the source.
    """
    same, others = list[str](), list[Rival]()
    for rival in rivals:
        tied = others and others[-1].score - rival.score < DUPLICATE_SCORE_GAP
        with suppress(VidmemError, ClipError):
            if rival.score >= least and Pair(source, rival.read()).is_same_footage:
                same.append(rival.name)
            elif not (tied and Pair(others[-1].read(), rival.read()).is_same_footage):
                others.append(rival)
        if len(others) == COMPARED_ITEMS - 1:
            break
    return tuple(same), others


def judge_pair(pair: Pair, rivals: Iterable[Rival], least: float) -> Finding:
    """Judge a pair against its rivals, which are ordered by their scores. `least`: see _apart_from_duplicates."""
    if not pair.frames_agree and pair.overlay.inliers < MIN_INLIERS:
        return Finding(False)
    sure = pair.frames_agree and (pair.is_same_take or (pair.differs_by_rounding_only and pair.change == "still"))
    if sure or pair.change in ("agrees", "differs"):  # only a rival with the same scene matters, and decoding is dear
        rivals = takewhile(lambda one: one.score >= least, rivals)
    (same, distinct), others = _apart_from_duplicates(pair.source, rivals, least), []
    if sure:
        return Finding(True, 0, same)
    for rival in distinct:
        with suppress(VidmemError, ClipError):
            others.append(Pair(pair.sample, rival.read()))
    fills = _distinct([one for one in others if one.overlay.covered >= max(MIN_DETAILED, MIN_FILLED * pair.overlay.covered)])
    sharing = _distinct([one for one in others if one in fills or one.overlay.inliers >= MIN_INLIERS])
    follows = _follows(pair, fills or sharing) if sharing else 1.0
    if pair.change == "agrees":
        verified = pair.frames_agree and not any(one.keypoints_agree and one.change == "differs" for one in sharing)
    else:
        apart = float(np.mean([_apart(one.overlay) for one in others] or [1.0]))
        verified = pair.frames_agree and (pair.change == "still" or pair.is_same_footage)
        verified = verified and follows >= MIN_FOLLOWED[2 if fills else 1]
        verified = verified and (pair.keypoints_agree or _apart(pair.overlay) < MAX_DISTANCE_RATIO * apart)
    if verified:
        return Finding(True, 0, same)
    # Frames of one video share nearly everything. A sample that differs from one of them nowhere adds nothing of its own.
    adds = pair.change != "still" or min(one.overlay.differing for one in (pair, *sharing)) > MAX_DIFFERING / 2
    is_filled = len(fills) >= TEMPLATE_ITEMS - 1 and (pair.change != "still" or follows < MIN_FOLLOWED[2])
    explained = is_filled or follows < MIN_FOLLOWED[0]
    return Finding(False, 1 + len(sharing) if adds and explained and len(sharing) >= TEMPLATE_ITEMS - 1 else 0)


def _apart(found: Overlay) -> float:
    """Euclidean distance of the detail of two frames, 0 if equal and 1 if unrelated."""
    return math.sqrt(max(0.0, 1 - found.correlation))


def _distinct(pairs: Sequence[Pair]) -> list[Pair]:
    """Rivals without the duplicates of earlier ones. Only stills are told apart: it would take a pair of its own for videos."""
    kept: list[Pair] = []
    for pair in pairs:
        if len(pair.source.frames) > 1 or all(pair.overlay.unlike(one.overlay).mean() > MAX_DIFFERING / 4 for one in kept):
            kept.append(pair)
    return kept


def _follows(pair: Pair, sharing: Sequence[Pair]) -> float:
    """Share of what the source shows, and most rivals do not, that the sample shows, 0..1."""
    unshared = np.mean([pair.overlay.unlike(other.overlay) for other in sharing], axis=0) > 0.7
    if unshared.mean() < MAX_DIFFERING / 4:  # the source is the bare template
        return float(pair.overlay.differing <= MAX_DIFFERING / 4)
    return float((pair.overlay.distances[unshared] < MAX_AGREEING_DISTANCE).mean())
