"""InvMM's exhibits in the folder `paper`: the detection table, and the ablation of the adaptive weight."""

from __future__ import annotations

import pandas as pd

from ..._base.store import stacked
from ..._report.exhibits.paper_files import draw_paper_figure, save_paper_table
from ..._report.exhibits.run import Run
from ..._run import paths
from ..method.experiments import ablation_table, detection_table
from .ablation import ablation_exhibit, ablation_figure
from .detection import descriptors_of, detection_exhibit, why_not_compared


def make_experiments(run: Run, scores: pd.DataFrame, images: pd.DataFrame) -> None:
    """Make those of the two exhibits that the job is asked for. `images` is a table of by_image."""
    inversions = run.settings["inversions"]
    if run.makes(paths.PAPER_FILE(name="invmm_detection.csv")):
        compared = [name for name, keys in inversions.items() if not why_not_compared(keys)]
        table = detection_table(images[images["model"].isin(compared)], run.interval, run.settings["seed"])
        save_paper_table(run.made(paths.PAPER_FILE(name="invmm_detection.csv")), table, detection_exhibit(run, table, compared))
    if run.makes(paths.PAPER_FILE(name="invmm_weight.csv")):
        studies: dict[tuple[str, ...], dict[str, str]] = {}
        for name, keys in inversions.items():
            if keys["study"].get("factor") == "weight":
                studies.setdefault((keys["corpus"], keys["path"], keys["mode"]), {})[name] = str(keys["study"]["level"])
        ablation = stacked([ablation_table(scores, images, weights, run.interval) for weights in studies.values()])
        level, descriptors = run.interval.level, descriptors_of(run, ablation["model"])
        save_paper_table(
            run.made(paths.PAPER_FILE(name="invmm_weight.csv")), ablation, ablation_exhibit(ablation, level, descriptors)
        )
        draw_paper_figure(run, "invmm_weight", lambda: ablation_figure(ablation, level, descriptors))
