"""The fine pass of the search: around keyframes that resemble each other, the thumbnails of both videos are aligned."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import astuple, dataclass, replace
from functools import cached_property
from typing import NamedTuple

import numpy as np

from .._align.in_space import registered_crop
from .._align.in_time import MIN_SEGMENT_FRAMES, SURE_CORRELATION, Geometry, Path, Thumbnail, best_paths, correlate, geometries
from .._base.cache import Entry
from .._datasets.recording import Recording
from .._extract.indexing import Describer, Features, kept_thumbnails
from .._video.keyframes import indexed_part
from .._video.regions import cut_region
from ..errors import ClipError

MIN_REFINED_SCORE = 0.2
"""Score from which two keyframes are refined."""
MAX_SCORE_GAP = 0.1
"""Most by which they may score below the best pair for that frame of the sample."""
MIN_EMBEDDED_SCORE = 0.3
"""Score from which the frames around two keyframes are embedded, where thumbnails do not align."""
CLEAR_SCORE = 0.85
"""Score after which no further pair of a segment is embedded."""
REACH_S = 2.0
"""Seconds that are aligned on either side of a keyframe."""
MAX_SPAN_S = 16.0
"""Longest stretch of keyframes that is aligned at once."""
PLACES_PER_SPAN = 4
"""Places in the training data that are refined for each such stretch of a sample."""
MAX_EMBEDDED_PAIRS = 2
"""Most pairs of aligned frames that are embedded for a segment."""
MAX_REGISTERED_PAIRS = 2
"""Best pairs of keyframes of a place that are registered by keypoints, if no usual geometry fits."""
SHIFTS_S = (0.0, -0.25, 0.25, -0.5, 0.5)
"""Seconds by which the frames that are tried lie from a keyframe, where thumbnails do not align."""
FLAGGED_SCORE, MIN_CORRELATION_GAIN = 0.5, 0.1
"""Keyframes of this score are flagged as they are. Only the shift with the closest thumbnail is tried, if it gains so much."""


@dataclass(frozen=True)
class Segment:
    """A stretch of a sample that shows a stretch of a training video. Positions are numbers of frames.

    Attributes:
        score: GSSCD, the largest cosine of the pairs of frames that were embedded.
        query_frame, reference_frame: the pair that gave it.
        query_first, reference_first: where the segment begins.
        frames: its length in the sample.
        speed: seconds of the training video in a second of the sample; negative where it runs backwards.
        view: how the training frame was changed, such as 'squashed'; '' for not at all.
        note: why it was not refined; '' if it was, or did not need to be.
        fit: upper quartile of the correlations of its thumbnails; 0 if they did not align. Then only the pair of frames is
            known to match, and the other positions say which part of the sample that pair stands for.
    """

    query: str
    reference: str
    score: float
    query_frame: int
    reference_frame: int
    query_first: int
    reference_first: int
    frames: int = 1
    speed: float = 1.0
    view: str = ""
    note: str = ""
    fit: float = 0.0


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
            least = np.maximum(MIN_REFINED_SCORE, (scores.max(axis=1) if name == target else best) - MAX_SCORE_GAP)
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
        close = {seed.sample_frame for seed in place.seeds if seed.score >= MIN_EMBEDDED_SCORE + MAX_SCORE_GAP}
        leading = not rank or bool(close - seen) or (place.reference == target and target not in names)
        if rank < PLACES_PER_SPAN or leading:
            seen |= close
            names.add(place.reference)
            yield place._replace(leading=leading)


def _grouped(query: str, reference: str, seeds: list[Seed], sample: Recording, source: Recording) -> Iterator[Place]:
    groups: list[list[Seed]] = []
    for seed in sorted(seeds, key=lambda seed: seed.source_frame):
        near = groups and seed.source_frame - groups[-1][-1].source_frame <= 2 * REACH_S * source.fps
        if near and seed.source_frame - groups[-1][0].source_frame <= MAX_SPAN_S * source.fps:
            groups[-1].append(seed)
        else:
            groups.append([seed])
    for group in groups:
        frames = _reach([seed.sample_frame for seed in group], sample), _reach([seed.source_frame for seed in group], source)
        yield Place(query, reference, *frames, sorted(group, reverse=True))


def _reach(frames: Sequence[int], recording: Recording) -> range:
    more = math.ceil(REACH_S * recording.fps)
    return range(max(0, min(frames) - more), min(recording.frames, max(frames) + more + 1))


def refine(
    places: Sequence[Place], samples: Mapping[str, Features], source: Features, describe: Describer | None
) -> list[Segment]:
    """Segments at the places of one training video, which is read once at most. If a file is gone, the coarse pair stands.

    Without `describe` no further frame is embedded. A segment then has the score of its keyframes, or 0 if it has none.
    """
    frames, found, network = LazyFrames(source.recording), list[Segment](), describe and describe.key
    for place in sorted(places, key=lambda place: (place.source_frames.start, place.query, place.sample_frames.start)):
        sample = samples[place.query]
        entry = Entry(sample.recording.key, source.recording.key, network, sample.keyframes, sample.descriptors, place[2:])
        pair = _Pair(place, sample, source, LazyFrames(sample.recording), frames, describe)
        try:
            found += [Segment(place.query, place.reference, *values) for values in entry.get(pair.segment_values)]
        except ClipError as error:
            coarse = coarse_segment(place.query, place.reference, place.seeds[0])
            found.append(replace(coarse, note=f"not refined: {error.reason}"))
    return found


def coarse_segment(query: str, reference: str, seed: Seed) -> Segment:
    """Two keyframes as a segment of one frame."""
    return Segment(query, reference, *seed, seed.sample_frame, seed.source_frame)


class LazyFrames:
    """Frames of a recording, which are decoded only when they are asked for. The spans must begin in ascending order."""

    def __init__(self, recording: Recording) -> None:
        self._recording, self._asked, self._held = recording, deque[int](), dict[int, np.ndarray]()
        self._reader, self._fault = recording.pictures(iter(self._asked.popleft, None)), "its frames could not be read again"
        self._next = 0

    def frame(self, number: int, span: range) -> np.ndarray:
        """A frame of a span, uint8 [h, w, 3]. Raises ClipError if it cannot be read."""
        self._held = {held: frame for held, frame in self._held.items() if held >= span.start}
        if number not in self._held and (kept := self._recording.kept_picture(number)) is not None:
            return kept
        # A decoder cannot go back, so the frames that it passes are held.
        for missing in range(max(span.start, self._next), number + 1) if number not in self._held else ():
            self._asked.append(missing)
            try:
                self._held[missing], self._next = next(self._reader)[1], missing + 1
            except (ClipError, StopIteration) as error:
                self._fault = getattr(error, "reason", self._fault)
                raise ClipError("undecodable", self._fault) from error
        return self._held[number]

    def thumbnails(self, span: range) -> list[Thumbnail]:
        """Thumbnails of a span, from the cache if it has them."""
        return kept_thumbnails(self._recording, span) or [Thumbnail.of(self.frame(number, span)) for number in span]


@dataclass
class _Pair:
    """A sample and a training video at one place."""

    place: Place
    sample: Features
    source: Features
    sample_frames: LazyFrames
    source_frames: LazyFrames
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
            found = [_with_pair(one, loose) if _holds(one, loose.query_frame) else one for one in found]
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


def _with_pair(segment: Segment, other: Segment) -> Segment:
    """A segment with the better of two scores, and the pair of frames that gave it."""
    best = max(segment, other, key=lambda one: one.score)
    return replace(segment, score=best.score, query_frame=best.query_frame, reference_frame=best.reference_frame)


def joined_segments(segments: Sequence[Segment], sample_fps: float, source_fps: float) -> list[Segment]:
    """Segments of one pair of videos, in which those that continue each other within half a second are one."""
    found, step = list[Segment](), source_fps / (sample_fps or 1)
    for segment in sorted(segments, key=lambda one: (one.query_first, -one.frames, -one.score)):
        for index, before in enumerate(found):
            passed = segment.query_first - before.query_first
            speed = max(before, segment, key=lambda one: (bool(one.fit), one.frames)).speed
            apart = abs(segment.reference_first - before.reference_first - passed * speed * step)
            turns = before.fit and segment.fit and before.speed * segment.speed < 0
            if passed <= before.frames + sample_fps / 2 and apart < max(1, source_fps / 2) and not turns:
                found[index] = _joined(before, segment, speed, step)
                break
        else:
            found.append(segment)
    return found


def _joined(before: Segment, after: Segment, speed: float, step: float) -> Segment:
    """Two segments as one, which ends where the later one does. Frames that were not aligned lengthen no aligned segment."""
    if bool(before.fit) != bool(after.fit):
        return _with_pair(before, after) if before.fit else _with_pair(after, before)
    frames = max(before.frames, after.query_first + after.frames - before.query_first)
    last = after if frames > before.frames else before
    covered = last.reference_first + last.frames * last.speed * step - before.reference_first
    if before.fit and step and covered * speed > 0 and abs(covered - frames * speed * step) > max(1, abs(speed) * step):
        speed = covered / (frames * step)
    return replace(_with_pair(before, after), frames=frames, speed=speed, fit=max(before.fit, after.fit))
