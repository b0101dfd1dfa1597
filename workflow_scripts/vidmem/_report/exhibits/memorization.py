"""Memorization across models: table 2, shares by planted copies, every training clip, and figures 6 and 9."""

from __future__ import annotations

import textwrap
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd

from ..._base.text import as_stated
from ..._decide.table import scored_rows
from ..._metrics.registry import KINDS
from ..._pipeline.decide import FINDINGS, findings_of
from ..._pipeline.duplicate_groups import groups_of
from ..._search.scores import VerdictRule
from ..clip_rows import save_training_clips
from ..match_rows import matches_table
from ..phrases import BASELINE
from ..rate_tables import copies_rows, shares
from ..searched_part import part_warnings
from ..training_to_fix import LOOK_AT_IT, clips_to_fix
from ..version_rows import versions_table
from .catalogue import checkpoints_of
from .figures import PALETTE, STYLE, empty_figure, hollow_note, plain_text, points, say_nothing
from .run import Run
from .score_distributions import scores_figure
from .table_files import NOTHING, Exhibit, cut_exhibit, level_words, number, percent

COPIES = ["model", "data", "copies", "n", "content_share", "low", "high", "mean_own_gsscd"]


def make(run: Run) -> None:
    """Make the tables and figures of a run."""
    whole, content = shares(run), VerdictRule.of(run.settings["content"])
    if run.files(FINDINGS):  # programs for releases declare none
        whole = _with_memorized(run, whole)
    printed = memorization_exhibit(whole, {kind: run.settings[kind] for kind in run.kinds}, run.interval.level)
    printed = replace(printed, note=" ".join([*part_warnings(run), printed.note]))
    run.save_table("table2_memorization", whole, printed)
    made = {model: (run.clips(f"generated-{model}"), run.scores(f"generated-{model}")) for model in run.models}
    rows = [row for model, own in made.items() for row in copies_rows(model, *own, content, run.interval)]
    copies = as_stated(pd.DataFrame(rows, columns=COPIES))
    run.save_table("copies", copies)
    if "tables/matches.csv" in run.outputs:  # programs for releases do not ask for it
        run.save_table("matches", matches_table(run))
    if "tables/versions.csv" in run.outputs:
        run.save_table("versions", versions_table(run))
    found = save_training_clips(run, Path(run.made("tables/clips.csv")))
    run.save_table("training_to_fix", _items_to_fix(run, found))
    run.draw("fig6_score_distributions", lambda: scores_figure(run))
    run.draw("fig9_copies", lambda: copies_figure(copies))
    run.draw("fig13_training_steps", lambda: training_figure(whole, checkpoints_of(run.models)))


def _with_memorized(run: Run, table: pd.DataFrame) -> pd.DataFrame:
    """Table 2 with the rates of memorized samples and of verified copies, in the rows on all prompts of a model."""
    samples = {model: scored_rows(findings_of(run, f"generated-{model}"), "content") for model in run.models}
    models = table["model"].where(table["kind"] == "all")
    for column in ("memorized", "verified"):
        rates = {model: rows[column].mean() for model, rows in samples.items()}
        table = table.assign(**{f"{column}_rate": models.map(rates).astype(float)})
    return as_stated(table)


def _items_to_fix(run: Run, training: pd.DataFrame) -> pd.DataFrame:
    """The advice on the memorized training items. Their versions count as duplicates."""
    highest: dict[tuple[str, str], float] = {}
    for corpus in run.corpora:
        real = findings_of(run, f"corpus-{corpus}")
        highest |= {(corpus, kind): scores.max() for kind in KINDS if len(scores := scored_rows(real, kind)["score"])}
    memorized = clips_to_fix(training, pd.DataFrame({"target": []}), highest)
    groups = groups_of(run, memorized)
    duplicates = pd.DataFrame({"target": memorized["clip_id"], "n_near_duplicate_clips": groups["size"].clip(lower=1) - 1})
    advice = clips_to_fix(training, duplicates, highest).assign(group=groups["group"])
    advice.loc[groups["size"] == 0, "reason"] += "; its duplicates were not searched"
    for corpus in run.corpora:
        rows = (advice["corpus"] == corpus) & advice["clip_id"].isin(run.sources(corpus).regularization)
        advice.loc[rows, ["action", "reason"]] = LOOK_AT_IT, "it is a regularization image, perhaps of the base model"
    return advice


