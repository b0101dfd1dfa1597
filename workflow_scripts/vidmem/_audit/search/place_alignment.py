"""Align a sample with a training video at one place, and score the segments by SSCD."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np

from ..._inputs.video.keyframes import indexed_part
from ..._inputs.video.regions import cut_region
from ..align.in_space import registered_crop
from ..align.in_time import SURE_CORRELATION, Path, best_paths
from ..align.thumbnails import MIN_SEGMENT_FRAMES, Geometry, Thumbnail, correlate, geometries
from ..extract.indexing import Describer, Features
from .places import MIN_EMBEDDED_SCORE, Place, Seed
from .segments import Segment, with_better_score
from .span_reader import SpanReader

CONCLUSIVE_SEGMENT_SCORE = 0.85
"""Score after which no further pair of a segment is embedded."""
MAX_EMBEDDED_PAIRS = 2
"""Most pairs of aligned frames that are embedded for a segment. Each costs a pass of the network."""
MAX_SEED_OFFSET_S = 1.0
"""Seconds of the source by which a seed may lie beside a path, and still give its score to the segment."""
MAX_REGISTERED_PAIRS = 2
"""Best pairs of keyframes of a place that are registered by keypoints, if no usual geometry fits."""
CROP_SEARCH_STEP_S = 0.5
"""Seconds between the source frames against which a crop that fits is registered again."""
UNALIGNED_SHIFTS_S = (0.0, -0.25, 0.25, -0.5, 0.5)
"""Seconds from a keyframe of the source to the frames that are embedded, where thumbnails do not align."""
FLAGGED_SEED_SCORE = 0.5
"""Keyframes of this score are flagged as they are, so only the shift with the closest thumbnail is worth embedding."""
MIN_CORRELATION_GAIN = 0.1
"""That shift is embedded only if its thumbnail correlates better than the keyframe's by more than this."""
MIN_SPANNED_SCORE_RATIO = 0.8
"""A segment that is not aligned spans the seeds with at least this fraction of the best seed's score."""


