"""The fine pass of the search: around keyframes that resemble each other, every frame of both videos is decoded and aligned."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np

from ..corpus._recording import Recording
from ..errors import ClipError
from ..features._keyframes import indexed_part
from ..features.regions import cut_region
from ._alignment import SHORTEST, SURE, Geometry, Run, correlations, geometries, grey, runs_of
from ._indexing import Describer, Indexed
from ._overlay import registered

FLOOR, NEAR, CLOSE = 0.2, 0.1, 0.3
"""Keyframes are refined from the score FLOOR on, within NEAR of the best one for that frame of the sample. Where thumbnails do
not align, frames around them are described from the score CLOSE on."""
REACH_S, SPAN_S = 2.0, 16.0
"""Seconds that are decoded on either side of a keyframe, and the longest stretch of keyframes that is aligned at once."""
PLACES = 4
"""Places in the training data that are refined for each SPAN_S of a sample."""
PAIRS, CLEAR = 4, 0.85
"""Most pairs of aligned frames that are described for a segment, and the score after which no further one is."""
REGISTERED = 2
"""Best pairs of keyframes of a place that are registered by keypoints, if no usual geometry fits."""
AROUND_S = (0.0, -0.25, 0.25, -0.5, 0.5)


@dataclass(frozen=True)
class Segment:
    """A stretch of a sample that shows a stretch of a training video. Places are numbers of frames.

    Attributes:
        score: GSSCD, the largest cosine of the pairs of frames that were described.
        query_frame, reference_frame: the pair that gave it.
        query_first, reference_first: where the segment begins.
        frames: its length in the sample.
        speed: seconds of the training video in a second of the sample.
        view: how the training frame was changed, such as 'squashed'; '' for not at all.
        note: why it was not refined; '' if it was, or did not need to be.
        fit: upper quartile of the correlations of its thumbnails; 0 if they did not align. Then only the pair of frames is
            known to match, and the other places say which part of the sample that pair stands for.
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
    own: int
    theirs: int


class Place(NamedTuple):
    """Frames of a sample and of a training video that are aligned with each other, and the seeds among them, best first.

    A place is `leading` if it is the best one for some frame of the sample.
    """

    query: str
    reference: str
    own: range
    theirs: range
    seeds: list[Seed]
    leading: bool = False


def places_of(query: str, sample: Indexed, candidates: Mapping[str, Indexed], target: str = "") -> list[Place]:
    """Where a sample is refined.

    Args:
        candidates: the training videos that the coarse pass found for it.
        target: one of them that is refined even if others are closer.
    """
    similar = {
        name: sample.vectors.astype(np.float32) @ video.vectors.astype(np.float32).T for name, video in candidates.items()
    }
    best = np.max([scores.max(axis=1) for scores in similar.values()], axis=0)
    spans, found = sample.frames // max(1, round(SPAN_S * sample.recording.fps)), list[Place]()
    for span in np.unique(spans):
        places: list[Place] = []
        for name, scores in similar.items():
            least = np.maximum(FLOOR, (scores.max(axis=1) if name == target else best) - NEAR)
            seeds = [
                Seed(float(scores[row, column]), int(sample.frames[row]), int(candidates[name].frames[column]))
                for row in np.flatnonzero(spans == span)
                for column in np.argsort(-scores[row], kind="stable")[:8]
                if scores[row, column] >= least[row]
            ]
            places += _grouped(query, name, seeds, sample.recording, candidates[name].recording)
        places.sort(key=lambda place: (-place.seeds[0].score, place.reference))
        found += _spread(places, target)
    return found


def _spread(places: Sequence[Place], target: str) -> Iterator[Place]:
    """The PLACES best places, and the best one for every other frame of the sample that is close to one, and for the target."""
    seen: set[int] = set()
    names: set[str] = set()
    for rank, place in enumerate(places):
        close = {seed.own for seed in place.seeds if seed.score >= CLOSE + NEAR}
        leading = not rank or bool(close - seen)
        if rank < PLACES or leading or (place.reference == target and target not in names):
            seen |= close
            names.add(place.reference)
            yield place._replace(leading=leading)


def _grouped(query: str, reference: str, seeds: list[Seed], own: Recording, theirs: Recording) -> Iterator[Place]:
    groups: list[list[Seed]] = []
    for seed in sorted(seeds, key=lambda seed: seed.theirs):
        near = groups and seed.theirs - groups[-1][-1].theirs <= 2 * REACH_S * theirs.fps
        if near and seed.theirs - groups[-1][0].theirs <= SPAN_S * theirs.fps:
            groups[-1].append(seed)
        else:
            groups.append([seed])
    for group in groups:
        frames = _reach([seed.own for seed in group], own), _reach([seed.theirs for seed in group], theirs)
        yield Place(query, reference, *frames, sorted(group, reverse=True))


