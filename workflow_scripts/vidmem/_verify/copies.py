"""Is a moment of a sample a copy of a moment of a training clip, the same scene, or unrelated? See `judge_pair`.

A rival is another training clip that the search found for the sample, or another moment of the same training video.
docs/reference/methods/verification.md has the measurements behind the numbers.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from itertools import chain, islice, takewhile
from typing import NamedTuple

from .._align.in_space import overlay
from .._align.keypoints import MIN_INLIERS
from ..errors import ClipError, VidmemError
from .layout import Layout, LayoutMatcher
from .moments import Moment
from .pairs import MAX_DISTANCE_RATIO, Pair

RIVAL_SHARE = 0.7
"""A rival could be the source, too, if it has this share of the source's evidence."""
TEMPLATE_ITEMS = 3
"""Training items from which what they share is a template."""
MAX_TEMPLATE_SHIFT = 0.05
"""Fraction of the frame by which a template may move between items, as with their aspect ratios. A subject moves more."""
COMPARED_ITEMS = 5
"""Training items that are compared with a sample: its source and the rivals."""
MIN_REDRAWN_SCORE = 0.5
"""Score that a copy needs if only its layout shows it. Any two portraits are laid out alike, and a layout costs two passes."""
MIN_RIVAL_SCORE = 0.2
"""Score from which a rival is compared once the layout agrees. A lower one shows something else, and only costs time."""
MIN_RIVAL_LAYOUT_SCORE = 0.3
"""Score from which the layout of a rival is compared, too. Images of one style reach the lower limit."""


class Finding(NamedTuple):
    """What the pixels say of a pair.

    Attributes:
        verified: whether it is a copy.
        shared: training items that show what the pair has in common, if that is a template; else 0.
        duplicates: rivals that are one item with the source of a copy.
        scene: whether it shows the same scene, and is no copy.
    """

    verified: bool
    shared: int = 0
    duplicates: tuple[str, ...] = ()
    scene: bool = False


class Rival(NamedTuple):
    """Its id, which is '' for another moment of the source; its score; and what reads its matching moment."""

    name: str
    score: float
    read: Callable[[], Moment]


def judge_pair(
    pair: Pair, rivals: Iterable[Rival], moments: Iterable[Rival], least: float, score: float, layouts: LayoutMatcher | None
) -> Finding:
    """A copy agrees with its source, and is far closer to it than to any other take that agrees nearly as well.

    Args:
        rivals: other training clips, ordered by their scores.
        moments: other moments of the source. They matter only where the changes do not tell.
        least: score below which a rival is neither a duplicate of the source nor another take of its scene.
        score: that of the pair.
        layouts: None if the network has no suitable feature map. Pixels alone then decide.
    """
    pixels_agree = pair.overlay.shows_one_scene and pair.agrees
    agrees = pixels_agree
    layout = Layout()
    if layouts and pair.needs_layout and (pixels_agree or score >= MIN_REDRAWN_SCORE):
        layout = layouts.compare(pair.overlay)
        agrees = layout.agrees

    def is_other_take(rival: Rival, other: Pair) -> bool:
        if not pair.change and other.overlay.is_broad:
            return True
        if layouts is None or pixels_agree:
            return other.evidence >= RIVAL_SHARE * pair.evidence
        # The pixels of a redrawn image correlate too little to rank its rivals, so the cells out of place do.
        if rival.name and rival.score < MIN_RIVAL_LAYOUT_SCORE:
            return False
        rival_layout = layouts.compare(other.overlay)
        return rival_layout.agrees or 1 - layout.in_place >= MAX_DISTANCE_RATIO * (1 - rival_layout.in_place)

    if not agrees and not pair.overlay.shows_one_scene:
        shared = _sharing(pair, rivals) if pair.overlay.inliers >= MIN_INLIERS else 0
        return Finding(False, shared, scene=pair.overlay.is_broad and not shared)
    if not agrees:
        return Finding(False, scene=True)
    duplicates, idle, heard = list[str](), 0, 0
    if not pair.change and not pair.overlay.differs_nowhere:  # another pose may score far lower
        least = MIN_RIVAL_SCORE if layout.agrees else 0.0
    clips = takewhile(lambda rival: rival.score >= least and heard < COMPARED_ITEMS - 1, rivals)
    if pair.change and pair.is_same_footage:  # no rival can be closer
        same = takewhile(lambda one: Pair(pair.sample, one[1]).is_same_footage, _read(clips))
        return Finding(True, 0, tuple(rival.name for rival, _ in same))
    for rival, moment in chain(_read(clips), _read(() if pair.change else moments)):
        other = Pair(pair.sample, moment)
        is_close = is_other_take(rival, other)
        if is_close and Pair(pair.source, other.source).is_same_footage:
            duplicates += [rival.name] * bool(rival.name)
            # Videos in which nothing happens are duplicates only if they are equal. Else a camera may have been idle.
            is_idle = min(len(moment.span), len(pair.sample.span)) > 1 and not pair.change
            idle += is_idle and other.evidence != pair.evidence and not pair.is_far_closer_than(other)
        elif is_close and not pair.is_far_closer_than(other):
            return Finding(False, scene=True)
        else:
            heard += 1
    return Finding(False, scene=True) if idle >= TEMPLATE_ITEMS - 1 else Finding(True, 0, tuple(duplicates))


def _read(rivals: Iterable[Rival]) -> Iterator[tuple[Rival, Moment]]:
    """Rivals with their moments. One whose frames are lost is no rival."""
    for rival in rivals:
        with suppress(VidmemError, ClipError):
            yield rival, rival.read()


def _sharing(pair: Pair, rivals: Iterable[Rival]) -> int:
    """Training items of different scenes that show a part of the sample where its source does; 0 if too few for a template."""
    items, misses = [pair.source.image], 0
    for _, moment in _read(islice(rivals, 3 * COMPARED_ITEMS)):
        other = overlay(pair.sample.image, moment.image)
        if other.inliers < MIN_INLIERS or pair.overlay.shift_to(other) > MAX_TEMPLATE_SHIFT:
            misses += 1
        elif not any(overlay(item, moment.image).shows_one_scene for item in items):
            items.append(moment.image)
        if len(items) + misses == COMPARED_ITEMS:
            break
    return len(items) if len(items) >= TEMPLATE_ITEMS else 0
