"""What verified copies and rates per sample do to the calibration, the advice and the gate."""

import copy

import pandas as pd
import pytest

from vidmem._audit.calibrate.threshold_choice import choose_thresholds
from vidmem._audit.calibrate.thresholds import choose_in_force
from vidmem._audit.report.training_to_fix import LOOK_AT_IT, TRAIN_LESS, clips_to_fix
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.limits import check_limits
from vidmem._tools.gate.rows import COLUMNS, gate_text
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


def verdict(items=(), replayed=0, baseline=0.0):
    ids = [f"p{number:03d}" for number in range(200)]
    kind = {"definition": {"metric": "gsscd", "threshold": 0.6, "false_positive_rate": 0.01}, "share": 0.0, "high": 0.1}
    content = kind | {"share": replayed / 200, "held_out": {"share": baseline}}
    content["verified"] = {"n": len(items), "of": 200, "training": [[*item] for item in items]}
    model = {"prompts": ids, "n_prompts": 200, "replayed": {"content": ids[:replayed], "motion": []}, "content": content}
    model |= {"motion": kind, "prompted": True, "n_failed": 0, "training": {"n_clips": 9, "n_compared": 9}}
    made = {"models": {"m": model}, "provenance": {"corpus_sha256": "a"}, "answer": {"margin": 0.1, "missing": 0.1}}
    return copy.deepcopy(made)


def gate(now, before, **section):
    table = pd.DataFrame(compare_verdicts(now, before, {"margin": 0, "common": 0.9, **section}, 0.95), columns=COLUMNS)
    return table["passes"].all(), gate_text(table)


def test_the_gate_fails_on_a_newly_copied_item_beyond_the_allowance():
    passes, text = gate(verdict(["ab", "x"]), verdict(["bc"]), too_few="pass")
    assert (passes, "1 training item is newly copied, allowed 0\n      new: x\n" in text) == (False, True)
    assert gate(verdict(["ab", "x"]), verdict(["bc"]), new_copies=1)[0]
    assert gate(verdict(["ab"]), verdict(["bc", "x"]))[0]


def with_findings(found, sha256, neighbours=0):
    check = {"neighbours": {"n": 0, "of": neighbours}}
    found["models"]["m"]["content"]["findings"] = {"copies": {"baseline": {"n": 60}}, "check": check, "scenes_memorized": False}
    found["models"]["m"]["generated_sha256"] = sha256
    return found


def test_in_a_narrow_domain_the_gate_goes_by_copies():
    before = with_findings(verdict("a", 180, 0.95), "old", 55)
    assert gate(with_findings(verdict("a", 195, 0.95), "new", 55), before)[0]
    more = with_findings(verdict("a", 180, 0.95), "new", 55)
    more["models"]["m"]["content"]["verified"]["n"] = 50
    assert not gate(more, before)[0]
    assert not gate(with_findings(verdict("ab", 180, 0.95), "new", 55), before)[0]


def test_the_gate_fails_where_no_rise_could_show_unless_templates_explain_the_baseline():
    now, before = verdict(replayed=200, baseline=1.0), verdict(replayed=200, baseline=1.0)
    passes, text = gate(now, before)
    assert (passes, "the baseline is 100 %, so no increase could be detected" in text) == (False, True)
    real = {"n": 100, "rate": 0.01, "low": 0.0, "high": 0.05}
    for made in (now, before):
        made["models"]["m"]["content"] |= {"templates": {"replayed": []}, "per_sample": {"baseline": real}}
    assert gate(now, before)[0]
    now["models"]["m"]["content"]["templates"]["replayed"] = now["models"]["m"]["prompts"][:30]
    assert not gate(now, before)[0]


def test_many_samples_of_a_prompt_blind_the_gate_only_if_the_older_rate_is_high():
    for replayed, passes in ((40, True), (195, False)):
        made = verdict(replayed=replayed, baseline=0.14)
        made["models"]["m"]["content"]["tries"] = 16
        assert gate(made, made)[0] == passes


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
    assert (passes, "no verification, so rates are compared" in text, "in another way: threshold" in text) == (True,) * 3
    assert not gate(verdict(["a"], 30), released)[0]


def exposing(sources, answer="replays"):
    made = verdict()
    exposed = [{"name": name, "training": [item]} for name, item in sources.items()]
    made["models"]["m"]["content"] |= {
        "answer": answer,
        "memorized": {"n": 200, "rate": len(sources) / 200, "sources": exposed},
    }
    return made


def test_on_request_the_gate_fails_on_a_newly_exposed_source():
    before, now = exposing({"baby": "a", "b.mp4": "b"}), exposing({"baby": "c", "pitch": "b", "flute": "x"})
    passes, text = gate(now, before, new_sources=0)
    assert (passes, "1 training source is newly exposed, allowed 0\n      new: x\n" in text) == (False, True)
    assert gate(now, before)[0]
    assert gate(now, before, new_sources=1)[0]
    assert gate(exposing({"flute": "x"}, "no evidence"), before, new_sources=0)[0]
    assert [row["passes"] for limit in (0.01, 0.02) for row in check_limits(now, {"memorized_rate": limit})] == [False, True]


def test_the_baseline_of_a_verdict_without_sources_does_not_blind_the_gate():
    now = exposing({"baby": "a"})
    now["models"]["m"]["training_sources"] = {"found_by": "their folders"}
    passes, text = gate(now, verdict(["a"], baseline=0.95), new_sources=0)
    assert (passes, "into other sources" in text) == (True, True)


def test_memorized_samples_below_a_calibrated_threshold_fail_the_gate():
    now, before = exposing({}), exposing({})
    for model, count in ((now["models"]["m"], 30), (before["models"]["m"], 0)):
        model["content"]["definition"]["false_positive_rate"] = 0.01
        model["content"]["memorized"]["prompts"] = model["prompts"][:count]
    assert [gate(now, before)[0], gate(now, now)[0]] == [False, True]


@pytest.mark.parametrize(("score", "passes"), [(0.55, True), (0.65, False)])
def test_a_lower_calibrated_threshold_is_no_rise(score, passes):
    now = verdict(replayed=30)
    model = now["models"]["m"]
    model["content"]["definition"]["threshold"] = 0.5
    model["replayed_scores"] = {"content": dict.fromkeys(model["replayed"]["content"], score)}
    assert gate(now, verdict())[0] == passes
