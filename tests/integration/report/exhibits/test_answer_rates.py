"""The table of rates has the numbers of the answer, and says what each counts."""

import re

import pandas as pd

from counted_evidence import SECTIONS, evidence_on
from vidmem._audit.decide.table import FROM_HELD_OUT
from vidmem._report.exhibits.answer_rates import rates_exhibit, with_answer_rates
from vidmem._report.exhibits.table_files import to_markdown
from vidmem._report.verdict_keys import beyond_input


def printed(*evidence, sections=SECTIONS):
    return rates_exhibit({"a": evidence}, sections, 0.95)


def test_a_flagged_sample_is_not_counted_as_memorized():
    exhibit = printed(evidence_on("content", 192, 65, 41), evidence_on("motion", 160, 6, 4, n_real=49))
    content, motion = exhibit.table.to_dict("records")
    assert (content["Memorized samples"], content["Verified samples"]) == ("41 of 192", "41 of 192")
    assert motion["Memorization rate"].startswith("2.5 % (")
    assert (motion["Memorized samples"], motion["Flagged"]) == ("4 of 160", "6 of 160 samples, 3.8 %")
    assert motion["Flagged in the baseline"] == "0 of 49 held-out items, 0 %"
    assert "GSSCD 0.5 for content, WOFS-k 0.4 for motion" in exhibit.note


def test_the_baseline_is_that_of_the_answer_although_items_are_held_out():
    exhibit = printed(evidence_on("content", 35, 3, 1, n_real=2, n_training=11))
    assert exhibit.table["Flagged in the baseline"].tolist() == ["0 of 11 training items, 0 %"]


def test_the_rates_of_images_say_nothing_of_motion_or_prompts():
    exhibit = printed(evidence_on("content", 10, 4, 3), evidence_on("motion", 0, 0, 0))
    assert not re.search("[Mm]otion|OFS|missing|prompt", to_markdown(exhibit.table, note=exhibit.note))


def test_regions_are_only_flagged_and_need_no_threshold():
    exhibit = printed(evidence_on("regions", 10, 2, 0), sections=SECTIONS | {"regions": SECTIONS["content"]})
    assert "Memorization rate" not in exhibit.table
    assert "also flagged below the threshold" in exhibit.note


def test_a_model_without_scores_is_named():
    exhibit = rates_exhibit({"a": [evidence_on("content", 5, 1, 1)], "b": [evidence_on("content", 0, 0, 0)]}, SECTIONS, 0.95)
    assert exhibit.table["Model"].tolist() == ["a"]
    assert "No sample of b has a score." in exhibit.note


def test_the_csv_leads_with_the_answer_in_the_rows_on_all_prompts():
    shares = pd.DataFrame({"model": ["a", "a", "real"], "corpus": "c", "kind": ["all", "member", "heldout"], "n_prompts": 8})
    table = with_answer_rates(shares, {"a": [evidence_on("content", 10, 4, 3), evidence_on("motion", 8, 2, 1)]})
    assert table.columns[3] == "memorized_rate"
    rates = table[["memorized_rate", "flagged_rate", "motion_memorized_rate", "motion_flagged_rate", "motion_n_samples"]]
    assert rates.iloc[0].tolist() == [0.3, 0.4, 0.125, 0.25, 8]
    assert rates.iloc[1:].isna().all(axis=None)


def test_the_csv_has_the_verdicts_flagged_rate_for_a_model_that_is_given_frames():
    evidence = evidence_on("content", 10, 4, 0)
    evidence.findings.loc[evidence.findings.index[5:], "started_from"] = FROM_HELD_OUT
    table = with_answer_rates(pd.DataFrame({"model": ["a"], "corpus": "c", "kind": "all"}), {"a": [evidence]})
    assert table["flagged_rate"].item() == beyond_input(evidence)["rate"] == 0.8
