"""What the report page leads with where a trainer's steps were recognized: the answer, curve and grid of each training run."""

from __future__ import annotations

import statistics
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import pandas as pd

from ..._audit.decide.results import Results
from ..._base.clip_table import usable
from ..._inputs.listing.trainers.sample_names import AUTO
from ..._records.checkpoints import CheckpointRow, RunVerdict
from ..._records.verdict import Verdict
from ..._run import paths
from ...errors import VidmemError
from ..checkpoint_answer import NOT_MEASURED
from ..checkpoint_lines import rows_of_run
from ..checkpoint_samples import checkpoint_samples, samples_by_run
from ..verdict_file import read_verdict
from .checkpoint_curve import curve_of, finding_of
from .checkpoint_grid import Grid
from .page_rows import SampleRow
from .rendering import render_page
from .thumbnails import FrameId, Thumbnails, base64_bytes, thumbnails_of

MAX_CELLS = 1200
"""Cells of all grids of a page together. 20 prompts at 60 checkpoints fit."""
THUMBNAIL_SIDES = {100: 224, 400: 128}
SMALLEST_SIDE = 80
"""Most thumbnails of a page -> pixels along each. There are few sizes, so that a growing run finds most in the cache."""

Row = Mapping[str, Any]


def checkpoint_parts(
    run: Results, verdict: Verdict, rows: Sequence[SampleRow], on_page: Thumbnails, room: int, threads: int
) -> dict[str, Any]:
    """What page/checkpoints.html.j2 shows; {} if the verdict has no checkpoints.

    Args:
        on_page: gets the thumbnails of the grids.
        room: most bytes of all thumbnails, as base64.
    """
    sections = [section for model in verdict["models"] for section in _sections(run, verdict, model, rows)]
    if not sections:
        return {}
    grids, thumbnails = _fitted(run, [section["whole_grid"] for section in sections], room, threads)
    for section, grid in zip(sections, grids, strict=True):
        section["grid"] = grid
        section["aspect"] = _aspect(grid, thumbnails)
    on_page.add(thumbnails)
    return {"training_runs": sections, "not_measured": NOT_MEASURED, "thumbnail_numbers": on_page.numbers}


def standalone_curves(folder: Path | str, sample_names: str = AUTO) -> list[str]:
    """The page's curve of each training run as the text of an SVG file, in the order of the verdict.

    Args:
        folder: results/<run> of a finished audit, or the `path` of a Result.
        sample_names: that setting of the audit.

    Raises:
        VidmemError: the folder has no verdict, or the audit read the names of its samples in another way.
    """
    verdict = read_verdict(paths.VERDICT.below(folder), "results")
    run = Results.stored(Path(folder), {"sample_names": sample_names})
    return [_curve_svg(*parts) for model in verdict["models"] for parts in _training_runs(run, verdict, model)]


def _curve_svg(training_run: RunVerdict, checkpoints: Sequence[CheckpointRow], samples: pd.DataFrame) -> str:
    return render_page(curve_of(training_run, checkpoints, samples), "curve.svg.j2")


def _training_runs(
    run: Results, verdict: Verdict, model: str
) -> Iterator[tuple[RunVerdict, list[CheckpointRow], pd.DataFrame]]:
    """Yield each of a model's `training_runs`, with its rows of `checkpoints` and of checkpoint_samples."""
    stated = verdict["models"][model]
    if "training_runs" not in stated:
        return
    named = checkpoint_samples(run, model, stated["model"]["path"])
    samples = {(name, unit): rows for name, unit, rows in samples_by_run(named.table)} if named else {}
    for training_run in stated["training_runs"]:
        key = training_run["run"], training_run["unit"]
        if key not in samples:
            raise VidmemError(f"samples of the run {key[0]!r}", "none", str(run.root), "give the sample_names of the audit")
        yield training_run, rows_of_run(stated, training_run), samples[key]


def _sections(run: Results, verdict: Verdict, model: str, rows: Sequence[SampleRow]) -> Iterator[dict[str, Any]]:
    for training_run, checkpoints, samples in _training_runs(run, verdict, model):
        yield {
            "model": verdict["models"][model],
            "stated": training_run,
            "curve": _curve_svg(training_run, checkpoints, samples),
            "whole_grid": Grid.of_samples(training_run, checkpoints, _cells(run, model, samples, rows)),
        }


def _cells(run: Results, model: str, samples: pd.DataFrame, rows: Sequence[SampleRow]) -> list[Row]:
    """Rows of checkpoint_samples with their `finding`, their SampleRow as `row`, and the `frames` that the grid shows."""
    generated = f"generated-{model}"
    corpus = f"corpus-{run.models[model]['corpus']}"
    readable = set(usable(run.clips(generated))["clip_id"])
    by_id = {row.sample: row for row in rows if row.model == model}
    cells: list[Row] = []
    for sample in samples.to_dict("records"):
        row = by_id[sample["sample"]]
        frames = {}
        if pair := row.counted.get("content"):
            frames["source"] = FrameId(corpus, pair.match.source, pair.match.source_frame)
        if row.sample in readable:
            frames["sample"] = FrameId(generated, row.sample, pair.match.sample_frame if pair else 0)
        cells.append(sample | {"finding": finding_of(sample), "row": row, "frames": frames})
    return cells


def _fitted(
    run: Results, whole_grids: Sequence[Grid], room: int, threads: int
) -> tuple[list[Grid], dict[FrameId, dict[str, Any]]]:
    """The grids, reduced until their thumbnails fit into so many bytes, and these thumbnails."""
    n_cells = min(MAX_CELLS, sum(grid.n_cells for grid in whole_grids))
    grids = _reduced(whole_grids, n_cells)
    frames = _frames_of(grids)
    for side in _sides_for(len(frames)):
        thumbnails = thumbnails_of(run.frames, frames, side, threads)
        if base64_bytes(thumbnails) <= room:
            break
    while base64_bytes(thumbnails) > room and n_cells:
        n_cells = n_cells * 3 // 4
        grids = _reduced(whole_grids, n_cells)
        thumbnails = thumbnails_of(run.frames, _frames_of(grids), SMALLEST_SIDE, threads)
    return grids, thumbnails


def _reduced(grids: Sequence[Grid], n_cells: int) -> list[Grid]:
    """The grids in so many cells together. Each gets an equal share, and small ones pass on what they do not need."""
    reduced: dict[int, Grid] = {}
    for place in sorted(range(len(grids)), key=lambda place: grids[place].n_cells):
        reduced[place] = grids[place].reduced_to(max(0, n_cells) // (len(grids) - len(reduced)))
        n_cells -= reduced[place].n_cells
    return [reduced[place] for place in range(len(grids))]


def _frames_of(grids: Sequence[Grid]) -> list[FrameId]:
    return list(dict.fromkeys(frame for grid in grids for sample in grid.samples for frame in sample["frames"].values()))


def _sides_for(n_frames: int) -> list[int]:
    return [*(side for most, side in THUMBNAIL_SIDES.items() if n_frames <= most), SMALLEST_SIDE]


def _aspect(grid: Grid, thumbnails: Mapping[FrameId, Row]) -> float:
    """The usual width of a grid's samples over their height, within 1:2 and 2:1."""
    shown = [thumbnails.get(sample["frames"].get("sample")) for sample in grid.samples]
    aspects = [thumbnail["width"] / thumbnail["height"] for thumbnail in shown if thumbnail]
    return round(min(2.0, max(0.5, statistics.median(aspects or [1.0]))), 3)
