"""Make all files of the folder `paper`: the video paper's three tables and its figures."""

from __future__ import annotations

from ..._base.store import save_csv, stacked
from ..._report.exhibits.paper_files import save_paper_table
from ..._report.exhibits.run import Run
from ..._run import paths
from .figures import draw_figures
from .table1 import controlled_pairs, validation_exhibit, validation_rows
from .table2 import memorization_exhibit, memorization_rows, scored_pairs
from .table3 import detection_exhibit, detection_rows


def make(run: Run) -> None:
    """Make the tables and figures of a run."""
    controls = controlled_pairs(run)
    validation = validation_rows(run, controls)
    save_paper_table(
        run.made(paths.PAPER_FILE(name="table1.csv")),
        validation,
        validation_exhibit(validation, run.interval.level, run.descriptor),
    )
    pairs = stacked([scored_pairs(run, model) for model in run.models])
    save_csv(run.made(paths.PAPER_FILE(name="pairs.csv")), pairs)
    rates = memorization_rows(run, pairs)
    save_paper_table(run.made(paths.PAPER_FILE(name="table2.csv")), rates, memorization_exhibit(run, rates))
    detection = detection_rows(run, pairs)
    save_paper_table(run.made(paths.PAPER_FILE(name="table3.csv")), detection, detection_exhibit(run, detection))
    draw_figures(run, pairs, controls["motion"])
