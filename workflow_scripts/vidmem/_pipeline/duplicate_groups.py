"""Find the duplicates of some training items of an audit, without searching the whole corpus against itself."""

from __future__ import annotations

import json
from collections.abc import Iterable
from contextlib import suppress
from functools import partial

import pandas as pd

from .._datasets.listing import each_item
from .._datasets.reading import wanted_of
from .._datasets.recording import Recording, Recordings
from .._decide.results import Results
from .._decide.review import decided_pairs
from .._duplicates.answer import Tables, duplicate_tables
from .._duplicates.compare.shared_footage import DUPLICATE
from .._duplicates.groups import both_ways, components
from .._search.references import ReferenceShards
from ..errors import ClipError, VidmemError
from .duplicates import judge_of, related_pairs
from .records import Corpus, Settings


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
