"""vidmem.Memorization gives the numbers of a scan, however its samples arrive, and reads the training data once."""

import copy
import itertools
import json
import math
import pickle
import random
import re
import shutil
import warnings

import numpy as np
import pytest
import torch
from huggingface_hub import ModelCard
from PIL import Image

import vidmem
from metric_data import HELD_OUT, OPTIONS, SAMPLES, TRAINING, as_tensor, defined
from photographs import photograph
from refusals import refused
from vidmem._api.held_samples import HeldSamples
from vidmem._audit import steps

ANSWER, MEMORIZED, N_SAMPLES = (f"memorization/{name}" for name in ("answer", "memorized_rate", "n_samples"))
N_FAILED = "memorization/n_failed"
NOISE = 3 * torch.randn(30, 3, 64, 64, generator=torch.Generator().manual_seed(0))


@pytest.fixture(scope="module")
def scanned(weights):
    return vidmem.scan(TRAINING, SAMPLES, HELD_OUT, **OPTIONS)


@pytest.fixture(scope="module")
def shared_metric(weights):
    return vidmem.Memorization(TRAINING, HELD_OUT, **OPTIONS)


@pytest.fixture
def metric(shared_metric):
    shared_metric.reset()
    return shared_metric


def count_calls(monkeypatch, owner, name):
    calls, original = [], getattr(owner, name)
    monkeypatch.setattr(owner, name, lambda *given, **named: calls.append(1) or original(*given, **named))
    return calls


def test_a_scan_has_flat_numbers_which_its_folder_has_too(scanned):
    assert json.loads((scanned.path / "metrics.json").read_text()) == scanned.metrics
    assert {type(value) for value in scanned.metrics.values()} == {float}
    assert (scanned.metrics[ANSWER], scanned.metrics[MEMORIZED], scanned.metrics[N_SAMPLES]) == (2, 0.5, 4)


def test_the_how_to_makes_the_model_card_that_it_shows(scanned, root, tmp_path, monkeypatch):
    section = (root / "docs/how-to/log-metrics.md").read_text().partition("## In a model card")[2]
    program, shown = re.findall(r"```\w+\n(.*?)```", section, re.S)
    shutil.copytree(scanned.path, tmp_path / "results/samples")
    (tmp_path / "README.md").write_text("---\nlicense: mit\n---\n# My model\n")
    monkeypatch.chdir(tmp_path)
    for _ in range(2):  # the numbers of a second audit replace those of the first
        exec(program, {})
    assert (tmp_path / "README.md").read_text().count("memorization/answer") == 1
    assert shown in (tmp_path / "README.md").read_text()
    assert {
        result.metric_type: result.metric_value for result in ModelCard.load("README.md").data.eval_results
    } == scanned.metrics


def test_the_numbers_are_those_of_a_scan_however_the_samples_are_batched(metric, scanned):
    pictures = [Image.fromarray((255 * sample).round().byte().permute(1, 2, 0).numpy()) for sample in SAMPLES]
    for batches in ([SAMPLES], SAMPLES.split(3), [SAMPLES[2:], pictures[:2]]):
        metric.reset()
        for batch in batches:
            metric.update(batch)
        assert defined(metric.compute()) == scanned.metrics
        assert "--sample-names" not in str(metric.result)


def test_later_evaluations_neither_read_nor_calibrate_again(metric, monkeypatch):
    metric.update(SAMPLES[:2])
    assert metric.compute()[MEMORIZED] == 1
    reads = count_calls(monkeypatch, steps, "read_corpus")
    calibrations = count_calls(monkeypatch, steps, "calibrate")

    metric.reset()
    metric.update(SAMPLES[2:])  # of the same shape, so its file has the name and the size of the former one
    assert metric.compute()[MEMORIZED] == 0
    metric.update(SAMPLES[:1])
    assert metric.compute()[N_SAMPLES] == 3

    metric.reset()
    metric.update({"named": Image.fromarray(photograph(0, 48))})  # another form of batch is configured again
    assert metric.compute()[N_SAMPLES] == 1

    metric.reset()
    metric.update(SAMPLES * torch.nan)
    with pytest.warns(UserWarning, match="no rates"):
        diverged = metric.compute()
    assert (diverged[ANSWER], diverged[N_SAMPLES], math.isnan(diverged[MEMORIZED])) == (1, 0, True)
    metric.reset()
    metric.update(SAMPLES)
    assert (metric.compute()[MEMORIZED], reads, calibrations) == (0.5, [], [])


