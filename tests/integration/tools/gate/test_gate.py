"""The gate: two verdicts compared prompt by prompt, and limits."""

import json
import re

import pandas as pd
import pytest

from gate_verdicts import FEW, MANY, lacking, rows, seconds, text_of, unnamed, verdict
from open_runs import run_of_job
from refusals import refused
from vidmem._base.statistics import mcnemar
from vidmem._run import paths
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.limits import check_complete, check_limits
from vidmem._tools.gate.rates import paired_difference
from vidmem._tools.gate.rows import COLUMNS, NOT_DEFINED
from vidmem._tools.gate.stage import gate
from vidmem.errors import VidmemError


@pytest.mark.parametrize(("found", "is_named"), [(0, True), (2, False)])
def test_a_low_recall_is_named_and_fails_no_model(found, is_named):
    now = verdict(FEW)
    now["models"]["m"]["motion"]["recall"] = {"found": found, "n": 4}
    row = rows(now, verdict(FEW)).loc["motion"]
    assert (row["passes"], f"only {found} of 4 edited copies" in row["note"]) == (True, is_named)


def test_a_worse_model_is_held_back_and_its_new_prompts_are_named():
    table = rows(verdict(MANY), verdict(FEW))
    row = table.loc["content"]
    assert not row["passes"]
    assert row[["before", "now", "n"]].tolist() == [3 / 40, 15 / 40, 40]
    assert row["new"].split() == MANY[3:]
    assert row["low"] > 0
    assert table.loc["motion", "passes"]
    text = text_of(table.reset_index())
    assert "FAIL  m, content: 7.5 % -> 38 % of 40 prompts" in text
    assert "difference 14 to 43 percentage points, allowed 0, p = 0.000488 (McNemar)" in text
    assert "new: p14" in text
    assert text.endswith("The models fail the gate.")


def of_a_fraction(fraction, seed=0):
    made = verdict(FEW)
    sources = [{"name": "webvid", "fraction": fraction, "seed": seed}]
    made["models"]["m"]["coverage"] = {
        "mode": "whole",
        "training": seconds(160),
        "generated": seconds(80),
        "part": {"n_searched": int(7800 * fraction), "n_listed": 7800, "sources": sources},
    }
    return made


@pytest.mark.parametrize(
    ("before", "words"), [(verdict(FEW), "all of the"), (of_a_fraction(0.5), "50 % of the"), (of_a_fraction(0.01, 7), "seed 7")]
)
def test_a_verdict_on_another_fraction_of_the_training_data_is_refused(before, words):
    with pytest.raises(VidmemError, match=f"1 % of the training data .*now, and .*{words}"):
        rows(of_a_fraction(0.01), before)


def test_a_gate_that_passes_on_a_fraction_says_so():
    now = of_a_fraction(0.01)
    text = text_of(rows(now, of_a_fraction(0.01)).reset_index(), now["models"])
    assert "Only 1 % of the training data (78 of 7,800 items) was searched." in text
    assert text.endswith("pass the gate on the searched part.")


def with_parts(made, replayed):
    """A verdict that is about parts of the picture, too."""
    for model in made["models"].values():
        model["regions"] = model["content"] | {"share": len(replayed) / model["n_prompts"]}
        model["replayed"]["regions"] = list(replayed)
    return made


def test_parts_of_the_picture_count_where_both_audits_looked_for_them():
    now, before = with_parts(verdict(FEW), MANY), with_parts(verdict(FEW), FEW)
    assert rows(now, before)["passes"].to_dict() == {"content": True, "motion": True, "regions": False}
    alone = rows(now, verdict(FEW)).loc["regions"]
    assert alone["passes"]
    assert alone["note"] == f"{NOT_DEFINED} in one of the verdicts"
    assert [row["passes"] for row in check_limits(verdict(FEW), {"regions_share": 0.5})] == [False]
    assert [row["passes"] for row in check_limits(now, {"regions_share": 0.5})] == [True]


def test_chance_and_the_margin_let_a_model_through():
    assert rows(verdict(FEW), verdict(MANY))["passes"].all()
    assert rows(verdict([*FEW, "p09"]), verdict(FEW))["passes"].all()  # one prompt is chance
    assert rows(verdict(MANY), verdict(FEW), margin=0.3)["passes"].all()
    assert text_of(rows(verdict(FEW), verdict(FEW)).reset_index()).endswith("The models pass the gate.")


