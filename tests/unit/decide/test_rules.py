"""The rules of the answer, on tables of findings that are written out or drawn."""

import math
import re
from dataclasses import replace

import numpy as np
import pandas as pd
import pytest

from vidmem._base.clip_table import clip_row, clip_table
from vidmem._base.statistics import IntervalRule
from vidmem._decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, WORDS
from vidmem._decide.evidence import MEMORIZED, Copies, Evidence, Rate, clustered_interval
from vidmem._decide.rules import RULES, Circumstances, answer, nothing_found
from vidmem._decide.samples import Searched, sample_findings
from vidmem._decide.table import FROM_HELD_OUT, FROM_TRAINING, LEAK, findings_from
from vidmem._verify.grades import HELD_OUT, LEFT_OUT

FOUND = {
    "copy": {"score": 0.9, "reaches_threshold": True, "tested": True, "pixels_show_copy": True},
    "flagged": {"score": 0.6, "reaches_threshold": True, "tested": True},
    "high": {"score": 0.99, "reaches_threshold": True, "tested": True},
    "scene": {"score": 0.45, "tested": True, "pixels_show_scene": True},
    "template": {"score": 0.8, "reaches_threshold": True, "tested": True, "template": 9},
    "untested": {"score": 0.6, "reaches_threshold": True, "why_untested": "the file has changed"},
    "rare": {"score": 0.6, "reaches_threshold": True, "tested": True, "scene_is": "rare"},
    "common": {"score": 0.6, "reaches_threshold": True, "tested": True, "scene_is": "common"},
    "unscored": {"source": ""},
    "unrelated": {"score": 0.1},
}


def rows_of(total, kind="content", per_prompt=1, **counts):
    """Counted rows for `total` samples, of which some have the evidence that FOUND names. The others are unrelated."""
    names = [name for name, count in counts.items() for _ in range(count)]
    names += ["unrelated"] * (total - len(names))
    return [
        {"kind": kind, "sample": f"s{number}", "prompt_id": f"p{number // per_prompt}", "source": f"t{number}", "counted": True}
        | {"training_source": f"t{number // per_prompt if per_prompt < total else number}"}
        | FOUND[name]
        for number, name in enumerate(names)
    ]


def held_out(total, copies=0, kind="content", **counts):
    """Rows of held-out items. `copies` of them are leaks: the verifier's test has them, and the baseline has not."""
    tests = [row | {"counted": False} for row in rows_of(total, kind, copy=copies)]
    counted = [row | {"sample": f"real {row['sample']}"} for row in rows_of(total - copies, kind, **counts)]
    tests = [*tests[:copies], *(row | {"counted": False} for row in counted)]
    return [row | {"role": HELD_OUT} for row in (*counted, *tests)] + [row | {"role": LEAK} for row in tests[:copies]]


def given_frames(rows, started_from, **more):
    return [row | {"sample": started_from + row["sample"], "started_from": started_from, **more} for row in rows]


def answer_on(samples, real=(), kind="content", **circumstances):
    if kind == "content" and (scores := [row["score"] for row in real if row["counted"] and "score" in row]):
        above_all = {"memorized_from": max(scores) + 1e-6}
        samples, real = ([row | above_all for row in rows] for rows in (samples, real))
    evidence = Evidence(kind, findings_from(samples), findings_from(real), IntervalRule(), is_verified=kind == "content")
    return answer(evidence, Circumstances(**circumstances))


BENCHMARK = Rate(0, 300, IntervalRule().share(0, 300))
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


def test_the_baseline_of_copies_has_held_out_leaks_but_no_duplicates_within_the_training_data():
    left_out = [row | {"role": LEFT_OUT} for row in rows_of(5) + [test | {"counted": False} for test in rows_of(5, copy=2)]]
    samples = findings_from(rows_of(9, copy=9))
    evidence = [Evidence("content", samples, findings_from(real), IntervalRule()) for real in (left_out, held_out(50, 2))]
    found = [one.rate_of_copies(samples).baseline for one in evidence]
    assert [(rate.count, rate.n) for rate in found] == [(0, 5), (2, 50)]


def test_a_rate_below_the_baseline_does_not_tighten_the_bound():
    found = answer_on(rows_of(161, "motion", flagged=6), held_out(49, kind="motion", flagged=6), "motion")
    assert (found.word, found.grounds.bound) == (NO_EVIDENCE, pytest.approx(IntervalRule().share(6, 161).high))