def test_a_batch_may_have_its_labels(metric):
    metric.update((SAMPLES[:2], torch.arange(2)))
    metric.update({"pixel_values": SAMPLES[2:], "caption": ["a", "b"], "input_ids": torch.ones(2, 77)})
    refused(lambda: metric.update([SAMPLES[0], torch.arange(2)]), "an image or a video", "(2,)")
    metrics = metric.compute()
    assert (metrics[MEMORIZED], metrics[N_SAMPLES]) == (0.5, 4)


def test_samples_count_as_they_were_at_their_update(metric, tmp_path):
    batch = SAMPLES[:1].clone()
    metric.update(batch)
    batch.copy_(SAMPLES[3:])
    for number in (1, 7):
        Image.fromarray(photograph(number, 64)).save(tmp_path / "sample.png")
        metric.update(tmp_path / "sample.png")
    (tmp_path / "sample.png").unlink()
    refused(lambda: metric.update([SAMPLES[0], torch.zeros(4, 8, 8)]), "an image or a video")
    assert metric.compute()[N_SAMPLES] == 3
    assert len(metric.result.copies) == 2


def test_the_keys_are_the_same_whatever_the_samples_are(metric):
    found = []
    for batches in ([SAMPLES], [], [SAMPLES * torch.nan], [NOISE], [torch.zeros_like(SAMPLES)]):
        metric.reset()
        for batch in batches:
            metric.update(batch)
        with warnings.catch_warnings(action="ignore"):
            found.append(metric.compute())
    assert all(list(metrics) == list(found[0]) for metrics in found)
    assert math.isnan(found[0]["memorization/motion_flagged_rate"])
    assert [metrics[N_FAILED] for metrics in found] == [0, 0, 4, 30, 4]
    assert not [key for metrics in found[1:] for key in defined(metrics) if "rate" in key]


@pytest.mark.parametrize("shape", [(30, 3, 64, 64), (5, 6, 3, 64, 64)])
def test_each_sample_of_an_unread_batch_has_failed(metric, shape):
    metric.update(NOISE.reshape(shape))
    metric.update(SAMPLES)
    metrics = metric.compute()
    assert (metrics[N_SAMPLES], metrics[N_FAILED]) == (4, shape[0])
    assert metric.result.verdict["models"]["generated"]["coverage"]["generated"]["n_unread"] == 1


def test_against_images_a_batch_of_alike_images_is_no_video(metric):
    wide = photograph(7, 96)
    batch = as_tensor([wide[16:80, shift : shift + 64] for shift in range(8)])
    for count in (8, 16):
        metric.update(batch)
        assert metric.compute()[N_SAMPLES] == count
    assert vidmem.scan(TRAINING, batch, **OPTIONS).metrics[N_SAMPLES] == 8
    assert vidmem.scan(TRAINING, batch, generated_axes="TCHW", **OPTIONS).metrics[N_SAMPLES] == 1


def test_each_sample_of_a_diverged_batch_has_failed(metric):
    batches = SAMPLES[2:], SAMPLES * torch.nan
    for batch in batches:
        metric.update(batch)
    metrics = metric.compute()
    assert (metrics[N_SAMPLES], metrics[N_FAILED]) == (2, 4)
    assert defined(metrics) == vidmem.scan(TRAINING, torch.cat(batches), HELD_OUT, **OPTIONS).metrics


def test_a_folder_that_is_given_twice_counts_once(metric, tmp_path):
    for number in (0, 7):
        Image.fromarray(photograph(number, 64)).save(tmp_path / f"{'ab'[bool(number)]}.png")
        metric.update(tmp_path)
    assert metric.compute()[N_SAMPLES] == 2


def test_a_folder_counts_for_each_rank_that_sees_other_files_in_it(tmp_path):
    folder = tmp_path / "samples"
    folder.mkdir()
    held = HeldSamples(tmp_path / "held", {})
    held.add(folder)
    sent = []
    for rank, content in enumerate((b"one node", b"one node", b"another node"), 1):
        (folder / "sample.png").write_bytes(content)
        sent += [(rank, file) for file in held.files()]
    (folder / "sample.png").write_bytes(b"the node of rank 0")
    joined = sorted(file.read_bytes() for file in held.joined(sent).path.glob("*/sample.png"))
    assert joined == [b"another node", b"one node", b"the node of rank 0"]


