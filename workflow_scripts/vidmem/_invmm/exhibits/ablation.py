"""The InvMM paper's Figure 3 in print, and its numbers: the ablation of the weight of the KL divergence."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd

from ..._config.descriptor_words import with_descriptor
from ..._report.exhibits.charts import decimal_ticks
from ..._report.exhibits.column_figures import LINE, WIDTH, fitted_line
from ..._report.exhibits.figures import PALETTE, STYLE
from ..._report.exhibits.paper_files import Heading, PaperFigure, PaperTable, decimals, printed_table, without_repeats
from ..._report.exhibits.table_cells import DASH
from ..._report.exhibits.table_files import counted, level_words
from ..method.experiments import ALL_IMAGES

SUBJECT = "Ablation of the weight of the KL divergence"
NO_IMAGES = "No image was inverted with every weight."
UPRIGHT_TICKS = 4
"""The names of more weights than this are turned, so that they do not touch."""

Row = Mapping[str, Any]


def ablation_exhibit(table: pd.DataFrame, level: float, descriptors: Sequence[str] = ()) -> PaperTable:
    """The numbers of a table of ablation_table, whose intervals have this level."""
    if table.empty:
        return PaperTable(f"{SUBJECT}.", [], [NO_IMAGES])
    records = _with_distinct_weights(table).to_dict("records")
    cells = printed_table(map(_cells, records))
    notes = [
        "InvMM is an upper bound, so a lower score is tighter.",
        "A weight that replicates only the easy images has a low mean, so compare the weights on the common images.",
        "A dash means that there is no such image." if cells.eq(DASH).any(axis=None) else "",
    ]
    unit = "InvMM is in nats per dimension, over the replicated images and over those that every weight replicates."
    return PaperTable(
        with_descriptor(f"{SUBJECT}. {unit}", *descriptors),
        [without_repeats(cells)],
        notes,
        f"Numbers of replicated images in the ablation of the weight. Parentheses hold {level_words(level)}.",
        [without_repeats(printed_table(map(_baseline_cells, records)))],
    )


def _with_distinct_weights(table: pd.DataFrame) -> pd.DataFrame:
    """Several studies have the same weights, which then get the names of their inversions."""
    if not table.duplicated(["group", "weight"]).any():
        return table
    return table.assign(weight=table["weight"] + " (" + table["model"] + ")")


def _cells(row: Row) -> dict[Heading, str]:
    return {
        ("", "Images"): row["group"],
        ("", "Weight"): row["weight"],
        ("", "Success (%)"): decimals(100 * row["rate"], 1),
        ("Mean InvMM", "Replicated"): f"{row['score']:#.2g}" if row["n_replicated"] else DASH,
        ("Mean InvMM", "Common"): f"{row['common_score']:#.2g}" if row["n_common"] else DASH,
    }


def _baseline_cells(row: Row) -> dict[Heading, str]:
    return {
        ("", "Images"): row["group"],
        ("", "Weight"): row["weight"],
        ("", "Success (%)"): decimals(100 * row["rate"], 1, 100 * row["rate_low"], 100 * row["rate_high"]),
        ("Images", "Replicated"): counted(row["n_replicated"], row["n_images"]),
        ("Images", "Common"): f"{row['n_common']:,}",
    }


def ablation_figure(table: pd.DataFrame, level: float, descriptors: Sequence[str] = ()) -> PaperFigure:
    """The rate of success above the mean score, for each weight and group of images."""
    if table.empty:
        return PaperFigure(None, NO_IMAGES)
    weights = _with_distinct_weights(table).drop_duplicates("model").set_index("model")["weight"]
    is_turned = len(weights) > UPRIGHT_TICKS
    with plt.rc_context(STYLE):
        height = 3.2 + 1.4 * LINE * table["group"].nunique() + (1 if is_turned else 0)
        figure, (of_rates, of_scores) = plt.subplots(2, figsize=(WIDTH, height), sharex=True, layout="constrained")
        _plot_groups(of_rates, of_scores, table, weights.index)
        of_rates.set(ylabel="fraction replicated", ylim=(-0.05, 1.05))
        of_scores.set(ylabel="mean InvMM", xlabel="weight of the KL divergence", xlim=(-0.5, len(weights) - 0.5))
        if table["score"].isna().all():
            of_scores.set_yticks([])
            of_scores.text(0.5, 0.5, "no image was replicated", ha="center", transform=of_scores.transAxes)
        elif table["score"].max() > 10 * table["score"].min() > 0:
            of_scores.set_yscale("log")
            decimal_ticks(of_scores.yaxis)
        names = [fitted_line(weight, 1.2 if is_turned else 2.4 / len(weights)) for weight in weights]
        of_scores.set_xticks(range(len(weights)), names, rotation=90 if is_turned else 0)
        figure.legend(loc="outside lower center")
    shown = f"the fraction of images that are replicated, with {level_words(level)}, and their mean InvMM in nats per dimension"
    return PaperFigure(figure, with_descriptor(f"{SUBJECT}: {shown}.", *descriptors))


def _plot_groups(of_rates: plt.Axes, of_scores: plt.Axes, table: pd.DataFrame, models: pd.Index) -> None:
    groups = [*table.groupby("group", sort=False)]
    for number, (group, own) in enumerate(groups):
        places = models.get_indexer(own["model"]) + 0.5 * (number - (len(groups) - 1) / 2) / len(groups)
        colour = "black" if group == ALL_IMAGES else PALETTE[(number - 1) % len(PALETTE)]
        look: dict[str, Any] = {"color": colour, "marker": "os^vD"[number % 5], "markersize": 4, "linestyle": ""}
        errors = np.abs(own[["rate_low", "rate_high"]].sub(own["rate"], axis=0)).T
        label = f"{fitted_line(group.lstrip('_'), 2)} (n = {own['n_images'].max()})"  # a legend skips names with an underscore
        of_rates.errorbar(places, own["rate"], errors, capsize=2, elinewidth=1, label=label, **look)
        of_scores.plot(places, own["score"], **look)
