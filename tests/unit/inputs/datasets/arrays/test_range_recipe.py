"""A stored run reads an array again if its values give other pixels today."""

import numpy as np
import pytest
from skimage import data

from vidmem._inputs.datasets.items import item
from vidmem._inputs.listing.corpus import digest_shards


@pytest.mark.parametrize(("scale", "is_read_again"), [(np.uint8(1), False), (np.float32(1 / 255), True)])
def test_another_recipe_concerns_floats_but_no_bytes(tmp_path, monkeypatch, scale, is_read_again):
    np.save(tmp_path / "images.npy", np.stack([data.astronaut()[:64, :64], data.chelsea()[:64, :64]]) * scale)
    sources = [{"name": "clips", "kind": "folder", "path": str(tmp_path), "split": "member", "captions": "none"}]
    before = digest_shards(sources, 1)
    monkeypatch.setattr(item, "RANGE_RECIPE", item.RANGE_RECIPE + 1)
    assert (digest_shards(sources, 1) != before) == is_read_again
