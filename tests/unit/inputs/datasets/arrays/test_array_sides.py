"""The names of arrays give roles only where several sides lie together. FILE:KEY stands for an array in a file."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from vidmem._inputs.datasets.items.roles import NAMED_ARRAYS
from vidmem._inputs.listing.folders.assignment import Roles
from vidmem._inputs.listing.folders.tree import matcher
from vidmem._inputs.listing.roles.sides import Entry

SPLITS = [
    ("mnist.npz:x_train", "mnist.npz:x_test mnist.npz:x_val"),
    ("path.npz:train_images", "path.npz:val_images path.npz:test_images"),
    ("a.npz:trainX", "a.npz:Xtest a.npz:XValid a.npz:testdata a.npz:held_out"),
    ("train_test.pt:train/images", "train_test.pt:test/images"),
    ("test.npz:x_train", "test.npz:x_test"),
    ("train_clean.npy", "test.npy test_clean.npy"),
    ("c.tar.gz/c/data_batch_1:data c.tar.gz/c/data_batch_2:data", "c.tar.gz/c/test_batch:data"),
    ("train:data", "test:data"),
    ("raw/train-images-idx3-ubyte.gz", "raw/t10k-images-idx3-ubyte.gz"),
    ("training.pt:0", "test.pt:0"),
    ("train_data_batch_1:data", "val_data:data"),
    ("Imagenet32_train.zip/train_data_batch_1:data", "Imagenet32_val.zip/val_data:data"),
    ("train/cat/1.npy train/dog/1.npy", "val/cat/1.npy"),
    ("kmnist-train-imgs.npz:arr_0", "kmnist-test-imgs.npz:arr_0"),
]


def roles(names, others="", **keys):
    arrays = [Entry(*name.split(":")) for name in names.split()]
    tree = SimpleNamespace(name=Path.as_posix, included=matcher(keys.get("include", ())))
    assigned = Roles({"split": "member"} | keys, tree, {name: Path(name) for name in others.split()}, [])
    assigned.assign(arrays, [], [], None)
    sides = [assigned.of(array.path) for array in arrays]
    has_roles = any(side.problem or side.split for side in sides)
    assert all((NAMED_ARRAYS in side.marks) == has_roles for side in sides)
    return ["left out" if side.problem else side.split or keys.get("split", "member") for side in sides]


def each(names, role):
    return [role] * len(names.split())


@pytest.mark.parametrize(("training", "test"), SPLITS)
def test_test_data_beside_training_data(training, test):
    both = f"{training} {test}"
    assert roles(both) == each(training, "member") + each(test, "heldout")
    assert roles(both, split="heldout") == each(training, "left out") + each(test, "heldout")
    assert roles(test) == each(test, "member")
    assert roles(training, split="heldout") == each(training, "heldout")


@pytest.mark.parametrize(
    "names",
    [
        "train.npy latest.npy valley.npy unlabeled_X.bin",
        "train_station.npy blood_test.npy",
        "train/a.npy train/test_tube.npy",
        "sample_1.npy reference.npy",
        "a.npz:input a.npz:output",
        "real.npy synthetic.npy",
        "fake.npy",
    ],
)
def test_other_names_stay_training_data(names):
    assert roles(names) == each(names, "member")


@pytest.mark.parametrize("names", ["a.npz:real a.npz:fake", "a.npz:x_train a.npz:samples", "gt/1.npy pred/1.npy"])
def test_samples_are_no_training_data(names):
    assert roles(names) == ["member", "left out"]


@pytest.mark.parametrize(
    ("real", "samples"),
    [
        *(
            (form.format(real), form.format(sample))
            for form in ("a.npz:{}", "{}_500.pt", "{}/7.npy")
            for real, sample in [("real", "fake"), ("gt", "pred"), ("ref", "gen"), ("originals", "generated")]
        ),
        ("a.npz:nearest_train a.npz:x_train a.npz:x_test a.npz:inputs a.npz:reconstructions", "a.npz:samples"),
        ("a.npz:real_samples a.npz:train_samples a.npz:groundTruth a.npz:x_true", "a.npz:fake_samples"),
        ("samples.npz:real", "samples.npz:ddim samples.npz:ddpm"),
        ("samples.npz:reference samples.npz:train_images", "samples.npz:ddim"),
        ("real/samples.npy", "fake/samples.npy"),
        ("real/train.npy", "fake/train.npy"),
        ("cifar10_train.npy cifar10_test.npy", "samples.npy"),
        ("VIRTUAL_imagenet256_labeled.npz:arr_0", "samples_50000x256x256x3.npz:arr_0"),
        ("a.npz:original", "a.npz:reconstruction"),
        ("", "real.npy"),
        ("", "samples_train.npy samples_test.npy samples.npy"),
        ("", "samples_ema=True.npy samples_ema=False.npy"),
        ("", "samples_original.npy samples_mitigated.npy"),
        ("", "a.npz:original a.npz:mitigated"),
        ("", "samples/train.npy samples/truck.npy"),
        ("", "a.npz:cond a.npz:uncond a.npz:samples"),
        ("", "validation/1.npy class_cond.npy a_real_dog.npy samples.npy"),
        ("", "real_portrait.npy portrait.npy"),
    ],
)
def test_real_images_are_no_samples(real, samples):
    assert roles(f"{real} {samples}", of_samples=True) == each(real, "left out") + each(samples, "member")


def test_image_files_are_counterparts():
    assert roles("test.npy", "train/1.png") == ["heldout"]
    assert roles("real.npy", "00001.png", of_samples=True) == ["left out"]


def test_include_overrides_a_name():
    names = "a.npz:x_train a.npz:x_val a.npz:x_test"
    assert roles(names, include=["x_val"]) == ["member", "member", "heldout"]
    assert roles(names, include=["a.npz"]) == each(names, "member")


def test_a_list_of_files_asks_for_the_files_and_not_for_their_keys():
    assert roles("a.npz:x_train a.npz:x_test test.npy", include=["*"]) == ["member", "heldout", "member"]


def test_each_of_many_names_finds_its_counterpart():
    words = [first + second for first in "bcdfg" for second in ("ab", "ob", "ub", "ib")]
    names = " ".join(f"{word}_{split}.npy" for word in words for split in ("train", "test"))
    assert roles(names) == ["member", "heldout"] * len(words)
