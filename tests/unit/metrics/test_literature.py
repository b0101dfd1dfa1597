"""The numbers of other papers against slow references, at their limits, and on bad input."""

import pickle
import statistics
import tracemalloc

import numpy as np
import pytest
from PIL import Image

from slow_literature import counts_for_carlini, counts_for_f_mem, n_distinct, sorted_distances
from vidmem import VidmemError
from vidmem._metrics import pixel_distances
from vidmem.metrics import carlini_rate, dataset_similarity, f_mem


def images(seed):
    """Samples that go from exact copies to noise, and their training images."""
    random = np.random.default_rng(seed)
    training = random.integers(0, 256, (70, 4, 5, 3), np.uint8)
    noise = random.normal(size=(20, 4, 5, 3)) * np.linspace(0, 90, 20)[:, None, None, None]
    return (training[:20] + noise).clip(0, 255).astype(np.uint8), training


@pytest.mark.parametrize(("seed", "block"), list(enumerate([1, 7, 64, 2048])))
def test_both_rules_equal_the_reference_at_any_block_size(monkeypatch, seed, block):
    monkeypatch.setattr(pixel_distances, "IMAGES_PER_BLOCK", block)
    samples, training = images(seed)
    expected = [sorted_distances(sample, training) for sample in samples]
    assert f_mem(samples, training).ratios.tolist() == [one[0] / one[1] for one in expected]
    assert carlini_rate(samples, training).ratios == pytest.approx([one[0] / statistics.mean(one[:50]) for one in expected])
    assert 0 < f_mem(samples, training).rate == np.mean([*map(counts_for_f_mem, expected)])
    assert 1 > carlini_rate(samples, training).rate == np.mean([*map(counts_for_carlini, expected)])


@pytest.mark.parametrize(("block", "scale"), [(1, 1), (7, 1 / 255), (2048, 1)])
def test_a_training_image_counts_once_however_often_it_is_copied_or_repeated(monkeypatch, block, scale):
    monkeypatch.setattr(pixel_distances, "IMAGES_PER_BLOCK", block)
    samples, training = (side * scale for side in images(block))
    samples = np.concatenate([samples, training[[0, 1, 1, 30]]])
    training[60:63] = training[:3]
    for rule, counts in ((f_mem, counts_for_f_mem), (carlini_rate, counts_for_carlini)):
        assert rule(samples, training).n_distinct == n_distinct(counts, samples, training) > 0
        assert rule(training, training, leave_one_out=True).n_distinct == 3
    found = carlini_rate(samples, training)
    assert found.n_distinct == round(found.rate * len(samples)) - 3


def test_the_result_still_unpacks_to_two_values_and_can_be_pickled():
    found = carlini_rate(*images(0))
    rate, ratios = found
    assert (rate, len(ratios), pickle.loads(pickle.dumps(found)).n_distinct) == (found.rate, 20, round(20 * rate))


def test_the_form_order_and_scale_of_the_images_do_not_matter():
    samples, training = images(0)
    expected = f_mem(samples, training).ratios

    def one_buffer():
        buffer = np.empty_like(training[0])
        for buffer[:] in training:
            yield buffer

    for stream in (training[::-1], iter(np.array_split(training, 9)), map(Image.fromarray, training), one_buffer()):
        assert f_mem([*map(Image.fromarray, samples)], stream).ratios.tolist() == expected.tolist()
    scaled = [(side / 127.5 - 1).transpose(0, 3, 1, 2) for side in (samples, training)]
    assert f_mem(*scaled).ratios == pytest.approx(expected)


def test_floats_of_two_ranges_get_a_warning():
    samples, training = images(0)
    with pytest.warns(UserWarning, match="from -1 to 1, but the training images from 0 to 1"):
        f_mem(samples / 127.5 - 1, training / 255)


def test_large_float_images_equal_themselves():
    training = np.random.default_rng(0).random((4, 512, 512, 3), np.float32)
    assert f_mem(training, training).ratios.tolist() == [0] * 4


def test_a_palette_image_counts_by_its_colours():
    samples = [Image.fromarray(image).quantize() for image in images(0)[0]]
    assert f_mem(samples, [image.convert("RGB") for image in samples]).rate == 1


def test_a_value_on_a_limit_does_not_count():
    assert f_mem([[0]], [[1], [3]]).rate == 0
    assert carlini_rate([[0]], [[49]] + [[99]] * 49).rate == 0
    assert carlini_rate([[0]], [[48]] + [[99]] * 49).rate == 1
    assert dataset_similarity([0.5, 0.5001]).rate == 0.5


@pytest.mark.parametrize("scale", [1, 1 / 255])
def test_a_duplicate_in_training_hides_a_copy_from_f_mem_alone(scale):
    training = images(0)[1] * scale
    twice = np.concatenate([training, training])
    assert (f_mem(training, training).rate, f_mem(training, twice).rate, carlini_rate(training, twice).rate) == (1, 0, 1)


def test_a_training_image_is_left_out_but_its_duplicate_is_not():
    training = images(0)[1]
    training[1] = training[0]
    expected = [sorted_distances(training[row], np.delete(training, row, 0)) for row in range(10)]
    found = f_mem(training[:10], training, leave_one_out=True)
    assert (found.rate, found.ratios.tolist()) == (0.2, [one[0] / one[1] for one in expected])


def test_memory_does_not_grow_with_the_training_set(monkeypatch):
    monkeypatch.setattr(pixel_distances, "IMAGES_PER_BLOCK", 16)
    stream = (np.full((32, 32, 3), number % 256, np.uint8) for number in range(3000))
    tracemalloc.start()
    f_mem(np.zeros((4, 32, 32, 3), np.uint8), stream)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < 3000 * 32 * 32 * 3 / 4


def test_the_percentile_interpolates_as_the_code_of_somepalli_does():
    scores = np.random.default_rng(0).uniform(0, 1, 37).tolist()
    expected = statistics.quantiles(scores, n=20, method="inclusive")[-1], sum(score > 0.5 for score in scores) / 37
    assert dataset_similarity(scores) == pytest.approx(expected)


@pytest.mark.parametrize(
    ("call", "words"),
    [
        (lambda samples, training: f_mem(samples[:0], training), "at least one image"),
        (lambda samples, training: f_mem(samples[0], list(training)), "put it into a list"),
        (lambda samples, training: f_mem(samples[0, ..., 0], training[..., 0]), "put it into a list"),
        (lambda samples, training: f_mem(samples, training[:1]), "at least 2 training images"),
        (lambda samples, training: carlini_rate(samples, training[:49]), "at least 50 training images"),
        (lambda samples, training: f_mem(samples, training.transpose(0, 2, 1, 3)), "the samples' shape"),
        (lambda samples, training: f_mem([samples[0], samples[1, :2]], training), "one size"),
        (lambda samples, training: f_mem(samples / 255, training), "one scale"),
        (lambda samples, training: f_mem(samples * np.nan, training / 1), "finite"),
        (lambda samples, training: f_mem(samples, [(image, 3) for image in training]), "without labels"),
        (lambda samples, training: f_mem(samples, training, leave_one_out=True), "an image of the training set"),
        (lambda *_: f_mem("samples/", "training/"), "reads folders"),
        (lambda *_: dataset_similarity([]), "one score for each sample"),
        (lambda *_: dataset_similarity(np.eye(3)), "one score for each sample"),
        (lambda *_: dataset_similarity([0.2, np.nan]), "from -1 to 1"),
    ],
)
def test_bad_input_is_refused(call, words):
    with pytest.raises(VidmemError, match=words):
        call(*images(0))
