"""An answer that would change if a guess about the files were wrong is inconclusive."""

import pytest

from stated_findings import held_out, rows_of
from vidmem._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED
from vidmem._audit.decide.evidence import Evidence
from vidmem._audit.decide.guesses import guesses_behind
from vidmem._audit.decide.rules import Circumstances, answer
from vidmem._audit.decide.table import findings_from
from vidmem._base.set_aside import SET_ASIDE
from vidmem._base.statistics import IntervalRule
from vidmem._report.notes import first_frame_notes
from vidmem._report.verdict_keys import without_input


def table(rows):
    return findings_from(row | {"memorized_from": 0.5} if row["kind"] == "content" else row for row in rows)


def named(rows, prefix, **evidence):
    return [row | {"sample": prefix + row["sample"], "prompt_id": prefix + row["prompt_id"]} | evidence for row in rows]


def answer_on(samples, set_aside=(), doubtful_training=(), kind="content", real=()):
    evidence = Evidence(
        kind, table(samples), table(real or held_out(40, kind=kind)), IntervalRule(), is_verified=kind == "content"
    )
    with_set_aside = table([*samples, *named(set_aside, SET_ASIDE)] if set_aside else [])
    guesses = [*guesses_behind(evidence, with_set_aside, doubtful_training)]
    given = answer(evidence, Circumstances(guesses=guesses))
    if given.rule != "rests_on_guess":
        assert given == answer(evidence, Circumstances())
    return given


@pytest.mark.parametrize(
    ("samples", "set_aside", "word"),
    [
        (rows_of(10), rows_of(2, copy=1), INCONCLUSIVE),
        (rows_of(10), rows_of(8, high=8), INCONCLUSIVE),
        (rows_of(10), rows_of(8), NO_EVIDENCE),
        (rows_of(10, copy=1), rows_of(8, copy=8), REPLAYS),
    ],
)
def test_files_that_are_set_aside_count_only_if_they_would_change_the_answer(samples, set_aside, word):
    given = answer_on(samples, set_aside)
    assert given.word == word
    assert ("--include" in given.grounds.remedy and "--exclude" in given.grounds.remedy) == (word == INCONCLUSIVE)


def test_videos_beside_images_give_the_images_no_answer_on_motion():
    assert answer_on(rows_of(4, "motion", unscored=4), rows_of(4, "motion"), kind="motion").word == UNDEFINED


@pytest.mark.parametrize(
    ("doubtful", "duplicates", "word"),
    [({"t0", "t1"}, "", INCONCLUSIVE), ({"t0"}, "", REPLAYS), ({"t0", "t1"}, "t9", REPLAYS), ({"t5"}, "", REPLAYS)],
)
def test_copies_of_doubtful_training_files_alone_accuse_nobody(doubtful, duplicates, word):
    assert answer_on(named(rows_of(10, copy=2), "", duplicates=duplicates), doubtful_training=doubtful).word == word


@pytest.mark.parametrize(
    ("others", "evidence", "word"),
    [
        ([], {}, INCONCLUSIVE),
        (rows_of(10), {}, INCONCLUSIVE),
        (rows_of(10, copy=1), {}, REPLAYS),
        (rows_of(10, high=8), {}, REPLAYS),
        ([], {"pixels_show_copy": True}, INCONCLUSIVE),
        ([], {"decision": "copy"}, REPLAYS),
        ([], {"only_first_frame": False}, REPLAYS),
    ],
)
def test_first_frames_alone_accuse_nobody(others, evidence, word):
    given = answer_on([*others, *named(rows_of(8, high=8), "animated ", **{"only_first_frame": True} | evidence)])
    assert given.word == word
    assert ("--first-frames none" in given.grounds.remedy) == (word == INCONCLUSIVE)


@pytest.mark.parametrize(("n_others", "evidence", "word"), [(1, "common", NO_EVIDENCE), (0, "untested", INCONCLUSIVE)])
def test_takes_that_begin_like_a_training_video_keep_an_answer_that_accuses_nobody(n_others, evidence, word):
    """Without these eleven, too few samples are left for that answer. The gate would refuse one that rests on a guess."""
    takes = named(rows_of(11, **{evidence: 11}), "take ", only_first_frame=True)
    given = answer_on([*takes, *rows_of(n_others, common=n_others)], real=held_out(40, common=40))
    assert given.word == word
    assert given.rule != "rests_on_guess"


@pytest.mark.parametrize(("rule", "n_notes"), [("rests_on_guess", 0), ("verified_copies", 1)])
def test_first_frames_are_named_once(rule, n_notes):
    assert len([*first_frame_notes({"first_frame_matches": {"n": 2, "of": 3}, "content": {"rule": rule}})]) == n_notes


@pytest.mark.parametrize(("starts", "n_notes"), [(["", "training"], 1), (["", ""], 0), (["training"], 0)])
def test_a_note_says_that_samples_beside_those_with_an_input_are_not_ranked(starts, n_notes):
    findings = findings_from(row | {"started_from": start} for row, start in zip(rows_of(2, flagged=2), starts))
    notes = first_frame_notes({"without_input": without_input(findings)})
    assert [note.numbers for note in notes] == [{"n": 1, "of": 2}] * n_notes


def test_doubtful_samples_hide_no_memorized_ones_by_their_number():
    def above_real_items(rows):
        return findings_from(row | {"memorized_from": 0.8} for row in rows)

    samples = [*rows_of(10, high=3, common=7), *named(rows_of(50, common=50), "take ", only_first_frame=True)]
    findings, real = above_real_items(samples), above_real_items(held_out(40, common=40))
    evidence = Evidence("content", findings, real, IntervalRule(), is_verified=True)
    assert answer(evidence, Circumstances()).word == NO_EVIDENCE
    assert answer(evidence, Circumstances(guesses=[*guesses_behind(evidence, table([]), ())])).rule == "rests_on_guess"


def test_two_guesses_together_accuse_nobody():
    animated = [row | {"source": f"video {row['source']}"} for row in rows_of(8, high=8)]
    given = answer_on([*rows_of(10, copy=1), *named(animated, "animated ", only_first_frame=True)], doubtful_training={"t0"})
    assert given.word == INCONCLUSIVE
    assert "--exclude" in given.grounds.remedy
    assert "--first-frames" in given.grounds.remedy
