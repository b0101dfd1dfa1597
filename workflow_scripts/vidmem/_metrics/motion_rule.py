"""The record that states how the motion of two clips is compared."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

import numpy as np

from .._video_paper.method.motion import ALL_PIXELS, COSINES, PAIRINGS, VIEWS, normalise_flows, window_scores
from .._video_paper.method.natural_motion import NaturalMotionFilter
from ..errors import VidmemError
from .background import whitened_fields
from .flow_encoder import FlowEncoder, SegmentAligner

MAX_REPEATS = 7
"""Repeats of each frame when 1 fps is read at the default of 8. A frame that stays longer is a pause."""


@dataclass(frozen=True)
class MotionRule:
    """How the motion of two clips is compared: the section `motion` of the configuration, without its threshold.

    Attributes:
        k: frame pairs in a window, at least 1.
        cosine: cosine of two flow fields: one of normalise_flows, 'whitened', or the name of `encoder`.
        pairing: which pairs of windows count, 'max' or 'aligned'; see best_window.
        filter: which windows are natural and therefore cannot support a verdict.
        views: further ways in which a query clip is searched: 'mirrored', 'cropped'.
        weights: for the cosine 'whitened', the factor of every spatial frequency, fitted on the corpus.
        encoder: the metric's own way to compare flows, which Metric.rule_from sets.

    Raises:
        VidmemError: k below 1, an unknown cosine, pairing or view, or a cosine 'whitened' without weights.
    """

    k: int = 3
    cosine: str = "field"
    pairing: str = "max"
    filter: NaturalMotionFilter = field(default_factory=NaturalMotionFilter)
    views: tuple[str, ...] = ()
    weights: np.ndarray | None = field(default=None, compare=False, repr=False)
    encoder: FlowEncoder | None = field(default=None, repr=False)

    def __post_init__(self) -> None:
        if self.k < 1:
            raise VidmemError("k >= 1", self.k, "MotionRule")
        for name, given, known in (
            ("cosine", self.cosine, (self.encoder.name,) if self.encoder else (*COSINES, ALL_PIXELS, "whitened")),
            ("pairing", self.pairing, PAIRINGS),
            *(("view", view, tuple(VIEWS)) for view in self.views),
        ):
            if given not in known:
                raise VidmemError(f"{name} one of {known}", given, "MotionRule")
        if (self.cosine == "whitened") != (self.weights is not None):
            raise VidmemError("weights for the cosine 'whitened', and for no other", self.cosine, "MotionRule")

    @classmethod
    def of(cls, section: Mapping) -> MotionRule:
        """The rule that a section `motion` of the configuration states. The other keys of the section are not read.

        >>> MotionRule.of({"k": 2, "cosine": "pixel", "pairing": "max", "filter": {"static": 0.1}, "threshold": 0.5}).variant
        'pixel max'
        """
        filtered = NaturalMotionFilter(**section["filter"])
        return cls(section["k"], section["cosine"], section["pairing"], filtered, tuple(section.get("views", ())))

    def fields(self, flows: np.ndarray) -> np.ndarray:
        """Flows as vectors whose inner product is their cosine by this rule: float [P, 2, h, w] to float32 [P, d]."""
        if self.weights is not None:
            return whitened_fields(flows, self.weights)
        if self.encoder is None:
            return normalise_flows(flows, self.cosine)
        vectors = np.asarray(self.encoder.encode(flows), np.float32)
        where = f"flow encoder {self.encoder.name}"
        if vectors.ndim != 2 or len(vectors) != len(flows):
            raise VidmemError(f"one vector for each flow field, [{len(flows)}, d]", vectors.shape, where)
        if not np.isfinite(vectors).all():
            raise VidmemError("finite vectors", "NaN or infinity", where, "return zeros for a field without motion")
        return vectors

    @property
    def aligner(self) -> SegmentAligner | None:
        """What aligns whole segments; None if the best window gives the score."""
        return self.encoder.aligner if self.encoder else None

    @property
    def aligns_segments(self) -> bool:
        """Whether whole segments are aligned, so that a match has a length and a speed."""
        return self.aligner is not None

    @property
    def pools_flows(self) -> bool:
        """Whether `fields` brings flows to GRID x GRID cells itself."""
        return self.encoder is not None or self.weights is not None

    @property
    def skips_repeats(self) -> bool:
        """Whether `compared_pairs` can leave any out."""
        return self.filter.per_frame and not self.aligns_segments

    @property
    def reach(self) -> int:
        """The most frame pairs that a window or an aligned segment needs after its first."""
        return self.aligner.max_fields if self.aligner else (self.k - 1) * (MAX_REPEATS + 1 if self.skips_repeats else 1)

    def compared_pairs(self, magnitudes: np.ndarray) -> np.ndarray:
        """The numbers of the frame pairs that make the windows of one clip, int [n], from FlowFeatures.magnitude [P].

        A video that is read above its frame rate repeats frames, whose flow is zero. If every window has such a pair, a
        filter of single frames would leave nothing, however much the video moves. Its windows then skip the repeats.
        """
        changes = magnitudes != 0
        if not self.skips_repeats or changes.sum() < self.k or np.convolve(changes, np.ones(self.k), "valid").max() == self.k:
            return np.arange(len(magnitudes))
        shown = np.cumsum(changes)
        repeats = np.bincount(shown, weights=~changes)[shown]
        return np.flatnonzero(changes | (repeats > MAX_REPEATS))

    def compared_rows(self, counts: np.ndarray, magnitudes: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """`compared_pairs` of clips that lie one after another: how many each clip has, and their places among all."""
        starts = np.cumsum(counts) - counts
        kept = [start + self.compared_pairs(magnitudes[start : start + count]) for start, count in zip(starts, counts)]
        return np.array([*map(len, kept)], np.int64), np.concatenate([np.zeros(0, np.int64), *kept])

    def seen(self, flows: np.ndarray) -> dict[str, np.ndarray]:
        """The flows of a query clip as they are looked up, by view: as they are (''), and in the views of the rule."""
        return {"": flows} | {view: VIEWS[view](flows) for view in self.views}

    @property
    def features(self) -> str:
        """Kind of the features that references are compared by: 'motion' for flows, or 'pooled'."""
        return "motion" if self.weights is None or self.filter.per_frame else "pooled"  # that filter counts the flows' angles

    @property
    def variant(self) -> str:
        """Cosine and pairing in words, for the column `variant` of the validation."""
        return f"{self.cosine} {self.pairing}"


def ofs_by_rule(first: np.ndarray, second: np.ndarray, rule: MotionRule) -> np.ndarray:
    """OFS-k of all pairs of windows of two clips, by a rule.

    Args:
        first, second: float [P, 2, h, w] and [Q, 2, h, w] on one grid.

    Returns:
        float [P - k + 1, Q - k + 1], -1..1; empty if a clip has fewer than k frame pairs.
    """
    if np.shape(first)[2:] != np.shape(second)[2:]:
        raise VidmemError("flows on one grid", (np.shape(first), np.shape(second)), "ofs_by_rule")
    return window_scores(rule.fields(first) @ rule.fields(second).T, rule.k)
