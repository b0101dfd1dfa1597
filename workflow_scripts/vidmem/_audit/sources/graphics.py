"""Tell an edited image from another photograph of its scene. See `differs_only_by_graphics`.

An editor adds *graphics*: lines of text, banners, logos and stickers. Around them, every pixel stays where it was.
Between two photographs something moves, which leaves differences of an irregular shape, in the colours of the scene.
"""

from __future__ import annotations

import math
from typing import NamedTuple

import cv2
import numpy as np

from ..align.images import blurred, correlation
from ..footage.edits import registered_frames
from ..footage.views import View

FITTED_PIXELS = 3000
"""Pixels on which the change of colours is fitted."""
FITTED_SHARE = 0.7
"""Share of them by which a fit is judged. The others may lie under graphics."""
MIN_CHANGE_LEVELS = 12.0
"""Grey levels from which a pixel has changed. Compression leaves less."""
EDGE_TOLERANCE = 0.3
"""Share of the local contrast that is added to this, because resizing blurs an edge."""
WORD_GAP = 0.07
"""Width of a gap that still lies within one line of text, as a fraction of the frame's side."""
MAX_UNEXPLAINED = 0.002
"""Fraction of the frame that may have changed outside graphics."""
MIN_LINE_ASPECT = 2.5
"""Length of a line of text, as a multiple of its height."""
MIN_UPRIGHT_LINE_ASPECT = 6.0
"""The same for an upright line. A standing person is narrow, too."""
MAX_LINE_HEIGHT = 0.27
"""Height of a line or a banner, as a fraction of the frame's side."""
MAX_STROKE_WIDTH = 0.05
"""Width of the strokes of letters, as such a fraction."""
MIN_STROKE_SHARE = 0.9
"""Share of the changed pixels of other lettering that lie in strokes, and that are all brighter or all darker."""
MAX_STAMP_AREA = 0.1
"""Fraction of the frame that a logo or a sticker covers. A larger patch is content, such as the print on a product."""
MAX_STAMP_ASPECT = 1.4
"""Its height as a multiple of its width, which excludes a passer-by."""
MIN_STAMP_TINT = 15.0
"""Change of the mean chroma, in levels, from which it brings a colour of its own. Movement on the spot keeps that mean."""
MIN_STAMP_FILL = 0.85
"""Without one, the share of its convex hull that it fills."""
MAX_GROUND_LEVELS = 6.0
"""Grey levels by which its ground varies, which is two fifths of it or more."""
MIN_STAMP_DETAIL_RATIO = 2.0
"""Otherwise it has so many times the detail of what it covers."""
MIN_KEPT_CORRELATION = 0.95
"""Correlation of the detail outside the graphics. Most edits leave 0.99, and nine of ten other takes stay below 0.82."""
MIN_KEPT_SHARE = 0.4
"""Share of the plainer image's detail that must lie there. Two slides share a background, and differ in all their words."""
MIN_SHARE_BESIDE_WATERMARK = 0.08
"""The same if all changes are strokes of one ink. A tiled watermark leaves only the gaps between its lines."""
MAX_BORDER_WIDTH = 0.2
"""Fraction of a side that a border, or the frame of a mock-up, may hide."""
MIN_BORDER_EDGE = 0.45
"""Fraction of a side along which the changes end in a straight line at such a border."""
BORDER_BLUR = 4
"""Pixels over which that edge is blurred."""


class _Levels(NamedTuple):
    """Grey levels of two registered frames in the same colours, float32 [h, w]; and the relative error of that fit."""

    error: float
    one: np.ndarray
    other: np.ndarray


