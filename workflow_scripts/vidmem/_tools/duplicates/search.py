"""A corpus searched against itself: which of its items are duplicates, overlap, or share an intro or a scene.

Special cases:
    * A file leaks only if it matches the other set directly, and not through a duplicate. Its whole example is dropped with
      it.
    * An image that is a frame of a video overlaps that video.
    * A shared intro or outro lasts less than two thirds of the longer video.
    * In a group of more than five files, `pairs.csv` has only some of the pairs. It always has that of a dropped file with the
      kept one.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

import numpy as np
import pandas as pd

from ..._audit.extract.indexing import Features, as_set
from ..._audit.footage.shared_footage import INTRO, NEAR, SCENE, Shared
from ..._audit.keeping.pair_judge import PairJudge, damaged_videos, rows_of
from ..._audit.keeping.pairs import NOT_COMPARED, Rows, pair_table
from ..._audit.pipeline.records import Corpus, Settings
from ..._audit.pipeline.search import closest_keyframes, videos_of
from ..._audit.search.content_matches import nearest_clips
from ..._audit.search.full_content import best_at_full_size
from ..._audit.search.index_recall import measured_recall, sampled_queries
from ..._audit.search.through_index import content_candidates
from ..._audit.verify.candidates import Keyframes, keyframes_of
from ..._base.clip_table import usable
from ..._base.identity import video_of
from ..._base.logs import progress
from ..._inputs.datasets.recent_frames import holding_frames
from ...errors import ClipError
from .neighbours import Neighbours, worth_a_test

DUPLICATE_SEARCH_DEPTH = 128
"""Nearest neighbours that the search keeps for an item. The far ones show what an unrelated item scores; see worth_a_test."""
MAX_FAILED_TESTS = 2
"""An item's neighbours are tested from the nearest on, until so many of them have shared no footage with it."""
SECONDS_PER_FAILED_TEST = 10.0
"""A video is allowed one more failed test for every so many seconds of its length."""
MAX_TESTED_DUPLICATES = 4
"""Once an item has so many duplicates, a neighbour is skipped if it is known to equal one of them.

Otherwise the number of tests would grow with the square of a group's size.
"""
MAX_SCENE_NEIGHBOURS = 16
"""Neighbours of an item that are listed as its scene."""
MAX_NEAR_DUPLICATES = 4
"""Near duplicates of an item after which further ones count as failures. An idle camera has any number of them."""
MAX_SEARCHES_PER_VIDEO = 3
"""Searches of a video: as it is, without an intro, and without an outro."""
ITEMS_PER_DUPLICATE_SCAN = 1024
"""Items whose duplicates one scan of the corpus finds. Their descriptors are in memory together."""


@holding_frames()
def related_pairs(corpus: Corpus, names: Sequence[str], settings: Settings) -> pd.DataFrame:
    """What some items share with the training items of their corpus: a table of _audit.keeping.pairs.PAIR_TYPES.

    Not every pair of a group is tested, only enough of them to connect it.
    """
    rows: Rows = []
    search = _Search(corpus, settings)
    for first in range(0, len(names), ITEMS_PER_DUPLICATE_SCAN):
        stored = corpus.references["content"].features_of(set(names[first : first + ITEMS_PER_DUPLICATE_SCAN]))
        queries = {name: keyframes_of(stored, name) for name in sorted(stored.spans)}
        for _ in range(MAX_SEARCHES_PER_VIDEO):
            neighbours = {name: nearest for name, nearest in _neighbours(queries, corpus, settings).items() if nearest}
            search.read(neighbours)
            if not neighbours:
                break
            to_search_again = {}
            is_whole_job = len(queries) == len(names)  # the display takes this label for the progress of the job
            for name in progress(neighbours, "compare similar items" if is_whole_job else "verify", unit="item"):
                found = search.among(name, neighbours[name])
                rows += found
                remaining = search.without_intro(name, queries[name], found)
                if remaining is not None:
                    to_search_again[name] = remaining
            queries = to_search_again
    return pair_table(rows)


def pairs_of_part(corpus: Corpus, settings: Settings, part: tuple[int, int] = (0, 1)) -> pd.DataFrame:
    """The related_pairs of a part of the items of a corpus. `part` has its number, and the number of parts."""
    names = usable(corpus.clips("clip_id", "split", "status"))["clip_id"].to_numpy()
    number, n_parts = part
    pairs = related_pairs(corpus, np.array_split(names, n_parts)[number].tolist(), settings)
    if settings.describe_fully:
        # Scenes keep the score of the first pass: a clip has up to MAX_SCENE_NEIGHBOURS, and nothing is dropped for them.
        sharing = pairs[pairs["relation"] != SCENE]
        videos = videos_of(corpus, {*sharing["query"], *sharing["other"]}, settings)
        for row in sharing.itertuples():
            one = _within(videos[row.query], row.start_s, row.end_s)
            other = videos[row.other]
            with suppress(ClipError):  # the row names a lost file
                best = best_at_full_size(
                    [closest_keyframes(one, other)], one.recording, other.recording, settings.describe_fully
                )
                pairs.loc[row.Index, "score"] = best.score
    return pairs


def _within(video: Features, start_s: float, end_s: float) -> Features:
    """A video with only the keyframes of a span; with all of them if the span has none."""
    seconds = video.recording.start_s + video.keyframes / (video.recording.fps or 1)
    inside = (start_s <= seconds) & (seconds < end_s)
    return replace(video, keyframes=video.keyframes[inside], descriptors=video.descriptors[inside]) if inside.any() else video


