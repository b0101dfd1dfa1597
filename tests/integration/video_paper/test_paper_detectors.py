"""From a guidance pass to a score: the paper's detectors take the maximum over frames, and ours the mean."""

import json
from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest
import torch

from guidance_cases import guidance_table
from magnitude_equations import equation_6, equation_7, equation_8
from vidmem._models.generation.adapter import Request, Sample
from vidmem._models.generation.guidance import GuidancePass, guidance_magnitudes
from vidmem._models.generation.shard import guidance_rows
from vidmem._report.exhibits import detection
from vidmem._tools.mitigation.comparison import harmless_magnitude
from vidmem._video_paper.detection.detectors import Detector, load_detector, save_detectors
from vidmem._video_paper.detection.evaluation import as_table, detector_scores, not_defined_row, planted_cases
from vidmem._video_paper.detection.probed_model import ProbedModel
from vidmem.errors import VidmemError

PROMPTS = pd.DataFrame({"prompt_id": list("abcd"), "split": ["member", *["negative"] * 3], "copies": [16, 0, 0, 0]}).assign(
    prompt="text", target="", status="ok"
)


@pytest.fixture
def predictions(stream):
    """[prompt, step, branch, C, F, H, W]. The first prompt has weak guidance, except in one frame of each step."""
    values = stream.normal(size=(4, 2, 2, 3, 8, 4, 5))
    values[0] *= 0.3
    values[0, 0, 0, :, 2] += 4
    values[0, 1, 0, :, 5] += 4
    return values


def recorded(predictions):
    rows = []
    for number, prompt in enumerate(PROMPTS["prompt_id"]):
        steps = []
        for conditional, unconditional in torch.tensor(predictions[number]).movedim(2, -1).flatten(3):
            found = guidance_magnitudes(GuidancePass(unconditional[None], unconditional[None], conditional[None]))
            steps.append({name: values[0].numpy() for name, values in found.items()} | {"stability": [number]})
        rows += guidance_rows(Sample(Request(prompt, "text", 0), np.zeros(0), guidance=steps))
    return ProbedModel(PROMPTS, PROMPTS.iloc[:0], guidance_table(rows))


def scores_of(predictions):
    found = detector_scores(recorded(predictions).first_steps(), next(planted_cases(PROMPTS, 16)), PROMPTS, 0)
    return {name: scores.to_numpy() for name, scores in found.items()}


def by_hand(equation, predictions):
    return np.array([np.mean([equation(*branches) for branches in steps]) for steps in predictions])


def mean_magnitude(conditional, unconditional):
    return np.mean([equation_6(conditional[:, i], unconditional[:, i]) for i in range(conditional.shape[1])])


def test_the_score_of_an_image_is_equation_6(predictions):
    images = predictions[..., :1, :, :]
    assert scores_of(images)["content"] == pytest.approx(by_hand(equation_6, images))


@pytest.mark.parametrize(("kind", "equation"), [("content", equation_7), ("motion", equation_8)])
def test_equations_7_and_8_find_a_single_copied_frame(predictions, kind, equation):
    scores = scores_of(predictions)[kind]
    assert scores == pytest.approx(by_hand(equation, predictions))
    assert scores.argmax() == 0
    assert by_hand(mean_magnitude, predictions).argmin() == 0


def test_our_detectors_take_the_mean(predictions):
    means = by_hand(mean_magnitude, predictions)
    scores = scores_of(predictions)
    assert scores["joint"] == pytest.approx((means - means[1:].mean()) / means[1:].std(ddof=1))
    assert scores["ratio"] == pytest.approx(by_hand(mean_magnitude, np.diff(predictions, axis=4)) / means)


def test_a_file_has_maxima_for_the_guard_and_means_for_the_mitigation(predictions, tmp_path):
    path = tmp_path / "m.json"
    save_detectors(path, recorded(predictions).detectors("m", 16, {}))
    stated = {name: entry["over_frames"] for name, entry in json.loads(path.read_text())["quantities"].items()}
    assert stated == {"stability": "mean", "joint": "mean", "content": "max", "motion": "max"}
    content = load_detector(path, "content")
    assert (content.over_frames, content.auc) == ("max", 1)
    assert content.negatives == pytest.approx(np.sort(by_hand(equation_7, predictions[1:])))
    assert harmless_magnitude(path, "content", 0.5) == pytest.approx(np.median(by_hand(mean_magnitude, predictions[1:])))


def test_maxima_are_no_target_of_a_mitigation(tmp_path):
    save_detectors(tmp_path / "m.json", [Detector("m", "content", np.ones(3), 0.9, over_frames="max")])
    with pytest.raises(VidmemError, match="mean_negatives"):
        harmless_magnitude(tmp_path / "m.json", "content", 0.5)


def test_an_unknown_reduction_is_refused():
    with pytest.raises(VidmemError, match="'mean' or 'max'"):
        Detector("m", "content", np.ones(3), 0.9, over_frames="maximum")


def test_the_figure_of_the_steps_shows_the_maximum(predictions, monkeypatch):
    verdicts = PROMPTS.assign(n_ok=1, defined=True, flagged=False)
    monkeypatch.setattr(detection, "verdicts_of", lambda run, model: {"content": verdicts})
    run = SimpleNamespace(label_of={"m": "My model"}.get)
    drawn = detection.along_steps(run, "m", SimpleNamespace(guidance=recorded(predictions).probes))
    assert drawn["value"].tolist() == pytest.approx([equation_7(*branches) for steps in predictions for branches in steps])
    assert set(drawn["model"]) == {"My model"}


def test_a_printed_table_has_the_labels_even_if_two_are_equal():
    row = {"detector": "content", "steps": "1", "generations": 1, "truth": "metric", "status": "ok", "auc": 0.9}
    table = as_table([*(row | {"model": name} for name in "abd"), not_defined_row("c", "no guidance")])
    exhibit = detection.detection_exhibit(table, "content", 0.95, {"a": "LaVie", "b": "LaVie", "c": "RaMViD", "d": "Wan"})
    assert exhibit.table["Model"].tolist() == ["LaVie", "LaVie", "Wan"]
    assert "any detector on RaMViD" in exhibit.note
