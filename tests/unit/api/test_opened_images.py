"""An image that Pillow has opened is read as its file would be."""

import io

import cv2
import numpy as np
import pytest
from PIL import Image, ImageOps, ImageSequence

from python_items import IMAGES, VIDEO
from refusals import refused
from trainer_folders import fill
from vidmem._api.inputs import many_items, one_item
from vidmem._inputs.datasets.reading import read_item
from vidmem._inputs.listing.own_layouts import list_folder


@pytest.fixture
def read(tmp_path_factory):
    """Name -> frames of the items in a value, as an audit reads them."""

    def of(value, items=many_items):
        keys = items(value, tmp_path_factory.mktemp("read") / "generated")
        source = {"name": "a", "kind": "folder", "split": "member", "captions": "none", "frame_rate": 10} | keys
        return {item.name: read_item(item, 16, (48, 64), 10, "stretch").frames for item in list_folder(source)}

    return of


def forms_of(path):
    frames = [ImageOps.exif_transpose(one).convert("RGBA") for one in ImageSequence.Iterator(Image.open(path))]
    loaded = Image.open(path)
    loaded.load()
    opened = [Image.open(path), loaded, Image.open(io.BytesIO(path.read_bytes())), ImageSequence.Iterator(Image.open(path))]
    return [*opened, frames, iter(frames), np.stack(frames)]


@pytest.mark.parametrize("seed", range(16))
def test_path_image_frames_and_array_of_one_item_agree(read, tmp_path, seed):
    stream = np.random.default_rng(seed)
    moves, ending = seed % 2, [".png", ".gif", ".jpg", ".png", ".webp", ".webp", ".tif", ".gif"][seed % 8]
    frames = [Image.fromarray(frame) for frame in VIDEO[: stream.integers(2, 8) if moves else 1]]
    if ending in (".png", ".webp") and stream.random() < 0.6:
        for frame in frames:
            frame.putalpha(Image.fromarray(np.where(IMAGES[0, ..., 0] > 128, 255, 0).astype(np.uint8)))
    exif = Image.Exif()
    exif[0x0112] = int(stream.integers(2, 9))
    options = {"save_all": True, "append_images": frames[1:], "duration": 100} if moves else {"exif": exif}
    frames[0].save(path := tmp_path / f"a{ending}", **options)
    (expected,) = read(path, one_item).values()
    assert len(expected) == len(frames)
    for form in forms_of(path):
        np.testing.assert_array_equal(*read(form, one_item).values(), expected, err_msg=str(form))
    for form in forms_of(path):
        np.testing.assert_array_equal(*read([form]).values(), expected, err_msg=str(form))


def test_an_opened_image_keeps_colours_of_twelve_bits(read, tmp_path):
    cv2.imwrite(str(path := tmp_path / "a.png"), IMAGES[0].astype(np.uint16) * 16)
    np.testing.assert_array_equal(*read([Image.open(path)]).values(), *read([path]).values())


def test_a_frame_that_was_sought_is_an_image_and_says_so(read, tmp_path, capsys):
    first, *rest = map(Image.fromarray, VIDEO)
    first.save(tmp_path / "a.png", save_all=True, append_images=rest)
    (image := Image.open(tmp_path / "a.png")).seek(3)
    np.testing.assert_array_equal(*read(image).values(), VIDEO[3:4])
    assert "frame 3 of an animation" in capsys.readouterr().err


@pytest.mark.parametrize("count", [1, 3])
def test_a_gif_whose_file_is_closed_is_read_whole(read, tmp_path, count):
    first, *rest = map(Image.fromarray, VIDEO[:count])
    first.save(tmp_path / "a.gif", save_all=True, append_images=rest, duration=100)
    with Image.open(tmp_path / "a.gif") as image:
        image.load()
    np.testing.assert_array_equal(*read(image).values(), *read(tmp_path / "a.gif").values())


def test_the_pages_that_an_iterator_gives_are_frames(read, tmp_path):
    first, *rest = map(Image.fromarray, VIDEO)
    first.save(tmp_path / "a.tif", save_all=True, append_images=rest)
    np.testing.assert_array_equal(*read(ImageSequence.Iterator(Image.open(tmp_path / "a.tif"))).values(), VIDEO)


def test_an_image_that_was_closed_unread_is_refused(read, tmp_path):
    with Image.open(fill(tmp_path, {"a.png": IMAGES[0]}) / "a.png") as image:
        pass
    refused(lambda: read(image), "closed before it was read", "give its path")