def index_recall(corpus: Corpus, settings: Settings, queries: int, level: float) -> dict[str, Any]:
    """How many of the nearest neighbours of some sampled items the index of a corpus finds; see Recall."""
    clips = usable(corpus.clips("clip_id", "split", "status"))["clip_id"]
    names = {name for _, name in sampled_queries([("", name) for name in clips], queries, settings.seed)}
    stored = corpus.references["content"].features_of(names)
    asked = {name: keyframes_of(stored, name) for name in sorted(stored.spans)}
    without_index = _nearest_scores(asked, Corpus(corpus.references), settings)
    with_index = _nearest_scores(asked, corpus, settings)
    recall = measured_recall(without_index, with_index, settings.calibration.duplicate, level)
    return vars(recall) | {"text": recall.text()}


def _nearest_scores(queries: Mapping[str, Keyframes], corpus: Corpus, settings: Settings) -> np.ndarray:
    """The score of each query with its nearest neighbour, however low; 0 if it has none."""
    neighbours = _neighbours(queries, corpus, settings, least=-1.0)
    return np.array([nearest[0].score if nearest else 0.0 for nearest in neighbours.values()])


def _neighbours(
    queries: Mapping[str, Keyframes], corpus: Corpus, settings: Settings, least: float = 0.0
) -> dict[str, Neighbours]:
    if not queries:
        return {}
    features = as_set(queries, "")
    names = list(queries)
    references = corpus.references["content"]
    index = corpus.indexes.get("content")
    if index:
        found = content_candidates(index.index, features, names, references, settings.search._asdict(), DUPLICATE_SEARCH_DEPTH)
    else:
        found = nearest_clips(features, names, references, DUPLICATE_SEARCH_DEPTH, settings.search.block)
    neighbours = {}
    for (name, (numbers, _)), others, scores in zip(queries.items(), found.names, found.scores):
        is_other = np.array([video_of(other) != video_of(name) for other in others.tolist()], bool)
        neighbours[name] = worth_a_test(others[is_other], scores[is_other], is_video=len(numbers) > 1, least=least)
    return neighbours


class _Search:
    """Tests items against their neighbours. It remembers which items are equal: the same footage throughout, uncropped."""

    def __init__(self, corpus: Corpus, settings: Settings) -> None:
        self._corpus = corpus
        self._settings = settings
        self._judge = PairJudge(lambda name: self._videos[name], damaged_videos(corpus.clips("clip_id", "reason_code")))
        self._videos: dict[str, Features] = {}
        self._equal: dict[str, set[str]] = {}

    def read(self, neighbours: Mapping[str, Neighbours]) -> None:
        """Open the features of some items and of their neighbours."""
        names = {*neighbours, *(other.name for nearest in neighbours.values() for other in nearest)}
        self._videos = videos_of(self._corpus, names, self._settings)

    def _join(self, *names: str) -> None:
        """Note that two items are equal, and so are all items that equal either."""
        small, large = sorted((self._equal.setdefault(name, {name}) for name in names), key=len)
        if small is not large:
            large |= small
            self._equal |= dict.fromkeys(small, large)

    def among(self, name: str, neighbours: Neighbours) -> Rows:
        """Rows of PAIR_TYPES for an item. The search ends at an intro, which would outscore all other neighbours."""
        video = self._videos[name].recording
        allowed_failures: float = MAX_FAILED_TESTS
        if video.fps:
            allowed_failures += video.frames / video.fps // SECONDS_PER_FAILED_TEST
        rows: Rows = []
        scenes: Rows = []
        duplicates = [name]
        n_failures = 0
        n_near = 0
        for other, score, is_scene, may_share in neighbours:
            if len(duplicates) > MAX_TESTED_DUPLICATES and not self._equal.get(other, set()).isdisjoint(duplicates):
                continue
            tested: Rows = []
            if may_share and n_failures < allowed_failures:
                tested = self._judge.rows(name, other)
            relation = tested[0]["relation"] if tested else ""
            if relation in ("", SCENE):
                n_failures += 1
                scenes += rows_of(name, other, score, Shared(SCENE if is_scene else relation))
                continue

            rows += [row | {"score": min(1.0, score)} for row in tested]
            if relation == INTRO:
                return rows
            if relation == NOT_COMPARED:
                n_failures += 1
            if relation == NEAR:
                n_near += 1
                if n_near > MAX_NEAR_DUPLICATES:
                    n_failures += 1
            pair = tested[0]
            if pair["own_s"] < np.inf:
                duplicates.append(other)
            if pair["own_s"] == 0 and pair["other_own_s"] == 0 and pair["has_one_view"]:
                self._join(name, other)
        return rows + scenes[:MAX_SCENE_NEIGHBOURS]

    def without_intro(self, name: str, keyframes: Keyframes, rows: Sequence[dict[str, Any]]) -> Keyframes | None:
        """The keyframes of a video outside the intro that some rows name; None if they name none, or if none is left."""
        frame_numbers, descriptors = keyframes
        video = self._videos[name].recording
        kept = np.ones(len(frame_numbers), bool)
        for row in rows:
            if row["relation"] == INTRO:
                seconds = video.start_s + frame_numbers / video.fps
                kept &= (seconds < row["start_s"]) | (seconds >= row["end_s"])
        if kept.all() or not kept.any():
            return None
        return frame_numbers[kept], descriptors[kept]
