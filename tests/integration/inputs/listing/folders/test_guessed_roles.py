"""Which names state a role, and which only give a guess."""

import numpy as np
import pytest

from trainer_folders import fill, listed, view
from vidmem._base.set_aside import SET_ASIDE
from vidmem._inputs.datasets.items.roles import DOUBTFUL_NAMES
from vidmem._inputs.listing.samples.listing import list_made, list_searched
from vidmem._inputs.setup.folder_audit import completed_config, with_source_keys
from vidmem._inputs.setup.sides import add_keys, settle


def save(folder, *names):
    for number, name in enumerate(names):
        if name.endswith(".npy"):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            np.save(folder / name, view(number, 32, 32)[None])
        else:
            fill(folder, {name: view(number, 32, 32)})
    return folder


def set_aside(model):
    """The files that are searched beside the samples, which must stay as they are."""
    samples, searched = list_made("m", model), list_searched("m", model)
    assert searched[: len(samples)] == samples
    assert all(one.item.clip_id.startswith(SET_ASIDE) for one in searched[len(samples) :])
    return [one.file.removesuffix("#0") for one in searched[len(samples) :]]


def model_of(folder, **keys):
    return {"kind": "files", "path": str(folder), "captions": "sidecar", "grid": "none"} | keys


@pytest.mark.parametrize(
    ("sample", "other"),
    [
        ("lora_gen/a.png", "lora_ref/b.png"),
        ("lora_fake/a.png", "lora_real/b.png"),
        ("output/a.png", "input/b.png"),
        ("samples/a.png", "original/b.png"),
        ("anime/a.png", "real/b.png"),
        ("cat_pred.png", "cat_gt.png"),
        ("a.png", ".old/b.png"),
        ("a.png", ".old/b.npy"),
        ("lora_gen.npy", "lora_ref.npy"),
    ],
)
def test_what_a_guess_leaves_out_is_searched_until_an_option_settles_it(tmp_path, sample, other):
    folder = save(tmp_path / "out", sample, other)
    assert set_aside(model_of(folder)) == [other]
    assert set_aside(model_of(folder, exclude=[other])) == []
    assert set_aside(model_of(folder, include=[other])) == []
    assert len(list_made("m", model_of(folder, include=[other]))) == 2


def test_a_file_that_is_set_aside_may_have_the_name_of_a_sample(tmp_path):
    folder = save(tmp_path / "out", "samples/ball-0.png", "input/ball-0.png")
    assert set_aside(model_of(folder, captions="filename")) == ["input/ball-0.png"]


@pytest.mark.parametrize(
    ("sample", "other"),
    [
        ("fake/a.png", "real/b.png"),
        ("lora/pred/a.png", "lora/ground_truth/b.png"),
        ("generated/a.png", "train/b.png"),
        ("fake_samples_1.png", "real_samples.png"),
        ("0001_pred.png", "0001_gt.png"),
        ("samples.npy", "x_train.npy"),
        ("sample/sample-250.png", "sanity_check/b.png"),
    ],
)
def test_a_plain_name_beside_its_counterpart_and_a_known_layout_are_no_guess(tmp_path, sample, other):
    model = model_of(save(tmp_path / "out", sample, other))
    assert len(list_searched("m", model)) == 1


@pytest.mark.parametrize(
    ("training", "other", "is_searched"),
    [
        ("train.npy", "blood_test.npy", True),
        ("cats_real.npy", "cats_generated.npy", True),
        ("cats_train.npy", "cats_test.npy", False),
        ("real.npy", "fake.npy", False),
    ],
)
def test_a_part_of_a_name_takes_no_array_from_the_training_data(tmp_path, training, other, is_searched):
    folder = save(tmp_path / "data", training, other)

    def item_of(**keys):
        return next(item for name, item in listed(folder, **keys).items() if name.startswith(other))

    assert (not item_of().problem and item_of().split != "heldout") == is_searched
    assert (DOUBTFUL_NAMES in item_of().read_as) == is_searched
    assert DOUBTFUL_NAMES not in item_of(include=[other]).read_as


@pytest.mark.parametrize(
    ("link", "target", "trained_on"),
    [("picked.png", "old/a.png", ["old/a.png"]), ("round", "old", ["old/a.png", "old/b.png"]), ("all", ".", [])],
)
def test_a_link_makes_a_sample_training_data_unless_it_reaches_all(tmp_path, link, target, trained_on):
    training, samples = save(tmp_path / "train", "own.png"), save(tmp_path / "out", "new.png", "old/a.png", "old/b.png")
    (training / link).symlink_to(samples / target)
    config = completed_config(with_source_keys("a", {"training": {"path": str(training)}}, {"out": {"path": str(samples)}}))
    add_keys(config, settle(config)[0])
    assert set_aside(config["models"]["out"]) == trained_on
    assert len(list_made("out", config["models"]["out"])) == 3 - len(trained_on)
    assert bool(config["corpora"]["training"]["sources"][0].get("exclude")) == (not trained_on)
