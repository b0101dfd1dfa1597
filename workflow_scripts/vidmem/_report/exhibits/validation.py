"""Validation of the metrics on pairs with a known answer: table 1, and what the natural motion filter does."""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType

import numpy as np
import pandas as pd

from ..._base.statistics import IntervalRule, precision_recall
from ..._calibrate.control_plan import STAGED, expected_answers
from ..._calibrate.region_controls import REGION_CONTROLS
from ..._calibrate.validation import FILTERS, unrelated_control
from ..._decide.baseline import unseen_clips
from ..._metrics.motion_comparison import variants_of
from ..._metrics.registry import METRICS
from ..phrases import BASELINE
from .run import Run
from .table_files import NOTHING, Exhibit, area, cut_exhibit, level_words, percent

VALIDATION_COLUMNS = [
    "metric", "variant", "filter", "control", "expected", "n_positive", "n_negative", "auc", "auc_low", "auc_high",
    "threshold", "precision", "recall", "false_positive_rate", "corpus",
]  # fmt: skip


WORDS = {True: "fires", False: "silent", None: "either"}
"""What Table 1 says of a control: must the metric fire on it?"""


def make(run: Run) -> None:
    """Make the tables of a run."""
    variants, tables, ablations = variants_of(run.settings["motion"]), [], []
    # The threshold of the configuration is not meant for a metric that has its own and gives no verdict.
    beside = {
        name: metric.default_threshold for name, metric in METRICS.items() if metric.default_threshold and name not in variants
    }
    for corpus in run.corpora:
        pairs = run.scores(f"validation-{corpus}").assign(corpus=corpus)
        thresholds = run.shown_thresholds(corpus, {*variants, *pairs["metric"]} - {*beside}) | beside
        tables.append(validation_table(pairs, thresholds, run.interval, run.settings["seed"]))
        ablations += [filter_table(pairs, name, thresholds[name], own, run.interval) for name, own in variants.items()]
    whole, chance = pd.concat(tables, ignore_index=True), {corpus: matched_by_chance(run, corpus) for corpus in run.corpora}
    run.save_table("table1_metric_validation", whole, validation_exhibit(whole, variants, run.interval.level, chance))
    run.save_table("filter_ablation", pd.concat(ablations, ignore_index=True))


def matched_by_chance(run: Run, corpus: str) -> dict[str, tuple[int, int]]:
    """Metric -> how many of how many real items of the baseline match some training clip: chance as an audit meets it."""
    real, thresholds = unseen_clips(run, corpus), run.thresholds(corpus)
    counts = {}
    for metric, own in real.scores.groupby("metric"):
        if metric in thresholds:
            counts[str(metric)] = int((own["value"] >= thresholds[str(metric)]).sum()), len(real.clips)
    return counts


def validation_table(pairs: pd.DataFrame, thresholds: dict[str, float], interval: IntervalRule, seed: int) -> pd.DataFrame:
    """AUC, precision and recall of every metric on every control.

    If the metric must fire on a control, the control is the positive class and unrelated pairs are the negative class. If it
    must not fire, the control is the negative class, and all controls on which it must fire are the positive class. Where both
    answers are right, the row says how often it fires. Motion metrics are judged on clips that move.

    Args:
        pairs: scores of pairs with a known answer, for one or more corpora (column corpus).
        thresholds: metric -> threshold.
    """
    rows = []
    defined = pairs[pairs["value"].notna()]  # pairs of clips that are too short for the metric are in no class
    for (corpus, metric, variant, stage), group in defined.groupby(["corpus", "metric", "variant", "filter"], sort=True):
        answers, parts = expected_answers(metric), dict(list(group.groupby("control")))
        negatives = parts.get(unrelated_control(metric), group[:0])
        fires = group[group["control"].isin([name for name, answer in answers.items() if answer])]
        for control, answer in answers.items():
            own = parts.get(control, group[:0])
            if control in REGION_CONTROLS and not len(own):
                continue  # they are made only where regions are looked up
            positive, negative = (fires, own) if answer is False else (own, negatives)
            row = compare(positive, negative, thresholds[metric], interval, seed)
            rows.append((metric, variant, stage, control, WORDS[answer], *row, corpus))
    return pd.DataFrame(rows, columns=VALIDATION_COLUMNS)


def compare(positive: pd.DataFrame, negative: pd.DataFrame, threshold: float, interval: IntervalRule, seed: int) -> tuple:
    """Columns of Table 1 from n_positive to false_positive_rate, but expected: two classes of pairs judged by a threshold."""
    ours, theirs = positive["value"].to_numpy(), negative["value"].to_numpy()
    area = interval.auc(ours, theirs, _clusters(positive), _clusters(negative), seed)
    precision, recall = precision_recall(ours, theirs, threshold)
    alarms = float((theirs >= threshold).mean()) if len(theirs) else np.nan
    return len(ours), len(theirs), *area, threshold, precision, recall, alarms


def _clusters(part: pd.DataFrame) -> np.ndarray:
    """What a bootstrap draws for each pair: its cluster, [n], or both of its clips, [n, 2]."""
    return np.column_stack([part["first"], part["second"]]) if _is_pairing(part) else part["cluster"].to_numpy()


def _is_pairing(part: pd.DataFrame) -> bool:
    """Whether both clips of a pair can be in many pairs, so that a bootstrap has to draw clips on both sides."""
    return set(part["control"].unique()) <= {"unrelated", "unrelated-moving", "human", "walkers-apart", *STAGED}