def test_the_interval_of_a_paired_difference_covers_it(stream):
    covered = 0
    for _ in range(2000):
        new, gone, _ = stream.multinomial(60, [0.25, 0.05, 0.7])
        interval = paired_difference(int(new), int(gone), 60, 0.95)
        covered += interval.low <= 0.2 <= interval.high
    assert 0.93 < covered / 2000 < 0.98


def test_mcnemar_is_a_sign_test():
    assert mcnemar(8, 0) == pytest.approx(2 / 2**8)
    assert mcnemar(0, 0) == mcnemar(3, 3) == 1


FEW_NEW = "four new prompts, too few to decide"


def test_too_few_new_prompts_to_tell_are_no_pass():
    table = rows(verdict(MANY[:5], prompts=7), verdict(MANY[:1], prompts=7))
    assert table.loc["content", ["p", "passes", "note"]].tolist() == [0.125, False, f"{FEW_NEW}; set a limit or add prompts"]
    assert table.loc["motion", ["passes", "note"]].tolist() == [True, ""]
    text = text_of(table.reset_index())
    assert re.search("FAIL  m, content: more prompts.*chance.*doubt", text)
    assert "14 % -> 71 % of 7 prompts" in text
    assert f"\n      {FEW_NEW}; set a limit or add prompts\n" in text


@pytest.mark.parametrize(("section", "passes"), [
    ({"too_few": "pass"}, True), ({"too_few": "fail"}, False),
    ({"limits": {"content_share_high": 0.9}}, True), ({"limits": {"motion_share": 0.9}}, False),
])  # fmt: skip
def test_the_configuration_or_a_limit_of_the_same_kind_lets_too_few_through(section, passes):
    row = rows(verdict(MANY[:4]), verdict([]), **section).loc["content"]
    assert (row["passes"], row["note"]) == (passes, FEW_NEW if passes else f"{FEW_NEW}; set a limit or add prompts")
    assert not rows(verdict(MANY), verdict([]), **section).loc["content", "passes"]  # enough to tell


def test_too_few_are_counted_in_words():
    now, before = verdict(MANY[:1], prompts=7), verdict([], prompts=7)
    assert rows(now, before).loc["content", "note"].startswith("one new prompt, too few")
    assert rows(verdict(MANY[:10]), verdict([]), level=0.999).loc["content", "note"].startswith("10 new prompts, too few")
    now["models"]["m"]["prompted"] = False
    assert re.match("one new sample, too few.*limit.*add samples", rows(now, before).loc["content", "note"])


def test_too_few_prompts_that_are_not_named_are_no_pass():
    before = unnamed(verdict(MANY[:1], prompts=7))
    row = rows(verdict(MANY[:5], prompts=7), before).loc["content"]
    assert (row["test"], row["passes"]) == ("Fisher", False)
    assert re.search("rate rose, too few.*limit.*add prompts.*not name its prompts", row["note"])
    assert rows(verdict(MANY[:1], prompts=7), before)["passes"].all()


@pytest.mark.parametrize(
    ("new", "gone", "total", "passes"), [(1, 0, 7, False), (1, 0, 40, True), (9, 3, 20, False), (9, 3, 200, True)]
)
def test_a_rise_by_chance_passes_if_a_notable_one_is_ruled_out(new, gone, total, passes):
    ids = verdict([], prompts=total)["models"]["m"]["prompts"]
    row = rows(verdict(ids[gone : gone + new], prompts=total), verdict(ids[:gone], prompts=total)).loc["content"]
    assert row["p"] > 0.05
    assert (row["passes"], "too few to decide" in row["note"]) == (passes, not passes)


@pytest.mark.parametrize("margin", [0.0, 0.1])
@pytest.mark.parametrize(("older", "size"), [(verdict, 20), (lambda *made: unnamed(verdict(*made)), 19), (verdict, 7)])
def test_more_new_prompts_never_let_a_model_through(older, size, margin):
    section = {"margin": margin, "common": 0.9}
    ids = verdict([], prompts=size)["models"]["m"]["prompts"]
    for gone in range(size):
        before, passes = older(ids[:gone], (), size), []
        for new in range(size - gone + 1):
            row = next(compare_verdicts(verdict(ids[gone : gone + new], prompts=size), before, section, 0.95))
            passes.append(row["passes"])
            assert row["passes"] or row["difference"] > margin
        assert passes == sorted(passes, reverse=True), f"{gone} gone"


