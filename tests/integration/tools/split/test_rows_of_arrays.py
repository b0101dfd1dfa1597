"""Cleaning and splitting go by the rows of arrays and the pages of stacks, and never by their whole files."""

import json

import numpy as np
import pytest

from array_files import WRITERS, cifar_python_bytes, idx_bytes, npy_bytes, npz_bytes, tar_bytes, zip_bytes
from trainer_folders import animated, fill, footage, view
from training_sets import examples_in, split_set, tables_of
from vidmem._inputs.datasets.contents import glimpses
from vidmem._tools.duplicates.kept_files import save_kept_files

TRAINING = np.stack([view(row, 32, 32) for row in range(4)])
OTHER = np.stack([view(row, 32, 32) for row in range(4, 7)])
CIFAR = {"c/data_batch_1": cifar_python_bytes(TRAINING), "c/test_batch": cifar_python_bytes(OTHER), "c/readme.txt": b"text"}
STACK = {"stack.tif": animated(TRAINING, "tiff")}
SETS = {name: {name: write(TRAINING)} for name, write in WRITERS.items()} | {
    "cifar": CIFAR,
    "cifar as it is shipped": {"cifar-10-python.tar.gz": tar_bytes(CIFAR)},
    "cifar in a shard": {"c.tar": tar_bytes(CIFAR, "w")},
    "idx": {"train-images-idx3-ubyte": idx_bytes(TRAINING), "t10k-images-idx3-ubyte": idx_bytes(OTHER)},
    "keras": {"a.npz": npz_bytes({"x_test": OTHER, "x_train": TRAINING, "y_train": np.arange(4)})},
    "real and fake": {"real/1.npy": npy_bytes(TRAINING), "fake/1.npy": npy_bytes(OTHER)},
    "stack": STACK,
    "stack in a zip": {"a.zip": zip_bytes(STACK)},
    "stack in a shard": {"a.tar": tar_bytes(STACK, "w")},
}


def training_names(folder):
    return [name for name, item in footage(folder).items() if item.split == "member"]


def cleaned(folder, dropped):
    """The lines of delete.txt, and the content of kept-rows.json."""
    examples = examples_in(folder)
    items = examples.files.items
    rows = [{"id": one, "keep": item.name not in dropped} for one, item in items.items() if item.split == "member"]
    listed = {one: ({"path": str(folder)}, item) for one, item in items.items()}
    table = tables_of(rows).items.assign(lossless=lambda table: ~table["keep"])
    assert save_kept_files(folder.parent, table, listed, [examples])["n_rows_to_drop"] == len(dropped)
    return (folder.parent / "delete.txt").read_text().split(), json.loads((folder.parent / "kept-rows.json").read_text())


@pytest.mark.parametrize("name", SETS)
def test_one_row_deletes_no_file(tmp_path, name):
    fill(folder := tmp_path / "set", SETS[name])
    dropped = training_names(folder)[2]
    assert cleaned(folder, [dropped]) == ([], {dropped.removesuffix("#2"): [0, 1, 3]})


@pytest.mark.parametrize(("name", "deletable"), [("keras", []), ("cifar", []), ("real and fake", ["real/1.npy"])])
def test_labels_and_other_sides_outlive_all_rows(tmp_path, name, deletable):
    fill(folder := tmp_path / "set", SETS[name])
    assert cleaned(folder, training_names(folder))[0] == deletable


@pytest.mark.parametrize("name", SETS)
def test_a_side_has_its_own_rows_alone(tmp_path, name):
    fill(folder := tmp_path / "set", SETS[name])
    names = training_names(folder)
    split_set(folder, tmp_path / "out", held=[names[1]], dropped=[names[2]])
    for side, rows in (("training", [0, 3]), ("held-out", [1])):
        found = [glimpses(item.place)[0] for item in footage(tmp_path / "out" / side).values()]
        np.testing.assert_array_equal(found, TRAINING[rows])
