"""A file of the user, looked up window by window in one corpus of a run and among its samples, as that run searches."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from ..._audit.calibrate.thresholds import thresholds_of
from ..._audit.pipeline.decide import decide_on
from ..._audit.pipeline.extract import extract
from ..._audit.pipeline.files import as_queries
from ..._audit.pipeline.records import Corpus, Matches, Video
from ..._audit.pipeline.search import search
from ..._audit.pipeline.settings import settings_of
from ..._audit.pipeline.verify import verify
from ..._audit.search.file_search import FileSearch, searched_set
from ..._audit.sources.table import versions_in
from ..._audit.verify.grades import TEMPLATE, template_words
from ..._base.clip_table import clip_row
from ..._base.levels import checked_levels
from ..._base.logs import progress
from ..._base.run_scratch import temporary_folder
from ..._config.audit import Audit
from ..._inputs.datasets.reading import wanted_of
from ..._inputs.datasets.recent_frames import holding_frames
from ..._inputs.datasets.recording import Recording
from ..._inputs.listing.whole_file import FILE_SET, file_items, item_of_file, read_file
from ..._inputs.video.tiff_pages import is_stack
from ..._metrics.registry import KINDS, metric_of
from ..._report.exhibits.run import Run
from ..._run import paths
from ...errors import ClipError, VidmemError
from .found_clips import found_rows, rows_to_show, searched_sets

MIN_WINDOW_FRAMES = 16
"""Frames of a window of a file that is searched whole. A corpus of images has one frame a clip."""


@holding_frames()
def find_in_corpus(
    path: Path, name: str, run: Run, weights: tuple[str, Sequence[str]], threads: int
) -> tuple[pd.DataFrame, pd.DataFrame, list[dict[str, Any]]]:
    """Windows of the file, the rows of their best matches in every set of the corpus, and the rows that a page plays.

    Args:
        weights: file of the descriptor's network, and that of the flow estimator if it has one.
    """
    corpus, comparison = run.settings["corpora"][name], run.comparison(name)
    settings = settings_of(Audit(dict(run.settings)), f"corpus-{name}", *weights, threads)
    settings = replace(settings, frames=max(2, settings.frames), metrics={kind: settings.metrics[kind] for kind in KINDS})
    comparison, tables = replace(comparison, metrics=(comparison.configured,)), []
    lookup = FileSearch(metric_of(settings.metrics["content"]), comparison, run.settings["search"])
    limits = dict[str, float](zip(KINDS, thresholds_of(run.file(paths.THRESHOLDS), name, settings.metrics.values()).values()))
    levels = run.settings.get("clip_levels", "auto")
    read: Any = (
        _whole_windows(path, corpus, levels) if settings.whole else read_file(path, corpus, file_items(path, corpus, levels))
    )

    segments: dict[tuple[str, str], pd.DataFrame | None] = {}

    def runs_backwards(row: Mapping[str, Any]) -> bool:
        return row["kind"] == "content" and _runs_backwards(row, segments[row["role"], row["where"]])

    def frames_of(window: str) -> tuple[np.ndarray, float]:
        video = queries.footage([window])[window]
        return np.stack([video.fitted(frame) for _, frame, _ in video.pictures(range(video.frames))]), video.fps

    with temporary_folder() as folder:
        found = extract((Video(*one) for one in progress(read, f"read {path.name}", unit="window")), settings)
        queries = as_queries(found, settings, Path(folder, FILE_SET), None if settings.whole else settings.size)
        for about in searched_sets(run, name):
            searched, footage = searched_set(about, lookup, threads), partial(run.frames.recordings, about["set"])
            matches = search(queries, Corpus(searched.references, footage, comparison, searched.indexes), settings)
            matches = verify(matches, settings)
            segments[about["role"], about["where"]] = matches.segments
            named = {name for table in (*KINDS, "verification") for name in matches.table(table)["reference"]}
            named.update(() if matches.segments is None else matches.segments["reference"])
            tables.append(_rows_of_set(matches, settings.metrics, run.clip_shards(about["set"]).rows(named), about, limits))
        rows = pd.concat(tables, ignore_index=True)
        return queries.clips, rows, rows_to_show(rows, frames_of, run.frames, runs_backwards)


def _runs_backwards(row: Mapping[str, Any], segments: pd.DataFrame | None) -> bool:
    """Whether the best aligned segment of a row's window and clip runs backwards. Only whole videos have segments."""
    if segments is None:
        return False
    is_of_row = (segments["query"] == row["window"]) & (segments["reference"] == row["clip_id"])
    aligned = segments[is_of_row & (segments["fit"] > 0)].sort_values(["score", "frames"])
    return len(aligned) > 0 and bool(aligned["speed"].iloc[-1] < 0)


