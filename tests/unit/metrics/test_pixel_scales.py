"""A pixel rule gives no number for two scales, and raises no false alarm for one."""

from itertools import permutations

import numpy as np
import pytest

from vidmem._metrics.pixel_scales import PROBED, ScaleProbe
from vidmem.metrics import carlini_rate, f_mem

pytestmark = pytest.mark.filterwarnings("error")
IMAGES = np.random.default_rng(0).beta(2, 2, (70, 4, 4, 3)).repeat(4, 1).repeat(4, 2)
TRAINING = IMAGES[:60]
NEW = IMAGES[60:]
SCALES = {
    "unit": lambda images: images,
    "signed": lambda images: 2 * images - 1,
    "bytes": lambda images: 255 * images,
    "standardized": lambda images: (images - [0.485, 0.456, 0.406]) / [0.229, 0.224, 0.225],
    "12 bits": lambda images: 4095 * images,
}


@pytest.mark.parametrize(("rule", "count"), [(f_mem, 1), (carlini_rate, 10)])
@pytest.mark.parametrize(("made", "real"), list(permutations(SCALES, 2)))
def test_two_scales_give_no_number(rule, count, made, real):
    training = SCALES[real](np.concatenate([0 * NEW[:1], TRAINING]))  # small values would all be copies of the black image
    with pytest.warns(UserWarning, match="the rate is NaN"):
        found = rule(SCALES[made](TRAINING[:count]), iter(training))
    assert np.isnan([found.rate, *found.ratios]).all()
    assert found.n_distinct is None


@pytest.mark.parametrize("scale", SCALES.values(), ids=SCALES)
def test_one_scale_gives_its_number_for_odd_samples(scale):
    outlying = NEW.copy()
    outlying[:, 0, 0, 0] = -0.3
    outlying[0, 0, 0, 1] = 40
    noise = np.random.default_rng(0).normal(0.5, 1, NEW.shape)
    for samples in (NEW, NEW[:1], 0.1 * NEW, 0 * NEW, 1.3 * NEW - 0.15, outlying, noise):
        assert f_mem(scale(samples), scale(TRAINING)).rate == 0
    assert f_mem(scale(TRAINING[:2]), scale(TRAINING)).rate == 1


def test_bright_samples_are_in_doubt_unless_a_copy_or_the_user_settles_it():
    bright = 0.5 + NEW / 2
    training = 2 * TRAINING - 1
    with pytest.warns(UserWarning, match="may be wrong"):
        assert f_mem(bright, training).rate == 0
    assert f_mem(bright, training, check_scale=False).rate == 0
    assert f_mem(bright, [*training, bright[0]]).rate > 0


def test_the_probe_spreads_over_a_long_stream():
    probe = ScaleProbe()
    for number in range(5000):
        probe.see(number + np.arange(16.0))
    assert [extent.least for extent in probe.extents] == list(range(0, 5000, 16))
    assert PROBED <= len(probe.extents) < 2 * PROBED
