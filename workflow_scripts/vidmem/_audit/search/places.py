"""Choose the places that the fine pass aligns: the seconds around keyframes that resemble each other."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

import numpy as np

from ..._inputs.datasets.recording import Recording
from ..extract.indexing import Features
from ..extract.scale import Scale

MIN_REFINED_SCORE = 0.2
"""Score from which two keyframes are refined."""
MAX_SEED_SCORE_GAP = 0.1
"""Most by which two keyframes may score below the best pair for that frame of the sample, and still be refined."""
MAX_SEEDS_PER_KEYFRAME = 8
"""Keyframes of one training video that are paired with one keyframe of the sample."""
MIN_EMBEDDED_SCORE = 0.3
"""Score from which the frames around two keyframes are embedded, where thumbnails do not align."""
MIN_LEADING_SCORE = MIN_EMBEDDED_SCORE + MAX_SEED_SCORE_GAP
"""Score from which the best place of a keyframe is leading, although other keyframes of the sample have better ones."""
ALIGNED_REACH_S = 2.0
"""Seconds that are aligned on either side of a keyframe."""
MAX_SPAN_S = 16.0
"""Longest stretch of keyframes that is aligned at once."""
PLACES_PER_SPAN = 4
"""Places in the training data that are refined for each such stretch of a sample."""


class Seed(NamedTuple):
    """Two keyframes that resemble each other, by the numbers of their frames. `boxes`: see Segment."""

    score: float
    sample_frame: int
    source_frame: int
    boxes: Sequence[Sequence[float]] = ()


class Place(NamedTuple):
    """Frames of a sample and of a training video that are aligned with each other, and the seeds among them, best first.

    A place is `leading` if it is the best one for some frame of the sample, or the best one of the target.
    Elsewhere frames are embedded only if their thumbnails align surely: others gain too little to overtake a leading place.
    """

    query: str
    reference: str
    sample_frames: range
    source_frames: range
    seeds: list[Seed]
    leading: bool = False


def places_of(query: str, sample: Features, candidates: Mapping[str, Features], target: str = "") -> list[Place]:
    """The places at which a sample is refined.

    Args:
        candidates: the training videos that the coarse pass found for it.
        target: one of them that is refined even if others are closer.
    """
    descriptors = sample.descriptors.astype(np.float32)
    scores_of = {name: descriptors @ source.descriptors.astype(np.float32).T for name, source in candidates.items()}
    best_of_all = np.max([scores.max(axis=1) for scores in scores_of.values()], axis=0)
    spans = sample.keyframes // max(1, round(MAX_SPAN_S * sample.recording.fps))
    # Without SSCD's scale every pair is a seed, and only its rank shows that it is the best one for its frame.
    least = np.full(len(best_of_all), MIN_LEADING_SCORE) if sample.scale.is_sscd else best_of_all
    leads = dict(zip(sample.keyframes.tolist(), least.tolist()))
    chosen: list[Place] = []
    for span in np.unique(spans):
        rows = np.flatnonzero(spans == span)
        places = []
        for name, source in candidates.items():
            scores = scores_of[name]
            best = scores.max(axis=1) if name == target else best_of_all
            seeds = _seeds(sample.keyframes[rows], source.keyframes, scores[rows], best[rows], sample.scale)
            for group in _grouped(seeds, source.recording.fps):
                sample_frames = _frames_around([seed.sample_frame for seed in group], sample.recording)
                source_frames = _frames_around([seed.source_frame for seed in group], source.recording)
                places.append(Place(query, name, sample_frames, source_frames, sorted(group, reverse=True)))
        chosen += _best_and_leading(places, target, leads)
    return chosen


def _seeds(
    sample_frames: np.ndarray, source_frames: np.ndarray, scores: np.ndarray, best: np.ndarray, scale: Scale
) -> Iterator[Seed]:
    """The pairs of keyframes whose `scores` float [n, m] come close to the `best` score of their sample frame, float [n]."""
    min_scores = np.maximum(MIN_REFINED_SCORE, scale.at_least(best) - MAX_SEED_SCORE_GAP)
    for sample_frame, row, min_score in zip(sample_frames, scores, min_scores):
        for column in np.argsort(-row, kind="stable")[:MAX_SEEDS_PER_KEYFRAME]:
            if scale.at_most(row[column]) >= min_score:
                yield Seed(float(row[column]), int(sample_frame), int(source_frames[column]))


def _grouped(seeds: Iterable[Seed], source_fps: float) -> list[list[Seed]]:
    """Seeds in groups whose surroundings touch in the source. A group lasts MAX_SPAN_S at most."""

    def continues(group: list[Seed], seed: Seed) -> bool:
        gap = seed.source_frame - group[-1].source_frame
        length = seed.source_frame - group[0].source_frame
        return gap <= 2 * ALIGNED_REACH_S * source_fps and length <= MAX_SPAN_S * source_fps

    groups: list[list[Seed]] = []
    for seed in sorted(seeds, key=lambda seed: seed.source_frame):
        if groups and continues(groups[-1], seed):
            groups[-1].append(seed)
        else:
            groups.append([seed])
    return groups


def _frames_around(frames: Sequence[int], recording: Recording) -> range:
    reach = math.ceil(ALIGNED_REACH_S * recording.fps)
    return range(max(0, min(frames) - reach), min(recording.frames, max(frames) + reach + 1))


def _best_and_leading(places: Sequence[Place], target: str, leads: Mapping[int, float]) -> Iterator[Place]:
    """The best PLACES_PER_SPAN places, and all leading ones. `leads` has the score that this takes for each keyframe."""
    placed_frames: set[int] = set()
    sources: set[str] = set()
    ranked = sorted(places, key=lambda place: (-place.seeds[0].score, place.reference))
    for rank, place in enumerate(ranked):
        frames = {seed.sample_frame for seed in place.seeds if seed.score >= leads[seed.sample_frame]}
        is_best_of_a_frame = bool(frames - placed_frames)
        is_best_of_target = place.reference == target and target not in sources
        leading = rank == 0 or is_best_of_a_frame or is_best_of_target
        if rank < PLACES_PER_SPAN or leading:
            placed_frames |= frames
            sources.add(place.reference)
            yield place._replace(leading=leading)
