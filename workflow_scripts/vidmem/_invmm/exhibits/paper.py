"""InvMM's exhibits in the folder `paper`: the detection table, and the ablation of the adaptive weight."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd

from ..._audit.report.exhibits.figures import PALETTE, STYLE, legend_below, panel_grid, plain_text
from ..._audit.report.exhibits.run import Run
from ..._audit.report.exhibits.table_files import NOTHING, Exhibit, area, counted, level_words, percent, save_exhibit
from ..._audit.report.exhibits.table_words import FEW_IMAGES, RANKING, term
from ..._base.store import stacked
from ..._config.audit import absent_group_lists
from ..method.experiments import ALL_IMAGES, FALSE_POSITIVE_RATE, ablation_table, detection_table
from ..method.plans import FIXED_WEIGHT, configured_plan

PUBLISHED = (
    "For Stable Diffusion 1.4, Ma et al. (arXiv 2405.05846) report an AUC of 0.974 and a TPR of 90.8 % for InvMM, and 0.999 "
    "and 86.8 % for the magnitude. We have these values second-hand, and their images differ."
)
PUBLISHED_MODEL = "stable-diffusion-v1-4"


def make_experiments(run: Run, scores: pd.DataFrame, images: pd.DataFrame) -> None:
    """Make those of the two exhibits that the job is asked for. `images` is a table of by_image."""
    inversions = run.settings["inversions"]
    if "paper/invmm_detection.csv" in run.outputs:
        compared = [name for name, keys in inversions.items() if _has_fixed_prompt(keys) and FIXED_WEIGHT not in keys["plan"]]
        table = detection_table(images[images["model"].isin(compared)], run.interval, run.settings["seed"])
        note = " ".join(_detection_notes(run, table, compared))
        save_exhibit(run.made("paper/invmm_detection.csv"), table, _detection_exhibit(run, table, note))
    if "paper/invmm_weight.csv" in run.outputs:
        studies: dict[tuple[str, ...], dict[str, str]] = {}
        for name, keys in inversions.items():
            if keys["study"].get("factor") == "weight":
                studies.setdefault((keys["corpus"], keys["path"], keys["mode"]), {})[name] = str(keys["study"]["level"])
        ablation = stacked([ablation_table(scores, images, weights, run.interval) for weights in studies.values()])
        save_exhibit(run.made("paper/invmm_weight.csv"), ablation, _ablation_exhibit(ablation, run.interval.level))
        run.draw("invmm_weight", lambda: _ablation_figure(ablation), "paper")


def _has_fixed_prompt(inversion: dict[str, Any]) -> bool:
    return configured_plan(inversion).mode not in ("prompt", "embedding")


def _detection_exhibit(run: Run, table: pd.DataFrame, note: str) -> Exhibit:
    def cells(row: Mapping[str, Any]) -> dict[str, str]:
        has_area = min(row["n_positive"], row["n_negative"]) >= FEW_IMAGES
        has_rate = has_area and row["n_negative"] * FALSE_POSITIVE_RATE >= 1
        return {
            "Inversion": run.label_of(row["model"]),
            "Images": f"{row['n_positive']:,} {row['group']}, {row['n_negative']:,} {row['against']}",
            "Method": term(row["method"]),
            "AUC": area(row["auc"], row["auc_low"], row["auc_high"]) if has_area else NOTHING,
            "TPR at 1 % FPR": percent(row["tpr"], row["tpr_low"], row["tpr_high"]) if has_rate else NOTHING,
            "Above every negative": counted(row["n_above_all"], row["n_positive"]),
        }

    rows = pd.DataFrame(map(cells, table.to_dict("records")))
    return Exhibit("Detection of memorized images with a fixed prompt.", note, rows.loc[:, (rows != NOTHING).any()])


def _detection_notes(run: Run, table: pd.DataFrame, compared: list[str]) -> Iterator[str]:
    inversions = run.settings["inversions"]
    if not compared:
        yield "No inversion has a fixed prompt and the adaptive weight. For a fixed prompt, set mode: caption."
    if len(table):
        yield f"The second group has the negatives. The AUC is printed from {FEW_IMAGES} images a group,"
        yield "and the true-positive rate (TPR) at 1 % false positives from 100 negatives."
        yield f"{RANKING} Parentheses: {level_words(run.interval.level)}."
        yield "Wen's magnitude needs captions, and is that of the first step, as a mean over four noises."
    for name in compared:
        methods = {*table.loc[table["model"] == name, "method"]}
        if absent_group_lists(inversions[name]):
            yield f"{run.label_of(name)} lacks the lists of its groups, so its images were drawn by their split."
        if not methods:
            yield f"{run.label_of(name)} lacks positives, or negatives: a group named normal or held-out."
        elif "magnitude" not in methods and configured_plan(inversions[name]).mode == "caption":
            yield f"{run.label_of(name)} has no empty prompt, or was probed by a version without the magnitude."
    if any(inversions[name]["path"].endswith(PUBLISHED_MODEL) for name in compared):
        yield PUBLISHED


def _ablation_exhibit(table: pd.DataFrame, level: float) -> Exhibit:
    rows = [
        {
            "Images": row.group,
            "Inversion": row.model,
            "Weight": row.weight,
            "Replicated": counted(row.n_replicated, row.n_images),
            "Rate of success": percent(row.rate, row.rate_low, row.rate_high),
            "Their mean InvMM": f"{row.score:#.2g}" if row.n_replicated else NOTHING,
            "On common images": f"{row.common_score:#.2g} (n = {row.n_common})" if row.n_common else NOTHING,
        }
        for row in table.itertuples()
    ]
    note = (
        "InvMM is in nats per dimension. It is an upper bound, so a lower score is tighter. Common images are replicated "
        f"with every weight. Parentheses: {level_words(level)}. {NOTHING}: there is no such image."
    )
    return Exhibit("Ablation of the weight of the KL divergence.", note, pd.DataFrame(rows))


def _ablation_figure(table: pd.DataFrame) -> plt.Figure:
    weights = table.drop_duplicates("model").set_index("model")["weight"]
    groups = [*table.groupby("group", sort=False)]
    with plt.rc_context(STYLE):
        figure, (of_rates, of_scores) = panel_grid(2, 2)
        for number, (group, own) in enumerate(groups):
            places = weights.index.get_indexer(own["model"]) + 0.5 * (number - (len(groups) - 1) / 2) / len(groups)
            colour = "black" if group == ALL_IMAGES else PALETTE[(number - 1) % len(PALETTE)]
            errors = np.abs(own[["rate_low", "rate_high"]].sub(own["rate"], axis=0)).T
            label = f"{plain_text(group)} (n = {own['n_images'].max()})"
            of_rates.errorbar(places, own["rate"], errors, fmt="o", capsize=3, color=colour, label=label)
            of_scores.plot(places, own["score"], "o", color=colour)
        of_rates.set(ylabel="fraction of images replicated", ylim=(-0.03, 1.03))
        of_scores.set(ylabel="their mean InvMM, nats per dimension", yscale="log" if table["score"].min() > 0 else "linear")
        for axis in (of_rates, of_scores):
            axis.set_xticks(range(len(weights)), [*map(plain_text, weights)])
            axis.set(xlabel="weight of the KL divergence", xlim=(-0.5, len(weights) - 0.5))
        legend_below(figure)
        return figure
