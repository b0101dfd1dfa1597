"""A file of the user, looked up in one corpus of a run and among the samples of its models, as that run searches."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pandas as pd

from ..audit import Audit
from ..base.logs import progress
from ..corpus.whole_file import file_items, read_file
from ..features.metrics import KINDS, metric_of
from ..features.writers import features_of
from ..scoring.thresholds import thresholds_of
from ..search._indexing import Describer
from ..search._whole_file import WholeFile
from ..search.file_search import FileSearch, searched_set
from .found_clips import _shown, found_rows, searched_sets, shown_rows
from .run import Run


def find_in_corpus(
    path: Path, name: str, run: Run, weights: tuple[str, Sequence[str]], threads: int
) -> tuple[pd.DataFrame, pd.DataFrame, list[dict[str, Any]]]:
    """Windows of the file, the rows of their best matches in every set of the corpus, and the rows that a page plays.

    Args:
        weights: file of the descriptor's network, and that of the flow estimator if it has one.
    """
    settings, corpus, audit = run.settings, run.settings["corpora"][name], Audit(dict(run.settings))
    preset, metrics, whole = audit.preset_of(f"corpus-{name}"), {kind: settings[kind]["metric"] for kind in KINDS}, None
    if audit._whole:
        estimator = Path(weights[1][0]) if weights[1] else None
        whole = WholeFile(path, corpus, Describer(preset, weights[0], threads), settings["flow"], estimator)
        windows = whole.windows
    else:
        items = file_items(path, corpus)
        read = progress(read_file(path, corpus, items), f"read {path.name}", len(items), "window")
        windows, queries = features_of(read, settings["descriptors"] | {"preset": preset}, settings["flow"], *weights, threads)
    lookup = FileSearch(metric_of(metrics["content"]), run.comparison(name), settings["search"])
    limits, tables = dict(zip(lookup.kinds, thresholds_of(run.file("thresholds.json"), name, metrics.values()).values())), []
    for one in searched_sets(run, name):
        searched = searched_set(one, lookup, threads)
        matches = whole.matches(lookup, searched, run.frames) if whole else lookup.matches(queries, searched)
        tables.append(found_rows(matches, windows, run.clips(one["set"]), one["role"], one["where"], limits))
    rows, rates = pd.concat(tables, ignore_index=True), windows.set_index("clip_id")["fps"]
    if whole is None:
        return windows, rows, shown_rows(rows, path, corpus, run.frames)
    frames_of = whole.frames
    return windows, rows, _shown(rows, lambda window: (frames_of(window), rates[window]), run.frames)
