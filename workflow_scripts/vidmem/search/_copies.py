"""Is a moment of a sample a copy of a moment of a training clip? Pixels decide: in the frame, over time, and against rivals.

A rival is another training clip that the search found for the sample. What several rivals show, too, is a template.
docs/reference/methods/verification.md has the measurements behind the numbers.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Literal, NamedTuple

import cv2
import numpy as np

from ..corpus._recording import Recording
from ..errors import ClipError, VidmemError
from ._alignment import SPEEDS
from ._overlay import AGREES, EQUAL, INLIERS, Overlay, Picture, correlation, overlay

POINTS, COVERED, LEAST = 15, 0.25, 0.04
"""Matching points of a copy, the share of the frame that must agree around them, and that must have detail in any copy."""
COARSE = 0.85
"""Correlation that a coarse picture needs beside its points. At 32 pixels, two cars of one make have matching points."""
SPREAD = 0.5
"""Breadth of what agrees, as a share of the frame's side. A watermark or a subtitle is a narrow band."""
ALIKE, EXACT, NEARER = 0.9, 0.995, 1 / 3
"""Correlation that stands for matching points, if the distance is under NEARER of that to the rivals (Carlini et al. 2023,
2301.13188). From EXACT on no rival can be mistaken for the source."""
SAME, STROKE = 0.02, 0.25
"""Share of their detail in which two pictures may differ and be one, and share of their contrast that a letter makes."""
OWN_S, THEIR_S = 1.0, 2.25
"""Seconds on either side of the matching frame that are compared in the sample, and searched in the training clip."""
MOVES, IN_STEP = 2.5, 0.7
"""Standard deviation over time of a pixel that moves, in grey levels, and the correlation of changes that agree."""
SAME_TAKE = 0.96
"""That correlation in the better frames, where other training videos show the same scene."""
MANY, RIVALS, TIE = 3, 5, 0.01
"""Training items that share a template, those that are compared with a sample, and scores that duplicates may differ by."""
FILLS, FOLLOWS = 0.7, (0.2, 0.35, 0.7)
"""Share of what the source alone shows, and the sample too: below the first the template explains the match. A copy needs
the second, or the third if a rival fills the match."""

Change = Literal["agrees", "differs", "still", "frozen"]
"""What changes over time. 'still': nothing does, or one side is an image. 'frozen': only one of two videos moves."""


class Moment:
    """A frame of a recording with the seconds around it, which are decoded when they are first needed.

    Its attributes raise ClipError if the source cannot be read.
    """

    def __init__(self, recording: Recording, frame: int, reach_s: float = THEIR_S):
        self.recording, self.frame, reach = recording, frame, math.ceil(reach_s * recording.fps)
        first = max(0, min(frame - reach, recording.frames - 2 * reach - 1))
        self.span = range(first, min(recording.frames, first + 2 * reach + 1))

    @cached_property
    def frames(self) -> list[np.ndarray]:
        """Pictures of `span`, uint8 [h, w, 3] each."""
        found = [picture for _, picture, _ in self.recording.pictures(self.span)]
        if len(found) <= self.frame - self.span.start:
            raise ClipError("undecodable", "its frames could not be read again")
        return found

    @cached_property
    def picture(self) -> Picture:
        """The frame itself."""
        return Picture(self.frames[self.frame - self.span.start])

    def at(self, frame: int) -> Moment:
        """Another frame of its span, with the same frames around it."""
        other = Moment(self.recording, frame)
        other.span, other.frames = self.span, self.frames
        return other


