"""The InvMM paper's Table 1 in print. Its caption and notes speak only of the rows and columns that it has."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import pandas as pd

from ..._config.audit import absent_group_lists
from ..._config.descriptor_words import is_sscd, with_descriptor
from ..._report.exhibits.paper_files import (
    Heading,
    PaperTable,
    decimals,
    printed_table,
    without_empty_columns,
    without_repeats,
)
from ..._report.exhibits.run import Run
from ..._report.exhibits.table_cells import DASH
from ..._report.exhibits.table_files import counted, level_words
from ..._report.exhibits.table_words import FEW_IMAGES, RANKING
from ..method.experiments import FALSE_POSITIVE_RATE
from ..method.plans import FIXED_WEIGHT, configured_plan

PUBLISHED = (
    "For Stable Diffusion 1.4, Ma et al. (arXiv 2405.05846) report an AUC of 0.974 and a TPR of 90.8 % for InvMM, and 0.999 "
    "and 86.8 % for the magnitude. These values were not checked against that paper, and rest on other images."
)
PUBLISHED_MODEL = "stable-diffusion-v1-4"
METHODS = {"invmm": "InvMM", "magnitude": "Magnitude", "loss": "Loss"}
AUC = "AUC"
TPR = "TPR at 1 % FPR"
ABOVE_ALL = "Above every negative"
ABOVE_ALL_MEANING = f"{ABOVE_ALL}: the images of the first group that rank as more memorized than all of the second."
MODEL = ("", "Model")
IMAGES = ("", "Images")

Row = Mapping[str, Any]


def why_not_compared(inversion: dict[str, Any]) -> str:
    """Why the table leaves out an inversion of the configuration; '' if it does not."""
    if FIXED_WEIGHT in inversion["plan"]:
        return "has a fixed weight, and the table needs the adaptive one"
    if configured_plan(inversion).mode in ("prompt", "embedding"):
        return "optimizes its prompt, and the table needs a fixed one (mode: caption)"
    return ""


def detection_exhibit(run: Run, table: pd.DataFrame, compared: Sequence[str]) -> PaperTable:
    """A row for each inversion and pair of groups, and a column for each measure and method.

    Args:
        table: that of detection_table.
        compared: the inversions that it was made from.
    """
    remarks = [*_inversion_notes(run, table, compared)]
    if table.empty:
        return PaperTable("Detection of memorized images.", [], remarks)
    records = table.to_dict("records")
    cells = _main_table(run, records)
    baselines = without_empty_columns(printed_table(_baseline_cells(run, row) for row in records))
    if table["model"].nunique() == 1:  # the caption names it
        cells, baselines = (own.drop(columns=[MODEL]) for own in (cells, baselines))
    descriptors = descriptors_of(run, table["model"])
    has_intervals = any(map(_has_area, records))
    return PaperTable(
        with_descriptor(_caption(run, table, {group for group, _ in cells.columns}), *descriptors),
        [without_repeats(cells)],
        [*_table_notes(table, cells, descriptors), *remarks],
        f"Detection of memorized images, for each score. {ABOVE_ALL_MEANING}"
        + (f" Parentheses hold {level_words(run.interval.level)}." if has_intervals else ""),
        [without_repeats(baselines)],
    )


def descriptors_of(run: Run, inversions: pd.Series) -> list[str]:
    """The descriptors of the inversions that a column names."""
    return [run.settings["inversions"][name]["descriptor"] for name in inversions.unique()]


def _has_area(row: Row) -> bool:
    return min(row["n_positive"], row["n_negative"]) >= FEW_IMAGES


def _has_rate(row: Row) -> bool:
    return _has_area(row) and row["n_negative"] * FALSE_POSITIVE_RATE >= 1


def _names(run: Run, row: Row) -> dict[Heading, str]:
    images = f"{row['n_positive']:,} {row['group']}, {row['n_negative']:,} {row['against']}"
    return {MODEL: run.label_of(row["model"]), IMAGES: images}


def _main_table(run: Run, records: Sequence[Row]) -> pd.DataFrame:
    """Groups that are too small for an AUC get a count."""
    rows: dict[tuple[str, str, str], dict[Heading, str]] = {}
    for row in records:
        cells = rows.setdefault((row["model"], row["group"], row["against"]), _names(run, row))
        method = METHODS[row["method"]]
        if _has_area(row):
            cells[AUC, method] = decimals(row["auc"])
        else:
            cells[ABOVE_ALL, method] = counted(row["n_above_all"], row["n_positive"])
        if _has_rate(row):
            cells[TPR, method] = decimals(row["tpr"])
    table = printed_table(rows.values())
    order = [MODEL, IMAGES, *((group, method) for group in (AUC, TPR, ABOVE_ALL) for method in METHODS.values())]
    return table[[heading for heading in order if heading in table.columns]]


def _baseline_cells(run: Run, row: Row) -> dict[Heading, str]:
    return {
        **_names(run, row),
        ("", "Score"): METHODS[row["method"]],
        ("", AUC): decimals(row["auc"], 3, row["auc_low"], row["auc_high"]) if _has_area(row) else DASH,
        ("", TPR): decimals(row["tpr"], 3, row["tpr_low"], row["tpr_high"]) if _has_rate(row) else DASH,
        ("", ABOVE_ALL): counted(row["n_above_all"], row["n_positive"]),
    }


def _caption(run: Run, table: pd.DataFrame, groups: set[str]) -> str:
    models = table["model"].unique()
    are_prompted = [configured_plan(run.settings["inversions"][name]).mode != "none" for name in models]
    of_model = f" of {run.label_of(models[0])}" if len(models) == 1 else ""
    sentences = [
        f"Detection of memorized images{of_model}{', with a fixed prompt' if all(are_prompted) else ''}:",
        "how well each score separates the first group of images from the second.",
        "Text-conditional models get a fixed prompt." if any(are_prompted) and not all(are_prompted) else "",
        f"Groups of fewer than {FEW_IMAGES} images have only counts, and support no conclusion." if ABOVE_ALL in groups else "",
        ABOVE_ALL_MEANING if ABOVE_ALL in groups else "",
    ]
    return " ".join(filter(None, sentences))


def _table_notes(table: pd.DataFrame, cells: pd.DataFrame, descriptors: Sequence[str]) -> Iterator[str]:
    yield "In each row, the first group of images is taken to be memorized (the positives), and the second not (the negatives)."
    yield RANKING.format(score="SSCD" if all(map(is_sscd, descriptors)) else "similarity")
    if "loss" in {*table["method"]}:
        yield "Loss is the training loss of an image."
    if "magnitude" in {*table["method"]}:
        yield "The magnitude (Wen et al.) needs captions. It is that of the first step, as a mean over four noises."
    if (TPR, METHODS["invmm"]) in cells.columns and cells[TPR, METHODS["invmm"]].eq(DASH).any():
        yield "The true-positive rate (TPR) at 1 % false positives needs 100 negatives."


def _inversion_notes(run: Run, table: pd.DataFrame, compared: Sequence[str]) -> Iterator[str]:
    inversions = run.settings["inversions"]
    if not compared:
        yield from (f"{run.label_of(name)} {why_not_compared(keys)}." for name, keys in inversions.items())
    for name in compared:
        methods = {*table.loc[table["model"] == name, "method"]}
        if absent_group_lists(inversions[name]):
            yield f"{run.label_of(name)} lacks the lists of its groups, so its images were drawn by their split."
        if not methods:
            yield f"{run.label_of(name)} lacks positives, or negatives: a group named normal or held-out."
        elif "magnitude" in {*table["method"]} - methods and configured_plan(inversions[name]).mode == "caption":
            yield f"{run.label_of(name)} has no empty prompt, or was probed by a version without the magnitude."
    if any(inversions[name]["path"].endswith(PUBLISHED_MODEL) for name in table["model"]):
        yield PUBLISHED
