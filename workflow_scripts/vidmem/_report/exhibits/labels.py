"""The metrics against labels that people gave to pairs of clips."""

from __future__ import annotations

import pandas as pd

from ..._audit.calibrate.labels import label_scores, listed_labels, name_by_set, read_labels
from ..._audit.extract.clip_features import ClipFeatures
from ..._base.statistics import IntervalRule
from ..._metrics.motion_comparison import variants_of
from ..._metrics.registry import KINDS, metrics_of, searched_metrics
from .run import Run
from .validation import VALIDATION_COLUMNS, compare, with_and_without_filter


def make(run: Run) -> None:
    """Make the table of a run. Without labels it is empty."""
    path = run.settings["labels"]["file"]
    if not path or not listed_labels(path):
        run.save_table("label_validation", pd.DataFrame(columns=VALIDATION_COLUMNS))
        return
    scores = judged_pairs(run, path)
    named = {one.name for one in [*metrics_of("content"), *searched_metrics("motion", run.settings["motion"]["metric"])]}
    thresholds = {corpus: run.shown_thresholds(corpus, named) for corpus in set(scores["corpus"])}
    table = label_table(scores, thresholds, run.interval, run.settings["seed"])
    run.save_table("label_validation", table, with_and_without_filter(table, variants_of(run.settings["motion"])))


def labelled_pairs(run: Run, path: str) -> tuple[pd.DataFrame, list[ClipFeatures], list[ClipFeatures]]:
    """The table of read_labels, with the corpus of each second clip; and the descriptors and flows of the labelled clips."""
    sets = {f"corpus-{corpus}": corpus for corpus in run.corpora}
    sets |= {f"generated-{model}": about["corpus"] for model, about in run.models.items()}
    words = {word for _, *pair, _, _ in listed_labels(path) for word in pair}
    clips = {name: run.clip_shards(name).rows(words | {word.removeprefix(f"{name}/") for word in words}) for name in sets}
    labels = read_labels(path, clips)
    named = {name.partition("/")[::2] for side in ("first", "second") for name in labels[side]}
    chosen = {name: {clip_id for own, clip_id in named if own == name} for name in sets}
    descriptors, flows = ([name_by_set(run.features(name, kind, chosen[name]), name) for name in sets] for kind in KINDS)
    return labels.assign(corpus=labels["second"].str.split("/").str[0].map(sets)), descriptors, flows


def judged_pairs(run: Run, path: str) -> pd.DataFrame:
    """Scores of the labelled pairs, see label_scores, with the corpus of each: that of its second clip.

    Args:
        path: file of the labels.
    """
    labels, descriptors, flows = labelled_pairs(run, path)
    judge = labels["corpus"]
    return pd.concat([
        label_scores(labels[judge == corpus], descriptors, flows, run.comparison(corpus)).assign(corpus=corpus)
        for corpus in sorted(set(judge))
    ], ignore_index=True)  # fmt: skip


def label_table(
    scores: pd.DataFrame, thresholds: dict[str, dict[str, float]], interval: IntervalRule, seed: int
) -> pd.DataFrame:
    """The metrics against human labels, with the columns of validation_table. Pairs labelled as copies are positive.

    Args:
        scores: scores that label_scores returns, with the corpus of every pair.
        thresholds: corpus -> metric -> threshold.
    """
    rows = []
    defined = scores[scores["value"].notna()]
    for (corpus, metric, variant, stage), group in defined.groupby(["corpus", "metric", "variant", "filter"], sort=True):
        judged = group["label"].astype(bool)
        row = compare(group[judged], group[~judged], thresholds[corpus][metric], interval, seed)
        rows.append((metric, variant, stage, "human", "fires", *row, corpus))
    return pd.DataFrame(rows, columns=VALIDATION_COLUMNS)
