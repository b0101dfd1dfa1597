"""The rules of the answer, on tables of findings that are written out or drawn."""

import math
import re
from dataclasses import replace

import pandas as pd
import pytest
import scipy.stats

from stated_facts import assert_states
from stated_findings import BENCHMARK, FOUND, answer_on, held_out, rows_of
from vidmem._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, WORDS
from vidmem._audit.decide.copy_test import Copies
from vidmem._audit.decide.evidence import MEMORIZED, Evidence
from vidmem._audit.decide.recall import Recall
from vidmem._audit.decide.rules import RULES, Circumstances, answer, nothing_found
from vidmem._audit.decide.samples import Searched, sample_findings
from vidmem._audit.decide.table import FROM_HELD_OUT, FROM_TRAINING, findings_from, with_motion_of_copies
from vidmem._audit.verify.grades import HELD_OUT, LEFT_OUT
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._base.statistics import IntervalRule


def given_frames(rows, started_from, **more):
    return [row | {"sample": started_from + row["sample"], "started_from": started_from, **more} for row in rows]


CASES = [
    ("no_score", UNDEFINED, rows_of(3, unscored=3), held_out(30), {}),
    ("verified_copies", REPLAYS, rows_of(1, copy=1), [], {}),
    ("verified_copies", REPLAYS, rows_of(2000, copy=1), held_out(100), {"missing": "half is missing", "doubt": "noise"}),
    ("verified_copies", REPLAYS, rows_of(200, copy=40), held_out(100, 3), {}),
    ("verified_copies", REPLAYS, given_frames(rows_of(10, copy=8), FROM_HELD_OUT, continuation=0.1), [], {}),
    ("no_score", UNDEFINED, given_frames(rows_of(10), FROM_HELD_OUT, continuation=0.1), [], {}),
    (
        "no_baseline",
        INCONCLUSIVE,
        given_frames(rows_of(8, copy=8), FROM_HELD_OUT) + given_frames(rows_of(9), FROM_TRAINING),
        [],
        {},
    ),
    ("memorized_samples", REPLAYS, rows_of(20, copy=5, high=2), held_out(20, copy=1), {}),
    ("held_out_copies", INCONCLUSIVE, rows_of(20, copy=5, flagged=2), held_out(20, copy=1), {}),
    ("margin_missed", INCONCLUSIVE, rows_of(100, per_prompt=50), held_out(100), {"margin": 0.05}),
    ("too_much_missing", INCONCLUSIVE, rows_of(100, flagged=90), held_out(100), {"missing": "half is missing"}),
    ("memorized_samples", REPLAYS, rows_of(100, flagged=90), held_out(100), {"doubt": "noise"}),
    ("memorized_samples", REPLAYS, rows_of(200, copy=6, flagged=90), held_out(100, 3), {}),
    ("above_benchmark", REPLAYS, rows_of(10, flagged=8), [], {"benchmark": BENCHMARK}),
    ("memorized_samples", REPLAYS, rows_of(60, high=20, flagged=40), held_out(60, flagged=60), {}),
    ("memorized_samples", REPLAYS, rows_of(60, per_prompt=60, high=20), held_out(60), {}),
    ("nothing_found", NO_EVIDENCE, rows_of(40, high=1, flagged=39), held_out(60, flagged=60), {}),
    ("unknown_sources", INCONCLUSIVE, rows_of(40, rare=4), held_out(60, high=45), {}),
    ("nothing_found", NO_EVIDENCE, rows_of(400, rare=1), held_out(60, high=2), {}),
    ("nothing_found", NO_EVIDENCE, rows_of(40, rare=8, common=17), held_out(60, high=45), {}),
    ("frequent_matches", INCONCLUSIVE, rows_of(40, flagged=22), held_out(40, high=1), {}),
    ("frequent_matches", INCONCLUSIVE, rows_of(40, scene=22), held_out(40), {}),
    ("held_out_copies", INCONCLUSIVE, rows_of(200, copy=6), held_out(100, 3), {}),
    ("broken_samples", INCONCLUSIVE, rows_of(100), held_out(100), {"doubt": "noise"}),
    ("unsplit_sheets", INCONCLUSIVE, rows_of(100), held_out(100), {"unsplit": "a.png was not split"}),
    ("unsearched_seconds", INCONCLUSIVE, rows_of(100), held_out(100), {"unsearched": "only 2 of 6 s were compared"}),
    ("unread_data", INCONCLUSIVE, rows_of(100), held_out(100), {"unread": "3 files were not read"}),
    ("untested_pairs", INCONCLUSIVE, rows_of(100, untested=1), held_out(100, flagged=1), {}),
    ("no_baseline", INCONCLUSIVE, rows_of(10, flagged=1), [], {}),
    ("above_real_items", INCONCLUSIVE, rows_of(32, high=4), held_out(30, flagged=8), {}),
    ("margin_missed", INCONCLUSIVE, rows_of(10), held_out(100), {"margin": 0.1}),
    ("nothing_found", NO_EVIDENCE, rows_of(30), held_out(100), {"margin": 0.1}),
    ("nothing_found", NO_EVIDENCE, rows_of(5), [], {}),
    ("nothing_found", NO_EVIDENCE, rows_of(200), held_out(100, 3), {}),
    ("nothing_found", NO_EVIDENCE, rows_of(44, flagged=38), held_out(60, flagged=52), {}),
    ("nothing_found", NO_EVIDENCE, rows_of(40, scene=22), held_out(40, scene=20), {}),
    ("nothing_found", NO_EVIDENCE, rows_of(40, template=40), held_out(40), {}),
]