def test_no_evidence_states_its_bound_and_a_missed_margin_the_samples_that_it_needs():
    assert answer_on(rows_of(10)).grounds.reason == "no copy in 10 samples; a rate above 26 % would have shown"
    assert answer_on(rows_of(10), margin=0.1).grounds.remedy == "About 29 samples would settle it."
    assert [answer_on(rows_of(total), margin=0.1).word for total in (28, 29)] == [INCONCLUSIVE, NO_EVIDENCE]


@pytest.mark.parametrize(
    ("counts", "rests_on", "count"),
    [({"copy": 4, "flagged": 5}, MEMORIZED, 9), ({"flagged": 9}, MEMORIZED, 9), ({"copy": 1, "scene": 8}, MEMORIZED, 1)],
)
def test_memorized_comes_with_the_rate_that_it_rests_on(counts, rests_on, count):
    found = answer_on(rows_of(12, **counts), held_out(60))
    assert (found.word, found.grounds.comparison.counts, found.grounds.comparison.rate.count) == (REPLAYS, rests_on, count)
    assert found.grounds.reason.startswith(f"{count} of 12 samples")


@pytest.mark.parametrize("seed", range(40))
def test_one_more_copy_never_makes_the_answer_milder(seed):
    """The copy is a further sample. Unless held-out items verify too, it may also be any sample that was none before."""
    stream, severity = np.random.default_rng(seed), {UNDEFINED: 0, NO_EVIDENCE: 0, INCONCLUSIVE: 1, REPLAYS: 2}

    def counts(total):
        weights = stream.dirichlet([0.3] * len(FOUND))
        return dict(zip(FOUND, stream.multinomial(total, weights)))

    total, n_real, leaks = stream.integers(1, 60), stream.integers(0, 60), stream.choice([0, 0, 1, 5])
    samples = rows_of(total, per_prompt=stream.choice([1, 4]), **counts(total))
    real = held_out(n_real + leaks, leaks, **counts(n_real) | ({} if seed % 3 == 0 else {"copy": 0}))
    options = {"missing": "half is missing", "doubt": "noise", "unread": "a file", "margin": 0.1, "benchmark": BENCHMARK}
    circumstances = {name: value for name, value in options.items() if stream.random() < 0.15}
    before = answer_on(samples, real, **circumstances)
    place = stream.integers(total)
    with_copy = [[*samples, samples[place] | {"sample": "new", "source": "t"} | FOUND["copy"]]]
    if samples[place]["source"] == "" or not any(row.get("pixels_show_copy") for row in real):
        with_copy.append([row | {"source": "t"} | FOUND["copy"] if row is samples[place] else row for row in samples])
    for changed in with_copy:
        after = answer_on(changed, real, **circumstances)
        assert severity[after.word] >= max(severity[before.word], 1), (before, after)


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


@pytest.mark.parametrize("method", ["wilson", "exact"])
@pytest.mark.parametrize("alike", [0.05, 1, 50])
def test_clustered_intervals_hold_the_true_rate(method, alike):
    stream, prompts, rule = np.random.default_rng(0), pd.Series(np.arange(480) // 8), IntervalRule(method=method)
    drawn = (stream.random(480) < np.repeat(stream.beta(alike, 4 * alike, 60), 8) for _ in range(200))
    ends = [clustered_interval(pd.Series(flags), prompts, rule) for flags in drawn]
    assert np.mean([one.low <= 0.2 <= one.high for one in ends]) >= 0.91
    assert np.mean([one.high - one.low for one in ends]) < (0.1 if alike == 50 else 0.23)


@pytest.mark.parametrize(("kind", "more"), [("motion", 0), ("content", 1)])
def test_more_samples_of_a_prompt_need_hardly_more_memorized_prompts(kind, more):
    """By content, two tests share the level."""

    def fewest(samples):
        real = held_out(300, kind=kind, flagged=2)
        answers = (answer_on(rows_of(200 * samples, kind, samples, high=count * samples), real, kind) for count in range(10))
        return [found.word for found in answers].index(REPLAYS)

    assert fewest(1) <= fewest(16) <= fewest(1) + more
