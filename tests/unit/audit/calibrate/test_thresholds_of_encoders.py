"""An encoder without SSCD's scale has a calibrated threshold, a stated one, or none."""

import math

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.calibrate.threshold_choice import choose_thresholds
from vidmem._audit.calibrate.thresholds import choose_in_force, load_in_force, save_in_force
from vidmem._audit.extract.scale import UNKNOWN_SCALE
from vidmem.errors import VidmemError


def in_force(negatives, copies, otherwise=0.5):
    kinds = ["leave-one-out"] * len(negatives) + ["positive"] * len(copies)
    scores = pd.DataFrame({"metric": "gsscd", "normalisation": "raw", "kind": kinds, "value": [*negatives, *copies]})
    stated = {"content": "calibrated", "motion": "calibrated"}
    return choose_in_force(stated, choose_thresholds(scores, 0.01, UNKNOWN_SCALE), otherwise, UNKNOWN_SCALE)


@pytest.mark.parametrize(("highest", "copy"), [(0.985, 0.995), (0.1, 0.25)])
def test_a_threshold_is_calibrated_wherever_the_scores_lie(highest, copy):
    negatives = np.linspace(highest - 0.01, highest, 100)
    assert negatives[-2] < in_force(negatives, [copy] * 8)["gsscd"].value <= negatives[-1]


@pytest.mark.parametrize(
    ("negatives", "copies", "words"),
    [([0.7] * 99, [0.99] * 8, "99"), ([0.7] * 100, [0.6] * 8, "0 of 8"), ([0.9995] * 100, [], "identical")],
)
def test_otherwise_there_is_none_and_motion_keeps_its_fallback(tmp_path, negatives, copies, words):
    save_in_force(tmp_path / "work/thresholds.json", {"films": in_force(negatives, copies)})
    thresholds = load_in_force(tmp_path / "work/thresholds.json")["films"]
    assert math.isnan(thresholds["gsscd"].required("here"))
    assert words in thresholds["gsscd"].unused
    assert thresholds["cofs"].value == 0.5


def test_a_fallback_that_the_user_states_holds_and_null_stops_the_run():
    assert in_force([0.6], [], otherwise=0.9)["gsscd"].value == 0.9
    with pytest.raises(VidmemError, match="100 negatives"):
        in_force([0.6], [], otherwise=None)["gsscd"].required("here")
