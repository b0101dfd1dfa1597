"""A corpus searched against itself: which of its items are duplicates, overlap, or share an intro or a scene."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any

import numpy as np
import pandas as pd

from .._base.clip_table import usable
from .._base.identity import video_of
from .._base.logs import progress
from .._datasets.listing import each_item
from .._datasets.reading import wanted_of
from .._datasets.recording import Recording, Recordings
from .._decide.results import Results
from .._decide.review import decided_pairs
from .._duplicates.answer import Tables, duplicate_tables
from .._duplicates.compare.shared_footage import DUPLICATE, INTRO, NEAR, OVERLAP, SCENE, Shared
from .._duplicates.groups import both_ways, components
from .._duplicates.neighbours import Neighbours, worth_a_test
from .._duplicates.pair_judge import PairJudge, rows_of
from .._duplicates.pairs import NOT_COMPARED, Rows, pair_table
from .._extract.indexing import Features, as_set
from .._search.matches import nearest_clips
from .._search.references import ReferenceShards
from .._search.through_index import content_candidates, measured_recall, sampled_queries
from .._verify.templates import Keyframes, keyframes_of
from ..errors import ClipError, VidmemError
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


def groups_of(run: Results, clips: pd.DataFrame) -> pd.DataFrame:
    """For some training clips of an audit: their `group`, as duplicates.csv names it, and its `size`; see _groups_with_sizes.

    A clip without a duplicate has the group '' and the size 1. `clips` has the columns corpus and clip_id.
    """
    found = dict[tuple[str, str], tuple[str, int]]()
    for name, own in clips.groupby("corpus")["clip_id"]:
        if (real := f"corpus-{name}") in run.lists("frames"):  # programs for releases do not declare them
            references = ReferenceShards.listed(run.lists("content")[real], "content")
            corpus = Corpus({"content": references}, partial(run.frames.recordings, real))
            settings = Settings(size=tuple(run.settings["corpora"][name]["size"]))
            pairs = _pairs_around(corpus, own, settings)
            paired = run.clips(real)[run.clips(real)["clip_id"].isin({*pairs["query"], *pairs["other"]})]
            if len(paired):
                paired, footage = _with_image_files(paired, run.settings["corpora"][name], corpus.footage)
                decided = decided_pairs(run.settings.get("labels", {}).get("file"), paired, paired)
                judge = judge_of(Corpus(corpus.references, footage), settings)
                tables = duplicate_tables(paired, pairs, judge, decided)
                found |= {(name, one): group for one, group in _groups_with_sizes(tables).items()}
    rows = [found.get(key, ("", 1)) for key in zip(clips["corpus"], clips["clip_id"])]
    return pd.DataFrame(rows, clips.index, ["group", "size"])


def _groups_with_sizes(tables: Tables) -> dict[str, tuple[str, int]]:
    """Clip id -> its group, and the number of its duplicates with itself. A model sees those that stay in doubt, too."""
    duplicates = tables.pairs[tables.pairs["relation"] == DUPLICATE]
    links = both_ways(zip(duplicates["id"], duplicates["other_id"]))
    groups = dict(zip(tables.items["id"], tables.items["group"]))
    return {name: (groups[name], len(linked)) for linked in components(links, links) for name in linked}


def _with_image_files(clips: pd.DataFrame, section: dict, footage: Recordings) -> tuple[pd.DataFrame, Recordings]:
    """Some clips and their footage, with the files of images in place of the small crops that an audit of windows stores.

    Sharpness and a person's decisions belong to the files. `section` is the configuration of their corpus.
    """
    about, files = dict(zip(clips["clip_id"], map(json.loads, clips["provenance"]))), dict[str, Recording]()
    stored = {name for name in clips.loc[clips["fps"] == 0, "clip_id"] if "recording" not in about[name]}
    with suppress(VidmemError, ClipError):  # the crops stand in for files that are gone
        for source, item in (one for one in (each_item(section["sources"]) if stored else ()) if one[1].clip_id in stored):
            files[item.clip_id] = Recording.of_item(item, wanted_of(section, source))
            about[item.clip_id]["recording"] = files[item.clip_id].stated()
    clips = clips.assign(provenance=[json.dumps(about[name]) for name in clips["clip_id"]])
    return clips, lambda names: {name: files.get(name, video) for name, video in footage(names).items()}


def _pairs_around(corpus: Corpus, names: Iterable[str], settings: Settings) -> pd.DataFrame:
    """The related_pairs of some items and of all their duplicates. They hold the groups of these items."""
    tables, seen, due = [related_pairs(corpus, [], settings)], set[str](), {*names}
    while due:
        tables.append(found := related_pairs(corpus, sorted(due), settings))
        seen |= due
        due = {*found.loc[found["relation"] == DUPLICATE, "other"]} - seen
    return pd.concat(tables, ignore_index=True)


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
