"""Whether two registered videos have the same frames where they move, at whatever speed. See `match_frames`.

Two takes before one camera have the same background, and often the same action. Their lips and limbs lie differently.
"""

from __future__ import annotations

import math
from typing import NamedTuple

import cv2
import numpy as np

from ..._base.machine.faults import suppress_file_faults
from .camera import own_movement
from .images import DETAIL_SIGMAS, FLAT_LEVELS, blurred, correlation, distances, local_mean
from .mismatch import MAX_CLOSE_MISMATCH, mismatch_of_details
from .overlays import MIN_DIFFERING_DISTANCE, at_contrast_of
from .speed import Line, fitted_line

SEGMENT_S = 2.0
"""Seconds of both videos over which changes are compared. Two performances of one gesture agree only for a moment."""
LAG_S = 0.25
"""Seconds between the two frames of a change."""
MIN_LAGS_PER_VIDEO = 3
"""The lag is shortened until it fits so many times into both videos, so that a short video still has changes to compare."""
WHOLE_SEGMENT_WEIGHT = 0.02
"""Weight with which the whole segment is added to each half. A half in which nothing happens then scores as the whole."""
MIN_MOVING_LEVELS = 2.5
"""Standard deviation over time, in grey levels, above which a pixel moves."""
MIN_CHANGE_FRAMES = 4
"""Frames that both videos need before their changes are compared. Shorter ones are compared as still frames."""
MIN_FRAME_CORRELATION = 0.75
"""Correlation of changes that the same frames need. A speaker's other sentences reach 0.65; a compressed repost had 0.73."""
MIN_OWN_CORRELATION = 0.5
"""Correlation that they need without the motion of the camera. Other runs through a level of a game reach 0.3."""
MAX_DISPLACEMENT = 0.06
"""Shift of the moving parts of the same frames, in pixels of 80 a side. Reposts have none, and other push-ups 0.07 or more."""
MAX_UNSHARED = 0.35
"""Fraction of the movement at any one place that the same frames do not share. Copies by an autoencoder reach 0.29."""
MAX_REPOST_UNSHARED = 0.22
"""Fraction of movement that two duplicates do not share. Compression reaches 0.17; other sentences come down to 0.27."""
PLACE_SIDE = 11
"""Side of the squares in which movements are compared, in pixels of the grid."""
NOISE_CHANGE_LEVELS = 3.0
"""Grey levels by which compression changes a place from frame to frame."""
NOISE_SHIFT_SHARE = 0.2
"""Fraction of the energy of noise or compression in such a square that a shift explains by chance."""
MAX_TIME_ERROR_S = 0.06
"""Seconds by which a frame may lie beside the line. A change of the frame rate shifts each frame a little."""
SPREAD_QUANTILE = 0.1
"""Fraction of the frames at either end that the spread of their mismatches leaves out. One may be a blend of two shots."""
REGISTRATION_CRITERIA = (cv2.TERM_CRITERIA_COUNT | cv2.TERM_CRITERIA_EPS, 6, 1e-4)
"""The registration of two frames stops after so many iterations, or when their correlation changes by less than this."""


class Frames(NamedTuple):
    """Frames of a video on the grid of a comparison.

    Attributes:
        seconds: when each is shown, ascending; float [n].
        details: their band-passed grey levels, float32 [n, h, w].
    """

    seconds: np.ndarray
    details: np.ndarray

    @classmethod
    def of(cls, seconds: np.ndarray, greys: np.ndarray, inside: np.ndarray) -> Frames:
        """Frames from their grey levels, float32 [n, h, w]. A bar outside the mask `inside` adds no edge."""
        mask = inside.astype(np.float32)
        narrow, wide = (
            np.stack([blurred(grey * mask, sigma) for grey in greys]) / np.maximum(blurred(mask, sigma), 1e-3)
            for sigma in DETAIL_SIGMAS
        )
        return cls(seconds, (narrow - wide) * mask)


