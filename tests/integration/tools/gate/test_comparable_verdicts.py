"""Which files are verdicts, and which two verdicts the gate compares."""

import copy
import json

import pytest

from gate_verdicts import FEW, MANY, rows, verdict
from refusals import refused
from vidmem._records.verdict import METHOD
from vidmem._report.verdict_file import read_verdict
from vidmem._tools.gate.comparable import check_comparable, paired_models
from vidmem._tools.gate.comparison import compare_verdicts


def test_verdicts_that_do_not_compare_are_refused_by_name():
    now = verdict(FEW)
    other = copy.deepcopy(now)
    now["models"]["m"]["coverage"] = {"sha256": "a" * 64}
    other["models"]["m"]["coverage"] = {"sha256": "b" * 64}
    refused(lambda: check_comparable(now, other, 0.9), "one corpus", "bbbb", "against: corpus")
    now = verdict(FEW)
    other = copy.deepcopy(now)
    other["models"]["m"]["content"]["definition"]["threshold"] = 0.6
    refused(lambda: check_comparable(now, other, 0.9), "one definition", "0.5 and 0.6", "content.threshold")
    other = copy.deepcopy(now)
    other["models"]["m"]["prompts"] = ["q"]
    refused(
        lambda: check_comparable(now, other, 0.9), "90 % of the prompts in both audits", "0 of 40", "old only: q", "model m"
    )
    other = verdict(FEW, name="n")
    assert paired_models(now, other) == {"m": "n"}
    assert set(rows(now, other)["note"]) == {"compared with model n"}
    other["models"]["o"] = other["models"]["n"]
    refused(lambda: paired_models(now, other), "same name", "against")


def without(*keys):
    made = verdict(FEW)
    inner = made
    for key in keys[:-1]:
        inner = inner[key]
    del inner[keys[-1]]
    return made


@pytest.mark.parametrize(("text", "parts"), [
    ("{", ["as JSON", "Expecting property name"]), ("\udcff", ["as JSON", "decode"]), ("[]", ["format 1", "no format"]),
    ("{}", ["format 1", "no format"]), (json.dumps(verdict(FEW) | {"format": "2"}), ["format 1", "Got format '2'"]),
    (json.dumps(without("models")), ["whole verdict", "'models' is a required property"]),
    (json.dumps(verdict(FEW) | {"models": {}}), ["whole verdict", "verdict.models"]),
    (json.dumps(without("models", "m", "content", "share")), ["'share' is a required", "verdict.models.m.content"]),
    (json.dumps(without("answer", "missing")), ["'missing' is a required", "verdict.answer"]),
    (json.dumps(verdict(FEW)).replace("0.075", "NaN"), ["as JSON", "NaN is no number"]),
])  # fmt: skip
def test_a_file_that_is_no_verdict_is_refused(tmp_path, text, parts):
    path = tmp_path / "other.json"
    path.write_bytes(text.encode("utf-8", "surrogateescape"))
    refused(lambda: read_verdict(path, "against"), *parts, f"Where: against: {path}", "verdict.json of an audit")


def test_a_verdict_is_read_whole_and_a_folder_is_none(tmp_path):
    (tmp_path / "verdict.json").write_text(json.dumps(verdict(FEW)))
    assert read_verdict(tmp_path / "verdict.json", "against") == verdict(FEW)
    refused(lambda: read_verdict(tmp_path, "against"), "a verdict as JSON", "Is a directory", "against")


def test_more_clips_of_a_prompt_do_not_compare():
    before, now = verdict(MANY), verdict(MANY)
    before["models"]["m"]["content"] |= {"tries": 4}
    now["models"]["m"]["content"] |= {"tries": 1}
    refused(lambda: check_comparable(now, before, 0.9), "as many samples per prompt", "1 and 4", "use the same samples")


def defined(**kinds):
    made = verdict([])
    for kind, definition in kinds.items():
        made["models"]["m"][kind] = made["models"]["m"][kind] | {"definition": definition}
    return made


def notes(now, before):
    return [
        row["note"] for row in compare_verdicts(now, before, {"common": 0.9, "margin": 0.0}, 0.95) if row["rule"] == "against"
    ]


