"""Calibration: false-positive rates and recall at several thresholds; figures 10 and 11.

A threshold is chosen on the measured negatives themselves, on other negatives, or by the configuration.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import product
from typing import Any, NamedTuple

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd

from ..._audit.calibrate.calibration import FLOOR, NEGATIVES, NORMALISATIONS
from ..._audit.calibrate.control_plan import expected_answers
from ..._audit.calibrate.threshold_choice import negatives_of
from ..._audit.calibrate.validation import FILTERS, unrelated_control
from ..._base.statistics import IntervalRule, negatives_needed, threshold_at
from ..._config.coverage import has_only_pairs
from ..._metrics.motion_comparison import variants_of
from ..._metrics.registry import KINDS, metric_labels, metric_names, metric_of
from ..._records.outputs.validation import CALIBRATION
from .charts import legend_above, panel_grid, say_nothing
from .column_figures import words_figure
from .figures import HELDOUT, MEMBER, STYLE, with_scores
from .run import Run

COLUMNS = CALIBRATION.names


CONFIGURED = "configuration"


class Side(NamedTuple):
    """Scores of one class.

    Attributes:
        values: defined scores, float [n].
        clusters: clusters that a bootstrap draws, str [n] or [n, 2].
        undefined: number of scores that are not defined.
    """

    values: np.ndarray
    clusters: np.ndarray
    undefined: int = 0


class Plan(NamedTuple):
    """One measurement: the negatives that are measured, and the negatives that choose the threshold.

    Attributes:
        negatives: name of the measured negatives.
        chosen_on: name of the negatives that choose the threshold.
        choosing: scores of the negatives that choose the threshold.
        positive: scores of the positives.
        measured: scores of the measured negatives.
        own: whether a row at the configured threshold is added.
    """

    negatives: str
    chosen_on: str
    choosing: Side
    positive: Side
    measured: Side
    own: bool = True


GRID = np.linspace(0, 1, 101)
UNSCORED = "No item of the corpus could be scored."


def make(run: Run) -> None:
    """Make the table and the figures of a run."""
    settings, rate = run.settings, run.settings["calibration"]["false_positive_rate"]
    variants, tables = variants_of(settings["motion"]), []
    stated = {corpus: run.thresholds(corpus) for corpus in run.corpora}
    for corpus, thresholds in stated.items():
        scores, pairs = (run.scores(f"{name}-{corpus}") for name in ("calibration", "validation"))
        made = scores, pairs, corpus, thresholds, rate, variants
        tables.append(calibration_table(*made, run.interval, settings["seed"]))
    table = pd.concat(tables, ignore_index=True)
    of_pairs = "By motion, a real item is compared only with its best match by content."
    run.save_table("calibration", table, _printed_rows(table, rate), of_pairs if has_only_pairs(settings["motion"]) else "")
    names = metric_labels([settings[kind]["metric"] for kind in KINDS], settings["motion"]["k"], run.descriptor)
    scores = pd.concat([run.scores(f"calibration-{corpus}").assign(corpus=corpus) for corpus in run.corpora], ignore_index=True)
    names = with_scores(names, scores)
    in_force = {(corpus, metric): value for corpus, own in stated.items() for metric, value in own.items()}
    run.draw("calibration_curves", lambda: calibration_figure(scores, names, in_force, rate, run.interval))
    run.draw("score_normalisation", lambda: normalisation_figure(scores, names, rate))


def _printed_rows(table: pd.DataFrame, rate: float) -> pd.DataFrame:
    """The raw scores of each kind of negatives at the threshold in use, and of all real items at the target rate."""
    rows = table[(table["normalisation"] == "raw") & table["fpr"].notna()]
    in_use = (rows["chosen_on"] == CONFIGURED) & rows["negatives"].isin([*NEGATIVES, "pairs"])
    at_target = (rows["chosen_on"] == "together") & (rows["rate"] == rate)
    return rows.assign(setting=np.where(in_use, "in use", f"for {100 * rate:g} % FPR"))[in_use | at_target]


def calibration_table(
    scores: pd.DataFrame, pairs: pd.DataFrame, corpus: str, stated: dict[str, float], rate: float, variants: Mapping[str, str],
    interval: IntervalRule, seed: int,
) -> pd.DataFrame:  # fmt: skip
    """Rates of every metric, raw and normalised, for every choice of measured and threshold-choosing negatives.

    Args:
        scores: scores that calibration_scores returns.
        pairs: scores of the validation pairs (unrelated clips and controls).
        stated: metric -> threshold in force; NaN if the calibration supports no threshold.
        rate: stated false-positive rate, 0..1. Rows at the lowest rate that the negatives can show (1 / count) are added.
        variants: motion metric -> the variant of it that counts.
    """
    rows = []
    for metric in (name for name in metric_names() if name in set(scores["metric"])):
        for normalisation in NORMALISATIONS:
            chosen = scores[(scores["metric"] == metric) & (scores["normalisation"] == normalisation)]
            preset = " ".join(sorted(set(chosen["preset"])))
            head = {"corpus": corpus, "metric": metric, "preset": preset, "normalisation": normalisation}
            plans = list(_plans(chosen))
            if normalisation == "raw":
                plans.append(_pair_plan(pairs[pairs["metric"] == metric], metric, variants))
            configured = stated[metric] if normalisation == "raw" else None
            for plan in plans:
                rows += [head | row for row in _rows(plan, rate, configured, interval, seed)]
    return pd.DataFrame(rows, columns=COLUMNS)


def _rows(plan: Plan, rate: float, configured: float | None, interval: IntervalRule, seed: int) -> list[dict]:
    """Rows at the stated rate, at the lowest rate the negatives can show, and at the configured threshold if there is one."""
    positive, measured = plan.positive, plan.measured
    area = interval.auc(positive.values, measured.values, positive.clusters, measured.clusters, seed)
    points: list[dict[str, Any]] = []
    for value in _rates(rate, len(plan.choosing.values)):
        needs = negatives_needed(value)
        enough = len(plan.choosing.values) >= needs
        threshold = threshold_at(plan.choosing.values, value) if enough else np.nan
        points.append({"chosen_on": plan.chosen_on, "rate": value, "needs": needs, "threshold": threshold})
    if configured is not None and plan.own:
        points.append({"chosen_on": CONFIGURED, "rate": np.nan, "needs": 0, "threshold": configured})
    about = {"negatives": plan.negatives, "auc": area.value, "auc_low": area.low, "auc_high": area.high}
    return [about | point | _measured(positive, measured, point["threshold"], interval) for point in points]


def _rates(rate: float, count: int) -> list[float]:
    """The stated rate and, if it differs, the lowest rate that `count` negatives can show."""
    return [rate] if not count or 1 / count == rate else [rate, 1 / count]


def _plans(scores: pd.DataFrame) -> Iterator[Plan]:
    """All measurements.

    Each kind of negatives is measured by itself, then all together. Held-out negatives are also measured at a threshold chosen
    on the other kind. The negatives of each source are measured at a threshold chosen on the other sources.
    """
    positive = scores[scores["kind"] == "positive"]
    held, one_out = (scores[scores["kind"] == kind] for kind in NEGATIVES)
    together = pd.concat([held, one_out])
    for name, part in zip((*NEGATIVES, "together"), (held, one_out, together)):
        yield Plan(name, name, _side(part), _side(positive), _side(part))
    # The held-out negatives already have a row at the configured threshold.
    yield Plan(NEGATIVES[0], NEGATIVES[1], _side(one_out), _side(positive), _side(held), own=False)
    for source in sorted(set(together["source"])):
        within, ours = together["source"] == source, positive[positive["source"] == source]
        yield Plan(source, f"without {source}", _side(together[~within]), _side(ours), _side(together[within]))


def _side(part: pd.DataFrame) -> Side:
    values = part["value"].to_numpy(float)
    is_defined = ~np.isnan(values)
    return Side(values[is_defined], part["cluster"].to_numpy(str)[is_defined], int((~is_defined).sum()))


def _pair_plan(pairs: pd.DataFrame, metric: str, variants: Mapping[str, str]) -> Plan:
    """Measurement on validation pairs: the controls that must fire are positives, the unrelated clips are negatives."""
    if metric_of(metric).kind == "motion":
        pairs = pairs[(pairs["variant"] == variants[metric]) & (pairs["filter"] == FILTERS[-1])]
    fires = [name for name, answer in expected_answers(metric).items() if answer]
    unrelated = pairs[pairs["control"] == unrelated_control(metric)]
    defined = unrelated[unrelated["value"].notna()]
    clusters = defined[["first", "second"]].to_numpy(str)
    negative = Side(defined["value"].to_numpy(float), clusters, len(unrelated) - len(defined))
    return Plan("pairs", "pairs", negative, _side(pairs[pairs["control"].isin(fires)]), negative)


def _measured(positive: Side, negative: Side, threshold: float, interval: IntervalRule) -> dict:
    """False-positive rate and recall at a threshold, with intervals; empty for a threshold of NaN."""
    known = not np.isnan(threshold)
    fired, found = (int((side.values >= threshold).sum()) if known else 0 for side in (negative, positive))
    counts = [len(side.values) if known else 0 for side in (negative, positive)]
    alarms, recall = (interval.share(hits, total) for hits, total in zip((fired, found), counts))
    return {
        "n_negative": len(negative.values), "n_undefined": negative.undefined, "n_fired": fired if known else np.nan,
        "fpr": alarms.value, "fpr_low": alarms.low, "fpr_high": alarms.high,
        "fpr_statement": state_share(fired, counts[0], alarms.low, alarms.high), "n_positive": len(positive.values),
        "recall": recall.value, "recall_low": recall.low, "recall_high": recall.high,
    }  # fmt: skip


def state_share(found: int, total: int, low: float, high: float) -> str:
    """Write a share in words. If nothing was found, state the upper bound.

    >>> state_share(0, 18, 0.0, 0.176)
    '0 of 18: at most 17.6 %'
    """
    if not total:
        return "not measured"
    if not found:
        return f"0 of {total}: at most {100 * high:.3g} %"
    return f"{found} of {total}: {100 * found / total:.3g} % ({100 * low:.3g} to {100 * high:.3g} %)"


def calibration_figure(
    scores: pd.DataFrame, names: dict[str, str], in_force: dict[tuple[str, str], float], rate: float, interval: IntervalRule
) -> plt.Figure:
    """False-positive rate and recall against the threshold, with intervals.

    Args:
        scores: scores that calibration_scores returns, for one or more corpora (column corpus).
        names: metric -> name in the figure.
        in_force: (corpus, metric) -> threshold of the verdict; NaN for none.
        rate: stated false-positive rate, 0..1.
    """
    if not len(scores):
        return words_figure(UNSCORED)
    panels = [*product(sorted(set(scores["corpus"])), names)]
    with plt.rc_context(STYLE):
        figure, axes = panel_grid(len(panels), 2.6)
        for axis, (corpus, metric) in zip(axes, panels):
            _rate_curves(axis, scores[scores["corpus"] == corpus], metric, rate, interval)
            threshold = in_force[corpus, metric]
            axis.axvline(threshold, color="black", linestyle="--", linewidth=1)
            label = "none is in use" if np.isnan(threshold) else f"dashed: {threshold:.3g}, in use"
            axis.set(xlabel=f"{names[metric]} threshold ({label})", ylabel="fraction flagged", ylim=(-0.02, 1.02))
            legend_above(axis, _corpus_label(corpus, scores))
        return figure


def _corpus_label(corpus: str, scores: pd.DataFrame) -> str:
    return f"corpus {corpus}" if scores["corpus"].nunique() > 1 else ""


def _rate_curves(axis: plt.Axes, scores: pd.DataFrame, metric: str, rate: float, interval: IntervalRule) -> None:
    negatives, positives = (negatives_of(scores, metric, kinds=kinds) for kinds in (NEGATIVES, ("positive",)))
    sizes = {kind: len(negatives_of(scores, metric, kinds=(kind,))) for kind in NEGATIVES}
    real = " and ".join(f"{size} {kind.replace('leave-one-out', 'training')}" for kind, size in sizes.items() if size)
    curves = (negatives, f"FPR on {real} items", HELDOUT), (positives, f"recall on {len(positives)} edited copies", MEMBER)
    for values, name, colour in (curve for curve in curves if len(curve[0])):
        fired = [int((values >= threshold).sum()) for threshold in GRID]
        ends = np.array([interval.share(count, len(values)) for count in fired])
        axis.plot(GRID, ends[:, 0], color=colour, linewidth=1.4, label=name)
        axis.fill_between(GRID, ends[:, 1], ends[:, 2], color=colour, alpha=0.2, linewidth=0)
    axis.axhline(rate, color="grey", linestyle=":", linewidth=1, label=f"target false-positive rate (FPR), {100 * rate:g} %")
    if len(negatives) >= negatives_needed(rate):
        axis.axvline(threshold_at(negatives, rate), color="grey", linestyle="-.", linewidth=1, label="threshold at target FPR")


def normalisation_figure(scores: pd.DataFrame, names: dict[str, str], rate: float) -> plt.Figure:
    """Distributions of negatives and positives, raw and normalised, with the threshold for the stated rate.

    If there are too few negatives for the stated rate, the line is at the lowest rate they can show.

    Args:
        scores: scores that calibration_scores returns, for one or more corpora (column corpus).
        names: metric -> name in the figure.
        rate: stated false-positive rate, 0..1.
    """
    if not len(scores):
        return words_figure(UNSCORED)
    panels = [*product(sorted(set(scores["corpus"])), names, NORMALISATIONS)]
    with plt.rc_context(STYLE):
        figure, axes = panel_grid(len(panels), 2.1)
        for axis, (corpus, metric, normalisation) in zip(axes, panels):
            own = scores[scores["corpus"] == corpus]
            sides = [negatives_of(own, metric, normalisation, kinds) for kinds in (NEGATIVES, ("positive",))]
            axis.set(xlabel=f"{normalisation} {names[metric]}", ylabel="fraction of scores")
            _histograms(axis, sides, rate)
            label = _corpus_label(corpus, scores)
            if any(map(len, sides)):
                legend_above(axis, label)
            else:
                say_nothing(axis, f"{label} {axis.get_xlabel()}: nothing has this score")
        return figure


def _histograms(axis: plt.Axes, sides: Sequence[np.ndarray], rate: float) -> None:
    shown = [values[values > FLOOR] for values in sides]
    edges = np.linspace(-0.4, 1.0, 57)
    names = (("real items", "unscored"), ("edited copies", "unscored or mismatched"))
    for values, kept, (name, lowest), colour in zip(sides, shown, names, (HELDOUT, MEMBER)):
        if not len(values):
            continue
        weights = np.full(len(kept), 1 / max(1, len(values)))
        silent = f", {len(values) - len(kept)} {lowest}" if len(kept) < len(values) else ""
        label = f"{name} (n = {len(values)}{silent})"
        kept = np.clip(kept, edges[0], edges[-1])
        axis.stairs(*np.histogram(kept, edges, weights=weights), fill=True, color=colour, alpha=0.55, label=label)
    if len(sides[0]):
        used = max(rate, 1 / len(sides[0]))
        threshold = threshold_at(sides[0], used)
        label = f"threshold {threshold:.3f}, for {100 * used:.3g} % FPR"
        axis.axvline(threshold, color="black", linestyle="--", linewidth=1, label=label)
