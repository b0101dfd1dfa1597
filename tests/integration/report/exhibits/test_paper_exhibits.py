"""The numbered tables and figures show the values that they are given, on cases small enough to work out by hand."""

from types import SimpleNamespace

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
import pytest

from frames_in_memory import FramesInMemory
from guidance_cases import INTERVAL, guidance_table, probe_rows, some_prompts
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._inputs.video.regions import Box
from vidmem._report.exhibits.best_matches import best_pairs
from vidmem._report.exhibits.calibration import normalisation_figure
from vidmem._report.exhibits.detection import detection_roc, magnitude_steps
from vidmem._report.exhibits.matches import gallery
from vidmem._report.exhibits.regions import region_panel
from vidmem._report.exhibits.score_distributions import score_distributions
from vidmem._report.exhibits.validation import validation_table
from vidmem._video_paper.detection.tables import detection_tables

SIDE = 16
TRAINING = 10
SAMPLE = 200
"""The grey levels by which the two sides of a match are recognized in a figure."""


@pytest.fixture(autouse=True)
def closed_figures():
    yield
    plt.close("all")


@pytest.fixture
def match():
    training, sample = (np.full((6, SIDE, SIDE, 3), level, np.uint8) for level in (TRAINING, SAMPLE))
    videos = {"training": training, "generated": sample, "training_frame": 1, "generated_frame": 4}
    words = {"metric": "GSSCD", "label": "A model", "caption": "a cat", "prompt": "", "copies": 1}
    return videos | words | {"image": training[1], "frame": sample[4], "score": 0.7, "threshold": 0.5}


def first_image(figure) -> np.ndarray:
    return np.asarray(figure.axes[0].images[0].get_array())


def is_marked(pixels: np.ndarray) -> np.ndarray:
    """The frames are grey, so only a mark has a colour."""
    return pixels[..., 0] != pixels[..., 2]


def curves(axis) -> list:
    return [line.get_xydata().tolist() for line in axis.lines]


def test_the_validation_with_and_without_the_filter():
    """The filter clears one of two unrelated pairs, which had scored above two of three copies."""
    pairs = pd.DataFrame({"control": ["motion-twin"] * 3 + ["unrelated-moving"] * 2, "first": [*"abcde"], "second": [*"vwxyz"]})
    pairs = pairs.assign(cluster=pairs["first"], corpus="c", metric="ofs_k", variant="field max")
    values = {"none": [0.9, 0.6, 0.3, 0.7, 0.1], "static": [0.9, 0.6, 0.3, 0.0, 0.1]}
    pairs = pd.concat([pairs.assign(filter=stage, value=scores) for stage, scores in values.items()])
    table = validation_table(pairs, {"ofs_k": 0.5}, INTERVAL, 0)
    twins = table[table["control"] == "motion-twin"].set_index("filter")[["auc", "precision", "recall", "false_positive_rate"]]
    assert twins.loc["none"].tolist() == pytest.approx([4 / 6, 2 / 3, 2 / 3, 1 / 2])
    assert twins.loc["static"].tolist() == pytest.approx([1, 1, 2 / 3, 0])


def detection_of(n_content: int, n_motion: int) -> dict[str, pd.DataFrame]:
    """Tables 3 and 4 of 33 prompts. The first 20 have large magnitudes, and the first ones are flagged by each metric."""
    prompts = some_prompts(planted=20, harmless=10, stills=0).assign(target="t")
    clips = clip_table(clip_row({}, clip_id=f"{name}-s0", prompt_id=name, status="ok") for name in prompts["prompt_id"])
    scores = pd.concat(
        clips[["clip_id"]].assign(metric=metric, value=0.5, natural="", verdict=clips["prompt_id"].isin(flagged))
        for metric, flagged in (("gsscd", prompts["prompt_id"][:n_content]), ("ofs_k", prompts["prompt_id"][:n_motion]))
    )
    probes = probe_rows(prompts, shift=10)
    model = SimpleNamespace(
        probes=probes, guidance=guidance_table([]), prompts=prompts, clips=clips, scores=scores, extra_pass=False
    )
    settings = {
        "models": {"m": {"steps": 25}},
        "seed": 0,
        "detection": {"planted": 16},
        "content": {"metric": "gsscd", "samples": "any"},
        "motion": {"metric": "ofs_k", "samples": "any"},
    }
    return detection_tables(SimpleNamespace(settings=settings, interval=INTERVAL), {"m": model})


def first_step(table: pd.DataFrame, detector: str) -> list:
    rows = table[(table["truth"] == "metric") & (table["steps"] == "1")].set_index("detector")
    return rows.loc[detector, ["n_positive", "n_negative", "auc", "f1"]].tolist()


