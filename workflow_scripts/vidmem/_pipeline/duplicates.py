"""A corpus searched against itself: which of its items are duplicates, overlap, or share an intro or a scene."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache, partial
from typing import Any

import numpy as np
import pandas as pd

from ..analysis._decisions import decided_pairs
from ..analysis._duplicates import duplicate_tables
from ..analysis._groups import MAX_VIEW_RATIO, NOT_COMPARED, PAIR_TYPES
from ..analysis.results import Results
from ..base._cache import Entry
from ..base.clip_table import usable
from ..base.identity import video_of
from ..base.logs import progress
from ..corpus._recording import Recording, Recordings
from ..corpus.listing import each_item
from ..corpus.reading import wanted_of
from ..errors import ClipError, VidmemError
from ..search._indexing import Features, as_set
from ..search._shared_footage import DUPLICATE, INTRO, OVERLAP, SCENE, Shared, Span, shared_footage
from ..search._templates import OWN, Keyframes, keyframes_of
from ..search.matches import nearest_clips
from ..search.references import ReferenceShards
from ..search.through_index import content_candidates, measured_recall, sampled_queries
from .records import Corpus, Settings
from .search import videos_of

MIN_SCORE, MIN_IMAGE_SCORE = 0.35, 0.5
"""GSSCD from which a pair is tested. The keyframes of two videos may be half a second apart, so they need less."""
DEPTH = 128
"""Nearest neighbours of an item that are looked up."""
MAX_FAILURES, SECONDS_PER_FAILURE = 2, 10.0
"""Neighbours that may share no footage before the search of an item ends; a video gets one more for so many seconds."""
MAX_TESTED_DUPLICATES = 4
"""Duplicates of an item after which one file stands for all that are known to equal it. Else a large group is quadratic."""
MAX_SCENES = 16
"""Neighbours of an item that are listed as its scene."""
ROUNDS = 3
"""Searches of a video: as it is, without an intro, and without an outro."""
QUERIES_AT_ONCE = 1024
NO_SPAN = Span(*[np.nan] * 4)

Neighbours = list[tuple[str, float]]
"""Clip ids with their scores, the best first."""


def related_pairs(corpus: Corpus, names: Sequence[str], settings: Settings) -> pd.DataFrame:
    """What some items share with the training items of their corpus: a table of analysis._groups.PAIR_TYPES.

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
    return pd.DataFrame(rows, columns=[*PAIR_TYPES]).astype(PAIR_TYPES)


def shares_footage(corpus: Corpus, settings: Settings, name: str, other: str) -> bool:
    """Whether two items of a corpus are duplicates or overlap, as `vidmem duplicates` tests it; see shared_footage."""
    videos = videos_of(corpus, {name, other}, settings)
    return _compared(*(videos[one] for one in sorted((name, other)))).relation in (DUPLICATE, OVERLAP)


def _compared(*videos: Features) -> Shared:
    """What two items share, through the cache."""
    entry = Entry(*((video.recording.key, video.keyframes, video.descriptors) for video in videos), "shared")
    relation, spans, *others = entry.get(lambda: shared_footage(*videos))
    return Shared(relation, tuple(Span(*span) for span in spans), *others)


def pairs_of_part(corpus: Corpus, settings: Settings, part: tuple[int, int] = (0, 1)) -> pd.DataFrame:
    """The related_pairs of a part of the items of a corpus. `part` has its number, and the number of parts."""
    names = usable(corpus.clips("clip_id", "split", "status"))["clip_id"].to_numpy()
    return related_pairs(corpus, np.array_split(names, part[1])[part[0]].tolist(), settings)