def filter_table(pairs: pd.DataFrame, metric: str, threshold: float, variant: str, interval: IntervalRule) -> pd.DataFrame:
    """Effect of every stage of the natural motion filter on the pairs that fire by a motion metric.

    There is a row for every stage of the filter and every kind of pair. It has the share of pairs that fire. It also has the
    number of pairs that fire without the filter and are silenced by it. 'motion copies' are motion twins and edits that keep
    the motion. 'unrelated, any of the corpus' counts clips, not pairs. A search takes the best of all references, so its false
    alarms grow with their number.
    """
    chosen = pairs[(pairs["metric"] == metric) & (pairs["variant"] == variant) & pairs["value"].notna()]
    copies = [name for name, answer in expected_answers(metric).items() if answer]
    kinds = {
        "motion copies": copies, "camera moves": ["camera"], "nothing moves": ["still"], "walkers apart": ["walkers-apart"],
        "unrelated": ["unrelated-moving"],
    }  # fmt: skip
    rows = []
    for corpus, group in chosen.groupby("corpus", sort=True):
        plain = group[group["filter"] == "none"].set_index(["control", "first", "second"])["value"] >= threshold
        for stage in FILTERS:
            values = group[group["filter"] == stage].set_index(["control", "first", "second"])["value"] >= threshold
            for kind, controls in kinds.items():
                before, after = (series[series.index.get_level_values("control").isin(controls)] for series in (plain, values))
                fired, kept = int(before.sum()), int((after & before.reindex(after.index)).sum())
                share = interval.share(int(after.sum()), len(after))
                removed = 1 - kept / fired if fired else np.nan
                rows.append((corpus, metric, variant, stage, kind, len(after), *share, fired, removed))
            before, after = (_clips_that_fire(series) for series in (plain, values))
            share = interval.share(int(after.sum()), len(after))
            fired, removed = int(before.sum()), 1 - int((after & before).sum()) / before.sum() if before.any() else np.nan
            rows.append((corpus, metric, variant, stage, "unrelated, any of the corpus", len(after), *share, fired, removed))
    columns = ["corpus", "metric", "variant", "filter", "pairs", "n", "fires", "low", "high", "n_fired_unfiltered", "removed"]
    return pd.DataFrame(rows, columns=columns)


def _clips_that_fire(fires: pd.Series) -> pd.Series:
    """Whether any pair of a clip fires, for every clip of the unrelated moving pairs."""
    pairs = fires[fires.index.get_level_values("control") == "unrelated-moving"]
    sides = [pairs.groupby(level=side).any() for side in ("first", "second")]
    return pd.concat(sides).groupby(level=0).any().sort_index()


def validation_exhibit(
    table: pd.DataFrame, variants: Mapping[str, str], level: float,
    chance: Mapping[str, Mapping[str, tuple[int, int]]] = MappingProxyType({}),
) -> Exhibit:  # fmt: skip
    """Table 1: one row for each metric on each corpus, as the audit uses the metric.

    Args:
        table: rows of validation_table, with the column corpus.
        variants: motion metric -> the variant of the configuration. The strictest filter counts.
        level: level of the intervals.
        chance: corpus -> metric -> how many of how many real clips match by chance, see matched_by_chance.
    """
    rows, thresholds = [], {}
    for (corpus, metric), own in table.groupby(["corpus", "metric"], sort=False):
        own = own[own["variant"] == variants.get(metric, own["variant"].iloc[0])]
        own = own[own["filter"] == max(own["filter"], key=len)] if len(own) else own
        fires, silent = own[own["expected"] == "fires"], own[own["expected"] == "silent"]
        if not len(fires):
            continue
        hardest = fires.loc[fires["recall"].idxmin()] if fires["recall"].notna().any() else fires.iloc[0]
        thresholds[metric] = own["threshold"].iloc[0]
        rows.append({
            "Corpus": corpus, "Metric": METRICS[metric].label.format(k="k"), "Compared by": hardest["variant"],
            "Recall": percent((fires["recall"] * fires["n_positive"]).sum() / fires["n_positive"].sum()),
            "Hardest copy": hardest["control"],
            "Recall there": f"{hardest['recall'] * hardest['n_positive']:.0f} of {hardest['n_positive']}"
                if hardest["n_positive"] else NOTHING,
            "AUC there": area(*hardest[["auc", "auc_low", "auc_high"]]),
            "Baseline false positives": " of ".join(map(str, chance.get(corpus, {}).get(metric, ()))) or NOTHING,
            "Look-alike false positives": _fired(silent),
        })  # fmt: skip
    note = (
        f"Thresholds: {_named(thresholds)}. Recall: on edited copies, which a metric must find. "
        f"{BASELINE} "
        "Look-alike: negative controls, such as camera moves. "
        f"Parentheses: {level_words(level)}. Every control, variant and filter is a row of the CSV."
    )
    caption = "Metric validation: recall on edited copies, and false positives."
    return cut_exhibit(Exhibit(caption, note, pd.DataFrame(rows)), "metrics")


def _fired(silent: pd.DataFrame) -> str:
    """Share of the silent controls of a metric that reach its threshold."""
    if not len(silent):
        return NOTHING
    fired = (silent["false_positive_rate"] * silent["n_negative"]).sum()
    return f"{fired:.0f} of {silent['n_negative'].sum()}"


def _named(thresholds: Mapping[str, float]) -> str:
    return ", ".join(f"{name} {value:.3g}" for name, value in thresholds.items())
