"""Validation of the metrics on pairs with a known answer, and what the natural motion filter does."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from types import MappingProxyType

import numpy as np
import pandas as pd

from ..._audit.calibrate.control_plan import STAGED, expected_answers
from ..._audit.calibrate.region_controls import REGION_CONTROLS
from ..._audit.calibrate.validation import FILTERS, unrelated_control
from ..._audit.decide.baseline import unseen_clips
from ..._base.statistics import IntervalRule, precision_recall
from ..._config.descriptor_words import DEFAULT_DESCRIPTOR
from ..._metrics.motion_comparison import variants_of
from ..._metrics.registry import METRICS, UNFILTERED, metric_label, metric_names
from ..._records.outputs.validation import FILTER_ABLATION, METRIC_VALIDATION
from .run import Run
from .table_files import NOTHING, ROWS, Exhibit, counted, cut_exhibit, number, percent, without_gaps
from .table_layouts import side_by_side
from .table_words import term

VALIDATION_COLUMNS = METRIC_VALIDATION.names
_COMPARED = ("value", "control", "first", "second", "cluster")
type Pairs = pd.DataFrame | Mapping[str, np.ndarray]
"""Scored pairs, with those columns."""
WORDS = {True: "fires", False: "silent", None: "either"}
"""What the table says of a control: must the metric fire on it?"""

REAL_ITEMS = (
    "Real items are the held-out ones, or the training items if none is left. Each is searched in the whole corpus, "
    "and one without a score counts as not flagged."
)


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
    deciding = [run.settings[kind]["metric"] for kind in run.kinds]
    exhibit = validation_exhibit(whole, variants, chance, run.settings["motion"]["k"], deciding, run.descriptor)
    run.save_table("metric_validation", whole, exhibit)
    ablation = pd.concat(ablations, ignore_index=True)
    rates = ablation.assign(cell=list(map(percent, ablation["fires"], ablation["low"], ablation["high"])))
    run.save_table("filter_ablation", ablation, side_by_side(rates[rates["n"] > 0], ["corpus", "metric", "pairs"], "filter"))


def matched_by_chance(run: Run, corpus: str) -> dict[str, tuple[int, int]]:
    """Metric -> how many of how many real items of the baseline match some training clip: chance as an audit meets it."""
    real, thresholds = unseen_clips(run, corpus), run.thresholds(corpus)
    counts = {}
    for metric, own in real.scores.groupby("metric"):
        if (name := str(metric).removesuffix(UNFILTERED)) in thresholds and not run.in_force[corpus][name].is_waived:
            counts[str(metric)] = int((own["value"] >= thresholds[name]).sum()), len(real.clips)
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
        answers = expected_answers(metric)
        columns = {name: group[name].to_numpy() for name in _COMPARED if name in group}
        negatives = _of_controls(columns, [unrelated_control(metric)])
        fires = _of_controls(columns, [name for name, answer in answers.items() if answer])
        for control, answer in answers.items():
            own = _of_controls(columns, [control])
            if control in REGION_CONTROLS and not len(own["value"]):
                continue  # they are made only where regions are looked up
            positive, negative = (fires, own) if answer is False else (own, negatives)
            row = compare(positive, negative, thresholds[metric], interval, seed)
            rows.append((metric, variant, stage, control, WORDS[answer], *row, corpus))
    return pd.DataFrame(rows, columns=VALIDATION_COLUMNS)


def _of_controls(columns: Mapping[str, np.ndarray], controls: list[str]) -> dict[str, np.ndarray]:
    """The pairs of some controls. There are hundreds of such classes, for which tables would be slow."""
    is_chosen = np.isin(columns["control"], controls)
    return {name: values[is_chosen] for name, values in columns.items()}


def compare(positive: Pairs, negative: Pairs, threshold: float, interval: IntervalRule, seed: int) -> tuple:
    """The columns from n_positive to false_positive_rate, but expected: two classes of pairs judged by a threshold."""
    ours, theirs = np.asarray(positive["value"]), np.asarray(negative["value"])
    area = interval.auc(ours, theirs, _clusters(positive), _clusters(negative), seed)
    if np.isnan(threshold):
        return len(ours), len(theirs), *area, *[np.nan] * 4
    precision, recall = precision_recall(ours, theirs, threshold)
    alarms = float((theirs >= threshold).mean()) if len(theirs) else np.nan
    return len(ours), len(theirs), *area, threshold, precision, recall, alarms


def _clusters(part: Pairs) -> np.ndarray:
    """What a bootstrap draws for each pair: its cluster, [n], or both of its clips, [n, 2]."""
    return np.column_stack([part["first"], part["second"]]) if _is_pairing(part) else np.asarray(part["cluster"])


def _is_pairing(part: Pairs) -> bool:
    """Whether both clips of a pair can be in many pairs, so that a bootstrap has to draw clips on both sides."""
    return set(part["control"]) <= {"unrelated", "unrelated-moving", "human", "walkers-apart", *STAGED}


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
            fire_in_both = (values & plain.reindex(values.index)).to_numpy()
            of_plain, of_values = (series.index.get_level_values("control").to_numpy() for series in (plain, values))
            for kind, controls in kinds.items():
                is_own = np.isin(of_values, controls)
                after = values.to_numpy()[is_own]
                fired, kept = int(plain.to_numpy()[np.isin(of_plain, controls)].sum()), int(fire_in_both[is_own].sum())
                share = interval.share(int(after.sum()), len(after))
                removed = 1 - kept / fired if fired else np.nan
                rows.append((corpus, metric, variant, stage, kind, len(after), *share, fired, removed))
            before, after = (_clips_that_fire(series) for series in (plain, values))
            share = interval.share(int(after.sum()), len(after))
            fired, removed = int(before.sum()), 1 - int((after & before).sum()) / before.sum() if before.any() else np.nan
            rows.append((corpus, metric, variant, stage, "unrelated, any of the corpus", len(after), *share, fired, removed))
    return pd.DataFrame(rows, columns=FILTER_ABLATION.names)


def _clips_that_fire(fires: pd.Series) -> pd.Series:
    """Whether any pair of a clip fires, for every clip of the unrelated moving pairs."""
    pairs = fires[fires.index.get_level_values("control") == "unrelated-moving"]
    sides = [pairs.groupby(level=side).any() for side in ("first", "second")]
    return pd.concat(sides).groupby(level=0).any().sort_index()


def with_and_without_filter(table: pd.DataFrame, variants: Mapping[str, str]) -> pd.DataFrame:
    """The rows of each metric in the audit's variant, without the filter and with all of it, as the column `filtered` says."""
    if table.empty:
        return table.assign(filtered="")
    parts = []
    for (_, metric), own in table.groupby(["corpus", "metric"], sort=False):
        own = own[own["variant"] == variants.get(metric, own["variant"].iloc[-1])]
        strictest = max(own["filter"], key=len, default="none")
        stages = {strictest: "with"} | {"none": "without" if METRICS[metric].kind == "motion" else ""}
        parts.append(own.assign(filtered=own["filter"].map(stages), place=metric_names().index(metric)))
    return pd.concat(parts).dropna(subset="filtered").sort_values(["corpus", "place", "filter"])