def groups_of(run: Results, clips: pd.DataFrame) -> pd.DataFrame:
    """For some training clips of an audit: their `group`, as duplicates.csv names it, and the `size` of that group.

    A clip without a duplicate has the group '' and the size 1. `clips` has the columns corpus and clip_id.
    """
    found = dict[tuple[str, str], tuple[str, int]]()
    for name, own in clips.groupby("corpus")["clip_id"]:
        if (real := f"corpus-{name}") in run.lists("frames"):  # programs for releases do not declare them
            references = ReferenceShards.listed(run.lists("content")[real], "content")
            corpus = Corpus({"content": references}, partial(run.frames._recordings, real))
            pairs = _pairs_around(corpus, own, Settings(size=tuple(run.settings["corpora"][name]["size"])))
            paired = run.clips(real)[run.clips(real)["clip_id"].isin({*pairs["query"], *pairs["other"]})]
            if len(paired):
                paired, footage = _with_image_files(paired, run.settings["corpora"][name], corpus.footage)
                decided = decided_pairs(run.settings.get("labels", {}).get("file"), paired, paired)
                items = duplicate_tables(paired, pairs, footage, decided).items.query("group != ''")
                sizes = items["group"].value_counts()
                found |= {(name, one): (group, sizes[group]) for one, group in zip(items["id"], items["group"])}
    rows = [found.get(key, ("", 1)) for key in zip(clips["corpus"], clips["clip_id"])]
    return pd.DataFrame(rows, clips.index, ["group", "size"])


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
    exact, found = ([own[0][1] if own else 0.0 for own in _neighbours(asked, way, settings, -1.0).values()] for way in ways)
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
    limits = [[least or (MIN_SCORE if len(numbers) > 1 else MIN_IMAGE_SCORE)] for numbers, _ in queries.values()]
    return {
        name: [one for one in zip(others[close].tolist(), scores[close].tolist()) if video_of(one[0]) != video_of(name)]
        for name, others, scores, close in zip(queries, found.names, found.scores, found.scores >= np.array(limits))
    }


class _Search:
    """Tests items against their neighbours, and remembers which of them are equal in time and in view."""

    def __init__(self, corpus: Corpus, settings: Settings) -> None:
        self._corpus, self._settings, self._compared = corpus, settings, lru_cache(2**16)(self._compare)
        self._videos, self._equal = dict[str, Features](), dict[str, set[str]]()

    def read(self, neighbours: Mapping[str, Neighbours]) -> None:
        """Open the features of some items and of their neighbours."""
        names = {*neighbours, *(other for own in neighbours.values() for other, _ in own)}
        self._videos = videos_of(self._corpus, names, self._settings)

    def _compare(self, *names: str) -> Shared:
        return _compared(*(self._videos[name] for name in names))

    def _join(self, *names: str) -> None:
        small, large = sorted((self._equal.setdefault(name, {name}) for name in names), key=len)
        if small is not large:
            large |= small
            self._equal |= dict.fromkeys(small, large)

    def among(self, name: str, neighbours: Neighbours) -> list[dict[str, Any]]:
        """Rows of PAIR_TYPES for an item. The search ends at an intro, which would outscore all other neighbours."""
        rows, duplicates, scenes, failures = list[dict[str, Any]](), [name], list[dict[str, Any]](), 0
        video = self._videos[name].recording
        allowed = MAX_FAILURES + (video.frames / video.fps // SECONDS_PER_FAILURE if video.fps else 0)
        for other, score in neighbours:
            if len(duplicates) > MAX_TESTED_DUPLICATES and not self._equal.get(other, set()).isdisjoint(duplicates):
                continue
            pair, found = {"query": name, "other": other, "score": min(1.0, score), "reason": ""}, Shared("")
            try:
                if failures < allowed:
                    found = self._compared(name, other) if name < other else self._compared(other, name).swapped()
            except (VidmemError, ClipError) as error:
                reason = error.reason if isinstance(error, ClipError) else str(error)
                rows += _rows(pair | {"reason": reason}, Shared(NOT_COMPARED))
            if not found.spans:
                failures += 1
                scenes += _rows(pair, Shared(SCENE)) if found.relation or score >= OWN else []
                continue
            rows += _rows(pair, found)
            if found.relation == INTRO:
                return rows
            duplicates += [other] * (found.own_s < np.inf)
            if not found.own_s and not found.other_own_s and 1 / MAX_VIEW_RATIO < found.view < MAX_VIEW_RATIO:
                self._join(name, other)
        return rows + scenes[:MAX_SCENES]

    def without_intro(self, name: str, keyframes: Keyframes, rows: Sequence[dict[str, Any]]) -> Keyframes | None:
        """The keyframes of a video outside the intro that some rows name; None if they name none, or if none is left."""
        kept = np.ones(len(keyframes[0]), bool)
        for row in (row for row in rows if row["relation"] == INTRO):
            seconds = (video := self._videos[name].recording).start_s + keyframes[0] / video.fps
            kept &= (seconds < row["start_s"]) | (seconds >= row["end_s"])
        return (keyframes[0][kept], keyframes[1][kept]) if kept.any() and not kept.all() else None


def _rows(pair: dict[str, Any], found: Shared) -> list[dict[str, Any]]:
    return [pair | found._asdict() | span._asdict() for span in found.spans or [NO_SPAN]]
