"""The p value of the closest copy: what it decides, and how often it accuses samples that are like the real items."""

import math

import numpy as np
import pytest

from vidmem._audit.decide.copy_test import CLOSENESS_SCALE, COPY_SIGNIFICANCE_LEVEL, Copies

AUDITS = 1000
TAKES = (0.2372, 0.2395, 0.4132, 0.4479, 0.5818, 0.6564, 0.6837)
"""Measured mismatches of 7 among 29 training clips of push-ups with other takes."""
UNSEEN_TAKES = (0.1576, 0.1584, 0.159, 0.2012, 0.5702)
"""The same for 5 among 11 unseen clips."""
NULLS = {
    "the assumed tail": lambda stream, n: (1 + stream.exponential(CLOSENESS_SCALE, n)) ** -0.5,
    "lognormal": lambda stream, n: stream.lognormal(math.log(0.4), 0.35, n),
    "uniform": lambda stream, n: stream.uniform(0.15, 0.7, n),
    "power law": lambda stream, n: 0.7 * stream.power(5, n),
    "resampled takes": lambda stream, n: stream.choice([*TAKES, *UNSEEN_TAKES], n),
}


def closest_of(mismatch, samples=12, real=29, real_mismatches=TAKES):
    return Copies(1, samples, len(real_mismatches), real, mismatch, tuple(real_mismatches))


def p_values(stream, draw, samples, real, verifying, mutual=False):
    """Of innocent audits in which a fraction of both sides verifies. With `mutual`, each real pair counts for both items."""
    found = []
    for _ in range(AUDITS):
        ours = draw(stream, stream.binomial(samples, verifying))
        theirs = np.repeat(draw(stream, stream.binomial(real // (1 + mutual), verifying)), 1 + mutual)
        found.append(closest_of(ours.min(initial=math.inf), samples, real, theirs).p_of_closest)
    return np.array(found)


@pytest.mark.parametrize("null", NULLS)
@pytest.mark.parametrize(
    ("samples", "real", "verifying", "mutual"), [(12, 29, 0.25, False), (1000, 200, 0.01, False), (200, 30, 0.25, True)]
)
def test_innocent_samples_are_accused_no_more_often_than_the_level(stream, null, samples, real, verifying, mutual):
    found = p_values(stream, NULLS[null], samples, real, verifying, mutual)
    assert (found < COPY_SIGNIFICANCE_LEVEL).mean() <= COPY_SIGNIFICANCE_LEVEL


def test_with_one_real_pair_it_is_the_probability_of_so_wide_a_gap(stream):
    ours, theirs = (stream.exponential(CLOSENESS_SCALE, (20_000, count)).max(axis=1) for count in (60, 30))
    gap = 0.16**-2 - 0.3**-2
    assert closest_of(0.16, 60, 30, [0.3]).p_of_closest == pytest.approx((ours - theirs > gap).mean(), abs=0.005)


@pytest.mark.parametrize("samples", [11, 12])
@pytest.mark.parametrize("real_mismatches", [TAKES, [TAKES[0], *[0.9] * 6]])
def test_a_take_that_is_somewhat_closer_than_the_real_takes_does_not_decide(samples, real_mismatches):
    assert not closest_of(UNSEEN_TAKES[0], samples, 29, real_mismatches).are_significant


@pytest.mark.parametrize(("mismatch", "samples"), [(0.0, 10**9), (0.05, 10**9), (0.08, 10_000), (0.1, 100)])
@pytest.mark.parametrize("real_mismatches", [TAKES, [0.0, *TAKES], [0.0]])
def test_an_exact_copy_decides_alone_even_beside_a_real_duplicate(mismatch, samples, real_mismatches):
    assert closest_of(mismatch, samples, 29, real_mismatches).are_significant


def test_more_tries_and_more_or_closer_real_copies_make_a_copy_less_surprising():
    others = [
        closest_of(0.13, samples=100),
        closest_of(0.13, real=15),
        closest_of(0.13, real_mismatches=TAKES * 2),
        closest_of(0.13, real_mismatches=[0.8 * mismatch for mismatch in TAKES]),
    ]
    assert min(other.p_of_closest for other in others) > closest_of(0.13).p_of_closest


@pytest.mark.parametrize(
    ("mismatch", "real_mismatches"), [(math.nan, TAKES), (0.0, [*TAKES, math.nan]), (0.0, []), (0.3, TAKES)]
)
def test_only_a_copy_that_is_known_to_be_the_closest_is_tested(mismatch, real_mismatches):
    assert closest_of(mismatch, real_mismatches=real_mismatches).p_of_closest == 1
