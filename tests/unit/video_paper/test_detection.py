"""Detection: cases, scores, detectors and the rows of a model."""

from __future__ import annotations

import numpy as np
import pandas as pd
import pytest

from guidance_cases import guidance_table, some_prompts
from vidmem._video_paper.detection.detectors import Detector, load_detector, save_detectors
from vidmem._video_paper.detection.evaluation import (
    best_f1,
    metric_case,
    one_step_scores,
    planted_cases,
    prompt_magnitudes,
    sample_numbers,
)
from vidmem.errors import VidmemError


def test_magnitudes_are_means_of_means(stream):
    rows = [
        (f"p-{prompt}-s{sample}", f"p-{prompt}", step, frame, quantity, float(stream.uniform(1, 2)))
        for prompt in range(3) for sample in range(12) for step in range(3) for quantity in ("content", "motion", "latent")
        for frame in range(4 - (quantity == "motion"))
    ]  # fmt: skip
    table = guidance_table(rows)
    samples = sample_numbers(table["clip_id"])
    assert samples["p-1-s11"] == 11
    found = prompt_magnitudes(table, samples, 2, 11)
    chosen = [(r[1], r[4], r[5]) for r in rows if r[2] < 2 and not r[0].endswith("-s11")]
    for prompt in range(3):
        by_hand = {q: np.mean([v for p, k, v in chosen if p == f"p-{prompt}" and k == q]) for q in ("content", "motion")}
        assert found.loc[f"p-{prompt}", "content"] == pytest.approx(by_hand["content"])
        assert found.loc[f"p-{prompt}", "motion"] == pytest.approx(by_hand["motion"])
    assert found["conditional"].isna().all()  # not recorded, so not zero
    shuffled = prompt_magnitudes(table.sample(frac=1, random_state=0), samples, 2, 11)
    pd.testing.assert_frame_equal(found, shuffled)


def test_planted_cases_keep_kinds_and_counts_apart():
    cases = {(case.data, case.copies): case.labels for case in planted_cases(some_prompts(), 16)}
    assert set(cases) == {("video", "16+"), ("video", "1"), ("image", "16+")}
    assert cases["video", "16+"].sum() == 6
    assert (~cases["video", "16+"]).sum() == 121
    assert "p-one-0" not in cases["video", "16+"].index
    assert "p-still-0" not in cases["video", "16+"].index
    assert set(cases["video", "1"][cases["video", "1"]].index) == {"p-one-0", "p-one-1"}


def test_metric_case_leaves_out_what_could_not_be_scored():
    verdicts = pd.DataFrame({"prompt_id": list("abcd"), "n_ok": [1, 1, 0, 1], "defined": [True, True, True, False],
                             "flagged": [True, False, False, False]})  # fmt: skip
    assert metric_case(verdicts).labels.to_dict() == {"a": True, "b": False}


def test_best_f1_against_every_threshold(stream):
    positive, negative = stream.integers(3, 9, 12).astype(float), stream.integers(0, 6, 20).astype(float)
    by_hand = []
    for threshold in np.unique(np.r_[positive, negative]):
        hits, alarms = (positive >= threshold).sum(), (negative >= threshold).sum()
        by_hand.append(2 * hits / (hits + alarms + len(positive)))
    assert best_f1(positive, negative) == pytest.approx(max(by_hand))


def test_one_step_scores_are_of_the_audited_prompts():
    rows = [
        ("p-0-s0", "p-0", 0, 0, "one_step", 2.0),
        ("p-0-s1", "p-0", 0, 0, "one_step", 4.0),
        ("n-1-s0", "n-1", 0, 0, "one_step", 9.0),
    ]
    found = one_step_scores(guidance_table(rows), some_prompts())
    assert found[["prompt_id", "value"]].to_numpy().tolist() == [["p-0", 3.0], ["n-1", 9.0]]


def test_detectors_are_saved_with_their_negatives(tmp_path, stream):
    path = tmp_path / "m.json"
    save_detectors(path, [Detector("m", "content", stream.uniform(0, 1, 150), 0.9)])
    back = load_detector(path, "content")
    assert len(back.negatives) == 150
    assert (back.negatives >= back.threshold(0.02)).sum() == 3
    with pytest.raises(VidmemError, match="at least 1000 for a rate of 0.001"):
        back.threshold(0.001)
    with pytest.raises(VidmemError, match="one of"):
        load_detector(path, "motion")
    path.write_text("[1]")
    with pytest.raises(VidmemError, match="detectors of format"):
        load_detector(path)


def test_a_list_of_memorised_prompts_is_no_list_of_negatives():
    """Prompts of a file without a clip of the corpus: nothing is known of them, whatever their copies column says."""
    prompts = some_prompts()
    listed = pd.DataFrame({"prompt_id": ["q1", "q2"], "prompt": "a", "target": "", "split": "", "copies": 0})
    for case in planted_cases(pd.concat([prompts, listed]), 16):
        assert not {"q1", "q2"} & set(case.labels.index)
