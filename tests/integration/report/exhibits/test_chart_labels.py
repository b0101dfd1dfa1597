"""A chart fits a page. No legend or label covers data or other words, even with many models of long names."""

from itertools import product

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
import pytest
from matplotlib.text import Text

from printed_figures import COLUMN, PAGE, TEXT, assert_legible, assert_printable
from vidmem._base.statistics import IntervalRule
from vidmem._invmm.exhibits.scores import (
    inversion_distribution,
    inversion_membership,
    inversion_sampling,
    inversion_scores,
    inversion_training_steps,
)
from vidmem._models.generation.detector_records import DETECTORS
from vidmem._report.exhibits.calibration import calibration_figure, normalisation_figure
from vidmem._report.exhibits.detection import detection_roc, magnitude_steps
from vidmem._report.exhibits.figures import save_figure
from vidmem._report.exhibits.memorization import copies_figure, training_figure
from vidmem._report.exhibits.score_distributions import GROUPS, score_distributions

MODELS = [f"a-text-to-video-model-of-a-long-name-that-fills-a-line-{number}" for number in range(5)]
METRICS = {"gsscd": "GSSCD", "ofs_k": "OFS-3"}


def table(random, **levels):
    """All combinations of some levels, with random numbers in the columns that `random` names."""
    rows = pd.DataFrame(product(*levels.values()), columns=list(levels))
    stream = np.random.default_rng(0)
    return rows.assign(**{name: stream.random(len(rows)) for name in random.split()})


def roc(models):
    scores = table(" ".join(DETECTORS), label=[True, False] * 9)
    cases = {"videos, 16+ repeats": scores, "images, 16+ repeats": scores.drop(columns="joint"), "flagged by content": scores}
    return detection_roc([{"model": name, "case": case, "labels": scores["label"], "scores": own}
                          for name in models for case, own in cases.items()])  # fmt: skip


def calibrated(corpora):
    kinds = ["held-out", "leave-one-out", "positive"] * 100
    return table("value", corpus=corpora, metric=METRICS, normalisation=["raw", "normalised"], kind=kinds)


def factors(**levels):
    shares = "replicated_share share_low share_high score auc auc_low auc_high"
    return table(shares, n_images=[3], n_replicated=[2], **levels)


RATES = "content_share content_low content_high motion_share motion_low motion_high low high mean_own_gsscd"
STEPS = dict(zip(MODELS, range(0, 10**6, 10**5)))
REPEATS = [0, 1, 4, 16, 64]
CHARTS = {
    "roc": roc,
    "scores": lambda models: score_distributions(
        table("value", metric=METRICS, group=[f"{name}:\n{split}" for name in models for split in GROUPS.values()] * 9),
        dict.fromkeys(METRICS, (0.4, 0.512)),
    ),
    "magnitudes": lambda models: magnitude_steps(
        table("value", model=models, quantity=["content", "motion"], step=range(50), flagged=[True, False])
    ),
    "copies": lambda models: copies_figure(table(RATES, model=models, data=["video", "image"], copies=REPEATS, n=[1])),
    "training": lambda models: training_figure(
        table(RATES, model=MODELS, kind=["all"], n_prompts=[5]), {name: STEPS for name in models}
    ),
    "calibration": lambda corpora: calibration_figure(
        calibrated(corpora[:4]), METRICS, dict.fromkeys(product(corpora, METRICS), 0.512), 0.2, IntervalRule()
    ),
    "normalisation": lambda corpora: normalisation_figure(calibrated(corpora[:2]), METRICS, 0.2),
    "inversions": lambda models: inversion_scores(
        table("score", model=models, copies=REPEATS, descriptor=["sscd"], n_seeds=[100], n_replicated=[10])
        .eval("score = score / 999")
    ),
    "distribution": lambda models: inversion_distribution(table("score", model=models, split=["member", "image", "heldout"])),
    "membership": lambda models: inversion_membership(
        table("auc auc_low auc_high replicated_share", model=models, method=["loss", "secmi", "invmm"], copies=REPEATS[1:],
              n_positive=[2], n_negative=[2])
    ),
    "checkpoints": lambda _: inversion_training_steps(factors(factor=["training_steps"], level=[1000, 90_000, 100_000])),
    "sampling": lambda levels: inversion_sampling(factors(factor=["sampler", "guidance", "preset"], level=levels)),
}  # fmt: skip
ALWAYS_NARROW = {"copies", "training", "inversions", "checkpoints", "sampling"}
"""The charts that fit a column with five models, too."""


@pytest.mark.parametrize("name", CHARTS)
def test_a_chart_of_one_model_fits_a_column(tmp_path, name):
    figure = CHARTS[name](["Net"])
    save_figure(figure, tmp_path / "chart.png")
    assert_printable(tmp_path / "chart.pdf")
    assert figure.get_figheight() <= PAGE
    assert_legible(figure)
    assert name in ("scores", "sampling") or "Net" not in (tmp_path / "chart.svg").read_text()


@pytest.mark.parametrize("name", CHARTS)
def test_a_chart_of_five_long_names_fits_a_page(name):
    figure = CHARTS[name](MODELS)
    assert figure.get_figwidth() == (COLUMN if name in ALWAYS_NARROW else TEXT)
    assert figure.get_figheight() <= PAGE
    assert_legible(figure)
    assert figure.axes[-1].get_xlabel()
    assert all(axis.get_ylabel() or name in ("scores", "inversions") for axis in figure.axes)
    plt.close(figure)


@pytest.mark.parametrize("name", ["roc", "scores", "magnitudes", "copies", "inversions", "distribution", "membership"])
def test_long_names_that_differ_at_their_ends_are_told_apart(name):
    figure = CHARTS[name](MODELS)
    words = " ".join(text.get_text() for text in figure.findobj(Text))
    assert all(model[-3:] in words for model in MODELS)
    plt.close(figure)


def test_a_detector_looks_as_in_the_legend_in_every_panel():
    figure = roc(MODELS[:1])
    looks = {(line.get_label(), line.get_color()) for axis in figure.axes for line in axis.lines}
    (legend,) = figure.legends
    assert looks == {(text.get_text(), line.get_color()) for text, line in zip(legend.get_texts(), legend.get_lines())}
    plt.close(figure)
