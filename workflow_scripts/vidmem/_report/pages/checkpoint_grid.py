"""The grid of a training run, with its prompts as rows and its checkpoints as columns, and what a large run leaves out."""

from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

import numpy as np

from ..._records.checkpoints import CheckpointRow, RunVerdict, number_of

MIN_COLUMNS = 6
"""Room for the first and the last checkpoint, and for all that the answer names."""

Row = Mapping[str, Any]


class GridRow(NamedTuple):
    """A row of a grid. A prompt with several samples at one checkpoint has several rows.

    Attributes:
        place: 1 for the first row of its prompt, 2 for the second, and so on.
        cells: step or epoch -> its sample, wherever there is one.
    """

    prompt: str
    place: int
    cells: dict[int, Row]


@dataclass(frozen=True)
class Grid:
    """Some or all samples of a training run.

    Attributes:
        training_run: one of the verdict's `training_runs`.
        columns: step or epoch -> its row of the verdict's `checkpoints`, in the order of the training.
    """

    training_run: RunVerdict
    columns: dict[int, Row]
    rows: list[GridRow]

    @classmethod
    def of_samples(cls, training_run: RunVerdict, checkpoints: Sequence[CheckpointRow], samples: Sequence[Row]) -> Grid:
        """The grid of all samples, which are rows of checkpoint_samples."""
        unit = training_run["unit"]
        rows: dict[tuple[str, int], GridRow] = {}
        counts: Counter[tuple[str, int]] = Counter()
        for sample in sorted(samples, key=lambda sample: (_by_numbers(sample["prompt"]), _by_numbers(sample["file"]))):
            counts[sample["prompt"], sample[unit]] += 1
            key = sample["prompt"], counts[sample["prompt"], sample[unit]]
            rows.setdefault(key, GridRow(*key, {})).cells[sample[unit]] = sample
        return cls(training_run, {number_of(checkpoint): checkpoint for checkpoint in checkpoints}, list(rows.values()))

    @property
    def n_cells(self) -> int:
        """The number of its cells, with the empty ones."""
        return len(self.rows) * len(self.columns)

    @property
    def samples(self) -> list[Row]:
        """The samples that it shows, row by row."""
        return [sample for row in self.rows for sample in row.cells.values()]

    def reduced_to(self, n_cells: int) -> Grid:
        """The grid in at most so many cells, or in one row of MIN_COLUMNS. It keeps the samples on which the answer rests."""
        if self.n_cells <= n_cells:
            return self
        columns = self._spread_columns(max(MIN_COLUMNS, math.isqrt(n_cells), n_cells // len(self.rows)))
        rows = [row._replace(cells={key: cell for key, cell in row.cells.items() if key in columns}) for row in self.rows]
        places = [place for place, row in enumerate(rows) if row.cells]
        places.sort(key=lambda place: self._strength(rows[place]), reverse=True)
        kept = places[: max(1, n_cells // len(columns))]
        return Grid(self.training_run, columns, [rows[place] for place in sorted(kept)])

    def _spread_columns(self, count: int) -> dict[int, Row]:
        """The checkpoints that the answer names, the one after the chosen one, and evenly spaced others."""
        numbers = list(self.columns)
        chosen = self.training_run["chosen"]
        kept = {chosen, self.training_run["first_copy"], self.training_run["closer_from"]} - {None}
        if chosen is not None:
            kept.update([number for number in numbers if number > chosen][:1])
        others = [number for number in numbers if number not in kept]
        places = np.linspace(0, len(others) - 1, min(len(others), count - len(kept)))
        kept.update(others[round(place)] for place in places)
        return {number: self.columns[number] for number in numbers if number in kept}

    def _strength(self, row: GridRow) -> tuple:
        """Rows with one of the first copies lead, then those with any copy or memorized sample, then the closest."""
        return max(
            (
                sample["copy"] and number == self.training_run["first_copy"],
                sample["copy"],
                sample["memorized"],
                -math.inf if math.isnan(sample["similarity"]) else sample["similarity"],
            )
            for number, sample in row.cells.items()
        )


def _by_numbers(name: str) -> list[str | int]:
    """A key that sorts the numbers in names by their values.

    >>> sorted(["prompt 10", "prompt 9"], key=_by_numbers)
    ['prompt 9', 'prompt 10']
    """
    return [int(part) if place % 2 else part for place, part in enumerate(re.split(r"(\d+)", name))]
