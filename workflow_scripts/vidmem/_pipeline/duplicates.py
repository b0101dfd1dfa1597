"""A corpus searched against itself: which of its items are duplicates, overlap, or share an intro or a scene."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from .._base.clip_table import usable
from .._base.identity import video_of
from .._base.logs import progress
from .._duplicates.compare.shared_footage import DUPLICATE, INTRO, NEAR, OVERLAP, SCENE, Shared
from .._duplicates.neighbours import Neighbours, worth_a_test
from .._duplicates.pair_judge import PairJudge, rows_of
from .._duplicates.pairs import NOT_COMPARED, Rows, pair_table
from .._extract.indexing import Features, as_set
from .._search.matches import nearest_clips
from .._search.through_index import content_candidates, measured_recall, sampled_queries
from .._verify.candidates import Keyframes, keyframes_of
from .records import Corpus, Settings
from .search import videos_of

DEPTH = 128
"""Nearest neighbours of an item that are looked up."""
MAX_FAILURES, SECONDS_PER_FAILURE = 2, 10.0
"""Neighbours that may share no footage before the search of an item ends; a video gets one more for so many seconds."""
MAX_TESTED_DUPLICATES = 4
"""Duplicates of an item after which one file stands for all that are known to equal it. Else a large group is quadratic."""
MAX_SCENES = 16
"""Neighbours of an item that are listed as its scene."""
MAX_NEAR = 4
"""Near duplicates of an item after which further ones count as failures. An idle camera has any number of them."""
ROUNDS = 3
"""Searches of a video: as it is, without an intro, and without an outro."""
QUERIES_AT_ONCE = 1024


def related_pairs(corpus: Corpus, names: Sequence[str], settings: Settings) -> pd.DataFrame:
    """What some items share with the training items of their corpus: a table of _duplicates.pairs.PAIR_TYPES.

    Not every pair of a group is tested, only enough of them to connect it.
    """
    rows, search = list[dict[str, Any]](), _Search(corpus, settings)
    for first in range(0, len(names), QUERIES_AT_ONCE):
        stored = corpus.references["content"].features_of({*names[first : first + QUERIES_AT_ONCE]})
        queries = {name: keyframes_of(stored, name) for name in sorted(stored.spans)}
        for _ in range(ROUNDS):
            neighbours = {name: own for name, own in _neighbours(queries, corpus, settings).items() if own}
            again = {}
            search.read(neighbours)
            for name in progress(neighbours, "compare similar items", unit="item") if neighbours else ():
                rows += (found := search.among(name, neighbours[name]))
                if (left := search.without_intro(name, queries[name], found)) is not None:
                    again[name] = left
            queries = again
    return pair_table(rows)


def shares_footage(corpus: Corpus, settings: Settings, name: str, other: str) -> bool:
    """Whether two items of a corpus are duplicates or overlap, as `vidmem duplicates` tests it; see shared_footage."""
    return judge_of(corpus, settings).shared(name, other).relation in (DUPLICATE, OVERLAP)


def judge_of(corpus: Corpus, settings: Settings) -> PairJudge:
    """What compares any two items of a corpus."""
    return PairJudge(lambda name: videos_of(corpus, {name}, settings)[name])


def pairs_of_part(corpus: Corpus, settings: Settings, part: tuple[int, int] = (0, 1)) -> pd.DataFrame:
    """The related_pairs of a part of the items of a corpus. `part` has its number, and the number of parts."""
    names = usable(corpus.clips("clip_id", "split", "status"))["clip_id"].to_numpy()
    return related_pairs(corpus, np.array_split(names, part[1])[part[0]].tolist(), settings)


def index_recall(corpus: Corpus, settings: Settings, queries: int, level: float) -> dict[str, Any]:
    """How many of the nearest neighbours of some sampled items the index of a corpus finds; see Recall."""
    clips = usable(corpus.clips("clip_id", "split", "status"))["clip_id"]
    names = {name for _, name in sampled_queries([("", name) for name in clips], queries, settings.seed)}
    stored = corpus.references["content"].features_of(names)
    asked = {name: keyframes_of(stored, name) for name in sorted(stored.spans)}
    ways = Corpus(corpus.references), corpus
    exact, found = ([own[0].score if own else 0.0 for own in _neighbours(asked, way, settings, -1.0).values()] for way in ways)
    recall = measured_recall(np.array(exact), np.array(found), settings.calibration.duplicate, level)
    return vars(recall) | {"text": recall.text()}


def _neighbours(
    queries: Mapping[str, Keyframes], corpus: Corpus, settings: Settings, least: float = 0.0
) -> dict[str, Neighbours]:
    if not queries:
        return {}
    asked = as_set(queries, ""), [*queries], corpus.references["content"]
    if index := corpus.indexes.get("content"):
        found = content_candidates(index.index, *asked, settings.search._asdict(), DEPTH)
    else:
        found = nearest_clips(*asked, DEPTH, settings.search.block)
    neighbours = {}
    for (name, (numbers, _)), others, scores in zip(queries.items(), found.names, found.scores):
        is_other = np.array([video_of(other) != video_of(name) for other in others.tolist()], bool)
        neighbours[name] = worth_a_test(others[is_other], scores[is_other], is_video=len(numbers) > 1, least=least)
    return neighbours


class _Search:
    """Tests items against their neighbours, and remembers which of them are equal in time and in view."""

    def __init__(self, corpus: Corpus, settings: Settings) -> None:
        self._corpus, self._settings = corpus, settings
        self._judge = PairJudge(lambda name: self._videos[name])
        self._videos, self._equal = dict[str, Features](), dict[str, set[str]]()

    def read(self, neighbours: Mapping[str, Neighbours]) -> None:
        """Open the features of some items and of their neighbours."""
        names = {*neighbours, *(other.name for own in neighbours.values() for other in own)}
        self._videos = videos_of(self._corpus, names, self._settings)

    def _join(self, *names: str) -> None:
        small, large = sorted((self._equal.setdefault(name, {name}) for name in names), key=len)
        if small is not large:
            large |= small
            self._equal |= dict.fromkeys(small, large)

    def among(self, name: str, neighbours: Neighbours) -> Rows:
        """Rows of PAIR_TYPES for an item. The search ends at an intro, which would outscore all other neighbours."""
        rows: Rows = []
        scenes: Rows = []
        duplicates = [name]
        failures = near = 0
        video = self._videos[name].recording
        allowed = MAX_FAILURES + (video.frames / video.fps // SECONDS_PER_FAILURE if video.fps else 0)
        for other, score, is_scene, may_share in neighbours:
            if len(duplicates) > MAX_TESTED_DUPLICATES and not self._equal.get(other, set()).isdisjoint(duplicates):
                continue
            tested = self._judge.rows(name, other) if may_share and failures + max(0, near - MAX_NEAR) < allowed else []
            relation = tested[0]["relation"] if tested else ""
            if relation in ("", SCENE):
                failures += 1
                scenes += rows_of(name, other, score, Shared(SCENE if is_scene else relation))
                continue
            rows += [row | {"score": min(1.0, score)} for row in tested]
            if relation == INTRO:
                return rows
            failures += relation == NOT_COMPARED
            near += relation == NEAR
            if tested[0]["own_s"] < np.inf:
                duplicates.append(other)
            if tested[0]["own_s"] == tested[0]["other_own_s"] == 0 and tested[0]["has_one_view"]:
                self._join(name, other)
        return rows + scenes[:MAX_SCENES]

    def without_intro(self, name: str, keyframes: Keyframes, rows: Sequence[dict[str, Any]]) -> Keyframes | None:
        """The keyframes of a video outside the intro that some rows name; None if they name none, or if none is left."""
        kept = np.ones(len(keyframes[0]), bool)
        for row in (row for row in rows if row["relation"] == INTRO):
            seconds = (video := self._videos[name].recording).start_s + keyframes[0] / video.fps
            kept &= (seconds < row["start_s"]) | (seconds >= row["end_s"])
        return (keyframes[0][kept], keyframes[1][kept]) if kept.any() and not kept.all() else None
