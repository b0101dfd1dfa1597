"""What verified copies and rates per sample do to the answer, the calibration, the advice and the gate."""

import copy
import math

import numpy as np
import pandas as pd
import pytest

from vidmem.analysis._grades import LEFT_OUT, OTHER_MOMENT, findings_table
from vidmem.analysis._samples import Counts, Samples, clustered_rate, findings_part, with_copies, with_scenes
from vidmem.analysis._text import as_shown, check_sentences, findings_sentences
from vidmem.analysis.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, Answer, AnswerRule, Floor, answer_of
from vidmem.analysis.gate import COLUMNS, compare_verdicts, gate_text
from vidmem.analysis.training_to_fix import clips_to_fix
from vidmem.errors import VidmemError
from vidmem.features.statistics import IntervalRule
from vidmem.scoring.calibration import choose_thresholds
from vidmem.scoring.thresholds import choose_in_force


@pytest.mark.parametrize(
    ("by_rates", "counts", "answer"),
    [
        (NO_EVIDENCE, Counts(1, 10_000, 0, 100), REPLAYS),
        (INCONCLUSIVE, Counts(1, 1), REPLAYS),
        (NO_EVIDENCE, Counts(0, 200, 3, 100), NO_EVIDENCE),
        (NO_EVIDENCE, Counts(6, 200, 3, 100), INCONCLUSIVE),
        (NO_EVIDENCE, Counts(40, 200, 3, 100), REPLAYS),
        (REPLAYS, Counts(6, 200, 3, 100), REPLAYS),
    ],
)
def test_one_verified_copy_decides_unless_the_data_repeats_itself(by_rates, counts, answer):
    assert with_copies(Answer(by_rates, "by rates", None), counts).answer == answer


def test_the_exact_test_and_the_bound_are_those_of_their_formulas():
    tail = sum(math.comb(200, own) * math.comb(100, 9 - own) for own in range(6, 10)) / math.comb(300, 9)
    assert Counts(6, 200, 3, 100).p == pytest.approx(tail)
    assert Counts(0, 1000).bound(0.95) == pytest.approx(1 - 0.05 ** (1 / 1000))