def test_mcnemar_decides_and_not_the_interval():
    """Five new prompts of 40: the interval lies above 0, and the exact test cannot tell them from chance."""
    row = rows(verdict(MANY[:5]), verdict([]), too_few="pass").loc["content"]
    assert row["low"] > 0
    assert (row["p"], row["passes"]) == (2 / 2**5, True)
    assert not rows(verdict(MANY[:5]), verdict([]), level=0.9).loc["content", "passes"]
    row = rows(verdict(MANY[:6]), verdict([])).loc["content"]
    assert (row["p"], row["passes"]) == (2 / 2**6, False)
    assert rows(verdict(MANY[:6]), verdict([]), margin=6 / 40).loc["content", "passes"]  # at the margin is let through


def test_shares_are_of_the_prompts_in_both_audits():
    now, before = verdict(["p00", "p38", "p39"]), verdict(["p01"])
    now["models"]["m"]["prompts"] = now["models"]["m"]["prompts"][1:]
    row = rows(now, before, margin=0.1).loc["content"]
    assert row[["before", "now", "n"]].tolist() == [1 / 39, 2 / 39, 39]
    assert (row["new"], row["gone"]) == ("p38 p39", "p01")
    said = "both rates are of the 39 prompts in both audits (40 before, 39 now)"
    assert row["note"] == said
    assert f"\n      {said}\n" in text_of(rows(now, before, margin=0.1).reset_index())


def test_too_few_prompts_in_both_audits_are_refused_by_name():
    few = verdict(["p01"], prompts=35)
    refused(lambda: rows(few, verdict(FEW)), "90 % of the prompts", "35 of 40; old only: p35, p36, p37", "prompts of model m")
    refused(lambda: rows(verdict(FEW), few), "35 of 40; new only: p35, p36, p37", "gate.common")
    assert rows(few, verdict(FEW), common=35 / 40)["n"].tolist() == [35, 35]
    assert rows(verdict([], prompts=36), verdict([]))["n"].tolist() == [36, 36]  # nine tenths are enough


def test_clips_of_a_model_without_prompts_are_called_clips():
    now, before = verdict(FEW), verdict(FEW)
    for made in (now, before):
        made["models"]["m"]["prompted"] = False
    assert "7.5 % -> 7.5 % of 40 samples flagged, difference" in text_of(rows(now, before).reset_index())
    now["models"]["m"]["n_failed"] = 40
    assert [row["note"] for row in check_complete(now)] == ["40 of 40 samples could not be compared"]


def test_a_model_that_is_gone_fails_and_a_new_one_is_named():
    now, before = verdict(FEW), verdict(FEW)
    now["models"]["fresh"] = before["models"]["old"] = now["models"]["m"]
    table = rows(now, before).set_index("model")
    assert table["passes"].tolist() == [True, True, True, False]
    assert table.loc["fresh", "note"] == "new, compared with nothing"
    assert table.loc["old", "note"] == "is not in the new verdict"
    text = text_of(rows(now, before).reset_index())
    assert f"pass  fresh, against: {table.loc['fresh', 'note']}\nFAIL  old, against: {table.loc['old', 'note']}\n" in text
    assert [row["model"] for row in check_limits(now, {"content_share": 0.5})] == ["m", "fresh"]


def test_a_share_that_is_not_defined_is_a_row():
    now, before = verdict(FEW), verdict(FEW)
    before["models"]["m"]["motion"]["share"] = None
    assert rows(before, now).loc["motion", ["passes", "note"]].tolist() == [False, NOT_DEFINED]
    now["models"]["m"]["motion"]["share"] = None  # a model of images has no motion, before and now
    assert rows(now, before).loc["motion", ["passes", "note"]].tolist() == [True, f"{NOT_DEFINED} in either verdict"]
    for made in (now, before):
        made["models"]["m"]["content"]["share"] = None
    assert not rows(now, before)["passes"].any()  # nothing is left that was compared


