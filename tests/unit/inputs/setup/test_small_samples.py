"""Small images that were generated elsewhere are compared with larger training images at their own size."""

import numpy as np
import pytest
from PIL import Image

from image_pairs import photograph
from vidmem._config.audit import Audit
from vidmem._config.completion import complete_config
from vidmem._inputs.setup.sides import add_keys, settle


def shrunk_to(folder, schema, training, models, **keys):
    """The size in the preset of the corpus, given the sides of the training images and of each model's samples."""
    for name, sides in ({"training": training} | models).items():
        (folder / name).mkdir()
        for letter, side in zip("abc", sides):
            Image.fromarray(photograph()).resize(np.broadcast_to(side, 2).tolist()).save(folder / name / f"{letter}.png")
    sources = [{"name": "t", "kind": "folder", "path": str(folder / "training")}]
    made = {name: {"kind": "files", "corpus": "c", "path": str(folder / name)} | keys for name in models}
    config = complete_config({"run": "a", "corpora": {"c": {"frames": 1, "sources": sources}}, "models": made}, schema)
    add_keys(config, settle(config)[0])
    return Audit(config).preset_of("corpus-c").partition(" at ")[2]


@pytest.mark.parametrize(
    ("training", "models", "size"),
    [
        ([200, 300, 32], {"m": [32, 32]}, "32x32"),
        ([(300, 200)], {"m": [(48, 32)]}, "32x32"),
        ([200], {"m": [32], "n": [64]}, "64x64"),
        ([200], {"m": [8]}, "16x16"),
        ([32, 32], {"m": [32]}, ""),
        ([48], {"m": [32]}, ""),
        ([400], {"m": [160]}, ""),
        ([200], {"m": [32, 200]}, ""),
        ([200], {"m": [32], "n": [200]}, ""),
        ([200], {"m": []}, ""),
    ],
)
def test_training_images_shrink_only_to_samples_that_are_all_far_smaller(tmp_path, schema, training, models, size):
    assert shrunk_to(tmp_path, schema, training, models) == size


def test_a_stated_size_stays(tmp_path, schema):
    assert shrunk_to(tmp_path, schema, [200], {"m": [32]}, size=[64, 64]) == "64x64"