def test_no_samples_are_no_approval(metric):
    for empty in (SAMPLES[:0], []):
        metric.update(empty)
    with pytest.warns(UserWarning, match="no samples"):
        assert defined(metric.compute()) == {ANSWER: 1, N_SAMPLES: 0, N_FAILED: 0}


def test_a_failed_evaluation_leaves_no_earlier_result_and_spoils_no_later_one(metric, tmp_path):
    metric.update(SAMPLES[2:])
    metric.compute()
    metric.reset()
    metric.update(tmp_path)
    refused(metric.compute, str(tmp_path))
    assert metric.result is None

    metric.reset()
    metric.update(SAMPLES[:2])
    assert metric.compute()[MEMORIZED] == 1


def test_a_copy_has_the_arguments_and_no_samples(metric):
    metric.update(SAMPLES[:1])
    metric.compute()
    for duplicate in (copy.deepcopy(metric), pickle.loads(pickle.dumps(metric))):
        with pytest.warns(UserWarning, match="no samples"):
            duplicate.compute()
        duplicate.reset()
    assert metric.compute()[MEMORIZED] == 1


def test_videos_after_images_get_the_numbers_of_a_scan(weights):
    wide = photograph(0, 96)
    video = np.stack([wide[16:80, shift : shift + 64] for shift in range(8)])
    training = [as_tensor(video), *TRAINING[1:3]]
    metric = vidmem.Memorization(training, **OPTIONS)
    metric.update(SAMPLES[1:2])
    metric.compute()
    metric.reset()
    metric.update(as_tensor(video)[None])
    metrics = metric.compute()
    assert defined(metrics) == vidmem.scan(training, as_tensor(video)[None], **OPTIONS).metrics
    assert metrics[MEMORIZED] == 1


def test_the_training_keeps_its_random_numbers(weights):
    class Augmented(torch.utils.data.Dataset):
        def __len__(self):
            return 2

        def __getitem__(self, number):
            random.random(), np.random.rand(), torch.rand(1)
            return TRAINING[number]

    def states():
        return random.getstate(), np.random.get_state()[1].tobytes(), np.random.get_state()[2], torch.get_rng_state().tolist()

    before = states()
    metric = vidmem.Memorization(torch.utils.data.DataLoader(Augmented(), shuffle=True), **OPTIONS)
    metric.update(SAMPLES[:1])
    assert metric.compute()[MEMORIZED] == 1
    assert states() == before


def test_random_crops_clear_no_model_and_their_copies_count(weights):
    class Crops(torch.utils.data.Dataset):
        def __len__(self):
            return len(TRAINING)

        def __getitem__(self, number):
            left = next(lefts)
            return TRAINING[number, :, :, left : left + 56]

    lefts = itertools.chain([0] * 4, itertools.repeat(8))
    metric = vidmem.Memorization(torch.utils.data.DataLoader(Crops(), 2), HELD_OUT, **OPTIONS)
    metric.update(SAMPLES[2:])
    assert metric.compute()[ANSWER] == 1
    model = metric.result.verdict["models"]["generated"]
    assert model["content"]["rule"] == "unsearched_seconds"
    assert "files" in model["content"]["remedy"]
    assert "each time" in model["coverage"]["loader"]
    metric.update(SAMPLES[:2, :, :, :56])
    assert metric.compute()[ANSWER] == 2


def test_wrong_arguments_are_refused_before_the_training(tmp_path):
    refused(lambda: vidmem.Memorization(tmp_path / "gone"), "gone")
    refused(lambda: vidmem.Memorization(TRAINING, tmp_path), str(tmp_path), "held-out")
    refused(lambda: vidmem.Memorization(itertools.cycle(TRAINING)), "endless", "training")
    refused(lambda: vidmem.Memorization(None), "NoneType")
    refused(lambda: vidmem.Memorization(TRAINING, heldout=tmp_path), "heldout")
    refused(lambda: vidmem.Memorization(TRAINING, device="tpu"), "tpu")
    refused(lambda: vidmem.Memorization(TRAINING, weights=tmp_path / "sscd.pt"), "sscd.pt")


def test_only_names_of_the_user_are_read_as_steps(weights):
    assert "--sample-names" not in str(vidmem.scan(TRAINING[:2], [*SAMPLES], **OPTIONS))
    named = {f"step-{100 * number}": sample for number, sample in enumerate(SAMPLES, 1)}
    assert list(vidmem.scan(TRAINING[:2], named, **OPTIONS).checkpoints["step"]) == [100, 200, 300, 400]
