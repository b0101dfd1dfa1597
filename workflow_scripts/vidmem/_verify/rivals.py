"""The last condition of a copy: no other take of the scene explains the sample nearly as well. See `compare_with_rivals`.

A *rival* is another training item that the search found for the sample, or another moment of the source video.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from itertools import chain, islice, takewhile
from typing import NamedTuple

from .._align.in_space import overlay
from .._align.keypoints import MIN_INLIERS
from .._align.mismatch import is_close
from ..errors import ClipError, VidmemError
from .agreement import Agreement, is_same_footage
from .changes import CONCLUSIVE_CHANGE_SCORE
from .layout import LayoutMatcher
from .moments import Moment
from .pairs import MAX_NEAR_DIFFERING, Pair

MAX_RIVALS = 4
"""Rivals that a copy must beat. Duplicates of the source do not count, because they could fill all places."""
COMPARED_ITEMS = MAX_RIVALS + 1
"""Training items that are compared with a sample: its source and the rivals."""
MIN_RIVAL_EVIDENCE_RATIO = 0.7
"""A rival could be the source, too, if it has this fraction of the source's evidence."""
MAX_DISTANCE_RATIO = 1 / 3
"""Distance of a copy from its source, as a fraction of that from such a rival (after Carlini et al. 2023, 2301.13188)."""
MAX_RIVAL_MISMATCH_RATIO = 0.5
"""A close copy of a tiny image also beats a rival if it has less than this fraction of the rival's mismatch."""
MIN_TAKE_SCORE = 0.5
"""GSSCD below which a training item is not tested for being another take of a moving or equal pair."""
MAX_RIVAL_SCORE_GAP = 0.3
"""Most by which the GSSCD of a rival of such a pair may lie below that of the source."""
MIN_RIVAL_SCORE = 0.2
"""GSSCD from which a rival is compared once the layout agrees. A lower one shows something else, and only costs time."""
MIN_RIVAL_LAYOUT_SCORE = 0.3
"""GSSCD from which the layout of a rival is compared, too. Images that only share a style reach MIN_RIVAL_SCORE."""
TEMPLATE_ITEMS = 3
"""What so many different training items share is a template or an idle scene, and belongs to none of them."""
MAX_TEMPLATE_SHIFT = 0.05
"""Fraction of the frame by which a template may move between items, as with their aspect ratios. A subject moves more."""
MAX_TEMPLATE_RIVALS = 3 * COMPARED_ITEMS
"""Rivals that are read in search of a template. They are more than COMPARED_ITEMS, because those of one scene count once."""


class Rival(NamedTuple):
    """A training item that may explain a sample as well as its source does.

    Attributes:
        name: its clip id; '' for another moment of the source.
        score: its GSSCD with the sample; 0 for another moment.
        read: reads its matching moment.
        is_version: whether it is known to be a version of the source. It then only counts towards an idle scene.
    """

    name: str
    score: float
    read: Callable[[], Moment]
    is_version: bool = False


class RivalComparison(NamedTuple):
    """Whether another take explains the sample nearly as well as its source.

    Attributes:
        duplicates: the ids of the rivals that have the very frames of the source.
        close_take: the id of that take, if it is one training item.
    """

    has_close_take: bool
    duplicates: tuple[str, ...] = ()
    close_take: str = ""


def compare_with_rivals(
    pair: Pair,
    score: float,
    agreement: Agreement,
    rivals: Iterable[Rival],
    other_moments: Iterable[Rival],
    layouts: LayoutMatcher | None,
) -> RivalComparison:
    """Compare a sample that agrees with its source with one rival after another. The arguments are those of judge_pair."""
    min_score = _min_rival_score(pair, score, agreement)
    rivals = takewhile(lambda rival: rival.score >= min_score, rivals)
    if pair.change or not pair.are_videos:
        rivals = (rival for rival in rivals if not rival.is_version)
    if pair.change and is_same_footage(pair):  # no rival can be closer
        return RivalComparison(has_close_take=False, duplicates=_equal_rivals(pair.sample, rivals))

    duplicates = []
    idle_takes = 0
    beaten = 0
    rivals = takewhile(lambda _: beaten < MAX_RIVALS, rivals)
    if not pair.change:  # otherwise the changes have told this moment from the others
        rivals = chain(rivals, other_moments)
    for rival, moment in _readable(rivals):
        rival_pair = Pair(pair.sample, moment)
        if not _could_be_source(rival, rival_pair, pair, agreement, layouts):
            beaten += not rival.is_version
        elif is_same_footage(Pair(pair.source, rival_pair.source)):
            if rival.name:
                duplicates.append(rival.name)
            if _is_idle_take(rival_pair, pair):
                idle_takes += 1
        elif rival.is_version or _is_far_closer(pair, rival_pair):
            beaten += not rival.is_version
        else:
            return RivalComparison(has_close_take=True, close_take=rival.name)
    shows_idle_scene = idle_takes + 1 >= TEMPLATE_ITEMS  # the source is a take, too
    return RivalComparison(has_close_take=shows_idle_scene, duplicates=tuple(duplicates))


