"""The option `levels` reaches each side, the stacks of a list and the file of `find`."""

from pathlib import Path

import numpy as np
import pytest
import yaml

from refusals import refused
from trainer_folders import view
from vidmem._base.levels import checked_levels, keys_of_side
from vidmem._cli.arguments import parse
from vidmem._config.completion import complete_config
from vidmem._inputs.datasets.arrays.listed_stacks import read_stack
from vidmem._inputs.listing.whole_file import file_items, read_file
from vidmem._inputs.setup.folder_audit import run_of, write_configuration
from vidmem._inputs.setup.inventory import inventory
from vidmem._inputs.video.images import Look

IMAGES = np.stack([view(number, 32, 32) for number in range(6)])
STANDARDIZED = (IMAGES / 255 - 0.5) / 0.125


@pytest.fixture(autouse=True)
def here(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_each_side_has_its_levels_and_the_inventory_prints_them(schema):
    np.save("t.npy", STANDARDIZED)
    np.save("m.npy", IMAGES / 63.75 - 2)
    words = "audit --training t.npy --generated m.npy --training-levels mean=.5,std=.125 --generated-levels -2,2"
    given = parse(words.split())
    with run_of(given) as folder:
        settings = yaml.safe_load(write_configuration(given, [], folder).read_text())
    for keys in (*settings["corpora"]["training"]["sources"], *settings["models"].values()):
        keys["path"] = Path(keys["path"]).name
    printed = " ".join(inventory(complete_config(settings, schema)))
    assert printed.index("values from -4 to 4 (levels)") < printed.index("values from -2 to 2 (levels)")


def test_python_takes_tuples_and_arrays():
    given = {"levels": (-1, 1), "training_levels": {"mean": np.zeros((3, 1, 1)), "std": 2}, "grid": "none"}
    assert keys_of_side(given, "generated") == {"levels": [-1, 1], "grid": "none"}
    assert keys_of_side(given, "training")["levels"] == {"mean": [0, 0, 0], "std": [2]}


@pytest.mark.parametrize("value", ["1", "0,nan", "1,1", "mean=1,2,std=1", "mean=0,std=0", {"mean": 0}, [[0], [1]], None])
def test_wrong_levels_are_refused(value):
    refused(lambda: checked_levels(value, "this option"), "this option")


def test_a_listed_stack_has_one_range():
    np.save("dark.npy", np.concatenate([IMAGES, IMAGES[:1] // 128]).astype(float))
    assert np.array_equal(read_stack(Path("dark.npy"), "6", Look()), IMAGES[:1] // 128)
    np.save("standardized.npy", STANDARDIZED)
    look = Look.of({"levels": {"mean": 0.5, "std": 0.125}})
    assert np.array_equal(read_stack(Path("standardized.npy"), "0", look), IMAGES[:1])


def test_a_listed_stack_is_rounded_at_its_own_precision():
    np.save("halves.npy", (IMAGES + 0.5 - 1e-9) / 255)
    assert np.array_equal(read_stack(Path("halves.npy"), "0", Look()), IMAGES[:1])


def test_find_reads_an_array_of_one_image():
    path = Path("one.npy")
    np.save(path, STANDARDIZED[0])
    corpus = {"frames": 1, "size": (32, 32), "min_information": 0, "sources": [{"fps": 8, "fit": "crop"}]}
    refused(lambda: file_items(path, corpus), "--levels")
    ((_, frames),) = read_file(path, corpus, file_items(path, corpus, "-4,4"))
    assert np.array_equal(frames, IMAGES[:1])
    np.save(path, IMAGES)
    refused(lambda: file_items(path, corpus), "takes a batch")
