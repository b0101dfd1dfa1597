"""COFS against a slow version of its equations, and what it must and must not find."""

import numpy as np
import pandas as pd
import pytest
from scipy.ndimage import gaussian_filter

from vidmem._audit.calibrate.threshold_choice import choose_thresholds
from vidmem._audit.calibrate.thresholds import choose_in_force
from vidmem._metrics import cofs
from vidmem._metrics.cofs import CEILING, raised_threshold
from vidmem._metrics.motion_comparison import verdict_filter
from vidmem._video_paper.method.flow_measures import FlowFeatures
from vidmem._video_paper.method.motion import ofs_k
from vidmem._video_paper.method.natural_motion import natural_windows


def moving(stream, pairs, lasting=1.0):
    """Flows of things that move by themselves, and keep their way for about `lasting` frames."""
    flows = gaussian_filter(stream.normal(size=(pairs, 2, 16, 16)), (lasting, 0, 1, 1))
    return flows / flows.std()


def camera(stream, pairs):
    places = np.stack([np.ones((16, 16)), *np.indices((16, 16)) / 8 - 1])
    return np.einsum("pck,khw->pchw", 4 * stream.normal(size=(pairs, 2, 3)), places)


def aligned(first, second, view="", **how):
    return cofs.best_alignments([cofs.Query(cofs.compensated_fields(first), view)], cofs.compensated_fields(second), **how)[0]


def slow_evidence(query, reference):
    best = -np.inf
    for speed in cofs.SPEEDS:
        retimed = np.zeros((int(np.ceil(len(query) * speed - 1e-9)), query.shape[1]))
        for place in range(len(retimed)):
            for own, field in enumerate(query):
                retimed[place] += field * max(0, min((own + 1) * speed, place + 1) - max(own * speed, place)) / max(1, speed)
        for offset in range(1 - len(retimed), len(reference)):
            inside = [place for place in range(len(retimed)) if 0 <= place + offset < len(reference)]
            mine, theirs = retimed[inside], reference[np.add(inside, offset)]
            lags = np.abs(np.subtract.outer(inside, inside))
            weights = np.where(lags == 0, 1, cofs.STEADY) * (lags < cofs.LAGS)
            variance = max(0, (weights * (mine @ mine.T) * (theirs @ theirs.T)).sum())
            best = max(best, (mine * theirs).sum() / np.sqrt(variance + cofs.PRIOR) * (1 if speed == 1 else cofs.DISCOUNT))
    return best


@pytest.mark.parametrize(("mine", "theirs"), [(3, 3), (7, 12), (15, 5), (6, 140)])
def test_the_score_is_that_of_the_equations(stream, mine, theirs):
    first, second = moving(stream, mine, 3), moving(stream, theirs, 3)
    evidence = slow_evidence(*map(cofs.compensated_fields, (first, second)))
    assert cofs.evidence_of(np.array(aligned(first, second).score)) == pytest.approx(evidence, rel=1e-3)


def test_another_camera_changes_nothing(stream):
    own = moving(stream, 16)
    first, second = own + camera(stream, 16), own + camera(stream, 16)
    assert aligned(first, second) == pytest.approx(aligned(own, own), abs=1e-3)
    assert aligned(first, second).score > 0.8


def test_the_camera_is_not_taken_from_a_large_subject():
    flows = np.zeros((1, 2, 16, 16))
    flows[0, 0, 4:12, 2:9] = 3
    assert np.abs(cofs.without_camera(flows + 2) - flows).max() < 0.05 * flows.max()


def test_one_camera_move_or_none_matches_nothing(stream):
    for flows in (camera(stream, 12), np.zeros((12, 2, 16, 16))):
        assert aligned(flows, flows) is None
        assert aligned(moving(stream, 12), flows) is None


@pytest.mark.parametrize("speed", [1 / 4, 1 / 3, 1 / 2, 2 / 3, 1, 3 / 2, 2, 3])
def test_a_copy_is_found_and_placed_at_any_speed(stream, speed):
    fine = moving(stream, 1500, 18)
    copy = fine[480:][:288].reshape(count := round(24 / speed), -1, 2, 16, 16).sum(axis=1)
    found = aligned(copy, fine.reshape(-1, 12, 2, 16, 16).sum(axis=1))
    assert found.score > cofs.THRESHOLD
    assert (found.second - found.first * speed, found.fields) == (pytest.approx(40, abs=1), min(count, cofs.LONGEST))
    assert found.speed == pytest.approx(speed, rel=0.16)


def test_a_copy_in_a_part_of_a_long_sample_is_placed(stream):
    training = moving(stream, 90)
    found = aligned(np.concatenate([moving(stream, 100), training[30:54], moving(stream, 30)]), training)
    assert (found.score > 0.7, found.first - found.second, found.speed) == (True, 70, 1)


def test_evidence_accumulates_for_a_copy_and_not_for_chance(stream):
    scores = {}
    for pairs in (6, 16, 48):
        own = moving(stream, pairs)
        chance = [aligned(moving(stream, pairs), own).score for _ in range(10)]
        scores[pairs] = aligned(own + moving(stream, pairs), own).score, np.mean(chance)
    copies, chance = zip(*scores.values())
    assert copies[0] < copies[1] < copies[2]
    assert max(chance) < 0.2


