"""A file of the user, looked up window by window in one corpus of a run and among its samples, as that run searches."""

from __future__ import annotations

import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from .._pipeline.decide import decide
from .._pipeline.extract import Extracted, extract
from .._pipeline.files import save_shard, settings_of
from .._pipeline.records import Corpus, Queries, Settings, Verdict, Video
from .._pipeline.search import search
from .._pipeline.verify import verify
from ..analysis._grades import LOOK, grade, graded, template_words
from ..audit import Audit
from ..base.clip_table import clip_row
from ..base.logs import progress
from ..corpus._recording import Recording
from ..corpus.item import Item, Place
from ..corpus.reading import wanted_of
from ..corpus.whole_file import FILE_SET, file_items, read_file
from ..errors import ClipError, VidmemError
from ..features.clip_features import frame_rows, open_features
from ..features.metrics import KINDS, metric_of
from ..scoring.thresholds import thresholds_of
from ..search.file_search import FileSearch, searched_set
from .found_clips import _shown, found_rows, searched_sets, shown_rows
from .run import Run

MIN_WINDOW_FRAMES = 16
"""Frames of a window of a file that is searched whole. A corpus of images has one frame a clip."""


def find_in_corpus(
    path: Path, name: str, run: Run, weights: tuple[str, Sequence[str]], threads: int
) -> tuple[pd.DataFrame, pd.DataFrame, list[dict[str, Any]]]:
    """Windows of the file, the rows of their best matches in every set of the corpus, and the rows that a page plays.

    Args:
        weights: file of the descriptor's network, and that of the flow estimator if it has one.
    """
    settings, corpus = (
        settings_of(Audit(dict(run.settings)), f"corpus-{name}", *weights, threads),
        run.settings["corpora"][name],
    )
    settings = replace(settings, frames=max(2, settings.frames), metrics={kind: settings.metrics[kind] for kind in KINDS})
    comparison = replace(comparison := run.comparison(name), metrics=(comparison.configured,))
    lookup = FileSearch(metric_of(settings.metrics["content"]), comparison, run.settings["search"])
    limits = dict(zip(KINDS, thresholds_of(run.file("thresholds.json"), name, settings.metrics.values()).values()))
    read = (
        _whole_windows(path, corpus) if settings.whole else map(Video._make, read_file(path, corpus, file_items(path, corpus)))
    )
    with tempfile.TemporaryDirectory() as folder:
        queries, tables = _queries(progress(read, f"read {path.name}", unit="window"), settings, folder), []
        for about in searched_sets(run, name):
            searched, footage = searched_set(about, lookup, threads), partial(run.frames._recordings, about["set"])
            matches = verify(search(queries, Corpus(searched.references, footage, comparison, searched.indexes), settings))
            verdict = decide(matches, run._in_force[name], settings)
            tables.append(_graded_rows(verdict, settings.metrics, run.clips(about["set"]), about, limits))
    rows = pd.concat(tables, ignore_index=True)
    if not settings.whole:
        return queries.clips, rows, shown_rows(rows, path, corpus, run.frames)

    def frames_of(window: str) -> tuple[np.ndarray, float]:
        video = queries.footage([window])[window]
        return np.stack([video.fitted(frame) for _, frame, _ in video.pictures(range(video.frames))]), video.fps

    return queries.clips, rows, _shown(rows, frames_of, run.frames)


def _queries(windows: Iterable[Video], settings: Settings, folder: str) -> Queries:
    """The windows with their features, which lie in a folder, as do the frames of those that are not read again."""
    groups = "clips", "descriptors", "rows", "flows", "pooled", "pairs", *["frames"] * (not settings.whole)
    files, recordings = {group: str(Path(folder, group)) for group in groups}, {}

    def noted() -> Extracted:
        for row, video in extract(windows, settings):
            recordings.update({row["clip_id"]: video.recording} if video and settings.whole else {})
            yield row, video

    save_shard(noted(), settings, files, settings.size)
    features = {
        kind: open_features(files["clips"], files[array], files[rows])
        for kind, array, rows in (("content", "descriptors", "rows"), ("motion", "flows", "pairs"))
    }
    rates = features["content"].clips.set_index("clip_id")["fps"]
    for name, frames in frame_rows(features["content"].clips, files["frames"]).items() if "frames" in files else ():
        recordings[name] = Recording.of_frames(frames, rates[name] * (len(frames) > 1), settings.size)
    return Queries(features, lambda names: {name: recordings[name] for name in names})


def _whole_windows(path: Path, corpus: Mapping) -> Iterator[Video]:
    """Windows that cover a file, at each rate and fit of the corpus. The last one ends with the file."""
    for manner, (fps, fit) in enumerate(sorted({(source["fps"], source["fit"]) for source in corpus["sources"]})):
        item, wanted = Item("", FILE_SET, "folder", Place(str(path))), wanted_of(dict(corpus), {"fps": fps, "fit": fit})
        try:
            seconds = (whole := Recording.of_item(item, wanted)).seconds()
            frames = max(1, int(seconds[0] * whole.fps + 1e-6)) if seconds else sum(1 for _ in whole.pictures(range(2**31)))
        except ClipError as error:
            raise VidmemError("a video or an image", str(error), str(path), "config key clip") from error
        length = min(frames, max(MIN_WINDOW_FRAMES, corpus["frames"]))
        for number, first in enumerate((min(first, frames - length) for first in range(0, frames, length)), 1):
            about = {"clip_id": f"{manner}-{number:04d}", "set": FILE_SET, "fps": float(whole.fps)}
            yield Video(clip_row({"start_s": first / (whole.fps or 1)}, **about), whole.excerpt(first, length))


def _graded_rows(
    verdict: Verdict, metrics: Mapping[str, str], clips: pd.DataFrame, about: Mapping[str, Any], limits: Mapping[str, float]
) -> pd.DataFrame:
    """The rows of found_rows after verification, with the columns `verified` and `grade`. `about` is of searched_sets."""
    scores, findings, windows = verdict.scores, verdict.matches.table("findings"), verdict.matches.queries.clips
    best = pd.concat(
        graded(scores[scores["metric"] == metric], findings[: None if kind == "content" else 0], limits[kind], metric).assign(
            kind=kind
        )
        for kind, metric in metrics.items()
    )
    best = best.rename(columns={"clip_id": "query", "match": "reference", "value": "score"}).assign(rank=1)
    rows = found_rows(best, windows, clips, about["role"], about["where"], limits)
    best = best.set_index(["kind", "query"]).loc[list(zip(rows["kind"], rows["window"]))].reset_index()
    grades = [grade(*row) for row in zip(rows["score"], rows["threshold"], best["verified"], best["shared"])]
    return rows.assign(
        verdict=best["verdict"], verified=best["verified"],
        reason=[template_words(shared) if shared else reason for shared, reason in zip(best["shared"], rows["reason"])],
        grade=["" if kind != "content" and one == LOOK else one for kind, one in zip(rows["kind"], grades)],
    )  # fmt: skip
