"""Arrays in memory are read as their files would be, and are written without a copy."""

import errno
import io
import tracemalloc

import numpy as np
import pytest
from PIL import Image

from trainer_folders import animated, read_all, view
from vidmem import MachineError
from vidmem._api.inputs import many_items

IMAGES = np.stack([view(number, 32, 32) for number in range(6)])
ROWS = IMAGES.transpose(0, 3, 1, 2).reshape(6, -1)


def frames_of(value, folder):
    return np.stack([frames[0] for _, frames in read_all(size=(32, 32), **many_items(value, folder)).values()])


@pytest.mark.parametrize("array", [IMAGES[..., 0], ROWS, (ROWS / 255).astype(">f4"), np.asfortranarray(IMAGES)])
def test_a_batch_is_read_as_its_file_is(array, tmp_path):
    np.save(tmp_path / "a.npy", array)
    found = frames_of(array, tmp_path / "generated")
    np.testing.assert_array_equal(found, frames_of(tmp_path / "a.npy", tmp_path / "training"))
    np.testing.assert_array_equal(found[..., 0], IMAGES[..., 0])


def test_a_grey_photograph_as_wide_as_a_flat_row_is_one_image(tmp_path):
    assert len(frames_of(view(0, 600, 784)[..., 0], tmp_path / "generated")) == 1


def test_an_opened_stack_has_all_its_pages_and_a_sought_page_matches_its_own(tmp_path):
    image = Image.open(io.BytesIO(animated(IMAGES[..., 0] / np.float32(3), "tiff")))
    pages = frames_of(image, tmp_path / "training")
    assert len(pages) == 6
    image.seek(4)
    np.testing.assert_array_equal(frames_of(image, tmp_path / "generated"), pages[4:5])


def test_a_large_array_is_not_copied(tmp_path):
    array = np.broadcast_to(IMAGES[0], (8000, 32, 32, 3))
    tracemalloc.start()
    many_items(array, tmp_path / "training")
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < array.nbytes / 8
    assert (np.load(tmp_path / "training/training.npy") == array).all()


@pytest.mark.parametrize("number", [errno.ENOSPC, errno.EFBIG])
@pytest.mark.parametrize("form", ["batch", "image", "list", "animation"])
def test_a_full_disk_is_named(form, number, tmp_path, monkeypatch):
    def full(*_):
        raise OSError(number, "full")

    values = {"batch": IMAGES, "image": IMAGES[0], "list": [*IMAGES]}
    values["animation"] = Image.open(io.BytesIO(animated(IMAGES, "gif")))
    for module in ("inputs", "array_files"):
        monkeypatch.setattr(f"vidmem._api.{module}.open", full, raising=False)
    with pytest.raises(MachineError, match="TMPDIR"):
        many_items(values[form], tmp_path / "training")