def count_template_items(pair: Pair, rivals: Iterable[Rival]) -> int:
    """Count the training items of different scenes that have the pair's keypoints at one place, as with a watermark.

    Returns:
        Their number with the source, up to COMPARED_ITEMS; 0 if they are fewer than TEMPLATE_ITEMS.
    """
    if pair.overlay.inliers < MIN_INLIERS:
        return 0
    items = [pair.source.image]
    misses = 0
    for _, moment in _readable(islice((rival for rival in rivals if not rival.is_version), MAX_TEMPLATE_RIVALS)):
        rival_overlay = overlay(pair.sample.image, moment.image)
        if rival_overlay.inliers < MIN_INLIERS or pair.overlay.shift_to(rival_overlay) > MAX_TEMPLATE_SHIFT:
            misses += 1
        elif not any(overlay(item, moment.image).shows_one_scene for item in items):
            items.append(moment.image)
        if len(items) + misses == COMPARED_ITEMS:
            break
    return len(items) if len(items) >= TEMPLATE_ITEMS else 0


def _min_rival_score(pair: Pair, score: float, agreement: Agreement) -> float:
    """GSSCD below which a rival is neither a duplicate of the source nor another take of its scene."""
    if pair.change or pair.overlay.differs_nowhere:
        return max(MIN_TAKE_SCORE, score - MAX_RIVAL_SCORE_GAP)
    if agreement.layout is not None:
        return MIN_RIVAL_SCORE
    return 0.0  # another pose in the same room may score far lower


def _could_be_source(rival: Rival, rival_pair: Pair, pair: Pair, agreement: Agreement, layouts: LayoutMatcher | None) -> bool:
    """Whether the sample agrees with a rival nearly as well as with its source. For a still pair, the scene is enough."""
    if not pair.change and rival_pair.overlay.is_broad:
        return True
    # Two gestures of one person may change alike. A closer take speaks against a copy, unless the sample nearly equals it.
    is_open = pair.evidence < CONCLUSIVE_CHANGE_SCORE and rival_pair.differing > MAX_NEAR_DIFFERING
    if is_open and rival_pair.overlay.shows_one_scene and not _is_closer(pair, rival_pair, ratio=1):
        return True
    if agreement.by_pixels or agreement.layout is None or layouts is None:
        return rival_pair.evidence >= MIN_RIVAL_EVIDENCE_RATIO * pair.evidence
    # The pixels of a redrawn image correlate too little to rank its rivals, so the cells out of place do.
    if rival.name and rival.score < MIN_RIVAL_LAYOUT_SCORE:
        return False
    rival_layout = layouts.compare(rival_pair.overlay)
    if rival_layout.agrees:
        return True  # with nearly all cells in place, the ratio would be a matter of a few cells
    return agreement.layout.out_of_place >= MAX_DISTANCE_RATIO * rival_layout.out_of_place


def _is_far_closer(pair: Pair, rival_pair: Pair) -> bool:
    """Whether the source beats a rival. Noise around a tiny subject adds to all distances, but hardly to a mismatch."""
    if _is_closer(pair, rival_pair, MAX_DISTANCE_RATIO):
        return True
    is_tiny = pair.overlay.sample.is_tiny and not pair.are_videos
    return is_tiny and is_close(pair.overlay) and pair.mismatch < MAX_RIVAL_MISMATCH_RATIO * rival_pair.mismatch


def _is_closer(pair: Pair, rival_pair: Pair, ratio: float) -> bool:
    """Whether the sample's distance from its source is under a ratio of that from a rival, where all three have pixels."""
    inside = pair.inside & rival_pair.inside
    return bool(pair.distance_within(inside) < ratio * rival_pair.distance_within(inside))


def _is_idle_take(rival_pair: Pair, pair: Pair) -> bool:
    """Whether a seeming duplicate of the source may be another recording of a scene in which nothing happens."""
    if pair.change or not rival_pair.are_videos:
        return False
    has_identical_pixels = rival_pair.evidence == pair.evidence
    return not has_identical_pixels and not _is_closer(pair, rival_pair, MAX_DISTANCE_RATIO)


def _equal_rivals(sample: Moment, rivals: Iterable[Rival]) -> tuple[str, ...]:
    """The ids of the best rivals, up to the first that is not the same footage as the sample."""
    names = []
    for rival, moment in _readable(rivals):
        if not is_same_footage(Pair(sample, moment)):
            break
        names.append(rival.name)
    return tuple(names)


def _readable(rivals: Iterable[Rival]) -> Iterator[tuple[Rival, Moment]]:
    """Rivals with their moments. One that cannot be read is skipped, so that a lost file cancels no copy."""
    for rival in rivals:
        try:
            moment = rival.read()
        except (VidmemError, ClipError):
            continue
        yield rival, moment
