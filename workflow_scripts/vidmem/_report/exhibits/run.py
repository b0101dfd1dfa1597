"""A run as its exhibits see it: the results that a job reads, and the tables and figures that it makes."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any, Self

import matplotlib.pyplot as plt
import pandas as pd

from ..._audit.calibrate.thresholds import PAPER_THRESHOLD, thresholds_of
from ..._audit.decide.results import Results
from ..._base.logs import LOGGER
from ..._base.machine.faults import raise_if_machine_fault
from ..._base.machine.system import relative
from ..._base.statistics import IntervalRule
from ..._base.store import save_csv
from ..._metrics.registry import metric_label, metric_names
from ..._run import paths
from ..._run.opened import OpenRun
from ..._run.paths import RunPath
from ...errors import VidmemError
from .column_figures import words_figure
from .figures import save_figure
from .table_files import Exhibit, first_rows
from .table_layouts import LAYOUTS, printed
from .undrawn import NOT_DRAWN


class Run(Results):
    """Results of a run, and the files that a job makes of them; see Results.

    Attributes:
        printed: name of each table that was saved -> what readers see of it in Markdown and LaTeX.
    """

    def __init__(self, root: Path | str, files: Iterable[Path | str], made: Iterable[Path | str], settings: Mapping[str, Any]):
        super().__init__(root, files, settings)
        self.outputs = {relative(path, root): str(path) for path in made}
        self.printed: dict[str, Exhibit] = {}

    @classmethod
    def of(cls, run: OpenRun) -> Self:
        """The results that a job may read, and the files that its rule declares as outputs."""
        return cls(run.audit.root, run.files, run.job.outputs if run.job else (), run.settings)

    def makes(self, path: RunPath) -> bool:
        """Whether the job is asked for a file."""
        return path.name in self.outputs

    def made(self, path: RunPath) -> str:
        """Where a file lies that the job makes.

        Raises:
            VidmemError: the catalogue does not have it.
        """
        if not self.makes(path):
            hint = "add it to exhibits/catalogue.py"
            raise VidmemError("a table or clip of this subject", path.name, "what the job makes", hint)
        return self.outputs[path.name]

    def label_of(self, name: str) -> str:
        """What tables print for a model or an inversion: its label, with its name if another one has the same label."""
        named = self.settings.get("models", {}) | self.settings.get("inversions", {})
        labels = {own: keys.get("label") or own for own, keys in named.items()}
        label = labels.get(name, name)
        return f"{label} ({name})" if [*labels.values()].count(label) > 1 else label

    def metric_label(self, name: str) -> str:
        """What tables and figures call a metric."""
        return metric_label(name, self.settings["motion"]["k"], self.descriptor)

    def shown_thresholds(self, corpus: str, metrics: Iterable[str]) -> dict[str, float]:
        """The thresholds at which a table shows some metrics.

        A metric that gives no verdict may have no negatives, as VSSCD on whole videos. It is shown at the papers' threshold.
        Without SSCD's scale it has NaN.

        Raises:
            VidmemError: the calibration had too few negatives for the metric of a verdict.
        """
        deciding = {self.settings[kind]["metric"] for kind in self.kinds}
        shown = {*metrics}
        uncalibrated = {name for name in shown - deciding if self.in_force[corpus][name].value is None}
        in_force = thresholds_of(self.file(paths.THRESHOLDS), corpus, shown - uncalibrated)
        return in_force | {
            name: math.nan if self.in_force[corpus][name].has_other_scale else PAPER_THRESHOLD for name in uncalibrated
        }

    def save_table(self, name: str, table: pd.DataFrame, exhibit: Exhibit | pd.DataFrame | None = None, note: str = "") -> None:
        """Save a table of the folder tables as CSV, and keep what readers see of it.

        Args:
            exhibit: what readers see, or the rows that the table's layout prints; None for its own rows.
            note: what follows the note of the layout.
        """
        if name in LAYOUTS and not isinstance(exhibit, Exhibit):
            rows = table if exhibit is None else exhibit
            if "metric" in rows:
                rows = rows.assign(metric=rows["metric"].map({name: self.metric_label(name) for name in metric_names()}))
            if "model" in rows:
                rows = rows.assign(model=rows["model"].map(self.label_of))
            exhibit = printed(name, rows, IntervalRule(**self.settings.get("interval", {})).level, self.descriptor)
            exhibit = replace(exhibit, note=f"{exhibit.note} {note}".strip())
        save_csv(self.made(paths.TABLE(name=name)), table)
        self.printed[name] = exhibit if isinstance(exhibit, Exhibit) else first_rows(table, name)

    def draw(self, name: str, figure: Callable[[], plt.Figure], folder: RunPath = paths.FIGURES) -> None:
        """Draw a figure, unless the job is not asked for it. One that fails leaves a picture that says why.

        The workflow finds such a picture by what it says of itself, ends the run with an error, and draws it again next time.
        """
        if not self.makes(folder / f"{name}.png"):
            return
        path = self.made(folder / f"{name}.png")
        try:
            save_figure(figure(), path)
        except MemoryError, VidmemError:  # the job is tried again with more; a file is lost, and the error says which
            raise
        except Exception as error:
            raise_if_machine_fault(error)
            LOGGER.exception("%s could not be drawn", name)
            plt.close("all")
            save_figure(words_figure(NOT_DRAWN, f"{type(error).__name__}: {error}"), path, NOT_DRAWN)
