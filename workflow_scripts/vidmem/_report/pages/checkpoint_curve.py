"""The curve of a training run as SVG: how close the samples of each checkpoint come to the training data.

This module places the marks, and page/curve.svg.j2 draws them. Importing matplotlib would take longer than renewing the page.
All lengths are in the units of the drawing, which is WIDTH wide.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import count, groupby, pairwise
from typing import Any

import numpy as np
import pandas as pd

from ..._records.checkpoints import CheckpointRow, RunVerdict, number_of

WIDTH = 520
LEFT = 36
RIGHT = 512
TOP = 70
BOTTOM = 270
"""The edges of the plot. The title and two lines of labels lie above it, and the legend below."""
INSET = 30
"""The distance from an edge of the plot to the first or last checkpoint."""
LETTER_WIDTH = 8
"""The width of a digit on a phone, where the letters are largest."""
MAX_SPREAD = 22
"""The dots of one checkpoint are spread over this width, so that equal similarities do not hide each other."""

Row = Mapping[str, Any]


@dataclass(frozen=True)
class Axes:
    """The ranges of the plot: the first and last step or epoch, and the lowest and highest similarity."""

    first: int
    last: int
    lowest: float
    highest: float

    def x(self, number: int) -> float:
        """Where a step or an epoch lies. A single checkpoint lies in the middle."""
        fraction = (number - self.first) / (self.last - self.first) if self.last > self.first else 0.5
        return round(LEFT + INSET + fraction * (RIGHT - LEFT - 2 * INSET), 1)

    def y(self, similarity: float) -> float:
        """Where a similarity lies."""
        fraction = (similarity - self.lowest) / (self.highest - self.lowest)
        return round(BOTTOM - fraction * (BOTTOM - TOP), 1)


def curve_of(training_run: RunVerdict, checkpoints: Sequence[CheckpointRow], samples: pd.DataFrame) -> dict[str, Any]:
    """What page/curve.svg.j2 draws.

    Args:
        training_run, checkpoints: one of the verdict's `training_runs`, and its rows of `checkpoints`.
        samples: its rows of checkpoint_samples.
    """
    unit = training_run["unit"]
    numbers = [number_of(checkpoint) for checkpoint in checkpoints]
    compared = samples[samples["similarity"].notna()]
    axes = _axes(numbers, compared["similarity"], training_run["baseline"])
    gaps = [axes.x(later) - axes.x(earlier) for earlier, later in pairwise(numbers)]
    column_width = round(float(np.clip(np.median(gaps or [WIDTH]), 2, 2 * INSET)), 1)
    return {
        "training_run": training_run,
        "checkpoints": checkpoints,
        "axes": axes,
        "plot": {"width": WIDTH, "left": LEFT, "right": RIGHT, "top": TOP, "bottom": BOTTOM},
        "column_width": column_width,
        "x_ticks": _x_ticks(numbers, axes),
        "y_ticks": _y_ticks(axes),
        "dots": _dots(compared, unit, axes, min(MAX_SPREAD, column_width / 2)),
        "dot_size": round(float(np.interp(len(compared), [30, 200, 1000], [7, 4.5, 2.6])), 1),
        "mean_path": _mean_path(checkpoints, axes),
    }


def _axes(numbers: Sequence[int], similarities: Iterable[float], baseline: Row | None) -> Axes:
    """The axis of similarity covers at least 0 to 1, so that noise does not look like a trend."""
    shown = [0.0, 1.0, *similarities]
    if baseline:
        shown += [baseline["low"], baseline["high"]]
    return Axes(numbers[0], numbers[-1], min(shown), max(shown))


def _x_ticks(numbers: Sequence[int], axes: Axes) -> list[int]:
    """The numbers below the axis: those of all checkpoints if they have room, and otherwise round ones."""
    room = LETTER_WIDTH * (len(str(numbers[-1])) + 1.5)
    if all(axes.x(later) - axes.x(earlier) >= room for earlier, later in pairwise(numbers)):
        return list(numbers)
    spacings = (factor * 10**power for power in count() for factor in (1, 2, 5))
    spacing = next(spacing for spacing in spacings if axes.x(axes.first + spacing) - axes.x(axes.first) >= room)
    return list(range(math.ceil(axes.first / spacing) * spacing, axes.last + 1, spacing))


def _y_ticks(axes: Axes) -> list[float]:
    spacing = round(axes.highest - axes.lowest) / 5
    return [place * spacing for place in range(math.ceil(axes.lowest / spacing), math.floor(axes.highest / spacing) + 1)]


def _dots(samples: pd.DataFrame, unit: str, axes: Axes, spread: float) -> dict[str, list[tuple[int, int]]]:
    """Finding -> the places of its samples. Samples at one place share a dot, which bounds the size of the drawing."""
    dots: dict[str, set[tuple[int, int]]] = {"other": set(), "memorized": set(), "copy": set()}
    by_checkpoint = samples.groupby(unit)[unit]
    shifts = spread * ((by_checkpoint.cumcount() + 0.5) / by_checkpoint.transform("size") - 0.5)
    for sample, shift in zip(samples.to_dict("records"), shifts, strict=True):
        place = round(axes.x(sample[unit]) + shift), round(axes.y(sample["similarity"]))
        dots[finding_of(sample)].add(place)
    return {finding: sorted(places) for finding, places in dots.items() if places}


def finding_of(sample: Row) -> str:
    """How the curve and the grid mark a row of checkpoint_samples: 'copy', 'memorized' or 'other'."""
    if sample["copy"]:
        return "copy"
    return "memorized" if sample["memorized"] else "other"


def _mean_path(checkpoints: Sequence[CheckpointRow], axes: Axes) -> str:
    """The line through the means, as path data. It breaks at a checkpoint of which no sample was compared."""
    path = ""
    for has_mean, stretch in groupby(checkpoints, lambda checkpoint: checkpoint["mean_similarity"] is not None):
        if has_mean:
            path += "M" + "L".join(f"{axes.x(number_of(row))} {axes.y(row['mean_similarity'] or 0)}" for row in stretch)
    return path
