"""The guard's default detector: fitted from probes, stored in a file, and equal to its row in the tables."""

import json

import numpy as np
import pandas as pd
import pytest

from guidance_cases import guidance_table, some_prompts
from vidmem._base.statistics import auc
from vidmem._models.generation.detector_records import STABILITY_WEIGHT, STABLE_FROM
from vidmem._video_paper.detection.detectors import Detector, guard_scores, load_detector, save_detectors
from vidmem._video_paper.detection.evaluation import detector_scores, planted_cases
from vidmem._video_paper.detection.probed_model import ProbedModel
from vidmem._video_paper.detection.standard_scores import fit_scales
from vidmem.errors import VidmemError

PROMPTS = some_prompts().assign(status="ok")
NEGATIVE = PROMPTS["split"].isin(["negative", "heldout"]).to_numpy()
VALUES = pd.DataFrame(
    np.random.default_rng(0).normal([30, 1], [5, 0.3], (len(PROMPTS), 2)), PROMPTS["prompt_id"], ["content", "stability"]
)


def probed(values):
    rows = [
        (f"{prompt}-s0", prompt, int(name == "stability"), 0, name, value) for (prompt, name), value in values.stack().items()
    ]
    return ProbedModel(PROMPTS, PROMPTS.iloc[:0], guidance_table(rows))


def default_of(values, folder):
    save_detectors(folder / "m.json", probed(values).detectors("m", 16, {}))
    return load_detector(folder / "m.json")


def by_hand(values):
    magnitude, stability = ((values - values[NEGATIVE].mean()) / values[NEGATIVE].std()).to_numpy().T
    return magnitude + STABILITY_WEIGHT * np.maximum(stability - STABLE_FROM, 0)


def test_a_new_file_has_the_joint_detector_as_its_default(tmp_path):
    detector = default_of(VALUES, tmp_path)
    assert detector.quantity == "joint"
    assert detector.negatives == pytest.approx(np.sort(by_hand(VALUES)[NEGATIVE]))
    assert guard_scores("joint", VALUES, detector.scales).to_numpy() == pytest.approx(by_hand(VALUES))
    entries = json.loads((tmp_path / "m.json").read_text())["quantities"]
    assert [name for name, entry in entries.items() if "scales" in entry] == ["joint"]


def test_the_tables_judge_the_score_of_the_guard():
    case = next(planted_cases(PROMPTS, 16))
    scores = detector_scores(probed(VALUES).first_steps(), case, PROMPTS, 0)["joint"]
    assert scores.to_numpy() == pytest.approx(pd.Series(by_hand(VALUES), VALUES.index)[scores.index].to_numpy())


def test_low_stability_does_not_hide_a_high_magnitude():
    values = pd.DataFrame({"content": 3.0, "stability": [-5.0, 0.0]})
    assert guard_scores("joint", values, {"content": [0, 1], "stability": [0, 1]}).tolist() == [3, 3]


def test_without_stability_the_default_is_the_magnitude(tmp_path):
    assert default_of(VALUES[["content"]], tmp_path).quantity == "content"


def test_negatives_without_a_spread_give_no_joint_detector(tmp_path):
    assert default_of(VALUES.assign(content=1.0), tmp_path).quantity == "stability"


def test_a_joint_detector_needs_its_scales():
    with pytest.raises(VidmemError, match="scales of"):
        Detector("m", "joint", np.zeros(100), 0.9)


@pytest.mark.parametrize("model", ["first", "retrained"])
def test_the_study_states_the_areas_of_todays_joint_score(root, model):
    folder = root / "benchmarks/studies/detection"
    table = pd.read_csv(folder / f"prompts-{model}.csv")
    scores = guard_scores("joint", table, fit_scales(table.loc[table["copies"] == 0, ["content", "stability"]]))
    copied = table["gsscd"] >= 0.5
    counts = f"| {copied.sum()} / {(~copied).sum()} |"
    (row,) = [line for line in (folder / "README.md").read_text(encoding="utf-8").splitlines() if counts in line]
    assert row.split(" | ")[4].startswith(f"{auc(scores[copied].to_numpy(), scores[~copied].to_numpy()):.3f},")
