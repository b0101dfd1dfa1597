"""What verified copies and rates per sample do to the calibration, the advice and the gate."""

import copy

import pandas as pd
import pytest

from gate_verdicts import text_of
from vidmem._audit.calibrate.threshold_choice import choose_thresholds
from vidmem._audit.calibrate.thresholds import choose_in_force
from vidmem._report.training_to_fix import LOOK_AT_IT, TRAIN_LESS, clips_to_fix
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.rows import COLUMNS
from vidmem.errors import VidmemError


@pytest.mark.parametrize(
    ("chance", "copies", "value"), [(0.99, [], 0.4), (0.9, [0.8] * 9 + [0.95], 0.4), (0.7, [0.8] * 9 + [0.2] * 20, 0.7)]
)
def test_a_threshold_that_copies_cannot_reach_is_not_used(chance, copies, value):
    kinds = ["leave-one-out"] * 100 + ["positive"] * len(copies)
    scores = pd.DataFrame({"value": [chance] * 100 + copies, "kind": kinds, "metric": "gsscd", "normalisation": "raw"})
    found = choose_in_force({"content": "calibrated"}, choose_thresholds(scores, 0.01), 0.4)["gsscd"]
    assert (found.value, "edited copies" in found.unused) == (pytest.approx(value), value == 0.4)


@pytest.mark.parametrize(("verified", "score", "action"), [(0, 0.52, LOOK_AT_IT), (1, 0.52, TRAIN_LESS), (1, 0.0, TRAIN_LESS)])
def test_only_a_verified_copy_leads_to_advice_on_the_training(verified, score, action):
    row = {"clip_id": "a", "corpus": "c", "caption": "", "copies": 1, "motion_verdict": False, "content_verified": verified}
    found = {"verdict": True, "times": 1, "score": score, "model": "m", "generated": "g", "generated_file": ""}
    training = pd.DataFrame([row | {f"content_{key}": value for key, value in found.items()}])
    assert list(clips_to_fix(training, pd.DataFrame({"target": []}), {("c", "content"): 0.3})["action"]) == [action]


def verdict(items=(), replayed=0):
    ids = [f"p{number:03d}" for number in range(200)]
    kind = {"definition": {"metric": "gsscd", "threshold": 0.6, "false_positive_rate": 0.01}, "share": 0.0, "high": 0.1}
    content = kind | {"share": replayed / 200}
    content["verified"] = {"n": len(items), "of": 200, "training": [[*item] for item in items]}
    model = {"prompts": ids, "n_prompts": 200, "replayed": {"content": ids[:replayed], "motion": []}, "content": content}
    model |= {"motion": kind, "prompted": True, "n_failed": 0, "training": {"n_clips": 9, "n_compared": 9}}
    made = {"models": {"m": model}, "provenance": {"corpus_sha256": "a"}, "answer": {"margin": 0.1, "missing": 0.1}}
    return copy.deepcopy(made)


def gate(now, before, **section):
    table = pd.DataFrame(compare_verdicts(now, before, {"margin": 0, "common": 0.9, **section}, 0.95), columns=COLUMNS)
    return table["passes"].all(), text_of(table)


def test_the_gate_fails_on_a_newly_copied_item_beyond_the_allowance():
    passes, text = gate(verdict(["ab", "x"]), verdict(["bc"]), too_few="pass")
    assert (passes, "1 training item is newly copied, allowed 0\n      new: x\n" in text) == (False, True)
    assert gate(verdict(["ab", "x"]), verdict(["bc"]), new_copies=1)[0]
    assert gate(verdict(["ab"]), verdict(["bc", "x"]))[0]


def test_against_a_verdict_without_verification_the_gate_compares_rates_and_says_so():
    released = verdict()
    released["models"]["m"]["content"]["definition"] = {"metric": "gsscd", "threshold": 1.0, "false_positive_rate": 0.01}
    assert "in another way: threshold" in gate(verdict(), released)[1]
    stated = copy.deepcopy(released)
    del stated["models"]["m"]["content"]["definition"]["false_positive_rate"]
    with pytest.raises(VidmemError, match="content.threshold"):
        gate(verdict(), stated)
    del released["models"]["m"]["content"]["verified"]
    passes, text = gate(verdict(["a"], 1), released)
    assert (passes, "no verification" in text, "in another way: threshold" in text) == (True,) * 3
    assert not gate(verdict(["a"], 30), released)[0]


@pytest.mark.parametrize(("score", "passes"), [(0.55, True), (0.65, False)])
def test_a_lower_calibrated_threshold_is_no_rise(score, passes):
    now = verdict(replayed=30)
    model = now["models"]["m"]
    model["content"]["definition"]["threshold"] = 0.5
    model["replayed_scores"] = {"content": dict.fromkeys(model["replayed"]["content"], score)}
    assert gate(now, verdict())[0] == passes
