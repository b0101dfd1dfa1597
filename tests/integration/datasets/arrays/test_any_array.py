"""One small set in every container, layout, type and range gives the pixels of its PNG files, or is named as not read."""

import gzip
import shutil
import zlib

import numpy as np
import pytest

import vidmem
from array_files import WRITERS, cifar_binary_bytes, cifar_python_bytes, idx_bytes, npy_bytes, tar_bytes, torch_bytes, zip_bytes
from trainer_folders import fill, listed, pan, read_all, view
from vidmem._datasets.items.item import UNREAD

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


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize("name", CONTAINERS)
def test_every_container_layout_type_and_range(tmp_path, name, layout):
    rng = np.random.default_rng(zlib.crc32(f"{name} {layout}".encode()))
    for number, convert in enumerate([*RANGES.values(), standardized]):
        side = int(rng.choice([24, 28, 32]))
        images = small_set(int(rng.integers(99)), int(rng.choice([8, 10, 12])), side, int(rng.choice([1, 3])))
        folder = fill(tmp_path / str(number), {name: CONTAINERS[name](LAYOUTS[layout](convert(images)))})
        pixels, reasons = pixels_in(folder if rng.random() < 0.5 else folder / name, side)
        if convert is standardized:
            assert [reason.startswith(UNREAD) and "levels" in reason for reason in reasons] == [True]
        else:
            assert reasons == []
            assert np.array_equal(pixels, np.broadcast_to(images, (len(images), side, side, 3)))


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


@pytest.mark.parametrize("seed", range(3))
def test_a_scan_gives_the_findings_of_the_png_files_or_names_the_cause(tmp_path, weights, user_cache, seed):
    shutil.copytree(weights, user_cache)
    rng = np.random.default_rng(seed)
    sets = {"training": small_set(count=6), "generated": small_set(3, count=6)}

    def scan(folder):
        return vidmem.scan(folder / "training", folder / "generated", descriptors="sscd-distilled-160", progress=False)

    for side, images in sets.items():
        fill(tmp_path / "png" / side, {f"{number}.png": image for number, image in enumerate(images)})
        name, layout, values = (rng.choice([*choices]) for choices in (CONTAINERS, LAYOUTS, RANGES))
        fill(tmp_path / "arrays" / side, {name: CONTAINERS[name](LAYOUTS[layout](RANGES[values](images)))})
    for folder in ("png", "arrays"):
        copies = scan(tmp_path / folder).copies
        numbers = (copies[f"{side}_file"].str.extract(r"(\d)(?:\.png)?$")[0] for side in sets)
        assert sorted(zip(*numbers)) == [("3", "0"), ("4", "1"), ("5", "2")]

    for number in range(3):
        (tmp_path / f"png/generated/{number}.png").unlink()
    fill(tmp_path / "png/generated", {name: CONTAINERS[name](LAYOUTS[layout](standardized(sets["training"])))})
    content = scan(tmp_path / "png").verdict["models"]["generated"]["content"]
    assert content["answer"] == "inconclusive"
    assert content["reason"].startswith(name)
    assert "range is unknown" in content["reason"]