@dataclass
class PlaceAlignment:
    """A sample and a training video at one place. In `correlations`, rows are frames of the sample within that place."""

    place: Place
    sample: Features
    source: Features
    sample_reader: SpanReader
    source_reader: SpanReader
    describe: Describer | None

    def segments(self) -> list[Segment]:
        """A segment for each path along which the thumbnails align, and at most one for the seeds that are left."""
        place = self.place
        row = place.sample_frames.index(place.seeds[0].sample_frame)
        column = place.source_frames.index(place.seeds[0].source_frame)
        usual_geometries = geometries(self._sample_thumbnails[row], self._source_thumbnails[column])
        geometry, correlations = self._best_geometry(usual_geometries, row)

        paths = []
        if place.leading or correlations.max() >= SURE_CORRELATION:
            paths = best_paths(correlations, self._step)
        sure_paths = [path for path in paths if correlations[path.rows, path.columns].mean() >= SURE_CORRELATION]
        scored_paths = paths if place.leading else sure_paths
        segments = [self._aligned(path, correlations, geometry) for path in scored_paths]

        aligned_frames = {place.sample_frames[row] for path in sure_paths for row in path.rows}
        other_seeds = [seed for seed in place.seeds if seed.sample_frame not in aligned_frames]
        if not other_seeds:
            return segments
        if not paths:
            geometry = usual_geometries[0]
        return _with_unaligned(segments, self._unaligned(other_seeds, correlations, geometry))

    @cached_property
    def _sample_thumbnails(self) -> list[Thumbnail]:
        return self.sample_reader.thumbnails(self.place.sample_frames, self.place.seeds[0].sample_frame)

    @cached_property
    def _source_thumbnails(self) -> list[Thumbnail]:
        return self.source_reader.thumbnails(self.place.source_frames, self.place.seeds[0].source_frame)

    def _sample_frame(self, number: int) -> np.ndarray:
        return self.sample_reader.frame(number, self.place.sample_frames)

    def _source_frame(self, number: int) -> np.ndarray:
        return self.source_reader.frame(number, self.place.source_frames)

    @property
    def _step(self) -> float:
        """Frames of the source that last as long as one of the sample; 0 if either is an image."""
        if not self.sample.recording.fps:
            return 0.0
        return self.source.recording.fps / self.sample.recording.fps

    def _correlate(self, candidates: Sequence[Geometry]) -> tuple[Geometry, np.ndarray]:
        return correlate(self._sample_thumbnails, self._source_thumbnails, candidates)

    def _best_geometry(self, usual: Sequence[Geometry], row: int) -> tuple[Geometry, np.ndarray]:
        """A geometry and its correlations. If no usual one fits at the `row` of the best seed, keypoints look for a crop."""
        best_seed = self.place.seeds[0]
        geometry, correlations = self._correlate(usual)
        if not self._is_worth_embedding(best_seed) or correlations[row].max() >= SURE_CORRELATION:
            return geometry, correlations
        crops = []
        for seed in self.place.seeds[:MAX_REGISTERED_PAIRS]:
            crops += registered_crop(self._sample_frame(seed.sample_frame), [self._source_frame(seed.source_frame)])
        if not crops:
            return geometry, correlations
        geometry, correlations = self._correlate([geometry, *crops])
        if correlations[row].max() < SURE_CORRELATION:
            return geometry, correlations
        # Under a moving camera a crop of another moment fits nearly as well, and would shift all seconds.
        stride = max(1, round(CROP_SEARCH_STEP_S * self.source.recording.fps))
        sources = [self._source_frame(number) for number in self.place.source_frames[::stride]]
        crops = registered_crop(self._sample_frame(best_seed.sample_frame), sources)
        return self._correlate([geometry, *crops])

    def _is_worth_embedding(self, seed: Seed) -> bool:
        return self.place.leading and self.sample.scale.at_most(seed.score) >= MIN_EMBEDDED_SCORE

    def _is_unsettled(self, score: float) -> bool:
        scale = self.sample.scale
        return scale.at_most(score) >= MIN_EMBEDDED_SCORE and scale.at_least(score) < CONCLUSIVE_SEGMENT_SCORE

    def _aligned(self, path: Path, correlations: np.ndarray, geometry: Geometry) -> Segment:
        """The segment along a path. Its score is the best of a few embedded pairs, and of the seeds beside the path."""
        sample_frames = (path.rows + self.place.sample_frames.start).tolist()
        source_frames = (path.columns + self.place.source_frames.start).tolist()
        # Keyframes of the sample come first, because their descriptors are known.
        is_keyframe = np.isin(sample_frames, self.sample.keyframes)
        order = np.lexsort((-correlations[path.rows, path.columns], ~is_keyframe))
        count = np.clip(is_keyframe.sum(), 1, MAX_EMBEDDED_PAIRS)
        scored: list[Seed] = []
        for index in order[:count]:
            if not scored or self._is_unsettled(max(scored).score):
                scored += self._embedded(sample_frames[index], [source_frames[index]], geometry)

        source_frame_of = dict(zip(sample_frames, source_frames))
        for seed in self.place.seeds:
            offset = abs(source_frame_of.get(seed.sample_frame, math.inf) - seed.source_frame)
            if offset <= MAX_SEED_OFFSET_S * self.source.recording.fps:
                scored.append(seed)

        best = max(scored, default=Seed(0.0, sample_frames[0], source_frames[0]))
        segment = self._segment(best, sample_frames[0], source_frames[0], len(sample_frames))
        min_frames = min(MIN_SEGMENT_FRAMES, self.source.recording.frames, self.sample.recording.frames)
        return replace(segment, speed=path.speed, view=_view_of(geometry), fit=path.fit(correlations, min_frames))

    def _unaligned(self, seeds: Sequence[Seed], correlations: np.ndarray, geometry: Geometry) -> Segment:
        """The best seed, tried against the source frames around it. The segment spans the seeds that are about as good."""
        seed = seeds[0]
        best = seed
        if self._is_worth_embedding(seed):
            embedded = self._embedded(seed.sample_frame, self._source_frames_around(seed, correlations), geometry)
            best = max([seed, *embedded])
        scale = self.sample.scale
        least = MIN_SPANNED_SCORE_RATIO * scale.at_least(seed.score)
        spanned = [other.sample_frame for other in seeds if scale.at_most(other.score) >= least]
        sample_first = min(spanned)
        source_first = best.source_frame - round((best.sample_frame - sample_first) * self._step)
        source_first = max(self.place.source_frames.start, source_first)
        return self._segment(best, sample_first, source_first, max(spanned) - sample_first + 1)

    def _source_frames_around(self, seed: Seed, correlations: np.ndarray) -> list[int]:
        """The frames of the source that are embedded for a seed that lies on no sure path."""
        shifted = {seed.source_frame + round(shift * self.source.recording.fps) for shift in UNALIGNED_SHIFTS_S}
        frames = sorted(shifted.intersection(self.place.source_frames))
        if self.sample.scale.at_least(seed.score) < FLAGGED_SEED_SCORE:
            return frames
        row = self.place.sample_frames.index(seed.sample_frame)
        correlation_of = dict(zip(self.place.source_frames, correlations[row]))
        closest = max(frames, key=lambda frame: correlation_of[frame])
        if correlation_of[closest] > correlation_of[seed.source_frame] + MIN_CORRELATION_GAIN:
            return [seed.source_frame, closest]
        return [seed.source_frame]

    def _embedded(self, sample_frame: int, source_frames: Sequence[int], geometry: Geometry) -> list[Seed]:
        """Score a frame of the sample against frames of the source, by SSCD of the parts that show the same."""
        if not self.describe:
            return []
        sample = self._sample_frame(sample_frame)
        indexed_box = indexed_part(sample, self.sample.recording.size, self.sample.recording.fit)
        sample_box, source_box = geometry.parts(indexed_box)
        stored = None
        if sample_box == indexed_box and sample_frame in self.sample.keyframes:
            stored = self.sample.descriptors[np.searchsorted(self.sample.keyframes, sample_frame)].astype(np.float32)

        parts = []
        for source_frame in source_frames:
            parts.append(cut_region(self._source_frame(source_frame), source_box))
            if stored is None:
                parts.append(cut_region(sample, sample_box))
        descriptors = iter(self.describe(parts, self.source.recording.size).astype(np.float32))

        scored = []
        for source_frame in source_frames:
            source_descriptor = next(descriptors)
            sample_descriptor = next(descriptors) if stored is None else stored
            score = min(1.0, float(source_descriptor @ sample_descriptor))
            scored.append(Seed(score, sample_frame, source_frame, (sample_box, source_box)))
        return scored

    def _segment(self, best: Seed, sample_first: int, source_first: int, frames: int) -> Segment:
        return Segment(
            query=self.place.query,
            reference=self.place.reference,
            score=best.score,
            query_frame=best.sample_frame,
            reference_frame=best.source_frame,
            query_first=sample_first,
            reference_first=source_first,
            frames=frames,
            boxes=best.boxes,
        )


def _with_unaligned(segments: list[Segment], unaligned: Segment) -> list[Segment]:
    """Add a segment that is not aligned. If its best frame lies on a path, that path only takes its score.

    The thumbnails of a loose copy tell where it begins and ends, even if another pair of frames has the best score.
    """
    merged = list(segments)
    holding = [index for index, segment in enumerate(segments) if segment.holds(unaligned.query_frame)]
    for index in holding:
        merged[index] = with_better_score(segments[index], unaligned)
    if not holding:
        merged.append(unaligned)
    return merged


def _view_of(geometry: Geometry) -> str:
    """Words for Segment.view, such as 'cropped, mirrored'."""
    words = [geometry.name] if geometry.name else []
    if geometry.mirrored:
        words.append("mirrored")
    return ", ".join(words)
