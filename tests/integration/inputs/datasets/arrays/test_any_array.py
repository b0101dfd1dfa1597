"""One small set in every container, layout, type and range gives the pixels of its PNG files, or is named as not read."""

import gzip
import zlib
from itertools import cycle

import numpy as np
import pytest

import vidmem
from array_files import WRITERS, cifar_binary_bytes, cifar_python_bytes, idx_bytes, npy_bytes, tar_bytes, torch_bytes, zip_bytes
from trainer_folders import fill, listed, pan, read_all, view
from vidmem._inputs.datasets.items.item import UNREAD

CONTAINERS = WRITERS | {
    "folder.zip": lambda array: zip_bytes({"a/out.pt": torch_bytes(array)}),
    "folder.tar.gz": lambda array: tar_bytes({"a/out.npy": npy_bytes(array)}),
    "no-ending": lambda array: torch_bytes((array, np.arange(len(array)))),
}
LAYOUTS = {
    "channels last": lambda images: images,
    "channels first": lambda images: images.transpose(0, 3, 1, 2),
    "no axis of one channel": np.squeeze,
    "items last": lambda images: np.moveaxis(images, 0, -1),
    "flat planes": lambda images: images.transpose(0, 3, 1, 2).reshape(len(images), -1),
    "flat pixels": lambda images: images.reshape(len(images), -1),
    "stacked batches": lambda images: np.stack(np.split(images.transpose(0, 3, 1, 2), 2)),
}
RANGES = {
    "bytes": lambda images: images,
    "long integers": np.int64,
    "0 to 255": np.float32,
    "0 to 1": lambda images: np.float16(images / 255),
    "-1 to 1": lambda images: images / 127.5 - 1,
}


def standardized(images):
    return np.float32((images - images.mean()) / images.std())


def small_set(first=0, count=8, side=32, channels=3):
    return np.stack([view(first + number, side, side)[..., :channels] for number in range(count)])


def pixels_in(path, side=32):
    found = read_all(path, size=(side, side)).values()
    return np.concatenate([frames for _, frames in found]), [row["reason"] for row, frames in found if len(frames) != 1]


def written_and_read(folder, name, layout, convert):
    """Some drawn set of images, and the pixels and reasons that its file gives."""
    rng = np.random.default_rng(zlib.crc32(f"{name} {layout}".encode()))
    side = int(rng.choice([24, 28, 32]))
    images = small_set(int(rng.integers(99)), int(rng.choice([8, 10, 12])), side, int(rng.choice([1, 3])))
    fill(folder, {name: CONTAINERS[name](LAYOUTS[layout](convert(images)))})
    return images, *pixels_in(folder if rng.random() < 0.5 else folder / name, side)


ALL_PAIRS = [
    (name, layout, [*RANGES][(row + column) % len(RANGES)])
    for row, name in enumerate(CONTAINERS)
    for column, layout in enumerate(LAYOUTS)
]
"""Every container with every layout, and each of them with every range."""


@pytest.mark.parametrize(("name", "layout", "values"), ALL_PAIRS)
def test_every_container_layout_type_and_range(tmp_path, name, layout, values):
    images, pixels, reasons = written_and_read(tmp_path, name, layout, RANGES[values])
    assert reasons == []
    assert np.array_equal(pixels, np.broadcast_to(images, (*images.shape[:3], 3)))


@pytest.mark.parametrize(("name", "layout"), [*zip(CONTAINERS, cycle(LAYOUTS))])
def test_an_unknown_range_is_named_in_every_container_and_layout(tmp_path, name, layout):
    *_, reasons = written_and_read(tmp_path, name, layout, standardized)
    assert [reason.startswith(UNREAD) and "levels" in reason for reason in reasons] == [True]


@pytest.mark.parametrize(
    ("name", "channels", "write"),
    [
        ("data_batch_1", 3, cifar_python_bytes),
        ("data_batch_1.bin", 3, cifar_binary_bytes),
        ("cifar-100-python/train", 3, lambda images: cifar_python_bytes(images, "fine_labels")),
        ("train-images-idx3-ubyte.gz", 1, lambda images: gzip.compress(idx_bytes(images[..., 0]))),
        ("list.pt", 3, lambda images: torch_bytes([*images.transpose(0, 3, 1, 2)])),
        ("list.pt", 1, lambda images: torch_bytes([*images[..., 0]])),
        ("volume.npy", 1, lambda images: npy_bytes(images[..., 0].transpose(1, 2, 0))),
    ],
)
def test_data_sets_as_their_authors_ship_them(tmp_path, name, channels, write):
    images = small_set(count=18, channels=channels)
    pixels, reasons = pixels_in(fill(tmp_path, {name: write(images)}))
    assert reasons == []
    assert np.array_equal(pixels, np.broadcast_to(images, (18, 32, 32, 3)))


