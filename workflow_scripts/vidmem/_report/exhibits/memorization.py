"""Memorization across models: their rates, also by duplication and by training step, and every training clip."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd

from ..._audit.decide.table import baseline_rows
from ..._audit.pipeline.decide import findings_of
from ..._audit.pipeline.duplicate_groups import groups_of
from ..._audit.search.scores import VerdictRule
from ..._base.text import as_stated
from ..._config.descriptor_words import DEFAULT_DESCRIPTOR, content_labels
from ..._metrics.registry import KINDS
from ..._records.outputs.findings import COPIES as COPIES_TABLE
from ..._run import paths
from ..clip_rows import save_training_clips
from ..match_rows import matches_table
from ..rate_tables import copies_rows, shares
from ..searched_part import part_warnings
from ..training_to_fix import LOOK_AT_IT, clips_to_fix
from ..version_rows import versions_table
from .answer_rates import evidence_of, rates_exhibit, with_answer_rates
from .catalogue import checkpoints_of
from .charts import REPEATS, legend_below, legend_name, name_ticks, panel_grid, say_nothing
from .column_figures import words_figure
from .figures import PALETTE, STYLE, hollow_note, points
from .run import Run
from .score_distributions import scores_figure
from .table_files import level_words
from .table_words import duplication

COPIES = COPIES_TABLE.names


def make(run: Run) -> None:
    """Make the tables and figures of a run."""
    whole, content = shares(run), VerdictRule.of(run.settings["content"])
    evidence = {model: evidence_of(run, model) for model in run.models}
    sections = {kind: _with_threshold(run, run.settings[kind]) for kind in run.kinds}
    by_label = {run.label_of(model): own for model, own in evidence.items()}
    printed = rates_exhibit(by_label, sections, run.interval.level, run.descriptor)
    printed = replace(printed, note=" ".join([*part_warnings(run), printed.note]))
    run.save_table("memorization_rates", with_answer_rates(whole, evidence), printed)
    made = {model: (run.clips(f"generated-{model}"), run.scores(f"generated-{model}")) for model in run.models}
    rows = [row for model, own in made.items() for row in copies_rows(model, *own, content, run.interval)]
    copies = as_stated(pd.DataFrame(rows, columns=COPIES))
    run.save_table("copies", copies)
    matches = matches_table(run)
    strongest = matches.dropna(subset="score").sort_values(["memorized", "flagged", "score"], ascending=False)
    run.save_table("matches", matches, strongest)
    if run.makes(paths.TABLE(name="versions")):
        run.save_table("versions", versions_table(run))
    found = save_training_clips(run, Path(run.made(paths.TABLE(name="clips"))))
    run.save_table("training_to_fix", _items_to_fix(run, found))
    run.draw("score_distributions", lambda: scores_figure(run, evidence))
    labels = [run.label_of(model) for model in copies["model"]]
    run.draw("flagged_by_duplication", lambda: copies_figure(copies.assign(label=labels), run.interval.level, run.descriptor))
    trainings = checkpoints_of(run.models)
    unprompted = [name for name, about in run.models.items() if not about["prompted"]]
    units = sorted({"samples" if model in unprompted else "prompts" for models in trainings.values() for model in models})
    run.draw("flagged_by_training_step", lambda: training_figure(whole, trainings, " or ".join(units)))


def _with_threshold(run: Run, section: Mapping) -> dict:
    """A section of the configuration with the thresholds in force, in words. It may only have said to calibrate them."""
    values = {corpus: run.thresholds(corpus)[section["metric"]] for corpus in run.corpora}
    words = {corpus: f"{value:.3g}" for corpus, value in values.items() if pd.notna(value)}
    named = {*words.values()} if len({*words.values()}) == 1 else [f"{value} on {corpus}" for corpus, value in words.items()]
    return {**section, "threshold": " and ".join(named) or "none"}


def _items_to_fix(run: Run, training: pd.DataFrame) -> pd.DataFrame:
    """The advice on the memorized training items. Their versions count as duplicates."""
    highest: dict[tuple[str, str], float] = {}
    for corpus in run.corpora:
        real = findings_of(run, f"corpus-{corpus}")
        samples = pd.concat([findings_of(run, f"generated-{model}") for model in run.models_on(corpus)])
        scores = {kind: baseline_rows(real, samples, kind)["score"] for kind in KINDS}
        highest |= {(corpus, kind): own.max() for kind, own in scores.items() if len(own)}
    memorized = clips_to_fix(training, pd.DataFrame({"target": []}), highest)
    groups = groups_of(run, memorized)
    duplicates = pd.DataFrame({"target": memorized["clip_id"], "n_near_duplicate_clips": groups["size"].clip(lower=1) - 1})
    advice = clips_to_fix(training, duplicates, highest).assign(group=groups["group"])
    advice.loc[groups["size"] == 0, "reason"] += "; its duplicates were not searched"
    for corpus in run.corpora:
        rows = (advice["corpus"] == corpus) & advice["clip_id"].isin(run.sources(corpus).regularization)
        advice.loc[rows, ["action", "reason"]] = LOOK_AT_IT, "it is a regularization image, perhaps of the base model"
    return advice


def training_figure(table: pd.DataFrame, trainings: Mapping[str, Mapping[str, int]], unit: str = "prompts") -> plt.Figure:
    """The rate of flagged prompts against the steps of the training, by content and by motion.

    Args:
        table: see `shares`.
        trainings: see checkpoints_of.
        unit: what the rates count.
    """
    whole = table[table["kind"] == "all"].set_index("model")
    with plt.rc_context(STYLE):
        figure, axes = panel_grid(2, 2.2, legend_lines=len(trainings))
        for axis, kind in zip(axes, ("content", "motion")):
            for place, (name, steps) in enumerate(trainings.items()):
                own = whole.loc[sorted(steps, key=lambda model: steps[model])]
                share = own[f"{kind}_share"]
                error = np.clip([share - own[f"{kind}_low"], own[f"{kind}_high"] - share], 0, None)
                style: dict[str, Any] = {
                    "color": PALETTE[place % 10],
                    "marker": "osv^D"[place % 5],
                    "label": legend_name(name) if len(trainings) > 1 else None,
                }
                points(axis, [steps[model] for model in own.index], share, own["n_prompts"], error, **style)
            axis.set(ylim=(-0.03, 1.03), xlabel="training steps", ylabel=f"fraction of {unit}\nflagged by {kind}")
            axis.locator_params(axis="x", nbins=4)
            if all(whole.loc[[*steps], f"{kind}_share"].isna().all() for steps in trainings.values()):
                say_nothing(axis, f"{kind}: not defined for these models")
        legend_below(figure)
        return figure


def copies_figure(table: pd.DataFrame, level: float = 0.95, descriptor: str = DEFAULT_DESCRIPTOR) -> plt.Figure:
    """Share of prompts that replay their own training clip, and the mean score, against the repeats in training.

    Args:
        table: table of the rows that copies_rows returns. A column label names the models.
        level: level of the intervals.
    """
    if not len(table):
        return words_figure("No model was prompted with captions of the corpus.")
    counts = sorted(set(table["copies"]))
    groups = table.sort_values("copies").groupby(["model", "data"], sort=True)
    with plt.rc_context(STYLE):
        figure, axes = panel_grid(2, 2.1, legend_lines=len(groups) + 1)
        for place, ((model, data), group) in enumerate(groups):
            shift = 0.3 * ((place + 0.5) / len(groups) - 0.5)  # so that the error bars do not cover each other
            positions = [counts.index(copies) + shift for copies in group["copies"]]
            error = np.clip([group["content_share"] - group["low"], group["high"] - group["content_share"]], 0, None)
            named = legend_name(group.iloc[0].get("label", model), f", {data}s")
            label = named if table["model"].nunique() > 1 else f"{data}s"
            style: dict[str, Any] = {"color": PALETTE[place % 10], "marker": "osv^D"[place % 5], "label": label}
            points(axes[0], positions, group["content_share"], group["n"], error, **style)
            points(axes[1], positions, group["mean_own_gsscd"], group["n"], **style)
        metric = content_labels(descriptor)["gsscd"]
        measures = "fraction of prompts flagged\nfor their captioned item", f"mean {metric} of a prompt\nto its captioned item"
        for axis, measure in zip(axes, measures):
            axis.set(ylim=(-0.03, 1.03), xlabel=REPEATS + hollow_note(table["n"]), ylabel=measure)
            name_ticks(axis, [duplication(copies) for copies in counts])
        if table["mean_own_gsscd"].isna().all():
            say_nothing(axes[1], f"mean {metric}: no sample could be compared with its captioned item")
        legend_below(figure, f"error bars: {level_words(level)}")
        return figure
