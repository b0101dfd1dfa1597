"""Places."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

import numpy as np

from .._datasets.recording import Recording
from .._extract.indexing import Features

MIN_REFINED_SCORE = 0.2
"""Score from which two keyframes are refined."""
MAX_SEED_SCORE_GAP = 0.1
"""Most by which they may score below the best pair for that frame of the sample."""
MIN_EMBEDDED_SCORE = 0.3
"""Score from which the frames around two keyframes are embedded, where thumbnails do not align."""
ALIGNED_REACH_S = 2.0
"""Seconds that are aligned on either side of a keyframe."""
MAX_SPAN_S = 16.0
"""Longest stretch of keyframes that is aligned at once."""
PLACES_PER_SPAN = 4
"""Places in the training data that are refined for each such stretch of a sample."""


class Seed(NamedTuple):
    """Two keyframes that resemble each other, by the numbers of their frames."""

    score: float
    sample_frame: int
    source_frame: int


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
    """Where a sample is refined.

    Args:
        candidates: the training videos that the coarse pass found for it.
        target: one of them that is refined even if others are closer.
    """
    similar = {
        name: sample.descriptors.astype(np.float32) @ video.descriptors.astype(np.float32).T
        for name, video in candidates.items()
    }
    best = np.max([scores.max(axis=1) for scores in similar.values()], axis=0)
    spans, found = sample.keyframes // max(1, round(MAX_SPAN_S * sample.recording.fps)), list[Place]()
    for span in np.unique(spans):
        places: list[Place] = []
        for name, scores in similar.items():
            least = np.maximum(MIN_REFINED_SCORE, (scores.max(axis=1) if name == target else best) - MAX_SEED_SCORE_GAP)
            seeds = [
                Seed(float(scores[row, column]), int(sample.keyframes[row]), int(candidates[name].keyframes[column]))
                for row in np.flatnonzero(spans == span)
                for column in np.argsort(-scores[row], kind="stable")[:8]
                if scores[row, column] >= least[row]
            ]
            places += _grouped(query, name, seeds, sample.recording, candidates[name].recording)
        places.sort(key=lambda place: (-place.seeds[0].score, place.reference))
        found += _spread(places, target)
    return found


def _spread(places: Sequence[Place], target: str) -> Iterator[Place]:
    """The best places, and the best one for every other frame of the sample that is close to one, and for the target."""
    seen: set[int] = set()
    names: set[str] = set()
    for rank, place in enumerate(places):
        close = {seed.sample_frame for seed in place.seeds if seed.score >= MIN_EMBEDDED_SCORE + MAX_SEED_SCORE_GAP}
        leading = not rank or bool(close - seen) or (place.reference == target and target not in names)
        if rank < PLACES_PER_SPAN or leading:
            seen |= close
            names.add(place.reference)
            yield place._replace(leading=leading)


def _grouped(query: str, reference: str, seeds: list[Seed], sample: Recording, source: Recording) -> Iterator[Place]:
    groups: list[list[Seed]] = []
    for seed in sorted(seeds, key=lambda seed: seed.source_frame):
        near = groups and seed.source_frame - groups[-1][-1].source_frame <= 2 * ALIGNED_REACH_S * source.fps
        if near and seed.source_frame - groups[-1][0].source_frame <= MAX_SPAN_S * source.fps:
            groups[-1].append(seed)
        else:
            groups.append([seed])
    for group in groups:
        frames = _reach([seed.sample_frame for seed in group], sample), _reach([seed.source_frame for seed in group], source)
        yield Place(query, reference, *frames, sorted(group, reverse=True))


def _reach(frames: Sequence[int], recording: Recording) -> range:
    more = math.ceil(ALIGNED_REACH_S * recording.fps)
    return range(max(0, min(frames) - more), min(recording.frames, max(frames) + more + 1))