@pytest.mark.parametrize("shape", [(3, 1, 32, 32), (4, 32, 32), (4, 1, 32, 32)])
def test_a_few_grey_images_are_not_the_colours_of_one(tmp_path, shape):
    images = small_set(count=shape[0], channels=1)
    pixels, _ = pixels_in(fill(tmp_path, {"a.npy": npy_bytes(images.reshape(shape))}))
    assert np.array_equal(pixels[..., :1], images)


def test_grey_videos_need_no_axis_of_channels(tmp_path):
    videos = np.stack([pan(number, 6)[..., 0] for number in range(2)])
    found = read_all(fill(tmp_path, {"a.npy": npy_bytes(videos)}))
    assert np.array_equal([frames[..., 0] for _, frames in found.values()], videos)


UNSUPPORTED = {
    "two channels": lambda: small_set(channels=2),
    "four channels of floats": lambda: small_set(channels=1).repeat(4, 3).transpose(0, 3, 1, 2) / 255,
    "six axes": lambda: small_set().reshape(2, 2, 2, 32, 32, 3),
    "eight pixels": lambda: small_set(side=8),
    "oblong flat rows": lambda: small_set(count=20)[:, :25].reshape(20, -1) / 255,
    "flat columns": lambda: small_set(count=20).reshape(20, -1).T / 255,
    "one run of bytes": lambda: small_set().ravel(),
    "three grey images": lambda: small_set(count=3)[..., 0],
    "complex numbers": lambda: small_set() * 1j,
}


@pytest.mark.parametrize("name", UNSUPPORTED)
def test_any_other_layout_is_named_also_beside_an_array_that_is_read(tmp_path, name):
    np.savez(tmp_path / "out.npz", first=small_set(), second=UNSUPPORTED[name]())
    assert [item.name for item in listed(tmp_path).values() if item.problem.startswith(UNREAD)] == ["out.npz/second"]
    assert [item.problem for item in listed(tmp_path, exclude=["out.npz/second"]).values()] == [""] * 8


SETS = {"training": small_set(count=6), "generated": small_set(3, count=6)}


@pytest.fixture
def scan(tmp_path, weights, each_image_once):
    settings = {"descriptor": "sscd-128", "weights": weights / "sscd_int8", "progress": False}
    return lambda: vidmem.scan(tmp_path / "training", tmp_path / "generated", **settings)


def as_png(images):
    return {f"{number}.png": image for number, image in enumerate(images)}


def as_any_array(images, rng, convert=None):
    name, layout, values = (rng.choice([*choices]) for choices in (CONTAINERS, LAYOUTS, RANGES))
    return {name: CONTAINERS[name](LAYOUTS[layout]((convert or RANGES[values])(images)))}


@pytest.mark.parametrize("seed", [pytest.param(None, id="png"), 0, 1, 2])
def test_a_scan_gives_the_findings_of_the_png_files(tmp_path, scan, seed):
    rng = np.random.default_rng(seed)
    for side, images in SETS.items():
        fill(tmp_path / side, as_png(images) if seed is None else as_any_array(images, rng))
    copies = scan().copies
    numbers = (copies[f"{side}_file"].str.extract(r"(\d)(?:\.png)?$")[0] for side in SETS)
    assert sorted(zip(*numbers)) == [("3", "0"), ("4", "1"), ("5", "2")]


def test_a_scan_names_the_array_whose_range_hides_its_copies(tmp_path, scan, stream):
    unread = as_any_array(SETS["training"], stream, standardized)
    fill(tmp_path / "training", as_png(SETS["training"]))
    fill(tmp_path / "generated", as_png(SETS["generated"][3:]) | unread)
    result = scan()
    content = result.verdict["models"]["generated"]["content"]
    assert content["answer"] == "inconclusive"
    assert content["reason"].startswith("6 of 9 samples")
    assert f"{next(iter(unread))} may hold samples" in " ".join(str(result).split())
    assert "range is unknown" in content["reason"]
