"""A sample is scored beyond its input, however a pipeline has cropped and stretched that."""

import json

import numpy as np
import pytest
from PIL import Image

from conditioned_models import camera
from long_videos import resized, seconds
from vidmem._audit.search.conditioned_sample import ConditionedSample, conditioned_samples
from vidmem._inputs.datasets.recording import Recording


@pytest.mark.parametrize(
    ("of_input", "of_sample"),
    [(np.s_[:], np.s_[:, 20:76]), (np.s_[:], np.s_[:, :, 64:160]), (np.s_[:, 6:, 30:160], np.s_[:])],
)
def test_only_the_true_continuation_of_a_cropped_input_scores(of_input, of_sample):
    truth = seconds("one", 0.5, 1.5)[::3]
    given = np.ascontiguousarray(truth[of_input][0])
    copy = resized(truth[of_input][of_sample], 96, 96)

    def score(frames):
        sample = ConditionedSample(Recording.of_frames(frames, 8, (96, 96)), [*frames], given, 1, (1,), False)
        return sample.of_other(Recording.of_frames(truth, 8, (96, 96)), 0, 0, None)

    assert score(copy) > 0.7
    assert max(score(camera(copy[0], len(copy), zoom=zoom)) for zoom in (0, 0.02)) < 0.3


def score_with_inputs(tmp_path, frames, truth, keys, at):
    """The score of a sample that was given the ends of a video, or one of them, and matches it at a frame of each."""
    paths = {key: str(tmp_path / f"{key}.png") for key in keys}
    for key, path in paths.items():
        Image.fromarray(truth[0 if key == "input" else -1]).save(path)
    video, real = (Recording.of_frames(own, 8, own.shape[1:3]) for own in (frames, truth))
    corpus = {"frames": 16, "size": [96, 96], "min_information": 0}
    return min(end.of_other(real, at, at, None) for end in conditioned_samples(json.dumps(paths), video, None, corpus))


@pytest.mark.parametrize("keys", [["last_input"], ["input", "last_input"]])
def test_arriving_at_a_given_frame_scores_only_by_the_true_way(tmp_path, keys):
    truth = seconds("one", 0.2, 1.7)[::3]
    weights = np.linspace(0, 1, len(truth))[:, None, None, None]
    start = truth[0] if "input" in keys else seconds("two", 0, 1)[0]
    fade = (start * (1 - weights) + truth[-1] * weights).astype(np.uint8)
    assert score_with_inputs(tmp_path, truth, truth, keys, len(truth) - 1) > 0.7
    assert score_with_inputs(tmp_path, fade, truth, keys, len(truth) - 1) < 0.3
