"""Held-out items add to the baseline of training items, and never clear a model by being few or of another domain."""

import pandas as pd
import pytest

from stated_findings import rows_of
from vidmem._audit.calibrate.threshold_choice import choose_thresholds
from vidmem._audit.calibrate.thresholds import choose_in_force
from vidmem._audit.decide.baseline_choice import chosen_baseline
from vidmem._audit.decide.evidence import Evidence
from vidmem._audit.decide.rules import Circumstances, answer
from vidmem._audit.decide.table import FROM_HELD_OUT, FROM_TRAINING, findings_from
from vidmem._audit.sources.table import Sources
from vidmem._audit.verify.grades import HELD_OUT, LEFT_OUT
from vidmem._base.statistics import IntervalRule

MARGIN = {"rival_score": 0.0, "required_margin": 0.0, "least_score": 0.5, "memorized_from": 0.5}


class OneScene(Sources):
    """A training set whose 100 files all show one scene."""

    n_distinct = 100

    def is_training(self, clip_id):
        return True

    def scene_size(self, clip_id):
        return 100


def judged(kind, samples, training, held_out, sources=None):
    """The chosen baseline and its answer. Each set is given as (flagged items, all items)."""

    def rows(counts, role=""):
        margin = MARGIN if kind == "content" else {}
        own = rows_of(counts[1], kind, flagged=counts[0])
        return [row | margin | {"role": role, "sample": role + row["sample"]} for row in own]

    real = findings_from(rows(training, LEFT_OUT) + rows(held_out, HELD_OUT))
    evidence = {
        role: Evidence(kind, findings_from(rows(samples)).assign(baseline=role), real, IntervalRule(), kind == "content")
        for role in (LEFT_OUT, HELD_OUT)
    }
    role = chosen_baseline(evidence[LEFT_OUT], evidence[HELD_OUT], sources or Sources())
    return role, answer(evidence[role], Circumstances())


@pytest.mark.parametrize("kind", ["content", "motion"])
@pytest.mark.parametrize("n_held_out", [4, 20, 100, 200])
def test_held_out_items_that_match_nothing_never_weaken_the_answer(kind, n_held_out):
    order = ["no evidence", "inconclusive", "replays"]
    for count in range(4):
        without, given = (judged(kind, (count, 15), (0, 200), (0, n))[1].word for n in (0, n_held_out))
        assert order.index(given) >= order.index(without)
    assert without == "replays"


def test_few_held_out_items_do_not_accuse_and_enough_of_them_do():
    assert judged("motion", (20, 20), (90, 100), (0, 4))[0] == LEFT_OUT
    role, given = judged("motion", (20, 20), (90, 100), (0, 20))
    assert (role, given.word) == (HELD_OUT, "replays")


def test_held_out_items_of_another_domain_are_no_baseline():
    assert judged("content", (9, 10), (90, 100), (0, 200), OneScene())[0] == LEFT_OUT
    assert judged("content", (9, 10), (90, 100), (160, 200), OneScene())[0] == HELD_OUT
    assert judged("content", (9, 10), (90, 100), (0, 200))[0] == HELD_OUT  # the training items may be takes


@pytest.mark.parametrize("kind", ["content", "motion"])
def test_held_out_items_excuse_samples_only_by_matching_as_often(kind):
    assert judged(kind, (5, 10), (0, 200), (5, 10))[1].rule == "held_out_matches"
    assert judged(kind, (40, 40), (0, 200), (5, 10))[1].word == "replays"
    role, given = judged(kind, (30, 100), (0, 200), (60, 200))
    assert (role, given.word) == (HELD_OUT, "no evidence")


@pytest.mark.parametrize(("n_continued", "word"), [(0, "inconclusive"), (4, "inconclusive"), (20, "no evidence")])
def test_few_samples_from_held_out_videos_clear_no_model_that_is_given_frames(n_continued, word):
    rows = [row | {"started_from": FROM_TRAINING} for row in rows_of(10 + n_continued, flagged=1)]
    rows[10:] = [row | {"started_from": FROM_HELD_OUT, "continuation": 0.1, "threshold": 0.5} for row in rows[10:]]
    evidence = Evidence("content", findings_from(rows), findings_from([]), IntervalRule(), is_verified=True)
    assert answer(evidence, Circumstances()).word == word


def motion_threshold(training, held_out):
    kinds = [LEFT_OUT] * len(training) + [HELD_OUT] * len(held_out)
    scores = pd.DataFrame({"metric": "cofs", "normalisation": "raw", "kind": kinds, "value": training + held_out})
    return choose_in_force({"motion": "calibrated"}, choose_thresholds(scores, 0.01), 0.5)["cofs"].value


def test_held_out_items_raise_a_threshold_only_on_their_own_evidence():
    training = [0.2] * 88 + [0.7] * 2
    assert motion_threshold(training, []) == 0.5
    assert motion_threshold(training, [0.1] * 10) == motion_threshold(training, [0.1] * 40) == 0.5
    assert motion_threshold([0.2] * 10, [0.7] * 3) == 0.5
    assert motion_threshold(training, [0.1] * 30 + [0.7] * 10) > 0.7