@pytest.mark.parametrize(("rule", "word", "samples", "real", "circumstances"), CASES)
def test_the_first_rule_that_applies_gives_the_answer(rule, word, samples, real, circumstances):
    found = answer_on(samples, real, **circumstances)
    assert (found.rule, found.word) == (rule, word)
    assert bool(found.grounds.remedy) == (word == INCONCLUSIVE)


def test_motion_is_compared_with_the_real_videos_that_have_a_score():
    def by_motion(samples, real):
        return answer_on(rows_of(**samples, kind="motion"), held_out(30, kind="motion", **real), "motion")

    moving = {"total": 24, "flagged": 22, "unscored": 1}
    assert by_motion(moving, {"flagged": 13, "unscored": 17})[:2] == (INCONCLUSIVE, "no_bound")
    assert by_motion(moving, {"flagged": 13})[:2] == (REPLAYS, "above_baseline")
    few, many = (by_motion({"total": 72, "unscored": unscored}, {}) for unscored in (70, 0))
    assert (few.word, many.word) == (NO_EVIDENCE, NO_EVIDENCE)
    assert few.grounds.bound > 0.6 > 0.06 > many.grounds.bound


def test_the_baseline_of_copies_has_loose_held_out_versions_but_no_duplicates_within_the_training_data():
    left_out = [row | {"role": LEFT_OUT} for row in rows_of(5) + [test | {"counted": False} for test in rows_of(5, copy=2)]]
    samples = findings_from(rows_of(9, copy=9))
    evidence = [Evidence("content", samples, findings_from(real), IntervalRule()) for real in (left_out, held_out(50, 2))]
    found = [one.rate_of_copies(samples).baseline for one in evidence]
    assert [(rate.count, rate.n) for rate in found] == [(0, 5), (2, 50)]


def test_a_rate_below_the_baseline_does_not_tighten_the_bound():
    found = answer_on(rows_of(161, "motion", flagged=6), held_out(49, kind="motion", flagged=6), "motion")
    assert (found.word, found.grounds.bound) == (NO_EVIDENCE, pytest.approx(IntervalRule().share(6, 161).high))
    assert "against 6 of 49 real items, so that may be chance;" in found.grounds.reason


def test_no_evidence_states_its_bound_and_a_missed_margin_the_samples_that_it_needs():
    reason = answer_on(rows_of(10), recall=Recall(4, 4)).grounds.reason
    assert_states(reason, "no copy", "10 samples", "above 26 %")
    assert answer_on(rows_of(10), margin=0.1).grounds.remedy == "About 29 samples would settle it."
    assert [answer_on(rows_of(total), margin=0.1).word for total in (28, 29)] == [INCONCLUSIVE, NO_EVIDENCE]


