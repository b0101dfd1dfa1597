"""No legend or label of a chart covers data or other words, even with many models of long names."""

from itertools import combinations, product

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
import pytest

from vidmem._audit.report.exhibits.calibration import calibration_figure, normalisation_figure
from vidmem._audit.report.exhibits.detection import detection_roc, magnitude_steps
from vidmem._audit.report.exhibits.memorization import copies_figure, training_figure
from vidmem._audit.report.exhibits.score_distributions import score_distributions
from vidmem._base.statistics import IntervalRule
from vidmem._invmm.exhibits.scores import inversion_distribution, inversion_membership
from vidmem._models.generation.detector_records import DETECTORS

MODELS = [f"a-text-to-video-model-of-a-long-name-{number}" for number in range(4)]
METRICS = {"gsscd": "GSSCD", "ofs_k": "OFS-3"}


def table(random, **levels):
    """All combinations of some levels, with random numbers in the columns that `random` names."""
    rows = pd.DataFrame(product(*levels.values()), columns=list(levels))
    stream = np.random.default_rng(0)
    return rows.assign(**{name: stream.random(len(rows)) for name in random.split()})


def roc():
    scores = table(" ".join(DETECTORS), label=[True, False] * 9)
    lacking = scores.drop(columns="joint")
    return detection_roc([{"title": name, "labels": scores["label"], "scores": own}
                          for name, own in zip(MODELS, [scores, lacking] * 2)])  # fmt: skip


def calibrated():
    kinds = ["held-out", "positive"] * 9
    return table("value", corpus=MODELS[:1], metric=METRICS, normalisation=["raw", "normalised"], kind=kinds)


RATES = "content_share content_low content_high motion_share motion_low motion_high low high mean_own_gsscd"
CHARTS = {
    "roc": roc,
    "scores": lambda: score_distributions(
        table("value", metric=["GSSCD"], group=[f"{name}:\nsplit {n}" for name in MODELS for n in range(3)]), {"GSSCD": [0.5]}
    ),
    "magnitudes": lambda: magnitude_steps(
        table("value", model=MODELS[:2], quantity=["content", "motion"], step=range(5), flagged=[True, False])
    ),
    "copies": lambda: copies_figure(table(RATES, model=MODELS, data=["video", "image"], copies=[0, 4], n=[5])),
    "training": lambda: training_figure(
        table(RATES, model=MODELS, kind=["all"], n_prompts=[5]), {"run": dict(zip(MODELS, range(4)))}
    ),
    "calibration": lambda: calibration_figure(
        calibrated(), METRICS, dict.fromkeys(product(MODELS, METRICS), 0.5), 0.2, IntervalRule()
    ),
    "normalisation": lambda: normalisation_figure(calibrated(), METRICS, 0.2),
    "distribution": lambda: inversion_distribution(table("score", model=MODELS, split=["member", "image", "heldout"])),
    "membership": lambda: inversion_membership(
        table("auc auc_low auc_high replicated_share", model=MODELS, method=["loss", "secmi", "invmm"], copies=[1, 4],
              n_positive=[2], n_negative=[2])
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", CHARTS)
def test_words_cover_neither_a_panel_nor_each_other(name):
    figure = CHARTS[name]()
    figure.draw_without_rendering()
    parts = [*figure.legends]
    for axis in figure.axes:
        groups = [label for label in axis.get_yticklabels() if "n =" in label.get_text()]
        texts = [axis.title, axis.xaxis.label, axis.yaxis.label, *axis.texts, *groups]
        parts += [axis, *filter(None, [axis.get_legend()]), *(text for text in texts if text.get_text())]
        assert axis.get_xlabel()
        assert groups or any(shared.get_ylabel() for shared in axis.get_shared_y_axes().get_siblings(axis))
    boxes = [(part, part.get_window_extent().padded(-0.5)) for part in parts]
    assert [(one, other) for (one, first), (other, second) in combinations(boxes, 2) if first.overlaps(second)] == []
    plt.close(figure)


def test_a_detector_looks_as_in_the_legend_in_every_panel():
    figure = roc()
    looks = {(line.get_label(), line.get_color()) for axis in figure.axes for line in axis.lines}
    (legend,) = figure.legends
    assert looks == {(text.get_text(), line.get_color()) for text, line in zip(legend.get_texts(), legend.get_lines())}
    plt.close(figure)
