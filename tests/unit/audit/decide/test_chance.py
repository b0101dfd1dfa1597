"""What chance does: leaks are no chance, and a calibrated threshold is measured on clips that did not choose it."""

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.decide.answers import AnswerRule, Floor, enough_clips, is_clear
from vidmem._audit.decide.baseline import Unseen, leaked, left_out_scores
from vidmem._base.statistics import Interval, IntervalRule
from vidmem._report.calibrated_thresholds import Calibrated, judged_at, not_calibrated_on

RULE = AnswerRule(margin=0.1, missing=0.1)


def scores(*rows, metric="gsscd"):
    return pd.DataFrame([(name, metric, value, match, True) for name, match, value in rows],
                        columns=["clip_id", "metric", "value", "match", "verdict"])  # fmt: skip


def test_a_held_out_clip_of_a_training_scene_is_a_leak():
    table = scores(("a", "x", 0.8), ("b", "x", 0.74), ("films-w2", "films", 0.3), ("c", "", np.nan), ("d", "y", 0.93))
    found = leaked(pd.concat([table, scores(("b", "x", 0.99), metric="vsscd")]), 0.75)
    assert found.to_dict("list") == {
        "held_out": ["d", "a", "films-w2"], "training": ["y", "x", "films"], "score": [0.93, 0.8, 0.3]
    }  # fmt: skip


def test_training_clips_stand_in_without_those_that_share_a_scene():
    table = scores(("a", "x", 0.3), ("b", "x", 0.6), ("c", "x", 0.8), ("d", "x", np.nan))
    table = table.assign(kind="leave-one-out", normalisation="raw")
    others = pd.concat([table, table.assign(kind="held-out"), table.assign(normalisation="normalised")])
    found = left_out_scores(others, {"gsscd": 0.5}, 0.75)
    assert found[["clip_id", "verdict", "natural"]].to_numpy().tolist() == [
        ["a", False, ""],
        ["b", True, ""],
        ["d", False, "short"],
    ]


def test_other_thresholds_give_other_verdicts_and_undefined_scores_never_fire():
    table = pd.concat([scores(("a", "x", 0.6), ("b", "x", 0.9), ("c", "", np.nan)), scores(("a", "x", 0.1), metric="ofs_k")])
    assert judged_at(table, {"gsscd": Calibrated(0.7, 0.01, 100)})["verdict"].tolist() == [False, True, False, True]


def test_what_chose_a_threshold_does_not_measure_it():
    table = scores(("a", "x", 0.6), ("b", "x", 0.9))
    real = Unseen("heldout", table[["clip_id"]], table, table[:0])
    left = not_calibrated_on(real, pd.DataFrame({"clip_id": ["a", "t"]}))
    assert (left.clips["clip_id"].tolist(), left.scores["clip_id"].tolist()) == (["b"], ["b"])


def test_replays_hide_among_chance_matches():
    """If chance makes half of all clips match, 9 points above chance are 18 points of replays."""
    share, floor = Interval(0.5, 0.46, 0.54), Interval(0.5, 0.46, 0.54)
    assert Floor(floor).excess(share).high < 0.1
    assert not is_clear(share, Floor(floor), RULE)
    assert is_clear(Interval(0.0, 0.0, 0.04), Floor(Interval(0.0, 0.0, 0.04)), RULE)


@pytest.mark.parametrize(("share", "floor", "tries"), [((0, 10), (0, 10), 1), ((3, 16), (1, 18), 2), ((40, 96), (4, 20), 2)])
def test_so_many_clips_end_in_an_answer(share, floor, tries):
    interval = IntervalRule()
    assert not is_clear(interval.share(*share), Floor(interval.share(*floor), tries), RULE)
    prompts, clips = enough_clips(share, floor, tries, RULE, interval)
    counts = (round(share[0] / share[1] * prompts), prompts), (round(floor[0] / floor[1] * clips), clips)
    assert is_clear(interval.share(*counts[0]), Floor(interval.share(*counts[1]), tries), RULE)
    assert prompts / share[1] == pytest.approx(clips / floor[1], rel=0.1)
