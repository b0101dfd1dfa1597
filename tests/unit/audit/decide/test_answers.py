"""The answer of an audit: a share read against real clips, and what is said of it."""

import numpy as np
import pytest

from refusals import refused
from vidmem._audit.decide.answers import (
    AnswerRule,
    Floor,
    difference_interval,
    is_clear,
    lacking_parts,
)
from vidmem._base.statistics import Interval, share_interval
from vidmem._base.text import percent

RULE = AnswerRule(margin=0.1, missing=0.1)


def test_the_interval_of_a_difference_is_newcombes():
    """Newcombe, Statistics in Medicine 17, 1998, table II, method 10."""
    for first, second, low, high in (((56, 70), (48, 80), 0.0524, 0.3339), ((9, 10), (3, 10), 0.1705, 0.8090)):
        found = difference_interval(share_interval(*first), share_interval(*second))
        assert (found.low, found.high) == (pytest.approx(low, abs=1e-4), pytest.approx(high, abs=1e-4))


@pytest.mark.slow
def test_the_interval_of_a_difference_covers_it(stream):
    covered = 0
    for _ in range(2000):
        found = stream.binomial(96, 0.3), stream.binomial(18, 0.1)
        interval = difference_interval(share_interval(found[0], 96), share_interval(found[1], 18))
        covered += interval.low <= 0.2 <= interval.high
    assert 0.93 < covered / 2000 < 0.99


def test_the_floor_is_that_of_as_many_clips_as_a_prompt_has(stream):
    reached = (stream.random((200_000, 3)) < 0.1).any(axis=1).mean()
    assert Floor(Interval(0.1, 0.05, 0.2), 3).raised.value == pytest.approx(reached, abs=0.005)
    assert Floor(Interval(0.1, 0.05, 0.2)).raised == pytest.approx((0.1, 0.05, 0.2))


@pytest.mark.parametrize(
    ("found", "floor", "clear", "is_above"),
    [((38, 100), (0, 18), True, True), ((3, 100), (0, 100), True, False), ((0, 1000), (90, 100), True, False),
     ((12, 96), (2, 18), False, False), ((48, 48), (18, 18), False, False), ((0, 8), (0, 8), False, False),
     ((0, 1000), (0, 1000), True, False)],
)  # fmt: skip
def test_a_share_is_read_against_its_floor(found, floor, clear, is_above):
    share, floor = share_interval(*found), Floor(share_interval(*floor))
    assert is_clear(share, floor, RULE) == clear
    assert (floor.excess(share).low > 0) == is_above


def test_more_tries_make_replays_harder_and_no_evidence_no_easier():
    """By hand, 6 of 96 and 1 of 18: 0.0625 - 0.0556 + hypot(0.1297 - 0.0625, 0.0556 - 0.0099) = 0.088, whatever the tries."""
    few, floor = share_interval(3, 96), share_interval(1, 18)
    assert is_clear(few, Floor(floor, 2), RULE)
    of_one, of_two = (Floor(floor, tries).excess(few) for tries in (1, 2))
    assert of_two.high == of_one.high == pytest.approx(0.0485, abs=1e-4)
    assert of_two.low < of_one.low < 0
    assert Floor(floor, 8).excess(share_interval(6, 96)).high == pytest.approx(0.0882, abs=1e-4)
    # 12 of 96 are no 'no evidence', though chance had 8 tries; 40 of 96 exceed the floor of one try, not that of eight.
    assert not is_clear(share_interval(12, 96), Floor(floor, 8), RULE)
    assert Floor(floor).excess(share_interval(40, 96)).low > 0
    assert not is_clear(share_interval(40, 96), Floor(floor, 8), RULE)


def test_what_is_missing_beyond_the_stated_share_is_named():
    lacking = lacking_parts({"ok": 6, "missing": 8, "undecodable": 2}, 30, 100, RULE)
    assert lacking == ["10 of 16 training items could not be compared", "30 of 100 prompts produced no sample"]
    assert lacking_parts({"ok": 9, "missing": 1}, 10, 100, RULE) == []
    assert len(lacking_parts({}, 0, 0, RULE)) == 2


@pytest.mark.parametrize(("lost", "allowed", "expected"), [(20, 0.1, 0), (21, 0.1, 1), (30, 0.8, 0)])
def test_most_samples_may_not_be_missing_although_each_prompt_has_one(lost, allowed, expected):
    unusable = {"generated": {"n": lost, "of": 40, "status": "undecodable", "cause": "empty file"}}
    assert len(lacking_parts({"ok": 9}, 0, 10, AnswerRule(0.1, allowed), unusable)) == expected


def test_a_rule_outside_its_range_is_refused():
    refused(lambda: AnswerRule(margin=1.5, missing=0.1), "margin", "0..1", "1.5")


def test_percents_are_short_and_keep_their_sign():
    assert [percent(share) for share in (0, 0.004, 0.1, 0.999, 1, -0.5)] == ["0 %", "0.4 %", "10 %", "100 %", "100 %", "-50 %"]
    assert percent(np.float64(-0.0001)) == "0 %"
