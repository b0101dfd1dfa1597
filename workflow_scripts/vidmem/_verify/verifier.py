"""Apply the rule to a row of the search: read its frames and its rivals, and judge them. cached.py adds the cache."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import partial

import numpy as np

from .._datasets.recording import Recording
from .._search.references import ReferenceShards
from .agreement import is_same_lettering, pixels_agree
from .candidates import Match, keyframes_of
from .copies import Finding, SecondLook, judge_pair
from .footage import Footage
from .layout import LayoutMatcher
from .moments import SAMPLE_REACH_S, SOURCE_REACH_S, Moment
from .pairs import Pair
from .rivals import MAX_RIVALS, Rival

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
    second_look: SecondLook | None = field(default=None, kw_only=True)

    def judge(self, match: Match, rivals: Iterable[Match]) -> Finding:
        """The finding on a match.

        Args:
            rivals: the best match of its query with each other training item, best first.
        """
        pair = self._pair(match)
        return judge_pair(
            pair, match["score"], self._rivals(rivals), self._other_moments(match), self.layouts, self.second_look
        )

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
        sample = self.footage.moment(self.footage.sample_position(match))
        source = self.footage.moment(self.footage.source_position(match))
        return Pair(sample, source)

    def _rivals(self, matches: Iterable[Match]) -> Iterator[Rival]:
        for match in matches:
            read = partial(self.footage.moment, self.footage.source_position(match))
            yield Rival(match["reference"], match["score"], read, match.get("is_version", False))

    def _other_moments(self, match: Match) -> Iterator[Rival]:
        """The keyframes of the source that resemble its matching frame most, without repeating it or each other."""
        name = match["reference"]
        video = self.footage.recording("reference", name)
        if video.frames == 1:
            return
        frames, descriptors = keyframes_of(self.references.shard(self.references.number_of(name)), name)
        matching = np.abs(frames - match["reference_frame"]).argmin()
        scores = descriptors @ descriptors[matching]
        chosen: list[int] = []
        for index in np.argsort(-scores, kind="stable"):
            if scores[index] < MIN_OTHER_MOMENT_SCORE or len(chosen) == MAX_RIVALS:
                return
            closest_known = (descriptors[chosen] @ descriptors[index]).max(initial=scores[index])
            if closest_known < MAX_OTHER_MOMENT_SCORE:
                chosen.append(int(index))
                yield Rival("", 0.0, partial(self.footage.single_frame, video, int(frames[index])))
