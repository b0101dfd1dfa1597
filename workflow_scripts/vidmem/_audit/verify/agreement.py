"""The first condition of a copy: the sample agrees with its source, in more than the scene. See `agreement_of`."""

from __future__ import annotations

from typing import NamedTuple

from ..align.mismatch import is_close
from .colours import Colouring
from .layout import Layout, LayoutMatcher
from .pairs import MAX_DIFFERING, Pair

MIN_CHANGE_EVIDENCE = 0.31
"""Evidence from which two moving videos agree. Loose copies come down to this; other takes can have far more."""
MIN_PIXEL_AGREEMENT = 0.8
"""Fraction of the detail that must agree, or else the layout decides. A second photograph can share the background."""
MIN_REDRAWN_SCORE = 0.5
"""GSSCD that a copy needs if only its layout agrees. Any two portraits have one layout, and comparing it runs the network."""
MAX_SOFT_MISMATCH = 0.15
"""Mismatch below which two tiny images agree, whatever their correlation. Two different digits come down to 0.16."""


class Agreement(NamedTuple):
    """Whether the pixels of a pair agree, and its layout if that was compared."""

    by_pixels: bool
    layout: Layout | None = None

    @property
    def holds(self) -> bool:
        """Whether the sample agrees with the source. A layout that was compared overrules the pixels, either way."""
        return self.by_pixels if self.layout is None else self.layout.agrees


def agreement_of(pair: Pair, score: float, layouts: LayoutMatcher | None) -> Agreement:
    """Test a pair with this GSSCD by its pixels, and by its layout where the pixels leave the question open."""
    by_pixels = pixels_agree(pair) or _is_soft_tiny_copy(pair)
    may_be_copy = by_pixels or score >= MIN_REDRAWN_SCORE
    if may_be_copy and pair.is_recoloured:
        return Agreement(by_pixels=False)
    if layouts and may_be_copy and needs_layout(pair):
        return Agreement(by_pixels, layouts.compare(pair.overlay))
    return Agreement(by_pixels)


def pixels_agree(pair: Pair) -> bool:
    """Whether sample and source show one scene, and also the same events or the same frame."""
    if not pair.overlay.shows_one_scene or pair.is_recoloured:
        return False
    if pair.change:
        return pair.evidence >= MIN_CHANGE_EVIDENCE
    if pair.are_videos:
        # Two takes of a room in which nothing happens have matching keypoints, so their frames must be equal.
        return pair.overlay.differing <= MAX_DIFFERING
    return pair.overlay.has_one_source


def _is_soft_tiny_copy(pair: Pair) -> bool:
    """Whether two tiny images differ only in sharpness. A shift by half a pixel blurs a thin stroke."""
    is_tiny = pair.overlay.sample.is_tiny and pair.overlay.source.is_tiny and not pair.are_videos
    return is_tiny and pair.overlay.shows_one_scene and is_close(pair.overlay) and pair.mismatch < MAX_SOFT_MISMATCH


def needs_layout(pair: Pair) -> bool:
    """Whether one side is an image, and the pixels leave open if the sample is a copy."""
    if pair.are_videos:
        return False
    if pair.overlay.sample.is_coarse or pair.overlay.source.is_coarse:
        return False  # at 32 pixels, two similar cars have one layout
    is_settled = pixels_agree(pair) and pair.overlay.agreement >= MIN_PIXEL_AGREEMENT
    return not is_settled


def is_same_footage(pair: Pair) -> bool:
    """Whether the pixels of a still pair agree everywhere, as those of duplicates do. Moving ones need the same frames."""
    is_equal = not pair.moving_sides and pixels_agree(pair) and pair.overlay.differing <= MAX_DIFFERING
    return is_equal and pair.colouring is Colouring.SAME


def is_same_lettering(pair: Pair) -> bool:
    """Whether a sample without descriptors is a copy. It must be equal: any words in one font have matching keypoints."""
    if not pair.overlay.differs_nowhere or pair.is_recoloured:
        return False
    return not pair.change or pixels_agree(pair)