def _reach(frames: Sequence[int], recording: Recording) -> range:
    more = math.ceil(REACH_S * recording.fps)
    return range(max(0, min(frames) - more), min(recording.frames, max(frames) + more + 1))


def refine(places: Sequence[Place], samples: Mapping[str, Indexed], video: Indexed, describe: Describer) -> list[Segment]:
    """Segments at the places of one training video, which is read once. If a source is gone, the coarse pair stands."""
    ordered = sorted(places, key=lambda place: (place.theirs.start, place.query, place.own.start))
    reader = video.recording.pictures(sorted({number for place in ordered for number in place.theirs}))
    held: dict[int, tuple[np.ndarray, np.ndarray]] = {}
    found, lost = [], ""
    for place in ordered:
        held = {number: pair for number, pair in held.items() if number >= place.theirs.start}
        try:
            while place.theirs[-1] not in held and (read := next(reader, None)):
                held[read[0]] = read[1], grey(read[1])
        except ClipError as error:
            lost = error.reason
        try:
            own = [picture for _, picture, _ in samples[place.query].recording.pictures(place.own)]
            if len(own) < len(place.own) or not held.keys() >= {*place.theirs}:
                raise ClipError("undecodable", lost or "its frames could not be read again")
        except ClipError as error:
            found.append(
                replace(coarse_segment(place.query, place.reference, place.seeds[0]), note=f"not refined: {error.reason}")
            )
            continue
        found += _Pair(place, samples[place.query], video, own, [held[number] for number in place.theirs], describe).segments()
    return found


def coarse_segment(query: str, reference: str, seed: Seed) -> Segment:
    """Two keyframes as a segment of one frame."""
    return Segment(query, reference, seed.score, seed.own, seed.theirs, seed.own, seed.theirs)