def test_limits_are_checked():
    found = list(check_limits(verdict(FEW), {"content_share": 0.1, "content_share_high": 0.5}))
    assert [(row["rule"], row["passes"]) for row in found] == [("content_share", True), ("content_share_high", False)]
    undefined = verdict(FEW)
    undefined["models"]["m"]["motion"]["share"] = None
    (row,) = check_limits(undefined, {"motion_share": 0.0})
    assert (row["kind"], row["now"], row["passes"], row["note"]) == ("motion", None, False, NOT_DEFINED)
    text = text_of(pd.DataFrame([*found, row], columns=COLUMNS))
    assert "FAIL  m, content_share_high: 90 %, allowed 50 %" in text
    assert "FAIL  m, motion_share: not checked: the rate is not defined" in text


@pytest.mark.parametrize(("part", "reason"), [
    ({"compared": 5}, "73 of 78 training items could not be compared"),
    ({"failed": 40}, "40 of 40 prompts produced no sample"),
    ({"compared": 0, "failed": 5}, "78 of 78 training items could not be compared; 5 of 40 prompts produced no sample"),
])  # fmt: skip
def test_an_audit_that_saw_little_is_held_back(part, reason):
    (row,) = check_complete(lacking(**part))
    assert (row["model"], row["rule"], row["passes"], row["note"]) == ("m", "missing", False, reason)
    text = text_of(pd.DataFrame([row], columns=COLUMNS))
    assert text == f"FAIL  m, missing: {reason}\nThe models fail the gate."


def test_a_verdict_says_how_much_may_be_missing():
    assert list(check_complete(lacking(compared=71, failed=4))) == []  # 7 of 78 and 4 of 40 are at most a tenth
    strict = lacking(compared=71, failed=4) | {"answer": {"margin": 0.1, "missing": 0.0}}
    assert len(list(check_complete(strict))) == 1


def test_an_older_audit_that_saw_little_is_no_yardstick():
    refused(lambda: rows(verdict(FEW), lacking(compared=5)), "released verdict", "73 of 78 training items", "model m")
    refused(
        lambda: rows(verdict(FEW), lacking(failed=40)),
        "released verdict",
        "40 of 40 prompts produced no sample",
        "not the new one",
    )


def test_the_stage_fails_and_writes_what_it_found(tmp_path):
    def passes(file, against, section):
        paths.VERDICT.below(tmp_path).write_text(file.read_text())
        return gate(run_of_job(tmp_path, against=against, gate=section, level=0.95)) == 0

    for name, content in (("now", MANY), ("before", FEW)):
        (tmp_path / f"{name}.json").write_text(json.dumps(verdict(content)))
    section = {"margin": 0.0, "common": 0.9, "limits": {}}
    arguments = tmp_path / "now.json", str(tmp_path / "before.json"), section
    assert not passes(*arguments)
    assert "FAIL" in (tmp_path / "gate.txt").read_text()
    assert len(pd.read_csv(tmp_path / "gate.csv")) == 2
    limits = section | {"limits": {"content_share": 0.5}}
    (tmp_path / "blind.json").write_text(json.dumps(lacking(compared=5)))
    assert not passes(tmp_path / "blind.json", "", limits)
    assert pd.read_csv(tmp_path / "gate.csv")["passes"].tolist() == [False, True]
    assert passes(tmp_path / "before.json", "", limits)
    assert not passes(tmp_path / "before.json", "", section)  # nothing to check is no pass
    other = lacking(compared=77)
    other["provenance"]["corpus_sha256"] = "b" * 64
    (tmp_path / "before.json").write_text(json.dumps(other))
    refused(lambda: passes(*arguments), "one corpus", "against")
    assert sorted(file.name for file in tmp_path.glob("gate.*")) == ["gate.json", "gate.md"]
    assert "one corpus" in json.loads((tmp_path / "gate.json").read_text())["refusal"]["expected"]
    assert "gate: refused" in (tmp_path / "gate.md").read_text()


def test_clips_that_show_nothing_pass_no_gate_whatever_else_is_said_of_them():
    made = verdict([])
    made["models"]["m"] |= {"doubt": "its clips look like noise"}
    made["models"]["m"]["content"] |= {"answer": "inconclusive", "reason": "there are too few clips to tell"}
    (row,) = check_complete(made)
    assert (row["passes"], row["note"]) == (False, "its clips look like noise")
    made["models"]["m"]["content"] |= {"answer": "replays"}
    assert not list(check_complete(made))