class Pair:
    """A moment of a sample and one of a training clip. If their frames do not agree, a frame nearby that does stands in."""

    def __init__(self, own: Moment, theirs: Moment):
        self.own, self.theirs, self.overlay = own, theirs, overlay(own.picture, theirs.picture)
        if not self.looks_alike and len(theirs.frames) > 1:
            wanted = _thumbnail(self.overlay, own.picture.grey)
            nearest = theirs.span.start + int(np.argmax([correlation(wanted, one) for one in self._their_thumbnails()]))
            if nearest != theirs.frame:
                other = theirs.at(nearest)
                if (found := overlay(own.picture, other.picture)).covered > self.overlay.covered:
                    self.theirs, self.overlay = other, found

    @property
    def has_points(self) -> bool:
        """Whether matching points lie in detail that agrees over much of the frame, or in nearly all the detail there is."""
        found = self.overlay
        if self.own.picture.is_coarse and found.correlation < COARSE:
            return False
        wide = found.covered >= COVERED and found.spread >= SPREAD
        return found.inliers >= POINTS and (wide or (found.agreement >= 0.8 and found.covered >= 2 * LEAST))

    @property
    def looks_alike(self) -> bool:
        """Whether the two frames show the same."""
        found = self.overlay
        # An affine map turns one silhouette on a plain ground into another, so little detail must agree more closely.
        least = ALIKE if found.covered >= 2 * COVERED else EQUAL
        return self.has_points or (found.correlation >= least and found.covered >= LEAST)

    @property
    def is_exact(self) -> bool:
        """Whether the frames differ nowhere, and by no more than rounding and light compression."""
        return self.is_equal and self.overlay.correlation >= EXACT

    @property
    def is_equal(self) -> bool:
        """Whether the frames have the same detail everywhere, however little they have."""
        found = self.overlay
        return found.correlation >= EQUAL and found.covered > 0 and not found.differing and found.largest < STROKE

    @property
    def is_one(self) -> bool:
        """Whether both show the same footage, whatever rivals there are."""
        if not self.looks_alike or self.change == "differs":
            return False
        strict = self.overlay.differing <= SAME and (self.has_points or self.overlay.correlation >= EQUAL)
        return self.change == "agrees" or strict

    def _their_thumbnails(self) -> list[np.ndarray]:
        return [_thumbnail(self.overlay, self.overlay.warped(self.theirs.picture.greyed(one))) for one in self.theirs.frames]

    @cached_property
    def _in_time(self) -> tuple[Change, float]:
        if min(len(self.own.frames), len(self.theirs.frames)) == 1:
            return "still", 0.0
        own = np.stack([_thumbnail(self.overlay, self.own.picture.greyed(one)) for one in self.own.frames])
        theirs = np.stack(self._their_thumbnails())
        anchor = self.own.frame - self.own.span.start, self.theirs.frame - self.theirs.span.start
        return _change(own, theirs, anchor, self.theirs.recording.fps / self.own.recording.fps, self.theirs.recording.fps)

    @property
    def change(self) -> Change:
        """How the changes over time compare, at the speed and offset that fit best."""
        return self._in_time[0]

    @property
    def is_same_take(self) -> bool:
        """Whether the changes agree more closely than two performances of one movement before one camera do."""
        return self._in_time[1] >= SAME_TAKE


def _thumbnail(found: Overlay, grey: np.ndarray) -> np.ndarray:
    """Coarse detail of the overlap, float32 [n]. Fine detail would differ where two samplings fall between frames."""
    small = cv2.resize(grey, found.own.grid, interpolation=cv2.INTER_AREA).astype(np.float32)
    return (cv2.GaussianBlur(small, (0, 0), 1.5) - cv2.blur(small, (25, 25)))[::2, ::2][found.inside[::2, ::2]]


def _change(own: np.ndarray, theirs: np.ndarray, anchor: tuple[int, int], step: float, fps: float) -> tuple[Change, float]:
    """See Pair.change; and where the changes agree, the upper quartile of their correlations frame by frame.

    Args:
        own, theirs: thumbnails, float [frames, n].
        step: frames of the training clip that last as long as a frame of the sample; fps: their rate in Hz.
    """
    units = [side / np.maximum(np.linalg.norm(side, axis=1, keepdims=True), 1e-6) for side in (own, theirs)]
    similar, rows = np.pad(units[0] @ units[1].T, ((0, 0), (1, 1)), constant_values=-1), np.arange(len(own))
    paths = set()
    for speed in SPEEDS:
        for offset in np.arange(-fps, fps + 0.5, 0.5):
            columns = np.clip(np.floor(anchor[1] + offset + (rows - anchor[0]) * speed * step + 0.5), -1, len(theirs))
            # A path ends with the shot, or with the copied part of the sample.
            ends = np.flatnonzero(similar[rows, columns.astype(int) + 1] < 0.6 * similar[anchor[0]].max())
            first, last = max(ends[ends <= anchor[0]], default=-1) + 1, min(ends[ends >= anchor[0]], default=len(own))
            paths.add((int(first), tuple(columns[first:last].astype(int))))
    longest = max(len(columns) for _, columns in paths)
    if longest < 2:
        return "still", 0.0
    fits, fewest = [], 2
    for first, path in sorted(path for path in paths if len(path[1]) >= 0.75 * longest):
        changes = [side - side.mean(axis=0) for side in (own[first : first + len(path)], theirs[[*path]])]
        moving = [np.sqrt((side**2).mean(axis=0)) > MOVES for side in changes]
        moves = sum(bool(side.mean() > 0.003) for side in moving)
        fewest = min(fewest, moves) if len(path) == longest else fewest
        if moves == 2 and correlation(*(changes := [side[:, moving[0] | moving[1]] for side in changes])) >= IN_STEP:
            # Frames of fast movement fall between those of the other clip, so the better frames speak for all.
            fits.append(float(np.quantile([correlation(*frames) for frames in zip(*changes)], 0.75)))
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


