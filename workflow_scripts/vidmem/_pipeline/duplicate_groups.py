"""Name the file that `vidmem duplicates` would keep among the versions of some training items of an audit."""

from __future__ import annotations

import json
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

import pandas as pd

from .._base.groups import both_ways
from .._base.identity import video_of
from .._datasets.listing import each_item
from .._datasets.reading import wanted_of
from .._datasets.recording import Recording, Recordings
from .._decide.results import Results
from .._decide.review import decided_pairs
from .._duplicates.answer import Tables, duplicate_tables
from .._duplicates.compare.shared_footage import DUPLICATE
from .._search.references import OpenReferences, ReferenceShards
from .._search.scan_plan import scan_plan
from .._sources.table import Versions
from ..errors import ClipError, VidmemError
from .duplicates import judge_of, related_pairs
from .records import Corpus, Settings

MAX_EXAMINED = 100
"""Items of a large corpus whose duplicates are searched and compared here. Each costs about a core-minute in WebVid."""


def groups_of(run: Results, clips: pd.DataFrame) -> pd.DataFrame:
    """For some training clips of an audit: their `group`, as duplicates.csv names it, and its `size`; see _groups_with_sizes.

    A clip without a duplicate has the group '' and the size 1. `clips` has the columns corpus and clip_id.
    In a large corpus, the clips after the first MAX_EXAMINED have no group, and the size 0 unless their versions are known.
    """
    groups = {
        corpus: run.compute_once(partial(_groups_in_corpus, run, corpus, list(names)), ("groups", corpus, frozenset(names)))
        for corpus, names in clips.groupby("corpus")["clip_id"]
    }
    rows = [groups[corpus].get(name, ("", 1)) for corpus, name in zip(clips["corpus"], clips["clip_id"])]
    return pd.DataFrame(rows, clips.index, ["group", "size"])


def _groups_in_corpus(run: Results, corpus_name: str, names: Sequence[str]) -> dict[str, tuple[str, int]]:
    """Clip id -> its group and the group's size, for those of some items that have a duplicate."""
    set_name = f"corpus-{corpus_name}"
    if set_name not in run.lists("frames"):  # programs that were written for earlier releases do not declare the frames
        return {}
    references = ReferenceShards.listed(run.lists("content")[set_name], "content")
    corpus = Corpus({"content": references}, partial(run.frames.recordings, set_name))
    known: dict[str, Versions] = {}
    for model in run.models_on(corpus_name):
        known |= run.matched_sources(model).versions
    further = {}
    if scan_plan().is_large:
        further = {name: ("", len({*map(video_of, known.get(name, Versions(())).members)})) for name in names[MAX_EXAMINED:]}
        names = names[:MAX_EXAMINED]
    corpus.versions.prepare({*names} - known.keys())  # those that only match by motion
    versions = {name: known.get(name) or corpus.versions.of(name) for name in names}
    versions = {name: group for name, group in versions.items() if len(group.with_overlaps) > 1}
    if not versions:
        return further
    related = sorted({name for group in versions.values() for name in (*group.tested, *group.overlaps)} | {*versions})
    among = replace(corpus, references={"content": OpenReferences(references.features_of(related), related)})
    kept = _kept_files(run, corpus_name, among, versions)
    return further | {
        name: (best, max(size, len({*map(video_of, group.members)})))
        for name, group in versions.items()
        for best, size in [kept.get(name, ("", 1))]
    }


def _kept_files(run: Results, corpus_name: str, corpus: Corpus, names: Iterable[str]) -> dict[str, tuple[str, int]]:
    """What _groups_with_sizes gives for some items. Being a version drops no file, so the stricter test decides here."""
    section = run.settings["corpora"][corpus_name]
    settings = Settings(size=tuple(section["size"]))
    pairs = _pairs_around(corpus, names, settings)
    paired = run.clip_shards(f"corpus-{corpus_name}").rows({*pairs["query"], *pairs["other"]})
    if paired.empty:
        return {}
    paired, footage = _with_image_files(paired, section, corpus.footage)
    decided = decided_pairs(run.settings.get("labels", {}).get("file"), paired, paired)
    judge = judge_of(Corpus(corpus.references, footage), settings)
    return _groups_with_sizes(duplicate_tables(paired, pairs, judge, decided))


def _groups_with_sizes(tables: Tables) -> dict[str, tuple[str, int]]:
    """Clip id -> its group, and the number of its duplicates, itself included.

    Duplicates that `vidmem duplicates` keeps because it is in doubt are counted, too: the model was trained on them.
    Those of its duplicates are not, because a compilation duplicates all its clips.
    """
    duplicates = tables.pairs[tables.pairs["relation"] == DUPLICATE]
    links = both_ways(zip(duplicates["id"], duplicates["other_id"]))
    groups = dict(zip(tables.items["id"], tables.items["group"]))
    return {name: (groups[name], 1 + len(linked)) for name, linked in links.items()}


def _with_image_files(clips: pd.DataFrame, section: dict, footage: Recordings) -> tuple[pd.DataFrame, Recordings]:
    """Some clips and their footage, with the files of images in place of the small crops that an audit of windows stores.

    Sharpness and a person's decisions belong to the files. `section` is the configuration of their corpus.
    """
    about = dict(zip(clips["clip_id"], map(json.loads, clips["provenance"])))
    files = dict[str, Recording]()
    stored = {name for name in clips.loc[clips["fps"] == 0, "clip_id"] if "recording" not in about[name]}
    if stored:
        with suppress(VidmemError, ClipError):  # the crops stand in for files that are gone
            for source, item in each_item(section["sources"]):
                if item.clip_id in stored:
                    files[item.clip_id] = Recording.of_item(item, wanted_of(section, source))
                    about[item.clip_id]["recording"] = files[item.clip_id].stated()
    clips = clips.assign(provenance=[json.dumps(about[name]) for name in clips["clip_id"]])
    return clips, lambda names: {name: files.get(name, video) for name, video in footage(names).items()}


def _pairs_around(corpus: Corpus, names: Iterable[str], settings: Settings) -> pd.DataFrame:
    """The related_pairs of some items and of all their duplicates. They hold the groups of these items."""
    tables = [related_pairs(corpus, [], settings)]
    seen = set[str]()
    due = {*names}
    while due:
        found = related_pairs(corpus, sorted(due), settings)
        tables.append(found)
        seen |= due
        due = {*found.loc[found["relation"] == DUPLICATE, "other"]} - seen
    return pd.concat(tables, ignore_index=True)
