"""What a corpus holds: clips by status, and windows that move."""

from __future__ import annotations

from bisect import insort
from collections import Counter
from collections.abc import Iterable
from functools import reduce
from itertools import groupby
from operator import itemgetter
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._audit.extract.clip_features import motion_features, open_features
from ..._base.packed import PackedSort
from ..._base.seeding import seed_of
from ..._base.shards import load_shards
from ..._base.store import load_table, stacked
from ..._base.table_parts import StoredParts
from ..._config.coverage import has_only_pairs
from ..._metrics.motion_comparison import verdict_filter
from ..._metrics.motion_rule import MotionRule
from ..._records.outputs.findings import CORPUS_STATUS
from ..._video_paper.method.natural_motion import NaturalMotionFilter, natural_windows
from ..corpus_counts import MAX_LISTED_ITEMS
from .run import Run

STATUS_KEYS = CORPUS_STATUS.names_before("clips")
STATUS_COLUMNS = CORPUS_STATUS.names
MAX_REASONS = 50
"""Reasons of one status that a corpus beyond MAX_LISTED_ITEMS names. Each file may have its own, with its length or name."""
SAMPLED_VIDEOS = 1000
"""The paper's filter reads every flow field, which takes ten hours for WebVid. So it gets a sample of so many videos."""
OTHER_REASONS = "other reasons"
WINDOW_CLASSES = {"static": "static", "affine": "affine", "entropy": "entropy", "moving": ""}
"""Column -> what natural_windows says."""


def make(run: Run) -> None:
    """Make the tables of a run. A corpus that is only inverted has no flow."""
    columns = [*STATUS_KEYS, "clip_id", "count", "copies", "information"]
    statuses = stacked([statuses_of(run.clip_shards(name).each(*columns)) for name in run.lists("clips")])
    run.save_table("corpus_status", statuses.sort_values(STATUS_KEYS, ignore_index=True))
    k, rule = run.settings["motion"]["k"], verdict_filter(run.settings["motion"])
    tables = []
    only_pairs = has_only_pairs(run.settings["motion"])
    notes = ["Only the videos of the pairs, baseline and controls are counted."] if only_pairs else []
    for name, listed in run.lists("motion").items():
        files = load_shards(listed)
        n_clips = sum(StoredParts(path).n_rows for path in files["clips"])
        stride = n_clips // SAMPLED_VIDEOS if rule.per_frame and not only_pairs else 1
        if stride > 1:
            notes.append(f"One training video in {stride:,} of {name} is counted, at random.")
        windows = Counter[tuple[str, str, str]]()
        for clips, array, pairs in zip(files["clips"], files["flows"], files["pairs"], strict=True):
            rows = load_table(pairs)
            if rule.per_frame:
                flows = open_features(clips, array, pairs)
                held_out = set(flows.clips.loc[flows.clips["split"] == "heldout", "clip_id"])
                chosen = [one for one in flows.spans if one in held_out or not seed_of("windows", one) % max(1, stride)]
                rows = rows[rows["clip_id"].isin(chosen)].assign(entropy=flows.measures_of(chosen, per_frame=True).entropy)
            windows += _count_windows(load_table(clips, ["clip_id", "set", "split"]), rows, k, rule)
        tables.append(_window_shares(windows))
    motion = pd.concat(tables, ignore_index=True)
    run.save_table("corpus_motion", motion, note=" ".join(notes))


def statuses_of(parts: Iterable[pd.DataFrame]) -> pd.DataFrame:
    """The rows of clips_by_status for a corpus that comes in parts. In a large one, the rarest reasons share a row."""
    counted = PackedSort()
    n_items = 0
    for clips in parts:
        n_items += len(clips)
        counted.extend(map(list, clips_by_status(clips).itertuples(index=False)))
    most = MAX_REASONS if n_items > MAX_LISTED_ITEMS else n_items
    rows = []
    for status, of_status in groupby(counted, lambda row: row[:4]):
        commonest: list[tuple[_Sums, str]] = []
        others = None
        for reason, of_reason in groupby(of_status, itemgetter(4)):
            sums = reduce(_Sums.joined, (_Sums(*row[5:]) for row in of_reason))
            insort(commonest, (sums, reason), key=lambda entry: -entry[0].clips)
            if len(commonest) > most:
                rarest, _ = commonest.pop()
                others = others.joined(rarest) if others else rarest
        rows += [[*status, reason, *sums] for sums, reason in commonest]
        rows += [[*status, OTHER_REASONS, *others]] if others else []
    return pd.DataFrame(rows, columns=STATUS_COLUMNS)


class _Sums(NamedTuple):
    clips: int
    frames: int
    copies: int
    mean_information: float

    def joined(self, other: _Sums) -> _Sums:
        clips = self.clips + other.clips
        information = self.clips * self.mean_information + other.clips * other.mean_information
        return _Sums(clips, self.frames + other.frames, self.copies + other.copies, information / clips)


def clips_by_status(clips: pd.DataFrame) -> pd.DataFrame:
    """Number of listed clips by set, source, split, status and reason, with their frames, copies and mean information."""
    grouped = clips.groupby(STATUS_KEYS, dropna=False).agg(
        clips=("clip_id", "size"), frames=("count", "sum"), copies=("copies", "sum"), mean_information=("information", "mean")
    )
    return grouped.reset_index().sort_values(STATUS_KEYS, ignore_index=True)


def _count_windows(
    clips: pd.DataFrame, pairs: pd.DataFrame, k: int, rule: NaturalMotionFilter
) -> Counter[tuple[str, str, str]]:
    """Set, split and class -> its windows. The rows of a clip lie together, so all are classified at once."""
    if rule.per_frame:
        lengths = pairs.groupby("clip_id", sort=False).size().to_numpy()
        pairs = pairs.iloc[MotionRule(k, filter=rule).compared_rows(lengths, pairs["magnitude"].to_numpy())[1]]
    reasons = natural_windows(motion_features(pairs), k, rule)
    numbers, ids = pairs["clip_id"].factorize()
    owners = numbers[: len(reasons)]
    is_in_one_clip = owners == numbers[k - 1 :]
    about = clips.set_index("clip_id").loc[ids, ["set", "split"]]
    counts = Counter[tuple[str, str, str]]()
    for column, reason in WINDOW_CLASSES.items():
        windows = np.bincount(owners[is_in_one_clip & (reasons == reason)], minlength=len(ids))
        for (name, split), count in about.assign(windows=windows).groupby(["set", "split"])["windows"].sum().items():
            counts[name, split, column] = count
    return counts


def _window_shares(counts: Counter[tuple[str, str, str]]) -> pd.DataFrame:
    rows = []
    for name, split in sorted({key[:2] for key in counts}):
        windows = [counts[name, split, column] for column in WINDOW_CLASSES]
        if total := sum(windows):
            rows.append([name, split, total, *(count / total for count in windows)])
    return pd.DataFrame(rows, columns=["set", "split", "windows", *WINDOW_CLASSES])