def validation_exhibit(
    table: pd.DataFrame, variants: Mapping[str, str],
    chance: Mapping[str, Mapping[str, tuple[int, int]]] = MappingProxyType({}), k: int | str = "k",
    deciding: Collection[str] = (), descriptor: str = DEFAULT_DESCRIPTOR,
) -> Exhibit:  # fmt: skip
    """A row for each metric on each corpus. A motion metric has two, without and with the natural motion filter.

    Args:
        table: rows of validation_table, with the column corpus.
        variants: motion metric -> the variant of the configuration.
        chance: corpus -> metric -> how many of how many real clips match by chance, see matched_by_chance.
        k: frame pairs in a motion window.
        deciding: the metrics of the verdict. Only they are printed if the table would be too long.
    """
    rows = []
    shown = with_and_without_filter(table, variants)
    if deciding and shown.groupby(["corpus", "metric", "filter"]).ngroups > ROWS:
        shown = shown[shown["metric"].isin(deciding)]
    presets = shown.loc[shown["filtered"] == "", "variant"].unique()
    for (corpus, metric, _), own in shown.groupby(["corpus", "metric", "filter"], sort=False):
        first = own.iloc[0]
        searched = metric + UNFILTERED if first["filtered"] == "without" else metric
        rows.append({
            "Corpus": corpus, "Descriptor": ", ".join(presets),
            "Metric": f"{metric_label(metric, k, descriptor)} {_at(first['threshold'])}",
            "Motion filter": first["filtered"], **_pair_cells(own),
            "Real items flagged": counted(*chance.get(corpus, {}).get(searched, (0, 0))),
        })  # fmt: skip
    cells = pd.DataFrame(rows).fillna(NOTHING).replace({NOTHING: None}).dropna(axis="columns", how="all")
    explained = {
        "Metric": "Each metric is named with its threshold.",
        "AUC": "Copies are edited videos of the corpus. The AUC separates them from unrelated pairs; F1 counts all pairs.",
        "Look-alike pairs flagged": "Look-alikes, such as one camera move over two photographs, should not be flagged.",
        "Real items flagged": REAL_ITEMS,
    }
    notes = [note for column, note in explained.items() if column in cells]
    notes += [] if "AUC" in cells else ["No copies were tested, because the corpus has no suitable videos to make them from."]
    caption = "Every metric at its threshold, on pairs with known ground truth."
    if not rows:
        return Exhibit(caption, "The corpus yields no such pairs.", pd.DataFrame())
    why = "the corpus yields no such pairs, or the real items were not searched with that metric and filter"
    return cut_exhibit(without_gaps(Exhibit(caption, " ".join(notes), cells), why), "rows")


