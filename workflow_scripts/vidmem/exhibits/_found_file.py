"""A file of the user, looked up in one corpus of a run and among the samples of its models, as that run searches."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import pandas as pd

from ..analysis._grades import LOOK, grade, graded, template_words
from ..analysis._verification import verify
from ..audit import Audit
from ..base.logs import progress
from ..corpus._recording import Recording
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
        windows, (described, footage) = whole.windows, whole.verified_by()
    else:
        items = file_items(path, corpus)
        read = progress(read_file(path, corpus, items), f"read {path.name}", len(items), "window")
        windows, queries = features_of(read, settings["descriptors"] | {"preset": preset}, settings["flow"], *weights, threads)
        described, footage = queries["content"], partial(_read_again, path, corpus, items)
    lookup = FileSearch(metric_of(metrics["content"]), run.comparison(name), settings["search"])
    limits, tables = dict(zip(lookup.kinds, thresholds_of(run.file("thresholds.json"), name, metrics.values()).values())), []
    for one in searched_sets(run, name):
        searched = searched_set(one, lookup, threads)
        matches = whole.matches(lookup, searched, run.frames) if whole else lookup.matches(queries, searched)
        pairs = matches[matches["kind"] == "content"]
        findings = verify(
            described, pairs, searched.references["content"], (footage, partial(run.frames._recordings, one["set"]))
        )
        tables.append(_graded_rows(matches, findings, windows, run.clips(one["set"]), one, limits))
    rows, rates = pd.concat(tables, ignore_index=True), windows.set_index("clip_id")["fps"]
    if whole is None:
        return windows, rows, shown_rows(rows, path, corpus, run.frames)
    frames_of = whole.frames
    return windows, rows, _shown(rows, lambda window: (frames_of(window), rates[window]), run.frames)


def _read_again(path: Path, corpus: Mapping, items: Sequence[tuple], names: Collection[str]) -> dict[str, Recording]:
    """The footage of some windows of a file; `items` are all of them."""
    read = read_file(path, corpus, [(source, item) for source, item in items if item.clip_id in names])
    return {
        row["clip_id"]: Recording.of_frames(frames, row["fps"] * (len(frames) > 1), frames.shape[1:3]) for row, frames in read
    }


def _graded_rows(
    matches: pd.DataFrame, findings: pd.DataFrame, windows: pd.DataFrame, clips: pd.DataFrame, about: Mapping[str, Any],
    limits: Mapping[str, float],
) -> pd.DataFrame:  # fmt: skip
    """The rows of found_rows after verification, with the columns `verified` and `grade`. `about` is of searched_sets."""
    names = {"query": "clip_id", "reference": "match", "score": "value"}
    best = matches[matches["rank"] == 1].rename(columns=names).reset_index(drop=True)
    best = best.assign(verdict=best["value"] >= best["kind"].map(dict(limits)))
    kinds = [graded(best[best["kind"] == kind], findings[: None if kind == "content" else 0], limits[kind]) for kind in KINDS]
    best = pd.concat(kinds).rename(columns={new: old for old, new in names.items()})
    rows = found_rows(best, windows, clips, about["role"], about["where"], limits)
    best = best.set_index(["kind", "query"]).loc[list(zip(rows["kind"], rows["window"]))].reset_index()
    grades = [grade(*row) for row in zip(rows["score"], rows["threshold"], best["verified"], best["shared"])]
    return rows.assign(
        verdict=best["verdict"], verified=best["verified"],
        reason=[template_words(shared) if shared else reason for shared, reason in zip(best["shared"], rows["reason"])],
        grade=["" if kind != "content" and one == LOOK else one for kind, one in zip(rows["kind"], grades)],
    )  # fmt: skip