@pytest.mark.parametrize("kind", ["content", "motion", "regions"])
def test_the_bound_allows_for_the_recall_and_the_answer_stays(kind):
    samples, real = rows_of(40, kind, flagged=1), held_out(60, kind=kind, flagged=2)
    recalls = [Recall(), Recall(4, 4), Recall(2, 4), Recall(1, 40), Recall(0, 4)]
    answers = [answer_on(samples, real, kind, recall=recall) for recall in recalls]
    assert {found.word for found in answers} == {NO_EVIDENCE}
    unmeasured, full, half, hardly_any, none = (found.grounds for found in answers)
    assert (unmeasured.bound, half.bound, hardly_any.bound, none.bound) == (full.bound, 2 * full.bound, 1, 1)
    assert unmeasured.reason == f"{full.reason} if the search finds every copy (recall not measured)"
    assert hardly_any.reason.endswith("; no rate is ruled out by this few samples")
    assert none.reason.endswith("; no rate is ruled out, because the search failed its self-test")


@pytest.mark.parametrize("recall", [Recall(4, 4), Recall(3, 4), Recall(1, 4)])
def test_copies_at_the_rate_of_the_bound_are_missed_as_seldom_as_the_level_allows(recall):
    bound = answer_on(rows_of(50), recall=recall).grounds.bound
    assert scipy.stats.binom.pmf(0, 50, bound * recall.found / recall.n) == pytest.approx(0.05)


@pytest.mark.parametrize("kind", ["content", "motion"])
def test_the_samples_that_a_margin_needs_allow_for_the_recall(kind):
    def with_margin(n_samples, recall):
        return answer_on(rows_of(n_samples, kind), held_out(n_samples, kind=kind), kind, margin=0.1, recall=recall)

    full, half = (int(with_margin(10, Recall(found, 4)).grounds.remedy.split()[1]) for found in (4, 2))
    assert [with_margin(total, Recall(2, 4)).word for total in (full, half)] == [INCONCLUSIVE, NO_EVIDENCE]
    blind = with_margin(100, Recall(0, 4))
    assert (blind.rule, blind.grounds.bound) == ("margin_missed", 1)
    assert blind.grounds.remedy.startswith("No number of samples would settle it")


@pytest.mark.parametrize(
    ("counts", "rests_on", "count"),
    [({"copy": 4, "flagged": 5}, MEMORIZED, 9), ({"flagged": 9}, MEMORIZED, 9), ({"copy": 1, "scene": 8}, MEMORIZED, 1)],
)
def test_memorized_comes_with_the_rate_that_it_rests_on(counts, rests_on, count):
    found = answer_on(rows_of(12, **counts), held_out(60))
    assert (found.word, found.grounds.comparison.counts, found.grounds.comparison.rate.count) == (REPLAYS, rests_on, count)
    assert found.grounds.reason.startswith(f"{count} of 12 samples")


def test_the_docs_print_the_rules_in_their_order(root):
    page = (root / "docs/reference/methods/answer.md").read_text(encoding="utf-8")
    printed = re.findall(r"^\| `(\w+)` \| .+ \| ([a-z ]+) \|$", page, re.M)
    assert printed == [(rule.__name__, WORDS[word]) for rule, word in (*RULES, (nothing_found, NO_EVIDENCE))]


@pytest.mark.parametrize(
    ("evidence", "said"),
    [
        (FOUND["copy"], ("copy", "verified", True)),
        (FOUND["copy"] | {"score": 0.3, "reaches_threshold": False}, ("copy", "verified", True)),
        (FOUND["copy"] | {"decision": "unrelated"}, ("unrelated", "", False)),
        (FOUND["copy"] | {"decision": "same scene"}, ("same scene", "same scene", True)),
        (FOUND["copy"] | {"labelled_wrong": True}, ("unrelated", "", False)),
        (FOUND["flagged"], ("same scene", "flagged", True)),
        (FOUND["scene"], ("same scene", "same scene", False)),
        (FOUND["template"], ("unrelated", "template", False)),
        (FOUND["template"] | {"decision": "copy"}, ("copy", "verified", True)),
        (FOUND["unrelated"] | {"decision": "copy"}, ("copy", "verified", True)),
        (FOUND["unscored"], ("", "", False)),
    ],
)
def test_a_decision_overrules_the_pixels_and_they_the_score(evidence, said):
    row = findings_from([{"kind": "content", "source": "t"} | evidence]).iloc[0]
    assert (row["finding"], row["grade"], row["flagged"]) == said
    assert row["verified"] == (said[0] == "copy")