def test_a_verdict_by_cofs_is_compared_with_one_by_wofs_and_the_gate_says_so():
    now = defined(motion={"metric": "cofs", "threshold": 0.7, "uncalibrated": {"n": 12, "needs": 100, "reason": "alike"}})
    before = defined(motion={"metric": "wofs_k", "threshold": 0.5, "uncalibrated": {"n": 12, "needs": 100}})
    assert notes(now, before) == ["", "measured in another way: metric, threshold"]
    refused(lambda: check_comparable(before, now, 0.9), "motion.metric")  # the weaker metric would let a worse model pass
    stated = [defined(motion={"metric": "cofs", "threshold": value}) for value in (0.5, 0.6)]
    refused(lambda: check_comparable(*stated, 0.9), "motion.threshold")


def of_method(number, made):
    made["provenance"] |= {"method": number, "vidmem": f"0.{number}.0"}
    return made


def test_another_method_may_have_other_defaults_but_no_other_stated_threshold():
    before = of_method(1, defined(motion={"metric": "ofs_k", "threshold": 0.5, "views": []}))
    now = defined(motion={"metric": "wofs_k", "threshold": 0.6, "views": ["mirrored"]})
    assert notes(now, before) == ["", "measured in another way: metric, threshold, views"]
    refused(lambda: check_comparable(now, of_method(METHOD, before), 0.9), "one definition")
    before = of_method(1, verdict([]))
    calibrated = defined(content={"metric": "gsscd", "threshold": 0.6, "false_positive_rate": 0.01})
    refused(lambda: check_comparable(calibrated, before, 0.9), "content.threshold")
    refused(lambda: check_comparable(defined(content={"metric": "gsscd", "threshold": 0.6}), before, 0.9), "content.threshold")
    refused(lambda: check_comparable(defined(content={"metric": "vsscd", "threshold": 0.5}), before, 0.9), "content.metric")
    before = of_method(7, defined(motion={"metric": "cofs", "threshold": 0.5}))
    refused(lambda: check_comparable(now, before, 0.9), "motion.metric")


@pytest.mark.parametrize("kind", ["content", "motion"])
@pytest.mark.parametrize("weaker", [{"false_positive_rate": 0.0001}, {"samples": "every"}], ids=str)
def test_another_method_excuses_no_weaker_audit(kind, weaker):
    definition = {"metric": "gsscd", "threshold": 0.5, "false_positive_rate": 0.01, "samples": "any"}
    now, before = defined(**{kind: definition | weaker}), of_method(7, defined(**{kind: definition}))
    refused(lambda: check_comparable(now, before, 0.9), f"{kind}.{next(iter(weaker))}")


def test_look_alikes_under_the_lower_threshold_of_another_method_hide_no_rise():
    def scored(threshold, score):
        made = verdict(MANY)
        made["models"]["m"]["content"]["definition"] = {"metric": "gsscd", "threshold": threshold, "false_positive_rate": 0.01}
        made["models"]["m"]["replayed_scores"] = {"content": dict.fromkeys(MANY, score)}
        return made

    row = rows(scored(0.7, 0.9), of_method(7, scored(0.5, 0.55))).loc["content"]
    assert (row["before"], row["now"], row["passes"]) == (0, 15 / 40, False)


@pytest.mark.parametrize("method", [3, METHOD])
def test_other_descriptors_are_refused_but_not_other_weights_or_a_gpu(method):
    def computed_by(mark):
        made = verdict([])
        made["provenance"]["computed_by"] = ["dis side 256 grid 16", mark]
        return made

    before = of_method(method, computed_by("sscd-288 86386042eb852df1"))
    other = computed_by("sscd-distilled-160 240436cc531e2e10")
    refused(lambda: check_comparable(other, before, 0.9), "same descriptors", "sscd-distilled-160 and sscd-288")
    assert "86386042 before, 081a3658 now" in notes(computed_by("sscd-288 at 32x32 081a365800000000"), before)[0]
    assert "on a GPU" in notes(computed_by("sscd-288-gpu 86386042eb852df1"), before)[0]


def test_another_method_excuses_no_rise_and_no_other_prompts():
    before = of_method(3, verdict([]))
    assert not rows(verdict(MANY), before).loc["content", "passes"]
    refused(lambda: check_comparable(verdict([], prompts=20), before, 0.9), "prompts in both audits")