def _whole_windows(path: Path, corpus: Mapping, levels: str) -> Iterator[tuple[dict, Recording]]:
    """Windows that cover a file, at each rate and fit of the corpus. The last one ends with the file."""
    if is_stack(path):
        yield from _whole_pages(path, corpus, levels)
        return
    item = item_of_file(path, levels)
    for manner, (fps, fit) in enumerate(sorted({(source["fps"], source["fit"]) for source in corpus["sources"]})):
        wanted = wanted_of(dict(corpus), {"fps": fps, "fit": fit, "levels": checked_levels(levels)})
        try:
            seconds = (whole := Recording.of_item(item, wanted)).seconds()
            frames = max(1, int(seconds[0] * whole.fps + 1e-6)) if seconds else sum(1 for _ in whole.pictures(range(2**31)))
        except ClipError as error:
            raise VidmemError("a video or an image", str(error), str(path), "config key clip") from error
        length = min(frames, max(MIN_WINDOW_FRAMES, corpus["frames"]))
        for number, first in enumerate((min(first, frames - length) for first in range(0, frames, length)), 1):
            window = replace(whole, start_s=first / (whole.fps or 1), frames=length)
            about = {"clip_id": f"{manner}-{number:04d}", "set": FILE_SET, "fps": float(whole.fps)}
            yield clip_row({"start_s": window.start_s, "recording": window.stated()}, **about), window


def _whole_pages(path: Path, corpus: Mapping, levels: str) -> Iterator[tuple[dict, Recording]]:
    """Each page of a TIFF as a window."""
    items = file_items(path, corpus, levels)
    for (source, item), (row, frames) in zip(items, read_file(path, corpus, items)):
        if not len(frames):
            raise VidmemError("a TIFF whose pages can be read", row["reason"], f"{path}{item.name}", "config key clip")
        page = replace(Recording.of_item(item, wanted_of(dict(corpus), source)), frames=1)
        yield clip_row({"recording": page.stated()}, clip_id=item.clip_id, set=FILE_SET, fps=0.0), page


def _rows_of_set(
    matches: Matches, metrics: Mapping[str, str], clips: pd.DataFrame, about: Mapping[str, Any], limits: Mapping[str, float]
) -> pd.DataFrame:
    """The rows of found_rows as an audit finds them, with grades and versions. `about` is of searched_sets."""
    findings = pd.concat(decide_on(matches, clips, kind, metric, limits[kind]) for kind, metric in metrics.items())
    # A window that could not be read, or that met nothing to compare, has a finding but no row of the search.
    tables = {kind: matches.table(kind) for kind in metrics}
    searched = pd.concat(table[table["metric"] == metrics[kind]].assign(kind=kind) for kind, table in tables.items())
    natural = searched.drop_duplicates(["kind", "query"])[["kind", "query", "natural"]]
    names = {"sample": "query", "source": "reference", "sample_frame": "query_frame", "source_frame": "reference_frame"}
    best = findings.rename(columns=names).merge(natural, on=["kind", "query"]).assign(rank=1)
    best["view"] = best["view"].where(best["kind"] == "motion", "")
    rows = found_rows(best, matches.queries.clips, clips, about["role"], about["where"], limits)
    best = best.set_index(["kind", "query"]).loc[list(zip(rows["kind"], rows["window"]))].reset_index()
    reason = rows["reason"].mask(best["grade"] == TEMPLATE, best["template"].map(template_words))
    groups = {name: group for group in versions_in(matches.table("verification")) for name in group.members}
    return rows.assign(
        verdict=best["flagged"],
        verified=best["verified"],
        reason=reason,
        grade=best["grade"],
        versions=best["reference"].map({name: group.n_files for name, group in groups.items()}).astype(float),
        more_versions=best["reference"].isin([name for name, group in groups.items() if group.untested]),
    )