def searched():
    """One sample, which matches the items a and b."""
    pair = {"query": "s", "query_frame": 0, "reference_frame": 0, "view": "", "preset": "", "search": "", "natural": ""}
    matches = pd.DataFrame([pair | {"reference": name, "score": score} for name, score in (("a", 0.8), ("b", 0.79))])
    with_targets = pd.DataFrame([pair | {"reference": "c", "score": 0.2, "metric": "gsscd_own"}])
    clips = clip_table(clip_row({}, clip_id=name, status="ok") for name in "sabc")
    return Searched("content", "gsscd", 0.5, clips[:1], clips[1:], matches.assign(metric="gsscd"), with_targets=with_targets)


@pytest.mark.parametrize(
    ("source", "said", "counted"),
    [("a", {"labelled_wrong": True}, "b"), ("a", {"decision": "unrelated"}, "b"), ("c", {"decision": "copy"}, "c")],
)
def test_a_sample_counts_by_the_pair_that_a_persons_word_leaves(source, said, counted):
    findings = sample_findings(searched(), lambda _, name: said if name == source else {})
    assert findings.loc[findings["counted"], ["source", "flagged"]].to_numpy().tolist() == [[counted, True]]
    assert findings.loc[findings["source"] == source, "listed"].tolist() == [True]


def test_a_prompt_counts_only_with_all_its_samples_if_the_configuration_says_so():
    samples = [row for number in range(40) for row in rows_of(2, flagged=1, per_prompt=2)]
    samples = [row | {"sample": f"s{number}", "prompt_id": f"p{number // 2}"} for number, row in enumerate(samples)]
    evidence = Evidence("content", findings_from(samples), findings_from(held_out(60, high=1)), IntervalRule())
    assert answer(evidence, Circumstances()).word == REPLAYS
    assert answer(replace(evidence, needs_every_sample=True), Circumstances()).word == NO_EVIDENCE


def test_the_exact_test_and_the_bound_are_those_of_their_formulas():
    tail = sum(math.comb(200, count) * math.comb(100, 9 - count) for count in range(6, 10)) / math.comb(300, 9)
    assert Copies(6, 200, 3, 100).p == pytest.approx(tail)
    assert Copies(0, 1000).bound(0.95) == pytest.approx(1 - 0.05 ** (1 / 1000))