def _at(threshold: float) -> str:
    return "without a threshold" if np.isnan(threshold) else f"at {threshold:.3g}"


def _pair_cells(rows: pd.DataFrame) -> dict[str, str]:
    """What a metric makes of all kinds of copies together, of the kind with the lowest recall, and of the other pairs."""
    fires, silent = (rows[rows["expected"] == expected] for expected in ("fires", "silent"))
    copies = fires[fires["n_positive"] > 0].sort_values(["recall", "auc"])
    sizes, found = copies["n_positive"], copies["recall"] * copies["n_positive"]
    unrelated, alike = _fired(fires.head(1)), _fired(silent)
    is_defined = len(copies) > 0
    if rows["threshold"].isna().all():
        return {"AUC": number(np.average(copies["auc"], weights=sizes) if is_defined else np.nan)}
    return {
        # This mean is the AUC of all copies, because every kind has the same negatives.
        "AUC": number(np.average(copies["auc"], weights=sizes) if is_defined else np.nan),
        "F1": number(2 * found.sum() / (found.sum() + sizes.sum() + unrelated[0] + alike[0]) if is_defined else np.nan),
        "Copies flagged (recall)": counted(found.sum(), sizes.sum()),
        "Hardest kind of copy": (
            f"{term(copies['control'].iloc[0])}: {counted(found.iloc[0], sizes.iloc[0])}" if is_defined else NOTHING
        ),
        "Unrelated pairs flagged": counted(*unrelated),
        "Look-alike pairs flagged": counted(*alike),
    }


def _fired(rows: pd.DataFrame) -> tuple[float, int]:
    """How many of how many negatives of some rows reach the threshold."""
    return (rows["false_positive_rate"] * rows["n_negative"]).sum(), rows["n_negative"].sum()
