"""A first pass searches as many real items as its false-positive rate needs."""

import json

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.calibrate.threshold_choice import choose_thresholds, unless_by_chance
from vidmem._audit.pipeline.real_items import excerpts_of, motion_excerpts_of
from vidmem._audit.pipeline.records import Calibration, Settings
from vidmem._audit.sources.table import Sources
from vidmem._base.clip_shards import ClipShards
from vidmem._inputs.datasets.recording import Recording

SETTINGS = Settings(whole=True, first_pass=True, calibration=Calibration(negatives=220))


@pytest.fixture(scope="module")
def corpus():
    """Videos of 4 s: 500 of one source, 500 that are a source each, and 10 held-out ones."""
    names = [f"clip-{number}" for number in range(1010)]
    provenance = json.dumps({"recording": Recording("file", "", "folder", 8, (96, 96), frames=32).stated()})
    splits = ["member"] * 1000 + ["heldout"] * 10
    clips = pd.DataFrame({"clip_id": names, "split": splits, "status": "ok", "provenance": provenance, "fps": 8.0})
    return ClipShards.of(clips), Sources(
        clips.assign(is_training=clips["split"] == "member", training_source=["one"] * 500 + names[500:])
    )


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


def test_single_frames_use_up_no_source_that_is_a_negative_by_itself():
    """189 recordings of five videos, and 67 frames. A rate of 1 % needs 199 of these 256 sources."""
    rows = [(f"v{source}-{take}", f"v{source}", 8, 32) for source in range(189) for take in range(5)]
    rows += [(f"f{source}", f"f{source}", 0, 1) for source in range(67)]
    clips = pd.DataFrame(rows, columns=["clip_id", "training_source", "fps", "frames"])
    videos = [Recording("file", "", "folder", fps, (96, 96), frames=frames) for *_, fps, frames in rows]
    clips = clips.assign(split="member", status="ok", provenance=[json.dumps({"recording": one.stated()}) for one in videos])
    sources = Sources(clips.assign(is_training=True))
    assert excerpts_of(ClipShards.of(clips), sources, [np.array([2.0])], SETTINGS)["group"].map(sources.of).nunique() >= 199
