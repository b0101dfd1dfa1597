"""A sample is scored beyond its input, however a pipeline has cropped and stretched that."""

import numpy as np
import pytest

from conditioned_models import camera
from long_videos import resized, seconds
from vidmem._datasets.recording import Recording
from vidmem._search.conditioned_sample import ConditionedSample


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
