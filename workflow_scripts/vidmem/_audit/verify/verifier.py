"""Apply the rule to a row of the search: read its frames and its rivals, and judge them. cached.py adds the cache."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import lru_cache, partial
from itertools import islice

import numpy as np

from ..._inputs.datasets.recording import Recording
from ..align.movement import SEGMENT_S
from ..search.references import ReferenceShards
from .agreement import is_same_lettering, pixels_agree
from .candidates import Match, keyframes_of
from .copies import Finding, FrameComparer, judge_pair
from .footage import Footage, Position
from .layout import LayoutMatcher
from .moments import SAMPLE_REACH_S, SOURCE_REACH_S, Moment, at_frame_shown
from .pairs import Pair
from .pixel_vectors import pixel_vectors
from .rivals import COMPARED_ITEMS, MAX_RIVALS, Rival

MIN_OTHER_MOMENT_SCORE = 0.5
"""Cosine with the matching frame from which another keyframe of the source may be another take of its scene."""
MAX_OTHER_MOMENT_SCORE = 0.98
"""Cosine from which such a keyframe only repeats the matching frame, or one that has been chosen already."""


@dataclass
class Verifier:
    """The tests of single matches. Each raises ClipError or VidmemError if the sample or its source cannot be read.

    Attributes:
        references: descriptors of the training items.
        layouts, second_look: see judge_pair.
    """

    footage: Footage
    references: ReferenceShards
    layouts: LayoutMatcher | None
    second_look: FrameComparer | None = field(default=None, kw_only=True)

    def __post_init__(self) -> None:
        self._pair_at = lru_cache(2 * COMPARED_ITEMS)(self._read_pair)  # the takes of a scene are each other's rivals

    def judge(self, match: Match, rivals: Iterable[Match]) -> Finding:
        """The finding on a match.

        Args:
            rivals: the best match of its query with each other training item, best first.
        """
        others = self._rivals(match, rivals), self._other_moments(match)
        second_look = self.second_look and self.footage.counting_failures()(self.second_look)
        # The rule reads a score only to spare the work on a pair that is far off.
        return judge_pair(self._pair(match), self.references.scale.at_most(match["score"]), *others, self.layouts, second_look)

    def is_take(self, match: Match) -> bool:
        """Whether a match shows the scene of its query, and both are videos that move."""
        pair = self._pair(match)
        return bool(pair.are_videos and pair.overlay.shows_one_scene and pair.change)

    def is_same_lettering(self, match: Match) -> bool:
        """Whether a query without descriptors equals its match."""
        return is_same_lettering(self._pair(match))

    def compare_halves(self, video: Recording) -> dict:
        """Test the seconds before the middle of a training video against those after it, as two takes of one scene.

        Returns:
            Columns of the verifier's table; none if the halves last under a second, show two scenes, or both stand still.
        """
        middle = video.frames // 2
        if not 0 < video.fps <= middle:
            return {}
        length = round(2 * SAMPLE_REACH_S * video.fps)
        before = range(max(0, middle - length), middle)
        after = range(middle, min(video.frames, middle + length))
        sample = Moment(video, before[len(before) // 2], SAMPLE_REACH_S, within=before)
        source = Moment(video, after[len(after) // 2], SOURCE_REACH_S, within=after)
        pair = Pair(sample, source)
        # If nothing moves, the halves rightly agree, which says nothing about false positives.
        if not pair.overlay.shows_one_scene or not pair.moving_sides:
            return {}
        verified = pixels_agree(pair)
        return {"query_frame": sample.frame, "reference_frame": source.frame, "verified": verified, "scene": not verified}

    def _pair(self, match: Match) -> Pair:
        return self._pair_at(self.footage.sample_position(match), self.footage.source_position(match))

    def _read_pair(self, sample: Position, source: Position) -> Pair:
        drawn = self.footage.moment(sample)
        return Pair(drawn, at_frame_shown(self.footage.moment(source), drawn.image))

    def _rivals(self, match: Match, rivals: Iterable[Match]) -> Iterator[Rival]:
        for rival in rivals:
            read = partial(self.footage.moment, self.footage.source_position(rival))
            read_pair = partial(self._rival_pair, match, rival)
            score = self.references.scale.at_most(rival["score"])
            yield Rival(rival["reference"], score, read, rival.get("is_version", False), read_pair)

    def _rival_pair(self, match: Match, rival: Match) -> Pair:
        """A rival in the seconds of the sample that the match explains. It keeps its own direction.

        It begins from its own matching frames, unless these concern other seconds.
        """
        pair = self._pair(match)
        frame = rival["query_frame"] if rival["query_frame"] in pair.explained else match["query_frame"]
        sample = self.footage.sample_position(rival | {"query_frame": frame})
        sample = sample._replace(within=self.footage.sample_position(match).within)
        source = self.footage.source_position(rival)
        take = self._pair_at(sample, source)
        if pair.explained and 2 * len(set(take.explained) & set(pair.explained)) < len(take.explained):
            middle = pair.explained[len(pair.explained) // 2]
            return self._pair_at(sample._replace(frame=middle, within=pair.explained), source)
        return take

    def _other_moments(self, match: Match) -> Iterator[Rival]:
        """The moments of the source that resemble the matching one most: single frames, or seconds if the pair moves."""
        name = match["reference"]
        video = self.footage.recording("reference", name)
        if video.frames == 1:
            return
        frames, descriptors = keyframes_of(self.references.shard(self.references.number_of(name)), name)
        matching = np.abs(frames - match["reference_frame"]).argmin()
        scores = descriptors @ descriptors[matching]
        scale = self.references.scale
        may_be_take = scale.at_most(scores) >= MIN_OTHER_MOMENT_SCORE
        ranked = [int(index) for index in np.argsort(-scores, kind="stable") if may_be_take[index]]
        pair = self._pair(match)
        if pair.change:
            positions = _other_seconds(name, pair.source, frames[ranked].tolist())
            reads = [partial(self.footage.moment, position) for position in islice(positions, MAX_RIVALS)]
        else:
            if not scale.is_sscd:  # only the pixels can show that a keyframe repeats another
                descriptors = pixel_vectors(video, frames)
                scores = descriptors @ descriptors[matching]
            distinct = _distinct_keyframes(ranked, descriptors, scores)
            reads = [partial(self.footage.single_frame, video, int(frames[index])) for index in islice(distinct, MAX_RIVALS)]
        yield from (Rival("", 0.0, read) for read in reads)


def _distinct_keyframes(ranked: Iterable[int], descriptors: np.ndarray, scores: np.ndarray) -> Iterator[int]:
    """The indices of those keyframes that repeat neither an earlier one, nor the frame with which they have some scores."""
    chosen: list[int] = []
    for index in ranked:
        if (descriptors[chosen] @ descriptors[index]).max(initial=scores[index]) < MAX_OTHER_MOMENT_SCORE:
            chosen.append(index)
            yield index


def _other_seconds(name: str, source: Moment, frames: Iterable[int]) -> Iterator[Position]:
    """The seconds around those frames that lie outside a moment and the earlier ones. A long recording holds many takes."""
    video = source.recording
    taken = [source.span]
    for frame in frames:
        within = range(source.span.start) if frame < source.span.start else range(source.span.stop, video.frames)
        if len(within) >= SEGMENT_S * video.fps and not any(frame in span for span in taken):
            taken.append(Moment(video, frame, SOURCE_REACH_S, within).span)
            yield Position("reference", name, frame, within)