def test_the_content_detectors_take_their_truth_from_content():
    assert first_step(detection_of(n_content=20, n_motion=5)["content"], "content") == [20, 13, 1, 1]


def test_the_motion_detectors_take_their_truth_from_motion():
    assert first_step(detection_of(n_content=5, n_motion=20)["motion"], "motion") == [20, 13, 1, 1]
    assert detection_of(n_content=20, n_motion=19)["motion"]["status"].tolist() == ["not_defined"]


def test_a_gallery_marks_the_most_similar_frames(match):
    image = first_image(gallery([match]))
    middles = image[:, SIDE // 2 :: SIDE + 1]
    assert (image[:, SIDE] == 255).all()
    assert (middles[SIDE // 2] == TRAINING).all()
    assert (middles[-SIDE // 2] == SAMPLE).all()
    assert np.flatnonzero(is_marked(middles[0])).tolist() == [1]
    assert np.flatnonzero(is_marked(middles[-1])).tolist() == [4]


def test_a_gallery_of_images_has_each_beside_its_sample(match):
    image = first_image(gallery([match | {side: match[side][:1] for side in ("training", "generated")}]))
    assert (image[:, :SIDE] == TRAINING).all()
    assert (image[:, -SIDE:] == SAMPLE).all()


def test_a_gallery_takes_the_matches_at_the_threshold():
    names, values = [*"abcd"], np.array([0.9, 0.55, 0.48, 0.1])
    clips = pd.concat(
        clip_table(clip_row({}, clip_id=name, set=side) for name in names) for side in ("corpus-c", "generated-m")
    )
    scores = pd.DataFrame({"clip_id": names, "match": names, "value": values, "verdict": values >= 0.5})
    scores = scores.assign(metric="gsscd", threshold=0.5, query_frame=0, reference_frame=0, view="")
    for around, expected in ((True, [0.55, 0.48]), (False, [0.9, 0.55])):
        pairs = best_pairs("m", scores, FramesInMemory(clips), "c", "gsscd", 2, around=around)
        assert [pair.score for pair in pairs] == expected


def test_the_score_figure_draws_each_score_in_its_group():
    table = pd.DataFrame({"metric": "GSSCD", "group": ["samples", "held out", "samples"], "value": [0.9, 0.2, 0.6]})
    points, threshold = curves(score_distributions(table, {"GSSCD": [0.4]}).axes[0])
    assert [(score, round(place)) for score, place in points] == [(0.9, 0), (0.2, 1), (0.6, 0)]
    assert [score for score, _ in threshold] == [0.4, 0.4]


def test_the_detection_figure_draws_the_roc_curve():
    panel = {
        "model": "m",
        "case": "t",
        "labels": pd.Series([True, False, True, False]),
        "scores": {"content": pd.Series([4.0, 3, 2, 1])},
    }
    assert [[0, 0], [0, 0.5], [0.5, 0.5], [0.5, 1], [1, 1]] in curves(detection_roc([panel]).axes[0])


def test_the_magnitude_figure_draws_the_median_of_each_step():
    memorized = pd.DataFrame({"step": [0, 0, 0, 1, 1, 1], "value": [4.0, 5, 9, 1, 2, 9], "flagged": True})
    others = pd.DataFrame({"step": [0, 1], "value": [1.0, 3], "flagged": False})
    figure = magnitude_steps(pd.concat([memorized, others]).assign(model="m", quantity="content"))
    assert curves(figure.axes[0]) == [[[1, 5], [2, 2]], [[1, 1], [2, 3]]]


def test_the_normalization_figure_draws_raw_and_normalized_scores():
    values = {"raw": 0.61, "normalised": 0.11}
    scores = pd.DataFrame({"normalisation": [*values], "value": [*values.values()]})
    figure = normalisation_figure(scores.assign(corpus="c", metric="gsscd", kind="held-out"), {"gsscd": "GSSCD"}, 0.01)
    for axis, value in zip(figure.axes, values.values(), strict=True):
        heights, edges, _ = axis.patches[0].get_data()
        (filled,) = heights.nonzero()[0]
        assert edges[filled] <= value < edges[filled + 1]


def test_the_region_figure_outlines_both_regions(match):
    regions = {"image_box": Box(0, 0, 0.5, 0.5), "frame_box": Box(0.5, 0.5, 0.5, 0.5), "seconds": "", "found": True}
    image = first_image(region_panel([match | regions]))
    for side, corners in ((image[:, :SIDE], [[0, 0], [7, 7]]), (image[:, -SIDE:], [[8, 8], [15, 15]])):
        assert np.argwhere(is_marked(side))[[0, -1]].tolist() == corners