class FrameMatch(NamedTuple):
    """How the frames of a sample agree with those of a source that they show. The default is no agreement.

    Attributes:
        correlation: of their changes, where both move, in the weakest half of the segment; -1..1.
        unshared: fraction of the movement that they do not share, at the place where it is largest; 0..2.
            Places beside graphics that only one video has are left out, because their edges would decide it.
        displacement: root mean square of the local shifts that remain between their moving parts, in pixels of the grid.
        differing: fraction of the pixels at which a pair of frames differs, whether it moves there or not.
        levels: standard deviation over time, in grey levels, at the place where both move most.
        seconds: the length of the segment, in the video in which it is shorter.
        mismatch_spread: how much more some pairs of frames differ than others; see mismatch_of. Noise and compression change
            all frames alike. Two animations that begin with the same frames differ in the later ones.
        mismatch: the median of these mismatches.
        own_correlation: as `correlation`, without the motion of the camera. It is 1 if the camera stands still, or nothing else
            moves. It is also 1 if `correlation` is too low for the same frames, because they may then be paired wrongly.
    """

    correlation: float = 0.0
    unshared: float = 1.0
    displacement: float = math.inf
    differing: float = 1.0
    levels: float = 0.0
    seconds: float = SEGMENT_S
    mismatch_spread: float = 0.0
    mismatch: float = 1.0
    own_correlation: float = 1.0

    @property
    def distance(self) -> float:
        """The worst of the three measures, on one scale: 0 for equal frames, and 1 at the limit of the same ones.

        Two of them weigh more in a segment under SEGMENT_S, because two takes agree more easily for a moment.
        """
        worse = max((1 - self.correlation) / (1 - MIN_FRAME_CORRELATION), self.displacement / MAX_DISPLACEMENT)
        return max(worse / math.sqrt(np.clip(self.seconds / SEGMENT_S, 1e-6, 1)), self.unshared / MAX_UNSHARED)

    @property
    def moves(self) -> bool:
        """Whether both videos move at some place."""
        return self.levels > MIN_MOVING_LEVELS

    @property
    def is_same(self) -> bool:
        """Whether the two videos have the same frames where they move."""
        return self.distance <= 1 and self.own_correlation >= MIN_OWN_CORRELATION

    @property
    def is_close(self) -> bool:
        """Whether most frames agree in every place, and so do their events. They may lie a little apart in time."""
        events_agree = self.correlation >= MIN_FRAME_CORRELATION and self.own_correlation >= MIN_OWN_CORRELATION
        return events_agree and self.mismatch < MAX_CLOSE_MISMATCH

    @property
    def is_repost(self) -> bool:
        """Whether two real files have the same frames. No model has drawn either, so they agree more closely in each place."""
        return self.is_same and self.unshared <= MAX_REPOST_UNSHARED


def match_frames(
    sample: Frames, source: Frames, inside: np.ndarray, second: float, fps: float, speed: float | None = None
) -> FrameMatch:
    """Find the frame of the source that each frame of the sample shows, and compare a segment of these pairs.

    Args:
        inside: the pixels that both videos have, bool [h, w]. Their details are 0 elsewhere.
        second: the moment of the sample around which the segment lies.
        fps: pairs that are compared in a second of the sample.
        speed: see fitted_line.
    """
    line, rows, columns = _shown_frames(sample, source, second, fps, speed)
    if not len(rows):
        return FrameMatch()
    # The given registration is that of one pair of frames, and so is drawn towards whatever moved between them.
    correction = _correction(sample.details[rows].mean(axis=0), source.details[columns].mean(axis=0))
    corrected = source._replace(details=np.stack([_moved(frame, correction) for frame in source.details]) * inside)
    again = _shown_frames(sample, corrected, second, fps, speed)
    _, new_rows, new_columns = again
    before = correlation(sample.details[rows], source.details[columns])
    if correlation(sample.details[new_rows], corrected.details[new_columns]) > before:
        source = corrected
        line, rows, columns = again

    # A model may let the whole frame drift, and so does the stabilizer of an editor.
    drawn = sample.details[rows]
    shown = source.details[columns]
    is_uncovered = _uncovered(drawn, shown)
    drifts = [*map(_correction, drawn * is_uncovered, shown * is_uncovered)]
    registered = at_contrast_of(drawn, np.stack([*map(_moved, shown, drifts)]) * inside)
    # The changes are taken before that, or the source would seem to follow each nod of the sample.
    source_changes = np.stack([*map(_moved, _changes(shown, line, fps), drifts)]) * inside
    changes = _changes(drawn, line, fps)
    variances = shared_variances(drawn, shown)
    mismatches = [mismatch_of_details(pair, inside) for pair in zip(drawn * is_uncovered, registered * is_uncovered)]
    match = FrameMatch(
        correlation=weakest_correlation(changes, source_changes, variances),
        unshared=_unshared_movement(changes, source_changes, is_uncovered),
        displacement=_displacement(drawn, registered, is_uncovered),
        differing=float(np.mean([distances(*pair) > MIN_DIFFERING_DISTANCE for pair in zip(drawn, registered)])),
        levels=math.sqrt(variances.max()),
        seconds=(np.ptp(sample.seconds[rows]) + 1 / fps) * min(1.0, abs(line.speed)),
        mismatch_spread=float(np.ptp(np.quantile(mismatches, [SPREAD_QUANTILE, 1 - SPREAD_QUANTILE]))),
        mismatch=float(np.median(mismatches)),
    )
    if match.correlation < MIN_FRAME_CORRELATION:
        return match
    return match._replace(own_correlation=_own_correlation(drawn, registered, inside, lag=len(drawn) - len(changes)))


