"""What a finished run has found of the planted copies and clusters."""

from __future__ import annotations

from pathlib import Path

import pandas as pd

from vidmem._base.store import load_table

from . import corpus
from .runs import CORPUS, MODEL, RESULTS


def found_copies(folder: Path) -> dict[str, int]:
    """Count the prompts that should give a copy, and those with a sample that is memorized from an upload of the right clip.

    A prompt that the curation has missed counts as not found.
    """
    prompts = load_table(folder / RESULTS / f"work/prompts/{MODEL}.parquet")
    samples = load_table(folder / RESULTS / f"work/data/generated-{MODEL}/0.clips.parquet").set_index("clip_id")
    findings = load_table(folder / RESULTS / "work/findings.parquet")
    findings = findings[(findings["role"] == "sample") & (findings["kind"] == "content")]
    found = set()
    for pair in findings[findings["memorized"]].itertuples():
        source = corpus.number_of(pair.source)
        target = corpus.number_of(samples.at[pair.sample, "target"])
        if source < corpus.PLANTED and corpus.footage_of(source) == corpus.footage_of(target):
            found.add(target)
    return {"planted": min(len(prompts), corpus.MEMORIZED_CLIPS), "found": len(found)}


def found_clusters(folder: Path) -> dict[str, int]:
    """See count_clusters. The table of signals has one clip for each caption, and so every clip of a planted cluster."""
    signals = load_table(folder / RESULTS / f"work/prompts/signals-{CORPUS}.parquet", ["target", "split", "cluster"])
    signals = signals[signals["split"] == "member"]
    return count_clusters(signals["cluster"].set_axis(signals["target"].map(corpus.number_of)))


def count_clusters(found: pd.Series) -> dict[str, int]:
    """Count the planted clusters, the whole ones, the other fillers, and those of them that are in any cluster.

    Args:
        found: number of a video -> name of the cluster that the curation gave it.
    """
    is_joined = found.duplicated(keep=False)
    planted = found.index.map(corpus.cluster_of)
    pieces = found.groupby(planted).nunique()
    others = is_joined[planted.isna() & (found.index >= corpus.PLANTED)]
    return {"planted": len(pieces), "whole": int((pieces == 1).sum()), "others": len(others), "joined": int(others.sum())}
