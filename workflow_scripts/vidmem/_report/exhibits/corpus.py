"""What a corpus holds: clips by status, and windows that move."""

from __future__ import annotations

import pandas as pd

from ..._base.shards import load_shards
from ..._base.store import load_tables, stacked
from ..._extract.clip_features import motion_features
from ..._metrics.motion_comparison import verdict_filter
from ..._metrics.natural_motion import NaturalMotionFilter, natural_windows
from .run import Run


def make(run: Run) -> None:
    """Make the tables of a run. A corpus that is only inverted has no flow."""
    clips = {name: run.clips(name) for name in run.lists("clips")}
    run.save_table("corpus_status", clips_by_status(stacked(list(clips.values()))))
    k, rule = run.settings["motion"]["k"], verdict_filter(run.settings["motion"])
    flows = {name: load_tables(load_shards(path)["pairs"]) for name, path in run.lists("motion").items()}
    run.save_table("corpus_motion", pd.concat([motion_of_corpus(clips[name], own, k, rule) for name, own in flows.items()],
                                              ignore_index=True))  # fmt: skip


def clips_by_status(clips: pd.DataFrame) -> pd.DataFrame:
    """Number of listed clips by set, source, split, status and reason, with their frames, copies and mean information."""
    keys = ["set", "source", "split", "status", "reason"]
    grouped = clips.groupby(keys, dropna=False).agg(
        clips=("clip_id", "size"), frames=("count", "sum"), copies=("copies", "sum"), mean_information=("information", "mean")
    )
    return grouped.reset_index().sort_values(keys, ignore_index=True)


def motion_of_corpus(clips: pd.DataFrame, pairs: pd.DataFrame, k: int, rule: NaturalMotionFilter) -> pd.DataFrame:
    """Shares of the k-windows of every split that are natural or not, by the first reason that applies.

    Args:
        clips: clip table of one corpus.
        pairs: flow table of that corpus.
        k: number of frame pairs of a window.
    """
    about = clips.set_index("clip_id")
    rows = []
    for clip_id, group in pairs.groupby("clip_id", sort=True):
        for reason in natural_windows(motion_features(group), k, rule):
            rows.append((about.loc[clip_id, "set"], about.loc[clip_id, "split"], reason or "moving"))
    windows = pd.DataFrame(rows, columns=["set", "split", "reason"])
    result = []
    for (name, split), group in windows.groupby(["set", "split"], sort=True):
        shares = group["reason"].value_counts(normalize=True)
        row = {"set": name, "split": split, "windows": len(group)}
        result.append(row | {reason: float(shares.get(reason, 0.0)) for reason in ("static", "affine", "entropy", "moving")})
    return pd.DataFrame(result, columns=["set", "split", "windows", "static", "affine", "entropy", "moving"])