def differs_only_by_graphics(view: View) -> bool:
    """Whether the shared part of two frames is one picture, but for its colours and for graphics anywhere on either."""
    first, second, inside = registered_frames(view)
    _, one, other = min(_recoloured(first, second, inside), _recoloured(second, first, inside), key=lambda fit: fit.error)
    details = [levels - blurred(levels, 2.0) for levels in (one, other)]
    inside = cv2.erode(inside.astype(np.uint8), np.ones((7, 7), np.uint8), borderValue=0) > 0
    contrast = np.minimum(*(cv2.morphologyEx(levels, cv2.MORPH_GRADIENT, np.ones((5, 5))) for levels in (one, other)))
    changed = inside & (np.abs(one - other) > MIN_CHANGE_LEVELS + EDGE_TOLERANCE * contrast)
    inside = _within_border(inside, changed)
    changed &= inside
    tints = (first - second)[..., 1:]
    kept = inside & ~_graphics(changed, (one, other), details, tints - np.median(tints[::4, ::4], axis=(0, 1)))
    shares = [np.abs(detail[kept]).sum() / max(np.abs(detail[inside]).sum(), 1e-6) for detail in details]
    is_watermark = _are_strokes(np.sign(one - other) * changed, math.sqrt(changed.size))
    least_share = MIN_SHARE_BESIDE_WATERMARK if is_watermark else MIN_KEPT_SHARE
    if (changed & kept).sum() > MAX_UNEXPLAINED * inside.sum() or max(shares) < least_share:
        return False
    return correlation(details[0][kept], details[1][kept]) >= MIN_KEPT_CORRELATION