def _apart_from_duplicates(source: Moment, rivals: Sequence[Rival], least: float) -> tuple[tuple[str, ...], list[Rival]]:
    """Ids of the duplicates of the source, and the first rivals that are items of their own. One that is lost is no rival.

    Args:
        least: score below which a rival is no duplicate of the source.
    """
    same, others = list[str](), list[Rival]()
    for rival in rivals:
        with suppress(VidmemError, ClipError):
            if rival.score >= least and Pair(source, rival.read()).is_one:
                same.append(rival.name)
            elif not any(one.score - rival.score < TIE and Pair(one.read(), rival.read()).is_one for one in others[-1:]):
                others.append(rival)
        if len(others) == RIVALS - 1:
            break
    return tuple(same), others


def judge_pair(pair: Pair, rivals: Sequence[Rival], least: float) -> Finding:
    """Judge a pair against its rivals, which are ordered by their scores. `least`: see _apart_from_duplicates."""
    if not pair.looks_alike and pair.overlay.inliers < INLIERS:
        return Finding(False)
    sure = pair.looks_alike and (pair.is_same_take or (pair.is_exact and pair.change == "still"))
    if sure or pair.change in ("agrees", "differs"):  # only a rival with the same scene matters, and decoding is dear
        rivals = [one for one in rivals if one.score >= least]
    (same, distinct), others = _apart_from_duplicates(pair.theirs, rivals, least), []
    if sure:
        return Finding(True, 0, same)
    for rival in distinct:
        with suppress(VidmemError, ClipError):
            others.append(Pair(pair.own, rival.read()))
    # A rival fills the match if it agrees with the sample over nearly as much of the frame as the source does.
    fills = _distinct([one for one in others if one.overlay.covered >= max(LEAST, FILLS * pair.overlay.covered)])
    sharing = _distinct([one for one in others if one in fills or one.overlay.inliers >= INLIERS])
    follows = _follows(pair, fills or sharing) if sharing else 1.0
    if pair.change == "agrees":
        verified = pair.looks_alike and not any(one.has_points and one.change == "differs" for one in sharing)
    else:
        apart = float(np.mean([_apart(one.overlay) for one in others] or [1.0]))
        verified = pair.looks_alike and (pair.change == "still" or pair.is_one) and follows >= FOLLOWS[2 if fills else 1]
        verified = verified and (pair.has_points or _apart(pair.overlay) < NEARER * apart)
    if verified:
        return Finding(True, 0, same)
    # Frames of one video share nearly everything. A sample that differs from one of them nowhere adds nothing of its own.
    adds = pair.change != "still" or min(one.overlay.differing for one in (pair, *sharing)) > SAME / 2
    explained = (len(fills) >= MANY - 1 and (pair.change != "still" or follows < FOLLOWS[2])) or follows < FOLLOWS[0]
    return Finding(False, 1 + len(sharing) if adds and explained and len(sharing) >= MANY - 1 else 0)


def _apart(found: Overlay) -> float:
    """Euclidean distance of the detail of two pictures, 0 if equal and 1 if unrelated."""
    return math.sqrt(max(0.0, 1 - found.correlation))


def _distinct(pairs: Sequence[Pair]) -> list[Pair]:
    """Rivals without the duplicates of earlier ones. Only stills are told apart: it would take a pair of its own for videos."""
    kept: list[Pair] = []
    for pair in pairs:
        if len(pair.theirs.frames) > 1 or all(pair.overlay.unlike(one.overlay).mean() > SAME / 4 for one in kept):
            kept.append(pair)
    return kept


def _follows(pair: Pair, sharing: Sequence[Pair]) -> float:
    """Share of what the source shows, and most rivals do not, that the sample shows, 0..1."""
    own = np.mean([pair.overlay.unlike(other.overlay) for other in sharing], axis=0) > 0.7
    if own.mean() < SAME / 4:  # the source is the bare template
        return float(pair.overlay.differing <= SAME / 4)
    return float((pair.overlay.distances[own] < AGREES).mean())
