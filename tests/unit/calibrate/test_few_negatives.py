"""A first pass searches as many real items as its false-positive rate needs."""

import json

import numpy as np
import pandas as pd
import pytest

from vidmem._calibrate.threshold_choice import choose_thresholds, unless_by_chance
from vidmem._datasets.recording import Recording
from vidmem._pipeline.real_items import excerpts_of, motion_excerpts_of
from vidmem._pipeline.records import Calibration, Settings
from vidmem._sources.table import Sources

SETTINGS = Settings(whole=True, first_pass=True, calibration=Calibration(negatives=220))


@pytest.fixture(scope="module")
def corpus():
    """Videos of 4 s: 500 of one source, 500 that are a source each, and 10 held-out ones."""
    names = [f"clip-{number}" for number in range(1010)]
    provenance = json.dumps({"recording": Recording("file", "", "folder", 8, (96, 96), frames=32).stated()})
    splits = ["member"] * 1000 + ["heldout"] * 10
    clips = pd.DataFrame({"clip_id": names, "split": splits, "status": "ok", "provenance": provenance, "fps": 8.0})
    return clips, Sources(clips.assign(is_training=clips["split"] == "member", training_source=["one"] * 500 + names[500:]))


@pytest.mark.parametrize(("sample_s", "n_videos"), [(2.0, 220), (8.0, 440)])
def test_each_negative_is_of_another_source_however_long_the_samples_are(corpus, sample_s, n_videos):
    excerpts = excerpts_of(*corpus, [np.array([sample_s])], SETTINGS)
    training = excerpts[excerpts["kind"] == "leave-one-out"]
    assert (training["group"].nunique(), training["clip_id"].map(corpus[1].of).nunique()) == (220, n_videos)
    by_motion = motion_excerpts_of(*corpus, SETTINGS).groupby("kind")["clip_id"].agg(set)
    assert by_motion.map(len).to_dict() == {"leave-one-out": 132, "held-out": 5, "background": 5}
    assert by_motion["leave-one-out"] <= set(training["clip_id"])  # so the verifier knows their duplicates


@pytest.mark.parametrize(("n_high", "is_unused"), [(0, False), (2, True), (5, True), (6, False), (30, False)])
def test_a_threshold_rises_only_if_the_usual_one_has_surely_too_many_false_positives(n_high, is_unused):
    values = [0.6] * n_high + [0.3] * (132 - n_high)
    scores = pd.DataFrame(
        {"metric": "cofs", "normalisation": "raw", "kind": "leave-one-out", "value": values, "crowded": False}
    )
    assert ("unused" in unless_by_chance(scores, "cofs", choose_thresholds(scores, 0.01)["cofs"])) == is_unused
