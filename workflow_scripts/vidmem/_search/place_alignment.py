"""Place alignment."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import astuple, dataclass
from functools import cached_property

import numpy as np

from .._align.in_space import registered_crop
from .._align.in_time import SURE_CORRELATION, Path, best_paths
from .._align.thumbnails import MIN_SEGMENT_FRAMES, Geometry, Thumbnail, correlate, geometries
from .._extract.indexing import Describer, Features
from .._video.keyframes import indexed_part
from .._video.regions import cut_region
from .places import MIN_EMBEDDED_SCORE, Place, Seed
from .segments import Segment, with_better_score
from .span_reader import SpanReader

CLEAR_SCORE = 0.85
"""Score after which no further pair of a segment is embedded."""
MAX_EMBEDDED_PAIRS = 2
"""Most pairs of aligned frames that are embedded for a segment."""
MAX_REGISTERED_PAIRS = 2
"""Best pairs of keyframes of a place that are registered by keypoints, if no usual geometry fits."""
SHIFTS_S = (0.0, -0.25, 0.25, -0.5, 0.5)
"""Seconds by which the frames that are tried lie from a keyframe, where thumbnails do not align."""
FLAGGED_SCORE, MIN_CORRELATION_GAIN = 0.5, 0.1
"""Keyframes of this score are flagged as they are. Only the shift with the closest thumbnail is tried, if it gains so much."""


@dataclass
class PlaceAlignment:
    """A sample and a training video at one place."""

    place: Place
    sample: Features
    source: Features
    sample_frames: SpanReader
    source_frames: SpanReader
    describe: Describer | None

    def segment_values(self) -> list[tuple]:
        """The fields of its segments, without the names of the videos, which the cache does not know."""
        place, seed, (sample, source) = self.place, self.place.seeds[0], self._thumbnails
        row, column = place.sample_frames.index(seed.sample_frame), place.source_frames.index(seed.source_frame)
        ways = geometries(sample[row], source[column])
        way, correlations = self._correlate(ways, row)
        paths = best_paths(correlations, self._step) if place.leading or correlations.max() >= SURE_CORRELATION else []
        sure = [path for path in paths if correlations[path.rows, path.columns].mean() >= SURE_CORRELATION]
        found = [self._aligned(path, correlations, way) for path in (paths if place.leading else sure)]
        placed = {place.sample_frames[row] for path in sure for row in path.rows}
        if left := [seed for seed in place.seeds if seed.sample_frame not in placed]:
            loose = self._unaligned(left, correlations, way if paths else ways[0])
            # Thumbnails of a loose copy tell where it begins and ends, even if another pair of frames has the best score.
            found = [with_better_score(one, loose) if _holds(one, loose.query_frame) else one for one in found]
            found += [] if any(_holds(one, loose.query_frame) for one in found) else [loose]
        return [astuple(segment)[2:] for segment in found]

    @cached_property
    def _thumbnails(self) -> tuple[list[Thumbnail], list[Thumbnail]]:
        return self.sample_frames.thumbnails(self.place.sample_frames), self.source_frames.thumbnails(self.place.source_frames)

    def _frames(self, sample_frame: int, source_frame: int) -> tuple[np.ndarray, np.ndarray]:
        sample = self.sample_frames.frame(sample_frame, self.place.sample_frames)
        return sample, self.source_frames.frame(source_frame, self.place.source_frames)

    @property
    def _step(self) -> float:
        return self.source.recording.fps / self.sample.recording.fps if self.sample.recording.fps else 0.0

    def _correlate(self, ways: Sequence[Geometry], row: int) -> tuple[Geometry, np.ndarray]:
        """See `correlate`. If none of the usual geometries fits, keypoints look for a crop at the row of the best seed."""
        seed, (way, correlations) = self.place.seeds[0], correlate(*self._thumbnails, ways)
        if not self.place.leading or seed.score < MIN_EMBEDDED_SCORE or correlations[row].max() >= SURE_CORRELATION:
            return way, correlations
        pairs = [self._frames(*one[1:]) for one in self.place.seeds[:MAX_REGISTERED_PAIRS]]
        if not (crops := [crop for sample, source in pairs for crop in registered_crop(sample, [source])]):
            return way, correlations
        way, correlations = correlate(*self._thumbnails, [way, *crops])
        if correlations[row].max() < SURE_CORRELATION:
            return way, correlations
        # Under a moving camera a crop of another moment fits nearly as well, and would shift all seconds.
        numbers = self.place.source_frames[:: max(1, round(self.source.recording.fps / 2))]
        sources = [self._frames(seed.sample_frame, number)[1] for number in numbers]
        return correlate(*self._thumbnails, [way, *registered_crop(pairs[0][0], sources)])

    def _aligned(self, path: Path, correlations: np.ndarray, way: Geometry) -> Segment:
        sample, source = path.rows + self.place.sample_frames.start, path.columns + self.place.source_frames.start
        is_keyframe = np.isin(sample, self.sample.keyframes)  # their descriptors are known
        order = np.lexsort((-correlations[path.rows, path.columns], ~is_keyframe))
        seeds: list[Seed] = []
        for index in order[: max(1, min(MAX_EMBEDDED_PAIRS, int(is_keyframe.sum())))]:
            if not seeds or MIN_EMBEDDED_SCORE <= max(seeds).score < CLEAR_SCORE:
                seeds += self._embedded([(int(sample[index]), int(source[index]))], way)
        shown, fps = dict(zip(sample.tolist(), source.tolist())), self.source.recording.fps
        seeds += [seed for seed in self.place.seeds if abs(shown.get(seed.sample_frame, math.inf) - seed.source_frame) <= fps]
        view = ", ".join(filter(None, (way.name, "mirrored" * way.mirrored)))
        fit = path.fit(correlations, min(MIN_SEGMENT_FRAMES, self.source.recording.frames, self.sample.recording.frames))
        best = max(seeds, default=Seed(0.0, int(sample[0]), int(source[0])))
        return Segment("", "", *best, int(sample[0]), int(source[0]), len(sample), path.speed, view, fit=fit)

    def _unaligned(self, seeds: Sequence[Seed], correlations: np.ndarray, way: Geometry) -> Segment:
        """The best seed, tried against the frames around it. The segment spans the seeds that are about as good."""
        seed, span = seeds[0], self.place.source_frames
        around = sorted({seed.source_frame + round(shift * self.source.recording.fps) for shift in SHIFTS_S} & {*span})
        if seed.score >= FLAGGED_SCORE:
            own = dict(zip(span, correlations[self.place.sample_frames.index(seed.sample_frame)]))
            closest = max(around, key=own.__getitem__)
            around = [seed.source_frame, *[closest] * bool(own[closest] > own[seed.source_frame] + MIN_CORRELATION_GAIN)]
        is_due = self.place.leading and seed.score >= MIN_EMBEDDED_SCORE
        best = max([seed, *self._embedded([(seed.sample_frame, frame) for frame in around if is_due], way)])
        alike = [one.sample_frame for one in seeds if one.score >= 0.8 * seed.score]
        first = max(span.start, best.source_frame - round((best.sample_frame - min(alike)) * self._step))
        return Segment("", "", *best, min(alike), first, max(alike) - min(alike) + 1)

    def _embedded(self, pairs: Sequence[tuple[int, int]], way: Geometry) -> list[Seed]:
        """SSCD of pairs of frames, each by the parts that show the same."""
        if not self.describe:
            return []
        recording, parts, known = self.sample.recording, [], {}
        for pair in pairs:
            sample, source = self._frames(*pair)
            indexed = indexed_part(sample, recording.size, recording.fit)
            inner, outer = way.parts(indexed)
            parts.append(cut_region(source, outer))
            if inner == indexed and pair[0] in self.sample.keyframes:
                known[pair] = self.sample.descriptors[np.searchsorted(self.sample.keyframes, pair[0])].astype(np.float32)
            else:
                parts.append(cut_region(sample, inner))
        embedded = iter(self.describe(parts, self.source.recording.size).astype(np.float32))
        scores = [next(embedded) @ (known[pair] if pair in known else next(embedded)) for pair in pairs]
        return [Seed(min(1.0, float(score)), *pair) for score, pair in zip(scores, pairs)]


def _holds(segment: Segment, frame: int) -> bool:
    return segment.query_first <= frame < segment.query_first + segment.frames
