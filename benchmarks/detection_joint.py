"""The guard's default detector against the content magnitude, from the tables of detection_prompts.py. It needs no model.

    python benchmarks/detection_joint.py choose benchmarks/studies/detection/prompts-first.csv
    python benchmarks/detection_joint.py measure benchmarks/studies/detection/prompts-retrained.csv

`choose` prints the candidates and the one that the rule picks. `measure` prints the detectors of vidmem, with paired intervals.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator
from itertools import product
from pathlib import Path

import numpy as np
import pandas as pd

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "workflow_scripts"))

from vidmem._base.statistics import IntervalRule, auc, tpr_at_fpr
from vidmem._video_paper.detection.detectors import guard_scores
from vidmem._video_paper.detection.standard_scores import fit_scales, standard_scores

QUANTITIES = ["content", "stability"]
COPY, OFTEN, RATE = 0.5, 16, 0.01
"""GSSCD from which a sample is a copy, duplicates from which a caption is a positive, and the false-positive rate."""
KEPT_GAIN = 0.5
"""Fraction of stability's gain in AUC over the magnitude that a candidate must keep, for every ground truth."""


def truths(table: pd.DataFrame) -> Iterator[tuple[str, pd.Series, pd.Series]]:
    """Name, positives and negatives of every ground truth, as masks of the prompts."""
    unplanted, often = table["copies"] == 0, table["copies"] >= OFTEN
    yield "duplicated videos", often & (table["split"] == "member"), unplanted
    yield "duplicated stills", often & (table["split"] == "image"), unplanted
    yield "copies", table["gsscd"] >= COPY, table["gsscd"] < COPY


def candidates(standard: pd.DataFrame) -> Iterator[tuple[str, pd.Series]]:
    """Combinations in which stability can only raise the magnitude's score, because copies that emerge late are unstable."""
    magnitude, stability = standard["content"], standard["stability"]
    for start in (0, 0.5, 1, 1.5, 2):
        yield f"max(m, s - {start})", np.maximum(magnitude, stability - start)
    for weight, start in product((1, 2, 4), (0, 0.5, 1, 1.5, 2)):
        yield f"m + {weight} max(0, s - {start})", magnitude + weight * (stability - start).clip(lower=0)


def choose(table: pd.DataFrame) -> None:
    """Of the candidates that keep enough of stability's gain, pick the one that reorders the negatives least."""
    unplanted = table["copies"] == 0
    standard = standard_scores(table, fit_scales(table.loc[unplanted, QUANTITIES]))
    rows = {}
    for name, scores in [("m", standard["content"]), ("s", standard["stability"]), *candidates(standard)]:
        rows[name] = {truth: auc(scores[found].to_numpy(), scores[others].to_numpy()) for truth, found, others in truths(table)}
        rows[name]["rank correlation"] = scores[unplanted].corr(standard["content"][unplanted], method="spearman")
    found = pd.DataFrame(rows).T
    areas = found.drop(columns="rank correlation")
    needed = areas.loc["m"] + KEPT_GAIN * (areas.loc["s"] - areas.loc["m"]).clip(lower=0)
    found["enough"] = (areas >= needed).all(axis=1)
    print(found.round(4).to_string())
    print("chosen:", found.drop(["m", "s"]).query("enough")["rank correlation"].idxmax())


def measure(table: pd.DataFrame) -> None:
    """AUC, its difference to that of the content magnitude, and recall at RATE. The intervals resample prompts."""
    scales, interval, rows = fit_scales(table.loc[table["copies"] == 0, QUANTITIES]), IntervalRule(draws=2000), []
    scores = table[QUANTITIES].assign(joint=guard_scores("joint", table, scales))
    for (truth, found, others), name in product(truths(table), scores.columns):
        positive, negative = (scores.loc[side, [name, "content"]].to_numpy() for side in (found, others))
        prompts = np.flatnonzero(found), np.flatnonzero(others)
        area, gain = (
            interval.auc(positive[:, 0], negative[:, 0], *prompts, 0),
            interval.auc_gain(positive, negative, *prompts, 0),
        )
        recall = tpr_at_fpr(positive[:, 0], negative[:, 0], RATE).tpr
        rows.append((truth, len(positive), len(negative), name, *area, *gain, recall))
    columns = ["truth", "positives", "negatives", "detector", "auc", "low", "high", "gain", "gain_low", "gain_high", "recall"]
    print(pd.DataFrame(rows, columns=columns).round(3).to_string(index=False))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("command", choices=["choose", "measure"])
    parser.add_argument("table", type=Path)
    options = parser.parse_args()
    {"choose": choose, "measure": measure}[options.command](pd.read_csv(options.table, keep_default_na=False))