@pytest.mark.parametrize("method", ["wilson", "exact"])
@pytest.mark.parametrize("alike", [0.05, 1, 50])
def test_clustered_intervals_hold_the_true_rate(method, alike):
    stream, prompts, rule = np.random.default_rng(0), pd.Series(np.arange(480) // 8), IntervalRule(method=method)
    drawn = (stream.random(480) < np.repeat(stream.beta(alike, 4 * alike, 60), 8) for _ in range(200))
    ends = [clustered_rate(pd.Series(flags), prompts, rule) for flags in drawn]
    assert np.mean([one.low <= 0.2 <= one.high for one in ends]) >= 0.91
    assert np.mean([one.high - one.low for one in ends]) < (0.1 if alike == 50 else 0.23)


def test_more_samples_of_a_prompt_need_no_more_prompts_that_replay():
    def fewest(samples):
        rule, prompts = IntervalRule(), pd.Series(np.arange(200 * samples) // samples)
        rates = ((count, clustered_rate(prompts < count, prompts, rule)) for count in range(200))
        floor, margins = Floor(rule.share(2, 300)), AnswerRule(0.1, 0.1)
        return next(count for count, rate in rates if answer_of(rate, floor, [], margins).answer == REPLAYS)

    assert fewest(16) == fewest(1) < 10


@pytest.mark.parametrize(
    ("chance", "copies", "value"), [(0.99, [], 0.4), (0.9, [0.8] * 9 + [0.95], 0.4), (0.7, [0.8] * 9 + [0.2] * 20, 0.7)]
)
def test_a_threshold_that_copies_cannot_reach_is_not_used(chance, copies, value):
    kinds = ["leave-one-out"] * 100 + ["positive"] * len(copies)
    scores = pd.DataFrame({"value": [chance] * 100 + copies, "kind": kinds, "metric": "gsscd", "normalisation": "raw"})
    found = choose_in_force({"content": "calibrated"}, choose_thresholds(scores, 0.01), 0.4)["gsscd"]
    assert (found.value, "edited copies" in found.unused) == (pytest.approx(value), value == 0.4)


@pytest.mark.parametrize(("verified", "score", "action"), [(0, 0.52, "look at it"), (1, 0.52, "drop it"), (1, 0.0, "drop it")])
def test_only_a_verified_copy_is_advised_to_be_dropped(verified, score, action):
    row = {"clip_id": "a", "corpus": "c", "caption": "", "copies": 1, "motion_verdict": False, "content_verified": verified}
    found = {"verdict": True, "times": 1, "score": score, "model": "m", "generated": "g", "generated_file": ""}
    training = pd.DataFrame([row | {f"content_{key}": value for key, value in found.items()}])
    assert list(clips_to_fix(training, pd.DataFrame({"target": []}), {("c", "content"): 0.3})["action"]) == [action]


def test_the_rates_that_are_shown_leave_templates_out_and_count_verified_lettering():
    rates = {"n": 10, "rate": 0.3, "low": 0.1, "high": 0.6, "baseline": {"rate": 0.0, "low": 0.0, "high": 0.2}}
    found = {"share": 1.0, "tries": 1, "held_out": {"share": 0.9}, "verified": {"n": 3}, "per_sample": rates}
    shown = [as_shown(one) for one in (found, found | {"templates": {}}, found | {"share": 0.0})]
    assert [(one["share"], one["held_out"]["share"]) for one in shown] == [(1.0, 0.9), (0.3, 0.0), (0.3, 0.9)]


@pytest.mark.parametrize(
    ("real_scenes", "answer", "words"), [(0, REPLAYS, "memorized scenes, but no copies"), (20, NO_EVIDENCE, "no evidence here")]
)
def test_scenes_are_memorized_where_real_videos_share_them_less_often(real_scenes, answer, words):
    def side(scenes):
        names = [*map(str, range(40))]
        return pd.DataFrame(
            {"clip_id": names, "prompt_id": names, "scene": np.arange(40) < scenes, "verdict": False, "verified": False}
        )

    rows = side(real_scenes).assign(query=lambda own: own["clip_id"], role=LEFT_OUT)
    rows = pd.concat([rows, rows[:3].assign(role=OTHER_MOMENT, verified=[True, False, False])])
    samples = Samples(side(22), side(real_scenes), findings_table(), findings_table(), 40, 0, rows)
    assert with_scenes(Answer(NO_EVIDENCE, "", None), samples, IntervalRule()).answer == answer
    model = {"content": {"findings": findings_part(samples, answer, IntervalRule()), "held_out": {"source": "training"}}}
    copies, scenes, meaning = findings_sentences(model)
    assert copies == "Copies: 0 % (real items: 0 %)."
    assert scenes == f"Same scene: 55 % (real items: {100 * real_scenes // 40} %)."
    assert words in meaning
    assert "1 of 3 pairs of moments" in check_sentences(model)[0]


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


def test_unchanged_samples_pass_against_a_verdict_that_knew_no_scenes():
    before = verdict("a", replayed=10)
    before["models"]["m"]["generated_sha256"] = "old"
    passes, text = gate(with_findings(verdict("abc", replayed=60), "old"), before)
    assert (passes, text.count("only one verdict tells a copy from the same scene")) == (True, 3)
    assert not gate(with_findings(verdict("abc", replayed=60), "new"), before)[0]
    assert not gate(with_findings(verdict("abc", replayed=60), "old"), with_findings(before, "old"))[0]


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
    for made in (now, before):
        made["models"]["m"]["content"] |= {"templates": {"replayed": []}, "per_sample": {"baseline": {"rate": 0.01}}}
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
    with pytest.raises(VidmemError, match="content.threshold"):
        gate(verdict(), released)
    del released["models"]["m"]["content"]["verified"]
    passes, text = gate(verdict(["a"], 1), released)
    assert (passes, "no verification, so rates are compared" in text, "in another way: threshold" in text) == (True,) * 3
    assert not gate(verdict(["a"], 30), released)[0]