def rough_correlation(sample: Frames, source: Frames, second: float, fps: float) -> float:
    """FrameMatch.correlation without any further registration, at a fraction of the cost."""
    line, rows, columns = _shown_frames(sample, source, second, fps)
    if not len(rows):
        return 0.0
    drawn = sample.details[rows]
    shown = source.details[columns]
    return weakest_correlation(_changes(drawn, line, fps), _changes(shown, line, fps), shared_variances(drawn, shown))


def correlations_of(sample: np.ndarray, source: np.ndarray) -> np.ndarray:
    """Correlations of all pairs of frames: details float32 [T, h, w] and [U, h, w] to float [T, U]."""
    vectors = (frames.reshape(len(frames), -1) for frames in (sample, source))
    rows, columns = (each / np.maximum(np.linalg.norm(each, axis=1, keepdims=True), 1e-6) for each in vectors)
    return rows @ columns.T


def _shown_frames(
    sample: Frames, source: Frames, second: float, fps: float, speed: float | None = None
) -> tuple[Line, np.ndarray, np.ndarray]:
    """The line through the matching frames, and the indices of the compared pairs in both videos, int [n] each.

    Each 1 / fps seconds give their closest pair. So either video may lack frames that the other has.
    There are no pairs if the line soon leaves the source, or stands still in it.
    """
    correlations = correlations_of(sample.details, source.details)
    line = fitted_line(sample.details, source.details, sample.seconds, source.seconds, speed)
    errors = np.abs(line.at(sample.seconds)[:, None] - source.seconds)
    period = float(np.median(np.diff(source.seconds))) if len(source.seconds) > 1 else 0.0
    near_line = np.where(errors <= max(MAX_TIME_ERROR_S, 0.51 * period), correlations, -np.inf)
    best = near_line.max(axis=1)
    ticks = np.floor(sample.seconds * fps + 1e-6)
    # Beyond the ends of the source, a frame has no partner. The first or last frame would only seem to differ from it.
    is_within = np.abs(line.at(sample.seconds) - source.seconds[[0, -1]].mean()) <= np.ptp(source.seconds) / 2 + 0.51 * period
    candidates = np.flatnonzero(np.isfinite(best) & is_within)
    ranked = candidates[np.lexsort((-best[candidates], ticks[candidates]))]
    rows = ranked[np.unique(ticks[ranked], return_index=True)[1]]

    count = math.ceil(min(len(rows), SEGMENT_S * fps / np.clip(abs(line.speed), 1e-6, 1)))
    if count < max(2, min(len(np.unique(ticks)), SEGMENT_S * fps) / 2):
        return line, rows[:0], rows[:0]
    rows = np.sort(rows[np.argsort(np.abs(sample.seconds[rows] - second), kind="stable")[:count]])
    columns = near_line[rows].argmax(axis=1)
    is_standstill = len(np.unique(columns)) < min(MIN_CHANGE_FRAMES, len(source.seconds)) - 1
    return (line, rows[:0], rows[:0]) if is_standstill else (line, rows, columns)


def _correction(sample: np.ndarray, source: np.ndarray) -> np.ndarray:
    """The small affine map float32 [2, 3] that brings the detail of a source closest to that of a sample."""
    with suppress_file_faults(cv2.error):  # unrelated frames do not converge
        start = np.eye(2, 3, dtype=np.float32)
        return cv2.findTransformECC(sample, source, start, cv2.MOTION_AFFINE, REGISTRATION_CRITERIA, None, 1)[1]
    return np.eye(2, 3, dtype=np.float32)


def _moved(detail: np.ndarray, warp: np.ndarray) -> np.ndarray:
    flags = cv2.INTER_CUBIC | cv2.WARP_INVERSE_MAP
    return cv2.warpAffine(detail, warp, detail.shape[::-1], flags=flags, borderMode=cv2.BORDER_REPLICATE)


def shared_variances(sample: np.ndarray, source: np.ndarray) -> np.ndarray:
    """The local variance over time that both videos reach, float32 [h, w]. Subtitles in only one of them add nothing."""
    return np.minimum(*(local_mean(frames.var(axis=0), 5) for frames in (sample, source))).clip(0)


