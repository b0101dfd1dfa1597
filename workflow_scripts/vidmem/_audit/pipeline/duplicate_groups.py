"""Name the file to keep among the versions that an audit has found of some training items.

`vidmem duplicates` compares every file of a group with the best ones, which takes longer than the audit itself.
Here only a few files of each group are compared, by the same test.
"""

from __future__ import annotations

import json
import os
from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import partial

import pandas as pd

from ..._base.identity import video_of
from ..._base.machine.faults import suppress_file_faults
from ..._inputs.datasets.reading import wanted_of
from ..._inputs.datasets.recent_frames import holding_frames
from ..._inputs.datasets.recording import Recording, Recordings
from ..._inputs.listing.corpus import each_item
from ...errors import ClipError, VidmemError
from ..decide.results import Results
from ..decide.review import decided_pairs
from ..keeping.pair_judge import PairJudge
from ..keeping.pairs import pair_table
from ..keeping.tables import duplicate_tables
from ..search.references import ReferenceShards
from ..search.scan_plan import scan_plan
from ..sources.table import Versions
from .records import Corpus, Settings
from .search import videos_of

MAX_EXAMINED = 100
"""Items of a large corpus whose files are compared here. Each costs about a core-minute in WebVid."""
MAX_RIVAL_FILES = 2
"""Files of a group with which its most often copied item is compared."""


def judge_of(corpus: Corpus, settings: Settings) -> PairJudge:
    """What compares any two items of a corpus."""
    return PairJudge(lambda name: videos_of(corpus, {name}, settings)[name])


def groups_of(run: Results, clips: pd.DataFrame) -> pd.DataFrame:
    """For some training clips of an audit: `group`, the file to keep of their versions, and `size`, the number of these.

    `clips` has the columns corpus and clip_id, and the most important clip first. The group is '' if no compared file
    stands for another. In a large corpus, the clips after the first MAX_EXAMINED have no group, and the size 0 unless their
    versions are known.
    """
    groups = {
        corpus: run.compute_once(partial(_groups_in_corpus, run, corpus, list(names)), ("groups", corpus, frozenset(names)))
        for corpus, names in clips.groupby("corpus")["clip_id"]
    }
    rows = [groups[corpus].get(name, ("", 1)) for corpus, name in zip(clips["corpus"], clips["clip_id"])]
    return pd.DataFrame(rows, clips.index, ["group", "size"])


def _groups_in_corpus(run: Results, corpus_name: str, names: Sequence[str]) -> dict[str, tuple[str, int]]:
    """Clip id -> its group and the group's size."""
    set_name = f"corpus-{corpus_name}"
    references = ReferenceShards.listed(run.lists("content")[set_name], "content")
    corpus = Corpus({"content": references}, partial(run.frames.recordings, set_name))
    versions: dict[str, Versions] = {}
    for model in run.models_on(corpus_name):
        versions |= run.matched_sources(model).versions
    examined = names[:MAX_EXAMINED] if scan_plan().is_large else names
    for group in corpus.versions.groups_of([name for name in examined if name not in versions]):  # they match only by motion
        versions = dict.fromkeys(group.members, group) | versions
    copied = defaultdict[Versions, list[str]](list)
    for name in examined:
        copied[versions.setdefault(name, Versions((name,)))].append(name)
    kept = _kept_files(run, corpus_name, corpus, {group: own for group, own in copied.items() if len(group.with_overlaps) > 1})
    return {name: (kept.get(name, ""), len({*map(video_of, versions.get(name, Versions(())).members)})) for name in names}


@holding_frames()
def _kept_files(run: Results, corpus_name: str, corpus: Corpus, copied: Mapping[Versions, Sequence[str]]) -> dict[str, str]:
    """Copied item -> the file to keep of its group. Being a version drops no file, so the stricter test decides here."""
    if not copied:
        return {}
    section = run.settings["corpora"][corpus_name]
    clips = run.clip_shards(f"corpus-{corpus_name}").rows(name for group in copied for name in group.with_overlaps)
    clips, footage = _with_image_files(clips, section, corpus.footage)
    ranks = dict(zip(clips["clip_id"], map(_promise, clips["provenance"])))
    judge = judge_of(Corpus(corpus.references, footage), Settings(size=tuple(section["size"])))
    kept: dict[str, str] = {}
    for group, (first, *others) in copied.items():
        rivals = [name for name in (*group.tested, *group.overlaps) if video_of(name) != video_of(first)]
        rivals = sorted(rivals, key=ranks.__getitem__, reverse=True)[:MAX_RIVAL_FILES]
        compared = clips[clips["clip_id"].isin([first, *rivals])]
        pairs = pair_table([row for rival in rivals for row in judge.rows(first, rival)])
        decided = decided_pairs(run.settings.get("labels", {}).get("file"), compared, compared)
        items = duplicate_tables(compared, pairs, judge, decided).items
        kept |= dict.fromkeys((first, *others), items.loc[items["id"] == first, "group"].item())
    return kept


def _promise(provenance: str) -> tuple[int, int]:
    """How likely a file is the best of its group, without decoding it: by its bytes, and then by a short name."""
    about = json.loads(provenance)
    size = 0
    if (recording := about.get("recording")) and not recording["part"]:
        with suppress_file_faults(OSError):
            size = os.path.getsize(recording["file"])
    return size, -len(about.get("file", ""))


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