@pytest.mark.parametrize(("n_real", "n_rare", "could_decide"), [(5, 30, False), (12, 1, False), (60, 8, True)])
def test_sources_are_asked_for_only_where_they_could_change_the_answer(n_real, n_rare, could_decide):
    samples = rows_of(40, rare=n_rare)
    real = held_out(n_real, high=3 * n_real // 4)
    assert ("--sources" in answer_on(samples, real).grounds.remedy) == could_decide


def test_findings_do_not_depend_on_how_many_samples_are_judged_at_once(monkeypatch):
    one = searched()
    pairs = [one.matches.assign(query=name, score=[0.9 - number / 9, number / 9]) for number, name in enumerate("sxyzw")]
    samples = clip_table(clip_row({}, clip_id=name, status="ok") for name in "zsuvxyw")
    several = replace(one, samples=samples, matches=pd.concat(pairs))
    whole = sample_findings(several)
    monkeypatch.setattr("vidmem._audit.decide.samples.SAMPLES_AT_ONCE", 2)
    pd.testing.assert_frame_equal(sample_findings(several), whole)


@pytest.mark.parametrize("role", [LEFT_OUT, HELD_OUT])
@pytest.mark.parametrize(
    ("n_copies", "about_copies", "real_mismatch", "rule"),
    [
        (5, {"mismatch": 0.3}, 0.35, "held_out_copies"),
        (1, {"mismatch": 0.1}, 0.35, "verified_copies"),
        (35, {"mismatch": 0.1}, 0.35, "verified_copies"),
        (80, {"mismatch": 0.6}, 0.35, "verified_copies"),
        (1, {"mismatch": 0.1}, 0.12, "verified_copies"),
        (1, {"mismatch": 0.6, "decision": "copy"}, 0.35, "verified_copies"),
    ],
)
def test_copies_decide_if_they_are_closer_or_more_frequent_than_real_ones(role, n_copies, about_copies, real_mismatch, rule):
    samples = [row | about_copies if row.get("pixels_show_copy") else row for row in rows_of(1000, copy=n_copies)]
    found = answer_on(samples, [row | {"role": role, "mismatch": real_mismatch} for row in held_out(200, copy=1)])
    assert found.rule == rule
    assert f"1 of 200 {'real' if role == LEFT_OUT else 'held-out'} items" in found.grounds.reason


@pytest.mark.parametrize(
    ("mismatch", "word", "said"),
    [
        (0.1576, INCONCLUSIVE, "the best copy is closer than theirs, which may be chance (p = 0.24)"),
        (0.11, REPLAYS, "the best copy is clearly closer (p = 0.004)"),
        (0.0, REPLAYS, "the best copy is clearly closer (p < 0.0001)"),
    ],
)
def test_the_reason_states_the_p_value_of_the_closest_copy(mismatch, word, said):
    real = [row | {"role": LEFT_OUT, "mismatch": 0.237} for row in held_out(29, copy=7)]
    found = answer_on([row | {"mismatch": mismatch} for row in rows_of(11, copy=1)], real)
    assert found.word == word
    assert found.grounds.reason.endswith(said)


@pytest.mark.parametrize(("n_samples", "n_real", "decides"), [(6, 5, True), (6, 32, False), (1, 0, False), (0, 0, False)])
def test_takes_that_verify_without_a_margin_outweigh_no_copies_with_one(n_samples, n_real, decides):
    def with_margins(rows, count):
        needed = [0.5] * count + [1.2] * (len(rows) - count)
        return findings_from(row | {"mismatch": 0.4, "memorized_from": score} for row, score in zip(rows, needed))

    real = [row | {"role": LEFT_OUT} for row in held_out(220, copy=32)]
    samples = with_margins(rows_of(42, copy=7), n_samples)
    found = answer(Evidence("content", samples, with_margins(real, n_real), IntervalRule(), True), Circumstances())
    assert found.rule == ("verified_copies" if decides else "held_out_copies")
    assert ("single out one source" in found.grounds.reason) == decides


@pytest.mark.parametrize(
    ("by_motion", "is_content_memorized", "rule"),
    [
        ({}, True, "motion_of_copies"),
        ({"source": "repost"}, True, "motion_of_copies"),
        ({}, False, "motion_of_doubtful_copies"),
        ({"source": "stranger"}, True, "nothing_found"),
        ({"reaches_threshold": False}, True, "nothing_found"),
        ({"decision": "unrelated"}, True, "nothing_found"),
    ],
)
def test_the_motion_of_a_verified_copy_is_no_chance(by_motion, is_content_memorized, rule):
    motion = [row | {"kind": "motion"} for row in rows_of(10, flagged=1)]
    pair = next(row for row in motion if row.get("reaches_threshold"))
    copy = pair | {"kind": "content", "pixels_show_copy": True, "duplicates": "repost"}
    pair |= by_motion
    findings = with_motion_of_copies(findings_from({**row, "memorized_from": math.nan} for row in [copy, *motion]))
    real = findings_from(row | {"kind": "motion"} for row in held_out(20, flagged=1))
    evidence = Evidence("motion", findings, real, IntervalRule())
    assert answer(evidence, Circumstances(is_content_memorized=is_content_memorized)).rule == rule
    assert evidence.samples["memorized"].sum() == (rule != "nothing_found")


def test_the_exact_test_of_copies_is_fishers(stream):
    for _ in range(100):
        samples, real = map(int, 10 ** stream.uniform(0, 4, 2))
        copies, real_copies = int(stream.integers(1, samples + 1)), int(stream.integers(real + 1))
        table = [[copies, samples - copies], [real_copies, real - real_copies]]
        wanted = scipy.stats.fisher_exact(table, alternative="greater").pvalue
        assert Copies(copies, samples, real_copies, real).p == pytest.approx(wanted, rel=1e-8)