def _uncovered(sample: np.ndarray, source: np.ndarray) -> np.ndarray:
    """Where the mean frames agree, bool [h, w]. Lettering or a logo in one video distorts the movement beside it."""
    is_covered = distances(sample.mean(axis=0), source.mean(axis=0)) > MIN_DIFFERING_DISTANCE
    return local_mean(is_covered.astype(np.float32)) < 1e-3


def _changes(frames: np.ndarray, line: Line, fps: float) -> np.ndarray:
    """The differences of the frames of a segment that lie LAG_S apart in both videos: float32 [n, h, w] to [n - lag, h, w]."""
    lag = max(1, round(min(LAG_S * fps / np.clip(abs(line.speed), 1e-6, 1), len(frames) // MIN_LAGS_PER_VIDEO)))
    return frames[lag:] - frames[:-lag]


def weakest_correlation(own: np.ndarray, other: np.ndarray, weights: np.ndarray | float, noise: float = 0.0) -> float:
    """The weighted correlation of paired changes: the least of the first half, the second, and the outer two quarters.

    Changes that are far weaker than `noise` grey levels count as agreeing.
    """
    products = own * other, own**2, other**2
    terms = np.stack([((product + noise**2) * weights).sum(axis=(1, 2)) for product in products], dtype=float)
    half = len(own) // 2
    whole = terms.sum(axis=1)
    middle = terms[:, half // 2 : half // 2 + half].sum(axis=1)
    halves = np.stack([terms[:, :half].sum(axis=1), terms[:, half:].sum(axis=1), whole - middle]) + WHOLE_SEGMENT_WEIGHT * whole
    return float((halves[:, 0] / np.sqrt(halves[:, 1] * halves[:, 2] + 1e-6)).min())


def _own_correlation(sample: np.ndarray, source: np.ndarray, inside: np.ndarray, lag: int) -> float:
    """FrameMatch.own_correlation of paired frames, float32 [n, h, w], whose changes span `lag` frames.

    In two runs, each has events that the other lacks. Subtitles add some to only one video, so the better side counts.
    """
    own = own_movement((sample[:-lag], sample[lag:]), (source[:-lag], source[lag:]), inside)
    if own is None:
        return 1.0
    weights = own.energies + 1e-3  # where nothing remains, all places count alike
    return max(weakest_correlation(own.sample, own.source, side, NOISE_CHANGE_LEVELS) for side in weights)


def _unshared_movement(own: np.ndarray, other: np.ndarray, mask: np.ndarray) -> float:
    """FrameMatch.unshared of paired changes, float32 [n, h, w]. A ticker in both videos does not vouch for the lips above it.

    Only the weaker of two movements can be shared, so a place that is still in one video costs nothing.
    A place counts if it lies wholly within the mask, bool [h, w].
    """
    shared, *energies = (local_mean(product.mean(axis=0), PLACE_SIDE) for product in (own * other, own**2, other**2))
    weaker = np.minimum(*energies)
    counts = cv2.erode(mask.astype(np.uint8), np.ones((PLACE_SIDE, PLACE_SIDE), np.uint8))
    return float((counts * (weaker - shared) / (weaker + NOISE_CHANGE_LEVELS**2)).max())


def _displacement(sample: np.ndarray, source: np.ndarray, mask: np.ndarray) -> float:
    """The local shifts between paired frames, by the equations of Lucas and Kanade (IJCAI 1981); see FrameMatch.

    Noise, blur and compression change a moving part without shifting it. What differs in all frames alike is left out.
    """
    explained = 0.0
    steepness = 1e-6
    for one, other, own, theirs in zip(sample, source, sample - sample.mean(axis=0), source - source.mean(axis=0)):
        down, across = np.gradient((one + other) / 2)
        difference = own - theirs
        products = across**2, across * down, down**2, across * difference, down * difference
        xx, xy, yy, xd, yd = (local_mean(product, PLACE_SIDE) for product in products)
        xx += FLAT_LEVELS**2 / 4  # a flat square has no shift
        yy += FLAT_LEVELS**2 / 4
        movement = mask * np.minimum(local_mean(own**2), local_mean(theirs**2))
        by_shift = (yy * xd**2 - 2 * xy * xd * yd + xx * yd**2) / (xx * yy - xy**2)
        by_chance = NOISE_SHIFT_SHARE * local_mean(difference**2, PLACE_SIDE)
        explained += float((movement * (by_shift - by_chance)).sum())
        steepness += float((movement * (xx + yy)).sum())
    return math.sqrt(max(0.0, explained) / steepness)
