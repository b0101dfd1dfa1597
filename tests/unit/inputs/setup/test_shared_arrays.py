"""Each array of a file goes to one side, and the user is told which."""

import json

import numpy as np
import pandas as pd
import pytest

from array_files import cifar_python_bytes, npy_bytes, npz_bytes, tar_bytes
from trainer_folders import fill, listed, view
from vidmem._api.inputs import many_items
from vidmem._base.reasons import reason_cells
from vidmem._inputs.datasets.items.places import array_name
from vidmem._inputs.listing.corpus import listed_items
from vidmem._inputs.listing.samples.listing import as_source
from vidmem._inputs.setup.folder_audit import audit_of, completed_config
from vidmem._inputs.setup.given_sets import real_set, sample_sets
from vidmem._inputs.setup.inventory import inventory
from vidmem._inputs.setup.sides import add_keys, settle
from vidmem._report.left_out import left_out_of_samples, left_out_of_training
from vidmem.errors import VidmemError


@pytest.fixture(scope="module")
def root(tmp_path_factory):
    one, two, three = (np.stack([view(start + row, 32, 32) for row in range(3)]) for start in (0, 3, 6))
    cifar = {"c/data_batch_1": cifar_python_bytes(one), "c/test_batch": cifar_python_bytes(two)}
    files = {
        "all.npz": npz_bytes({"x_train": one, "x_test": two, "samples": three}),
        "ab.npz": npz_bytes({"a": one, "b": two}),
        "c.tgz": tar_bytes(cifar),
        "run/train.npy": npy_bytes(one),
        "run/samples.npy": npy_bytes(three),
        "s.npy": npy_bytes(three),
    }
    fill(folder := tmp_path_factory.mktemp("arrays"), files | cifar)
    return folder


def settled(root, paths):
    sides = {side: many_items(root / path, root / side) for side, path in zip(("training", "generated", "held-out"), paths)}
    config = completed_config(audit_of(sides))
    add_keys(config, settle(config)[0])
    return config


@pytest.mark.parametrize(
    ("given", "read"),
    [
        ("all.npz all.npz all.npz", "all.npz/x_train all.npz/samples all.npz/x_test"),
        ("all.npz all.npz", "all.npz/x_test,all.npz/x_train all.npz/samples"),
        ("all.npz all.npz/x_test", "all.npz/x_train all.npz/x_test"),
        ("ab.npz/b ab.npz/a", "ab.npz/b ab.npz/a"),
        ("ab.npz ab.npz/b", "ab.npz/a ab.npz/b"),
        ("run run", "train.npy samples.npy"),
        ("c s.npy c", "data_batch_1 s.npy test_batch"),
        ("c s.npy c/test_batch", "data_batch_1 s.npy test_batch"),
        ("c c/test_batch", "data_batch_1 test_batch"),
        ("c.tgz s.npy c.tgz", "c.tgz/c/data_batch_1 s.npy c.tgz/c/test_batch"),
        ("c.tgz c.tgz/c/test_batch", "c.tgz/c/data_batch_1 c.tgz/c/test_batch"),
    ],
)
def test_each_array_is_read_once(root, given, read):
    config = settled(root, given.split())
    training, *held_out = config["corpora"]["training"]["sources"]
    sources = training, as_source("generated", config["models"]["generated"]), *held_out
    names = [{array_name(item.name) for item in listed_items(source) if not item.problem} for source in sources]
    assert [",".join(sorted(own)) for own in names] == read.split()


@pytest.mark.parametrize("given", ["ab.npz ab.npz", "ab.npz s.npy ab.npz", "ab.npz/a ab.npz/a"])
def test_a_file_that_names_do_not_divide_is_refused(root, given):
    with pytest.raises(VidmemError, match="files of their own"):
        settled(root, given.split())


def test_a_command_names_one_array(root):
    assert [(one.path, one.only) for one in sample_sets(f"{root}/ab.npz/b")] == [(root / "ab.npz", ("b",))]
    with pytest.raises(VidmemError, match="it has a, b"):
        real_set(f"{root}/ab.npz/c")


def test_real_images_are_no_samples_beside_a_damaged_file(root, tmp_path):
    whole = (root / "s.npy").read_bytes()
    fill(tmp_path, {"real.npy": whole, "fake.npy": whole[:500]})
    assert "another side" in listed(tmp_path, of_samples=True)["real.npy"].problem


def test_the_inventory_and_the_verdict_name_the_arrays(root):
    config = settled(root, ["all.npz", "run"])
    lines = inventory(config)
    assert "  held out: 3, such as all.npz/x_test#0: named as test data, beside training data (--include)" in lines
    assert "  real data among samples: 1, such as train.npy: named as real data (--include)" in lines
    rows = [
        {"split": item.split, "provenance": json.dumps({"file": name, "read_as": item.read_as}), **reason_cells(item.problem)}
        for name, item in listed(root / "all.npz").items()
    ]
    clips = pd.DataFrame(rows)
    assert left_out_of_training([clips]) == {"held_out_arrays": ["all.npz/x_test"], "left_out_arrays": ["all.npz/samples"]}
    assert left_out_of_samples("generated", config["models"]["generated"], clips) == {"left_out_arrays": ["train.npy"]}
