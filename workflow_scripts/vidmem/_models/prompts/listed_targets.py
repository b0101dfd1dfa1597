"""The items of a corpus that a list of prompts names: by clip id, by URL, or by a name such as WebVid's videoid."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection

import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.store import stacked

_COLUMNS = ["clip_id", "split", "copies", "status", "provenance"]


def named_clips(corpus: ClipShards, targets: Collection[str]) -> pd.DataFrame:
    """Find the clips that the targets of a published list name, in one pass over the clip tables.

    Args:
        targets: each is one name, or several URLs with blanks between them.

    Returns:
        A row of the clip table for each pair of a clip and a target that names it. The target is in the column `named_by`.
    """
    targets_of = defaultdict[str, set[str]](set)
    for target in targets:
        for name in (target, *(word for word in target.split() if "://" in word)):
            targets_of[name].add(target)
    found = []
    for clips in corpus.each(*_COLUMNS):
        provenances = clips["provenance"].tolist() if "provenance" in clips else ["{}"] * len(clips)
        pairs = [
            (row, target)
            for row, (clip_id, about) in enumerate(zip(clips["clip_id"].tolist(), map(json.loads, provenances)))
            for name in (clip_id, about.get("url"), about.get("file"))
            for target in targets_of.get(name, ())
        ]
        named = clips.filter(_COLUMNS).take([row for row, _ in pairs])
        found.append(named.assign(named_by=pd.array([target for _, target in pairs], dtype="str")))
    return stacked(found)