def _recoloured(frame: np.ndarray, other: np.ndarray, inside: np.ndarray) -> _Levels:
    """Predict the grey levels of a frame from the colours of another, by reweighted least squares. Both are YCrCb [h, w, 3]."""
    colours = (other - 128) / 64
    terms = np.dstack([np.ones_like(colours[..., 0]), colours, np.square(colours[..., 0])])
    pixels = np.flatnonzero(inside)
    pixels = pixels[:: len(pixels) // FITTED_PIXELS + 1]
    levels = np.ascontiguousarray(frame[..., 0])
    given, wanted = terms.reshape(-1, terms.shape[2])[pixels].astype(float), levels.ravel()[pixels]
    errors = np.abs(wanted - other[..., 0].ravel()[pixels])
    for _ in range(4):
        weighted = given.T / (1 + np.square(errors / (3 * np.median(errors) + 2)))
        factors = np.linalg.solve(weighted @ given + 0.01 * np.eye(len(weighted)), weighted @ wanted)
        errors = np.abs(given @ factors - wanted)
    return _Levels(float(np.quantile(errors, FITTED_SHARE) / (wanted.std() + 1)), levels, terms @ factors.astype(np.float32))


def _within_border(inside: np.ndarray, changed: np.ndarray) -> np.ndarray:
    """The shared part, without what a border hides in one of the frames. All three are bool [h, w]."""
    within = inside.copy()
    for turns in range(4):
        lengths = np.rot90(inside, turns).sum(axis=1)
        shares = np.rot90(changed, turns).sum(axis=1) / max(1, lengths.max())
        depth = np.argmax(lengths > 0) + int(MAX_BORDER_WIDTH * np.count_nonzero(lengths))
        edges = np.flatnonzero((shares[:-BORDER_BLUR] - shares[BORDER_BLUR:])[:depth] >= MIN_BORDER_EDGE)
        if len(edges):
            np.rot90(within, turns)[: edges[-1] + BORDER_BLUR + 1] = False
    return within


def _graphics(
    changed: np.ndarray, levels: tuple[np.ndarray, np.ndarray], details: list[np.ndarray], tints: np.ndarray
) -> np.ndarray:
    """The changed regions that are graphics, with a margin; bool [h, w]. `tints` is the local change of chroma [h, w, 2]."""
    signs = np.sign(levels[0] - levels[1]) * changed
    side = math.sqrt(signs.size)
    gap = round(WORD_GAP * side) | 1
    padded = np.pad(changed.astype(np.uint8), gap)  # else closing would extend a region to the rim
    closed = cv2.morphologyEx(padded, cv2.MORPH_CLOSE, np.ones((3, gap), np.uint8))[gap:-gap, gap:-gap]
    lettering = np.zeros(signs.shape, np.uint8)
    stamps = np.zeros((2, *signs.shape), np.uint8)
    for outline in cv2.findContours(cv2.dilate(closed, np.ones((3, 3))), cv2.RETR_EXTERNAL, cv2.CHAIN_APPROX_SIMPLE)[0]:
        left, top, columns, rows = cv2.boundingRect(outline)
        box = np.s_[top : top + rows, left : left + columns]
        amounts = [float(np.abs(detail[box]).mean()) for detail in details]
        is_upright = rows > MAX_STAMP_ASPECT * max(columns, MAX_STROKE_WIDTH * side)
        if _is_line(outline, side) or (not is_upright and _are_strokes(signs[box], side)):
            cv2.fillConvexPoly(lettering, cv2.convexHull(outline), 1)
        elif _is_stamp(outline, side, amounts, [own[box][changed[box]] for own in levels], _has_own_colour(outline, tints)):
            cv2.fillConvexPoly(stamps[np.argmax(amounts)], cv2.convexHull(outline), 1)
    # An object that has moved looks like a stamp on each frame, so those of only one frame count.
    return cv2.dilate(lettering | max(stamps, key=np.count_nonzero), np.ones((9, gap), np.uint8)) > 0


def _is_line(outline: np.ndarray, side: float) -> bool:
    """Whether a region is a line of text or a banner, at any angle. `side` is that of the frame, in pixels."""
    height, length = sorted(cv2.minAreaRect(outline)[1])
    _, _, columns, rows = cv2.boundingRect(outline)
    aspect = MIN_UPRIGHT_LINE_ASPECT if rows > MAX_STAMP_ASPECT * columns else MIN_LINE_ASPECT
    return length >= aspect * height and height <= MAX_LINE_HEIGHT * side


def _are_strokes(signs: np.ndarray, side: float) -> bool:
    """Whether a region is written in one ink, as a watermark or a paragraph is. An edge that has moved leaves both signs."""
    changed = (signs != 0).astype(np.uint8)
    width = max(3, round(MAX_STROKE_WIDTH * side))
    is_thin = cv2.morphologyEx(changed, cv2.MORPH_TOPHAT, np.ones((width, width), np.uint8)) > 0
    in_one_ink = max((is_thin & (signs == sign)).sum() for sign in (-1, 1))
    return bool(in_one_ink >= MIN_STROKE_SHARE * changed.sum())


def _has_own_colour(outline: np.ndarray, tints: np.ndarray) -> bool:
    """Whether the mean colour of a region has changed, and far more than that around it."""
    region = cv2.fillConvexPoly(np.zeros(tints.shape[:2], np.uint8), cv2.convexHull(outline), 1)
    around = cv2.dilate(region, np.ones((15, 15), np.uint8)) - region
    own, surrounding = (float(np.linalg.norm(cv2.mean(tints, mask))) for mask in (region, around))
    return own >= max(MIN_STAMP_TINT, 2 * surrounding)


def _is_stamp(outline: np.ndarray, side: float, amounts: list[float], levels: list[np.ndarray], has_own_colour: bool) -> bool:
    """Whether a region is a logo or a sticker. It takes the mean detail and the changed pixels of each frame there."""
    _, _, columns, rows = cv2.boundingRect(outline)
    hull = cv2.contourArea(cv2.convexHull(outline))
    if rows > MAX_STAMP_ASPECT * columns or hull > MAX_STAMP_AREA * side**2:
        return False
    has_plain_ground = any(np.quantile(np.abs(own - np.median(own)), 0.4) <= MAX_GROUND_LEVELS for own in levels)
    stands_out = abs(np.sign(levels[0] - levels[1]).mean()) >= MIN_STROKE_SHARE
    is_solid = (has_plain_ground or stands_out) and cv2.contourArea(outline) >= MIN_STAMP_FILL * hull
    return has_own_colour or is_solid or max(amounts) >= MIN_STAMP_DETAIL_RATIO * min(amounts)
