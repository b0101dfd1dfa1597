"""After a first pass: score the best matches by content again, with the full network.

Samples and real videos go through the same rule, so that the scores of one are a baseline for the other. Only a training video
whose best match is below MIN_RESCORED_SCORE keeps the score of its keyframes. It is still verified as a sample is.

Special cases:
    * The second-best training video is scored again from 0.3 on, and the video whose caption prompted the sample always is.
      Other matches below 0.4 are not listed.
    * A score can be lower than without a first pass, because fewer pairs of frames are tried.
    * Some scores stay at 128 pixels, and are slightly higher than at full size: those of the margin's rivals, of scenes, of
      the controls and of labelled pairs.
    * Only the descriptor preset `sscd-288` is replaced by a smaller one. Other presets, including the one for GPUs, keep their
      size.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._base.cache import Entry, get_all
from ..._base.reasons import Code, caused_by
from ..._inputs.datasets.recording import Recording
from ..._inputs.video.keyframes import indexed_part
from ..._inputs.video.regions import Box, cut_region
from ...errors import ClipError
from ..extract.indexing import Describer, Features
from .places import ALIGNED_REACH_S, MIN_EMBEDDED_SCORE, Seed
from .segments import Segment

MIN_RESCORED_SCORE = 0.4
"""Score in the first pass from which a match is scored again, although it is not the best."""
MAX_SWAP_GAP = 0.05
"""The full network seldom swaps two matches whose scores in the first pass differ by more than this."""
FURTHER_PAIRS = 2
"""Pairs of keyframes that are also tried for the best match from that score on. The two sizes prefer other frames."""
NOT_RESCORED = "scored by the first pass"
"""Beginning of the note on a segment whose file could not be read again."""
ORDER_STEP = 1e-3
"""Scores that are held below a limit lie within this distance of it."""


class _Part(NamedTuple):
    """A box of a frame; None for its indexed part."""

    frame: int
    box: Box | None


def rescored_segments(
    segments: Sequence[Segment],
    sample: Features,
    sources: Mapping[str, Features],
    describe: Describer,
    min_score: float,
    target: str = "",
    only_best: bool = False,
) -> list[Segment]:
    """The segments of one sample that may matter, with the scores of the full network.

    If a file cannot be read again, the score of the first pass stands, and the segment's note says so.

    Args:
        sources: the training videos that may be read.
        min_score: see MIN_RESCORED_SCORE.
        target: a training video whose best segment is scored in any case.
        only_best: whether only the best score is needed. Segments that are far behind it are then left out.
    """
    ranked = sorted((one for one in segments if one.reference in sources), key=lambda one: (-one.score, one.reference))
    of_target = next((segment for segment in ranked if segment.reference == target), None)
    # The verifier tests two videos, and the two sizes may rank them otherwise.
    at_most = sample.scale.at_most
    others = (one for one in ranked if one.reference != ranked[0].reference and at_most(one.score) >= MIN_EMBEDDED_SCORE)
    runner_up = next(others, None)
    rescored = []
    for segment in ranked:
        if only_best and at_most(segment.score) < sample.scale.at_least(ranked[0].score) - MAX_SWAP_GAP:
            break
        is_best = segment is ranked[0]
        is_close = at_most(segment.score) >= min_score
        if is_best or is_close or segment is of_target or segment is runner_up:
            source = sources[segment.reference]
            seeds = [Seed(segment.score, segment.query_frame, segment.reference_frame, segment.boxes)]
            if is_best and is_close:
                seeds += _further_pairs(segment, sample, source)
            rescored.append(_rescored(segment, seeds, sample.recording, source.recording, describe))
    return rescored


def below(scores: pd.Series, limits: pd.Series) -> pd.Series:
    """Scores of the first pass in their order, held just below the best full score of their query, which they must not pass."""
    return scores.clip(upper=limits - ORDER_STEP * (1 - scores / 2))


def _further_pairs(segment: Segment, sample: Features, source: Features) -> list[Seed]:
    """The closest pairs of keyframes of a segment whose frames do not align. An aligned one has its pair already."""
    if segment.fit:
        return []
    rows = np.flatnonzero([segment.holds(frame) for frame in sample.keyframes])
    columns = np.flatnonzero(np.abs(source.keyframes - segment.reference_frame) <= ALIGNED_REACH_S * source.recording.fps)
    scores = sample.descriptors[rows].astype(np.float32) @ source.descriptors[columns].astype(np.float32).T
    best = np.unravel_index(np.argsort(-scores, axis=None, kind="stable")[:FURTHER_PAIRS], scores.shape)
    return [Seed(0.0, int(sample.keyframes[rows[row]]), int(source.keyframes[columns[column]])) for row, column in zip(*best)]


def _rescored(segment: Segment, seeds: Sequence[Seed], sample: Recording, source: Recording, describe: Describer) -> Segment:
    try:
        best = best_at_full_size(seeds, sample, source, describe)
    except ClipError as error:
        return replace(segment, note=caused_by(error.reason, Code.NOT_RESCORED, NOT_RESCORED))
    return replace(segment, score=best.score, query_frame=best.sample_frame, reference_frame=best.source_frame)


def best_at_full_size(seeds: Sequence[Seed], sample: Recording, source: Recording, describe: Describer) -> Seed:
    """The best of some pairs of frames by a network, with that score. Raises ClipError if a file cannot be read again."""
    of_sample = [_Part(seed.sample_frame, Box(*seed.boxes[0]) if seed.boxes else None) for seed in seeds]
    of_source = [_Part(seed.source_frame, Box(*seed.boxes[1]) if seed.boxes else None) for seed in seeds]
    scores = (_embedded(of_sample, sample, describe) * _embedded(of_source, source, describe)).sum(axis=1)
    return seeds[scores.argmax()]._replace(score=min(1.0, float(scores.max())))


def _embedded(parts: Sequence[_Part], video: Recording, describe: Describer) -> np.ndarray:
    """The descriptors of parts of frames, float32 [n, d]. The cache knows them by their place, so a hit decodes nothing."""

    def pixels(wanted: Sequence[_Part]) -> Iterator[np.ndarray]:
        frames = {number: frame for number, frame, _ in video.pictures(sorted({part.frame for part in wanted}))}
        for number, box in wanted:
            if number not in frames:
                raise ClipError("undecodable", "its frames could not be read again")
            yield cut_region(frames[number], box or indexed_part(frames[number], video.size, video.fit))

    entries = [Entry(video.source_key, describe.key, video.offset + part.frame, part.box) for part in parts]
    found = get_all(entries, lambda new: describe(list(pixels([parts[index] for index in new])), video.size))
    return np.array(found, np.float32)