@dataclass
class _Pair:
    """The decoded frames of a place: pictures of the sample, and pictures of the training video with their grey copies."""

    place: Place
    sample: Indexed
    video: Indexed
    own: list[np.ndarray]
    theirs: list[tuple[np.ndarray, np.ndarray]]
    describe: Describer

    def segments(self) -> list[Segment]:
        place, ways = self.place, geometries(*self._frames_of(self.place.seeds[0]))
        way, similar = self._correlations(ways)
        runs = runs_of(similar, self._step)
        found = [self._aligned(run, way) for run in runs]
        sure = {int(frame) + place.own.start for run in runs if run.correlations.mean() >= SURE for frame in run.own}
        if left := [seed for seed in place.seeds if seed.own not in sure]:
            loose = self._unaligned(left, way if runs else ways[0])
            # Thumbnails of a loose copy tell where it begins and ends, even if another pair of frames has the best score.
            found = [_with_pair(one, loose) if _holds(one, loose.query_frame) else one for one in found]
            found += [] if any(_holds(one, loose.query_frame) for one in found) else [loose]
        return found

    def _correlations(self, ways: Sequence[Geometry]) -> tuple[Geometry, np.ndarray]:
        """See `correlations`. If none of the usual geometries fits, keypoints look for a crop."""
        greys, seed = ([*map(grey, self.own)], [small for _, small in self.theirs]), self.place.seeds[0]
        row = seed.own - self.place.own.start
        way, similar = correlations(*greys, ways)
        if not self.place.leading or seed.score < CLOSE or similar[row].max() >= SURE:
            return way, similar
        pairs = map(self._frames_of, self.place.seeds[:REGISTERED])
        if not (crops := [crop for sample, training in pairs for crop in registered(sample, [training])]):
            return way, similar
        way, similar = correlations(*greys, [way, *crops])
        if similar[row].max() < SURE:
            return way, similar
        # Under a moving camera a crop of another moment fits nearly as well, and would shift all seconds.
        frames = [frame for frame, _ in self.theirs[:: max(1, round(self.video.recording.fps / 2))]]
        return correlations(*greys, [way, *registered(self.own[row], frames)])

    def _frames_of(self, seed: Seed) -> tuple[np.ndarray, np.ndarray]:
        return self.own[seed.own - self.place.own.start], self.theirs[seed.theirs - self.place.theirs.start][0]

    @property
    def _step(self) -> float:
        return self.video.recording.fps / self.sample.recording.fps if self.sample.recording.fps else 0.0

    def _aligned(self, run: Run, way: Geometry) -> Segment:
        own, theirs = run.own + self.place.own.start, run.theirs + self.place.theirs.start
        indexed = np.isin(own, self.sample.frames)  # their descriptors are known
        chosen = np.lexsort((-run.correlations, ~indexed))[: max(1, min(PAIRS, int(indexed.sum())))]
        seeds: list[Seed] = []
        for place in chosen:
            if not seeds or CLOSE <= max(seeds).score < CLEAR:
                seeds += self._described([(int(own[place]), int(theirs[place]))], way)
        shown = dict(zip(own.tolist(), theirs.tolist()))
        near = [
            seed for seed in self.place.seeds if abs(shown.get(seed.own, math.inf) - seed.theirs) <= self.video.recording.fps
        ]
        score, *pair = max([*seeds, *near])
        view = ", ".join(filter(None, (way.name, "mirrored" * way.mirrored)))
        first = int(own[0]), int(theirs[0])
        found = Segment(self.place.query, self.place.reference, score, pair[0], pair[1], *first, len(own), run.speed, view)
        return replace(found, fit=run.fit(min(SHORTEST, self.video.recording.frames, self.sample.recording.frames)))

    def _unaligned(self, seeds: Sequence[Seed], way: Geometry) -> Segment:
        """The best seed, tried against the frames around it. The segment spans the seeds that are about as good."""
        seed, fps = seeds[0], self.video.recording.fps
        around = sorted({frame for shift in AROUND_S if (frame := seed.theirs + round(shift * fps)) in self.place.theirs})
        best = max([seed, *self._described([(seed.own, frame) for frame in around if seed.score >= CLOSE], way)])
        alike = [one.own for one in seeds if one.score >= 0.8 * seed.score]
        first = max(self.place.theirs.start, best.theirs - round((best.own - min(alike)) * self._step))
        found = coarse_segment(self.place.query, self.place.reference, best)
        return replace(found, query_first=min(alike), reference_first=first, frames=max(alike) - min(alike) + 1)

    def _described(self, pairs: Sequence[tuple[int, int]], way: Geometry) -> list[Seed]:
        """SSCD of pairs of frames, each by the parts that show the same."""
        recording, pictures, known = self.sample.recording, [], {}
        for place, (own, theirs) in enumerate(pairs):
            picture = self.own[own - self.place.own.start]
            indexed = indexed_part(picture, recording.size, recording.fit)
            mine, other = way.parts(indexed)
            pictures.append(cut_region(self.theirs[theirs - self.place.theirs.start][0], other))
            if mine == indexed and own in self.sample.frames:
                known[place] = self.sample.vectors[np.searchsorted(self.sample.frames, own)]
            else:
                pictures.append(cut_region(picture, mine))
        vectors, found = iter(self.describe(pictures, self.video.recording.size).astype(np.float32)), []
        for place, pair in enumerate(pairs):
            score = next(vectors) @ (known[place].astype(np.float32) if place in known else next(vectors))
            found.append(Seed(min(1.0, float(score)), *pair))
        return found


def _holds(segment: Segment, frame: int) -> bool:
    return segment.query_first <= frame < segment.query_first + segment.frames


def _with_pair(segment: Segment, other: Segment) -> Segment:
    """A segment with the better of two scores, and the pair of frames that gave it."""
    best = max(segment, other, key=lambda one: one.score)
    return replace(segment, score=best.score, query_frame=best.query_frame, reference_frame=best.reference_frame)


def joined_segments(segments: Sequence[Segment], own_fps: float, their_fps: float) -> list[Segment]:
    """Segments of one pair of videos, in which those that continue each other within half a second are one."""
    found, step = list[Segment](), their_fps / (own_fps or 1)
    for segment in sorted(segments, key=lambda one: (one.query_first, -one.frames, -one.score)):
        for place, before in enumerate(found):
            passed = segment.query_first - before.query_first
            speed = max(before, segment, key=lambda one: (bool(one.fit), one.frames)).speed
            apart = abs(segment.reference_first - before.reference_first - passed * speed * step)
            if passed <= before.frames + own_fps / 2 and apart < max(1, their_fps / 2):
                found[place] = _joined(before, segment, speed, step)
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
    if before.fit and step and abs(covered - frames * speed * step) > max(1, speed * step):
        speed = covered / (frames * step)
    return replace(_with_pair(before, after), frames=frames, speed=speed, fit=max(before.fit, after.fit))
