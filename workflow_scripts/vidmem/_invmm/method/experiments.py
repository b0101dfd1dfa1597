"""Two experiments of Ma et al. (arXiv 2405.05846): detection (their Table 1) and the ablation of the weight (Figure 3)."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np
import pandas as pd

from ..._base.statistics import IntervalRule, tpr_at_fpr
from ..._records.outputs.inversions import DETECTION, WEIGHT
from .groups import NEGATIVE
from .outcome import ranks, replicated_images

FALSE_POSITIVE_RATE = 0.01
DETECTORS = ("invmm", "magnitude", "loss")
DETECTION_COLUMNS = DETECTION.names
ABLATION_COLUMNS = WEIGHT.names
ALL_IMAGES = "all images"


def by_image(scores: pd.DataFrame, evidence: pd.DataFrame, min_copies: int) -> pd.DataFrame:
    """A row for each inversion and image, with its group and its value by each of DETECTORS. A high value says memorized.

    Args:
        scores, evidence: see membership_table.
        min_copies: without stated groups, the images with so many copies are compared with the held-out ones.
            If there are none, all training images are.
    """
    columns = ["model", "image_id", "copies", "split", "group", "magnitude", "loss", "secmi"]
    order = scores.assign(invmm=ranks(scores)).groupby(["model", "image_id"])["invmm"].mean()
    images = evidence.reindex(columns=columns)
    is_duplicated = images["copies"] >= min_copies
    has_none = ~images["model"].isin(images.loc[is_duplicated, "model"])
    usual = np.select([images["split"] == "heldout", is_duplicated, has_none], ["held-out", "duplicated", "training"], "")
    return images.assign(
        group=images["group"].astype(object).where(images["group"].notna(), usual),
        invmm=[order[key] for key in zip(images["model"], images["image_id"])],
    )


def n_above_all(positive: pd.Series, negative: pd.Series) -> int:
    """The positives that outscore every negative."""
    return int((positive > negative.max()).sum())


def detection_table(images: pd.DataFrame, interval: IntervalRule, seed: int) -> pd.DataFrame:
    """How well each detector tells each group from the negatives of its inversion. `images` is a table of by_image."""
    rows = []
    for model, own in images.groupby("model"):
        for against, negative in own[own["group"].isin(NEGATIVE)].groupby("group"):
            for group, positive in own[~own["group"].isin(["", *NEGATIVE])].groupby("group"):
                for method in (name for name in DETECTORS if own[name].notna().all()):
                    values = positive[method].to_numpy(float), negative[method].to_numpy(float)
                    area = interval.auc(*values, positive["image_id"], negative["image_id"], seed)
                    point = tpr_at_fpr(*values, FALSE_POSITIVE_RATE)
                    found = interval.share(round(point.tpr * len(positive)), len(positive))
                    counts = len(positive), len(negative), n_above_all(positive[method], negative[method])
                    rows.append((model, group, against, method, *counts, *area, *found, point.fpr))
    return pd.DataFrame(rows, columns=DETECTION_COLUMNS)


def ablation_table(
    scores: pd.DataFrame, images: pd.DataFrame, weights: Mapping[str, str], interval: IntervalRule
) -> pd.DataFrame:
    """The rate of success and the mean score with each weight, on the images that were inverted with all of them.

    A weight that replicates only the easy images has a low mean. So `common_score` is that of the images which all replicate.

    Args:
        weights: inversion -> its weight in words.
    """
    runs = {model: scores[scores["model"] == model] for model in weights}
    replicated = pd.concat({model: replicated_images(own) for model, own in runs.items()}, axis=1, join="inner")
    group_of = images[images["model"] == next(iter(weights))].set_index("image_id")["group"].reindex(replicated.index)
    groups = {ALL_IMAGES: replicated} | {name: own for name, own in replicated.groupby(group_of) if name}
    rows = []
    for group, found in groups.items():
        is_common = found.all(axis=1)
        for model, own in runs.items():
            means = own[own["status"] == "replicated"].groupby("image_id")["score"].mean().reindex(found.index)
            count = int(found[model].sum())
            success = len(found), count, *interval.share(count, len(found))
            common = int(is_common.sum()), means[is_common].mean()
            rows.append((weights[model], model, group, *success, means[found[model]].mean(), *common))
    return pd.DataFrame(rows, columns=ABLATION_COLUMNS)
