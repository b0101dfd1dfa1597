"""The folder `paper`: the video paper's three tables and its figures. Start with paper_protocol.py."""

from __future__ import annotations

from ..._base.store import save_csv, stacked
from .paper_figures import draw_figures
from .paper_table1 import controlled_pairs, validation_exhibit, validation_rows
from .paper_table2 import memorization_exhibit, memorization_rows, scored_pairs
from .paper_table3 import detection_exhibit, detection_rows
from .run import Run
from .table_files import save_exhibit


def make(run: Run) -> None:
    """Make the tables and figures of a run."""
    controls = controlled_pairs(run)
    validation = validation_rows(run, controls)
    save_exhibit(run.made("paper/table1.csv"), validation, validation_exhibit(validation))
    pairs = stacked([scored_pairs(run, model) for model in run.models])
    save_csv(run.made("paper/pairs.csv"), pairs)
    rates = memorization_rows(run, pairs)
    save_exhibit(run.made("paper/table2.csv"), rates, memorization_exhibit(run, rates))
    detection = detection_rows(run, pairs)
    save_exhibit(run.made("paper/table3.csv"), detection, detection_exhibit(run, detection))
    draw_figures(run, pairs, controls["motion"])
