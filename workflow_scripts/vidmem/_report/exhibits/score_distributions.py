"""Distributions of the scores of generated, real and unrelated clips."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from itertools import cycle

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
from matplotlib.cbook import boxplot_stats

from ..._audit.calibrate.validation import unrelated_control
from ..._audit.decide.evidence import Evidence
from ..._audit.verify.grades import HELD_OUT, LEFT_OUT
from ..._metrics.motion_comparison import variants_of
from ..._metrics.registry import KINDS, metric_labels, metric_of
from .charts import panel_grid, say_nothing
from .column_figures import LINE, fitted_lines, packed
from .figures import PALETTE, STYLE, with_scores
from .run import Run

GROUPS = {"member": "training captions", "image": "image captions", "heldout": "held-out captions", "": "other prompts"}
"""Split of the target of a prompt -> name in the figure."""
BASELINES = {HELD_OUT: "baseline: held-out items", LEFT_OUT: "baseline: training items\namong other sources"}
"""Role of the real items -> name in the figure."""
LAST_FILTER = "static+affine+entropy"
COLUMNS = ["metric", "group", "value"]
HALF = 1.55
"""Inches of the names of the groups, and about those of the boxes beside them."""
MANY_GROUPS = 16
"""With more groups than this, a long name is cut rather than wrapped, so that the figure fits a page."""


def scores_figure(run: Run, evidence: Mapping[str, Sequence[Evidence]]) -> plt.Figure:
    """The figure of the scores of a run. It shows the samples and real items that the answer on each model counts."""
    motion, metrics = run.settings["motion"], (run.settings["content"]["metric"], run.settings["motion"]["metric"])
    samples, real = _counted(run, evidence)
    groups = [generated_scores(own, run.clips(f"generated-{name}"), run.label_of(name)) for name, own in samples.items()]
    groups += [real_scores(own, corpus if len(real) > 1 else "") for corpus, own in real.items()]
    variant = variants_of(motion)[motion["metric"]]
    groups += [unrelated_scores(run.scores(f"validation-{corpus}"), *metrics, variant) for corpus in run.corpora]
    table = pd.concat(groups, ignore_index=True)
    names = with_scores(metric_labels(metrics, motion["k"], run.descriptor), table)
    names = {metric: f"{name} ({metric_of(metric).kind})" for metric, name in names.items()}
    # No eye sees the fifth decimal, and it depends on how many threads summed a product.
    table = table.assign(metric=table["metric"].map(names), value=table["value"].round(4)).dropna(subset=["metric"])
    return score_distributions(table, thresholds_in_force(pd.concat([*samples.values(), *real.values()]), names))


def _counted(run: Run, evidence: Mapping[str, Sequence[Evidence]]) -> tuple[dict[str, pd.DataFrame], dict[str, pd.DataFrame]]:
    """The findings of the samples of each model, and of the baselines on each corpus, with the columns of a table of scores."""

    def as_scores(tables: Iterable[pd.DataFrame]) -> pd.DataFrame:
        rows = pd.concat(tables).drop_duplicates(["kind", "role", "sample"])  # models may share their baseline
        metrics = rows["kind"].map({kind: run.settings[kind]["metric"] for kind in KINDS})
        return rows.assign(clip_id=rows["sample"], value=rows["score"], metric=metrics).dropna(subset="metric")

    samples = {name: as_scores(one.samples for one in own) for name, own in evidence.items()}
    real = {corpus: as_scores(one.real for name in run.models_on(corpus) for one in evidence[name]) for corpus in run.corpora}
    return samples, real


def generated_scores(scores: pd.DataFrame, clips: pd.DataFrame, label: str) -> pd.DataFrame:
    """Scores of a model's clips, one group for every split of its prompts. If none is known, the group has only the label.

    Args:
        scores: clip_id, metric and value.
        clips: clip table of the model.
        label: name of the model in the figure.
    """
    ordered, split = _by_clip(scores), clips.set_index("clip_id")["split"]
    if split.eq("").all():
        return ordered.assign(group=label)[COLUMNS]
    names = {name: f"{label}:\n{words}" for name, words in GROUPS.items()}
    return ordered.assign(group=ordered["clip_id"].map(split).map(names))[COLUMNS]


def real_scores(scores: pd.DataFrame, corpus: str = "") -> pd.DataFrame:
    """Scores of real items, one group for each `role`. The name of a `corpus` stands before that of the group."""
    ordered, named = _by_clip(scores), f"{corpus},\n" if corpus else ""
    return ordered.assign(group=ordered["role"].map({role: named + words for role, words in BASELINES.items()}))[COLUMNS]


def _by_clip(scores: pd.DataFrame) -> pd.DataFrame:
    """Sort scores by clip. The sums behind a curve depend on the order, which would otherwise depend on the shards."""
    return scores.sort_values(["clip_id", "metric"], kind="stable", ignore_index=True)


def unrelated_scores(pairs: pd.DataFrame, content: str, motion: str, variant: str) -> pd.DataFrame:
    """Best score of every unrelated clip with any other clip, as one group. A search also takes the best of the corpus.

    Args:
        pairs: scores of the pairs that validate the metrics.
        content, motion: names of the metrics.
        variant: cosine and pairing of the motion metric, a value of the column variant.
    """
    still, moving = (
        (pairs["metric"] == metric) & (pairs["control"] == unrelated_control(metric)) for metric in (content, motion)
    )
    chosen = pairs[still | (moving & (pairs["variant"] == variant) & (pairs["filter"] == LAST_FILTER) & (pairs["value"] > -1))]
    both = pd.concat([chosen.assign(clip=chosen["first"]), chosen.assign(clip=chosen["second"])])
    best = both.groupby(["metric", "clip"], as_index=False)["value"].max()
    return best.assign(group="unrelated items, best pair")[COLUMNS]


def thresholds_in_force(scores: pd.DataFrame, names: Mapping[str, str]) -> dict[str, list[float]]:
    """Thresholds that scores were judged by: name of the metric in the figure -> thresholds in ascending order.

    Args:
        scores: metric and threshold of each score.
        names: metric -> name in the figure.
    """
    judged = scores.dropna(subset=["threshold"]).groupby("metric")["threshold"].unique()
    return {shown: sorted(judged.get(metric, [])) for metric, shown in names.items()}


def _boxes(axis: plt.Axes, groups: Sequence[np.ndarray]) -> None:
    """Draw a box plot of each group, from top to bottom. Importing seaborn for it would take longer than the whole figure."""
    lines = {"colors": "0.25", "linewidth": 0.8}
    for place, (values, colour) in enumerate(zip(groups, cycle(PALETTE))):
        if len(values):
            (box,) = boxplot_stats(values)
            ends = [box["whislo"], box["whishi"]]
            axis.barh(place, box["iqr"], 0.56, box["q1"], color=colour, edgecolor="0.25", linewidth=0.8)
            axis.hlines([place, place], [box["q1"], box["q3"]], ends, **lines)
            axis.vlines(ends, place - 0.14, place + 0.14, **lines)
            axis.vlines(box["med"], place - 0.28, place + 0.28, **lines)
    axis.use_sticky_edges = False
    axis.set_ylim(len(groups) - 0.5, -0.5)
    axis.yaxis.grid(False)


def score_distributions(table: pd.DataFrame, thresholds: Mapping[str, Sequence[float]]) -> plt.Figure:
    """Distributions of the content and motion scores, one curve for each group of clips.

    Args:
        table: metric ('GSSCD', 'VSSCD' or 'OFS-k'), group (untrusted lines), value.
        thresholds: metric -> thresholds in force, which are drawn as lines.
    """
    panels = [table[table["metric"] == metric] for metric in thresholds]
    names = [_group_names(own) for own in panels]
    lines = max((name.count("\n") + 1 for own in names for name in own.values()), default=1)
    height = max(1.5, 0.65 + (LINE * lines + 0.05) * max(map(len, names)))
    with plt.rc_context(STYLE):
        figure, axes = panel_grid(len(panels), height, squeezed=1)
        for axis, own, named, (metric, drawn) in zip(axes, panels, names, thresholds.items()):
            if own["value"].isna().all():
                say_nothing(axis, f"{metric}: nothing has this score")
                continue
            _groups(axis, own[own["value"].notna()], named)
            for threshold in drawn:
                axis.axvline(threshold, color="black", linestyle="--", linewidth=1)
            dashed = f"dashed: threshold {', '.join(f'{value:.3g}' for value in drawn)}" if len(drawn) else ""
            axis.set_xlabel(f"best {metric}\n{fitted_lines(dashed, HALF)}".strip())
        return figure


def _group_names(scores: pd.DataFrame) -> dict[str, str]:
    """Group -> its name on the axis, with the number of its scores."""
    counts = scores.groupby("group", sort=False)["value"].count()
    most = 1 if len(counts) > MANY_GROUPS else 2
    names = {}
    for group, count in counts.items():
        *first, last = group.rsplit("\n", 1)
        parts = [*first, *packed([last, f"n = {count:,}"], HALF)]
        names[group] = "\n".join(fitted_lines(part, HALF, most) for part in parts)
    return names


def _groups(axis: plt.Axes, scores: pd.DataFrame, names: Mapping[str, str]) -> None:
    """Draw a box for each group, and a dot for each score."""
    order = [*names]
    _boxes(axis, [scores.loc[scores["group"] == name, "value"].to_numpy(float) for name in order])
    places = scores["group"].map(order.index).to_numpy() + np.random.default_rng(0).uniform(-0.18, 0.18, len(scores))
    axis.plot(scores["value"], places, ".", color="black", alpha=0.25, markersize=2.5, rasterized=True)
    axis.set_yticks(range(len(order)), names.values())