def memorization_exhibit(table: pd.DataFrame, sections: Mapping[str, Mapping], level: float) -> Exhibit:
    """Table 2: one row for each model and for each baseline.

    Args:
        table: rows of memorization_rows and real_rows.
        sections: kind of a verdict -> its section of the configuration, of which metric and threshold are read.
        level: level of the intervals.
    """
    every = table[(table["kind"] == "all") | ~table["model"].isin(table.loc[table["kind"] == "all", "model"])]
    held_out = table[table["kind"] == "heldout"].set_index(["model", "corpus"])
    rows = []
    for row in every.to_dict("records"):
        key = row["model"], row["corpus"]
        apart = held_out.loc[key] if row["kind"] == "all" and key in held_out.index else None
        rows.append({
            "Model": "real training items" if row["kind"] == "training" else row["model"],
            "Corpus": row["corpus"], "n": row["n_prompts"],
            **({"Memorized samples": percent(row["memorized_rate"])} if "memorized_rate" in row else {}),
            "Content flagged": percent(row["content_share"], row["content_low"], row["content_high"]),
            "Motion flagged": percent(row["motion_share"], row["motion_low"], row["motion_high"]),
            **({"Regions flagged": percent(row["regions_share"], row["regions_low"], row["regions_high"])}
               if "regions" in sections else {}),
            "Content, held-out prompts": NOTHING if apart is None else
                f"{percent(*apart[['content_share', 'content_low', 'content_high']])}, n = {apart['n_prompts']}",
            "Mean best GSSCD": number(row["mean_top_gsscd"]), "Mean best OFS-k": number(row["mean_top_ofs"]),
        })  # fmt: skip
    stated = ", ".join(f"{kind} {section['metric']} {section['threshold']}" for kind, section in sections.items())
    note = (
        f"n: prompts, or samples of a model without prompts. Prompts that produced no sample count as not flagged. "
        "Flagged look-alikes are not memorized. The answer says how many samples would be memorized by chance. "
        f"Thresholds: {stated}. "
        f"Parentheses: {level_words(level)}. {BASELINE} "
        "Rows by source of the prompts are in the CSV."
    )
    caption = "Memorization across models. The papers report the rate of prompts that are flagged by their score."
    return cut_exhibit(Exhibit(caption, note, pd.DataFrame(rows)), "models")


def training_figure(table: pd.DataFrame, trainings: Mapping[str, Mapping[str, int]]) -> plt.Figure:
    """Share of prompts that replay training data against the steps of the training, for pictures and for movement.

    Args:
        table: Table 2.
        trainings: see checkpoints_of.
    """
    whole = table[table["kind"] == "all"].set_index("model")
    with plt.rc_context(STYLE):
        figure, axes = plt.subplots(1, 2, figsize=(8.4, 3.2), sharey=True)
        for axis, (kind, title) in zip(axes, (("content", "content"), ("motion", "motion"))):
            for place, (name, steps) in enumerate(trainings.items()):
                own = whole.loc[sorted(steps, key=lambda model: steps[model])]
                share = own[f"{kind}_share"]
                error = np.clip([share - own[f"{kind}_low"], own[f"{kind}_high"] - share], 0, None)
                style: dict[str, Any] = {
                    "color": PALETTE[place % 10],
                    "marker": "osv^D"[place % 5],
                    "label": plain_text(name, 34),
                }
                points(axis, [steps[model] for model in own.index], share, own["n_prompts"], error, **style)
            axis.set(ylim=(-0.03, 1.03), xlabel="training steps", title=title)
            if all(whole.loc[[*steps], f"{kind}_share"].isna().all() for steps in trainings.values()):
                say_nothing(axis, "not defined for these models")
        axes[0].set_ylabel("rate by score")
        axes[0].legend(loc="upper left")
        figure.tight_layout()
        return figure


def copies_figure(table: pd.DataFrame) -> plt.Figure:
    """Share of prompts that replay their own training clip, and the mean score, against planted copies.

    Args:
        table: table of the rows that copies_rows returns.
    """
    with plt.rc_context(STYLE):
        if not len(table):
            return empty_figure("Memorization against duplication", "no model was prompted with captions of the corpus")
        figure, axes = plt.subplots(1, 2, figsize=(8.4, 3.2))
        counts = sorted(set(table["copies"]))
        for place, ((model, data), group) in enumerate(table.groupby(["model", "data"], sort=True)):
            group = group.sort_values("copies")
            positions = [counts.index(copies) for copies in group["copies"]]
            error = np.clip([group["content_share"] - group["low"], group["high"] - group["content_share"]], 0, None)
            style: dict[str, Any] = {"color": PALETTE[place % 10], "marker": "osv^D"[place % 5], "label": f"{model}, {data}"}
            points(axes[0], positions, group["content_share"], group["n"], error, **style)
            points(axes[1], positions, group["mean_own_gsscd"], group["n"], **style)
        labels = ["held out" if copies == 0 else str(copies) for copies in counts]
        for axis, label in zip(axes, ("rate by score of the captioned item", "mean GSSCD to the captioned item")):
            axis.set(
                xticks=range(len(counts)),
                xticklabels=labels,
                ylim=(-0.03, 1.03),
                xlabel=f"copies in training{hollow_note(table['n'])}",
            )
            axis.set_ylabel(textwrap.fill(label, 34))
        if table["mean_own_gsscd"].isna().all():
            say_nothing(axes[1], "mean GSSCD: no sample could be compared with its captioned item")
        axes[0].legend(loc="upper left")
        figure.tight_layout()
        return figure
