"""An input leads to a held-out video only by both its name and its pixels."""

import json

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.search.conditioned_sample import ConditionedSample
from vidmem._audit.search.given_frames import video_started_from
from vidmem._audit.search.held_out_inputs import HeldOutNames
from vidmem._base.clip_shards import ClipShards
from vidmem._inputs.datasets.recording import Recording


@pytest.mark.parametrize(("given", "expected"), [("first/cat.png", ["a/cat.mp4"]), ("01.png", []), ("dog.png", []), ("", [])])
def test_only_held_out_videos_may_have_the_name(given, expected):
    splits = {"a/cat.mp4": "heldout", "a/01.mp4": "heldout", "01.mp4": "member", "dog.mp4": "member", "": "heldout"}
    clips = pd.DataFrame({"clip_id": [*splits], "split": [*splits.values()], "count": 8})
    clips["provenance"] = [json.dumps({"file": file}) for file in splits]
    sample = json.dumps({"input": given})
    assert HeldOutNames(ClipShards.of(clips), [sample]).named_by_input(sample) == expected


def test_the_video_must_begin_with_the_input():
    frames = np.random.default_rng(0).integers(0, 256, (2, 64, 64, 3), np.uint8)
    right = Recording.of_frames(frames, 8, (64, 64))
    wrong = Recording.of_frames(frames[::-1], 8, (64, 64))
    sample = ConditionedSample(right, [*frames], frames[0], 1, (1,), False)
    assert video_started_from(sample, {"right": right, "wrong": wrong}) == "right"
    assert video_started_from(sample, {"wrong": wrong}) == ""