def test_motion_that_never_changes_counts_once(stream):
    one, other = moving(stream, 2, 0)
    short, long = (aligned(np.stack([one] * pairs), np.stack([one + other] * pairs)).score for pairs in (10, 30))
    assert long == pytest.approx(short, abs=0.03)
    assert long < cofs.THRESHOLD


def test_a_view_needs_more_evidence_and_aligned_pairing_keeps_the_places(stream):
    own = moving(stream, 14, 0)
    assert aligned(own, own, "mirrored").score < aligned(own, own).score == aligned(own, own, aligned=True).score
    assert aligned(own[4:], own, aligned=True).score < 0.2 < 0.8 < aligned(own[4:], own).score


def test_the_papers_cosine_is_the_mean_over_all_pixels(stream):
    first, second = (stream.normal(size=(n, 2, 5, 6)) * (stream.random((n, 1, 5, 6)) < 0.6) for n in (5, 7))
    first[1] *= 1e-3

    def cosine(one, other):
        vectors = zip(one.reshape(2, -1).T, other.reshape(2, -1).T)
        return np.mean([a @ b / np.linalg.norm(a) / np.linalg.norm(b) if a.any() and b.any() else 0 for a, b in vectors])

    windows = [np.mean([cosine(first[i + m], second[j + m]) for m in range(3)]) for i in range(3) for j in range(5)]
    assert ofs_k(first, second, 3, "all_pixels").score == pytest.approx(max(windows), abs=1e-6)
    assert ofs_k(first, first, 5, "all_pixels").score == pytest.approx(first.any(axis=1).mean())


def test_a_threshold_rises_just_above_many_real_clips_that_are_alike():
    motion = np.linspace(0.4, 0.558, 40)
    assert raised_threshold(motion - 0.05) == raised_threshold(motion[-4:]) == {}
    assert raised_threshold(motion) == {"least": 0.56, "raised": "15 of 40 real videos move like a video of another source"}
    assert raised_threshold(np.r_[np.linspace(0.25, 0.48, 9), 0.52, 0.555, 0.555])["least"] == 0.6
    assert raised_threshold(motion + 0.4)["least"] == round(cofs.score_of(CEILING), 2)


def test_a_few_families_of_look_alikes_raise_the_threshold():
    motion = np.r_[np.linspace(0.3, 0.45, 24), np.linspace(0.6, 0.68, 6)]
    assert raised_threshold(motion)["raised"].startswith("6 of 30 real videos")
    assert "least" in raised_threshold(np.r_[0.3, motion[-4:]])
    assert raised_threshold(motion[:-4]) == {}
    assert raised_threshold(np.r_[np.full(12, 0.3), motion])["least"] == 0.69


def test_a_fixed_overlay_is_no_motion_but_a_subject_beside_it_is(stream):
    def behind_overlay(flows):
        flows[:, :, :5, :4] = flows[:, :, 10:, 8:14] = 0
        return flows

    def turning():
        return np.broadcast_to(stream.normal((1, 0), 0.2, (30, 2))[:, :, None, None], (30, 2, 16, 16)).copy()

    assert aligned(behind_overlay(turning()), behind_overlay(turning())) is None
    subject = moving(stream, 30)
    assert aligned(behind_overlay(turning() + subject), behind_overlay(turning() + subject)).score > 0.7


def test_a_raised_threshold_keeps_the_rate_of_its_rank(stream):
    chance = np.vectorize(cofs.score_of)(stream.gumbel(0.65, 0.08, (600, 212)))
    rates = [np.mean(row[12:] >= raised_threshold(row[:12]).get("least", 0.5)) for row in chance]
    assert 0.01 < np.mean(rates) < 1 / 13


def test_footage_that_repeats_its_frames_is_not_still():
    natural = verdict_filter({"metric": "cofs", "filter": {"static": 0.005}})
    for magnitudes, reason in (([0.01, 0, 0.01, 0], ""), ([0.01] * 4, "static"), ([1e-4, 0, 1e-4, 0], "static")):
        unsteady = FlowFeatures(np.array(magnitudes), np.zeros(4), *np.ones((3, 4)))
        assert set(natural_windows(unsteady, 3, natural)) == {reason}


def test_a_calibration_from_before_cofs_still_gives_thresholds():
    chosen = {"wofs_k": {"threshold": 0.6, "rate": 0.01, "n_negative": 100, "needs": 100}}
    in_force = choose_in_force({"motion": "calibrated"}, chosen)
    assert (in_force["wofs_k"].value, in_force["cofs"].value) == (0.6, None)


@pytest.mark.parametrize(("recurring", "in_force"), [(0, 0.6), (10, 0.5)])
def test_motions_that_recur_in_the_corpus_do_not_blind_the_calibration(recurring, in_force):
    values = np.r_[np.linspace(0.3, 0.6, 200 - recurring), np.full(recurring, 0.8)]
    scores = pd.DataFrame({"value": values, "metric": "cofs", "normalisation": "raw", "kind": "leave-one-out"})
    found = choose_in_force({"motion": "calibrated"}, choose_thresholds(scores, 0.01), 0.5)["cofs"]
    assert (found.value, bool(found.unused)) == (pytest.approx(in_force, abs=0.01), bool(recurring))


def test_an_image_has_no_fields():
    assert cofs.compensated_fields(np.zeros((0, 2, cofs.GRID, cofs.GRID), np.float32)).shape == (0, cofs.NUMBERS)
