"""Slices that pass for a video are all searched where the other side consists of images."""

import numpy as np
import pytest

from vidmem._audit.extract.indexing import indexed_rows
from vidmem._audit.extract.scale import SSCD_SCALE
from vidmem._inputs.datasets.reading import wanted_of
from vidmem._inputs.listing.corpus import listed_items
from vidmem._inputs.setup.folder_audit import audit_of, completed_config
from vidmem._inputs.setup.sides import add_keys, settle
from volumes import save_slices, volume

SLICES = volume(0)
FORMS = {
    "images": lambda folder: save_slices(folder, SLICES[[17, 4, 10]]),
    "slices": lambda folder: save_slices(folder, SLICES),
    "rows": lambda folder: np.save(folder / "a.npy", SLICES),
    "volumes": lambda folder: np.save(folder / "a.npy", SLICES[None, ..., None]),
    "frames": lambda folder: save_slices(folder, np.stack([volume(seed) for seed in range(3)], axis=-1)),
}


def settled(root, training, generated, **keys):
    for side, form in (("training", training), ("generated", generated)):
        (root / side).mkdir()
        FORMS[form](root / side)
    config = completed_config(audit_of({side: {"path": str(root / side), **keys} for side in ("training", "generated")}))
    add_keys(config, settle(config)[0])
    return config["corpora"]["training"], config["models"]["generated"]


class Pixels:
    """Stands in for the network: the descriptor of a frame is its pixels."""

    scale = SSCD_SCALE

    def key(self):
        return "pixels"

    def __call__(self, frames, size):
        return np.stack(frames)[..., 0]


@pytest.mark.parametrize("form", ["slices", "rows", "volumes"])
def test_each_slice_is_embedded_once(tmp_path, form):
    corpus, _ = settled(tmp_path, form, "images")
    (source,) = corpus["sources"]
    (item,) = listed_items(source)
    row = {"status": "ok", "reason": "", "count": 16, "provenance": "{}"}
    ((_, video),) = indexed_rows([(row, item, wanted_of(corpus, source))], Pixels(), sample=False, longest_s=60)
    assert np.array_equal(video.descriptors, SLICES)


@pytest.mark.parametrize(
    ("training", "generated", "keys", "expected"),
    [
        ("frames", "images", {}, [True, None]),
        ("images", "rows", {}, [None, True]),
        ("slices", "rows", {}, [True, True]),
        ("images", "images", {}, [None, None]),
        ("frames", "frames", {}, [None, None]),
        ("images", "volumes", {}, [None, None]),
        ("slices", "images", {"frame_rate": 30}, [None, None]),
        ("slices", "images", {"every_frame": False}, [False, False]),
    ],
)
def test_only_stacks_against_images_get_the_key(tmp_path, training, generated, keys, expected):
    corpus, model = settled(tmp_path, training, generated, **keys)
    assert [side.get("every_frame") for side in (*corpus["sources"], model)] == expected
