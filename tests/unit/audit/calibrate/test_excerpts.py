"""The excerpts of real videos that serve as negatives."""

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.calibrate.calibration import by_negative
from vidmem._audit.calibrate.negatives import choose_excerpts
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._inputs.datasets.recording import Recording


@pytest.mark.parametrize(("video_s", "sample_s", "negatives"), [(60, 2, 12), (60, 20, 12), (2, 8, 4), (2, 100, 1)])
def test_negatives_are_as_long_as_the_samples_and_count_each_video_once(video_s, sample_s, negatives):
    stated = {"recording": Recording("a", "", "folder", 8, (96, 96), frames=8 * video_s).stated()}
    clips = clip_table(clip_row(stated, clip_id=f"v{number}", split="member") for number in range(12))
    excerpts = choose_excerpts(clips, [np.array([1.0]), np.full(5, sample_s)], 100, 0.5, 0)
    lengths = excerpts.groupby("group")["seconds"].sum()
    assert (len(lengths), excerpts["clip_id"].is_unique) == (negatives, True)
    assert lengths.between(min(0.75 * sample_s, 12 * video_s), sample_s).all()
    scores = pd.DataFrame({"clip_id": excerpts["clip_id"], "value": np.arange(len(excerpts))})
    best = by_negative(scores, excerpts).set_index("clip_id")["value"].to_dict()
    assert best == scores.groupby(excerpts["group"])["value"].max().to_dict()
