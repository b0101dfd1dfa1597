"""A batch that was saved as one image gives its samples, even where nothing visible parts them."""

import io
import shutil
from functools import cache
from pathlib import Path

import cv2
import numpy as np
import pandas as pd
import pytest
from PIL import Image

from batch_sheets import boxes_of, event, listed_samples, make_grid, settled_model
from sweeps import slow_except
from trainer_folders import encoded, fill, view
from vidmem._inputs.datasets.reading import Wanted, read_items
from vidmem._inputs.setup.folder_audit import run_of
from vidmem._inputs.setup.folder_options import Parser, add_options
from vidmem._inputs.video.lattices import lattices_of
from vidmem._tools.follow.arrivals import Snapshot
from vidmem._tools.follow.configuration import Configuration

EVENTS = "samples/events.out.tfevents.1767268800.node.1.0"


@cache
def digit(number, side=28):
    """White on black with a margin, as in MNIST."""
    large = np.zeros((112, 112, 3), np.uint8)
    corner = np.random.default_rng(number).integers(-6, 7, 2) + (24, 88)
    cv2.putText(large, str(number % 10), corner.tolist(), cv2.FONT_HERSHEY_SIMPLEX, 3, (255, 255, 255), 9)
    return cv2.resize(large, (side, side), interpolation=cv2.INTER_AREA)


def digits(count, side=28):
    return [digit(number, side) for number in range(count)]


def listed(root, files, training=None):
    return listed_samples(fill(root, {"training/a.png": digit(0) if training is None else training} | files))


@pytest.mark.parametrize("seed", slow_except(range(60), *range(12)))
def test_a_sheet_of_digits_is_cut_to_the_pixel(tmp_path, seed):
    rng = np.random.default_rng(seed)
    tiles = digits(int(rng.integers(3, 50)), int(rng.choice([28, 28, 32])))
    image, boxes = make_grid(tiles, int(rng.integers(1, 12)), (0, 1, 2, 4)[seed % 4], rng.choice([0, 0, 128, 255]))
    form = rng.choice(["png", "jpeg"])
    saved = (image, 255 - image, image[..., 0] // 2 + 40)[seed % 3]
    assert boxes_of(listed(tmp_path, {f"samples/a.{form}": encoded(saved, form)}), image) == boxes


@pytest.mark.parametrize("count", slow_except(range(2, 66), 2, 7, 9, 10, 12, 17, 64))
@pytest.mark.parametrize("tile", [digit, lambda number: view(number, 32, 32)], ids=["digits", "photographs"])
def test_add_images_needs_no_training_images_of_its_size(tmp_path, tile, count):
    image, boxes = make_grid([*map(tile, range(count))], padding=0)
    assert boxes_of(listed(tmp_path, {EVENTS: event(encoded(image))}, view(0, 90, 120)), image) == boxes


def test_the_noise_of_a_first_step_has_the_layout_of_its_tag(tmp_path):
    image, boxes = make_grid(digits(10), padding=0)
    noise, _ = make_grid(np.random.default_rng(0).integers(0, 256, (10, 28, 28, 3)), padding=0)
    assert boxes_of(listed(tmp_path, {EVENTS: event(encoded(noise), 0) + event(encoded(image))}), image) == boxes * 2


@pytest.mark.parametrize(("count", "cells", "columns"), [(3, 4, 4), (4, 4, 2), (5, 8, 4), (17, 32, 8)])
@pytest.mark.parametrize("name", [EVENTS, f"samples/media/videos/samples_5_{'a1' * 10}.gif"])
def test_the_black_videos_that_fill_up_a_logged_batch_are_no_samples(tmp_path, name, count, cells, columns):
    image, boxes = make_grid(digits(count, 48) + [0 * digit(0, 48)] * (cells - count), columns, 0)
    content = io.BytesIO()
    Image.fromarray(image).save(content, "gif", save_all=True, append_images=[Image.fromarray(image // 2)], duration=500)
    files = {name: event(content.getvalue()) if name == EVENTS else content.getvalue()}
    assert boxes_of(listed(tmp_path, files), image) == boxes[:count]


@pytest.mark.parametrize("container", ["array", "archive", "table"])
def test_the_size_of_packed_training_images_cuts_a_sheet_in_an_array(tmp_path, container):
    fill(tmp_path, {"loose/a.png": digit(0), "training/notes.txt": "", "samples/notes.txt": ""})
    if container == "array":
        np.save(tmp_path / "training/images.npy", digits(6))
    elif container == "archive":
        shutil.make_archive(tmp_path / "training/images", "zip", tmp_path / "loose")
    else:
        pd.DataFrame({"image": [{"bytes": encoded(digit(0)), "path": "a.png"}]}).to_parquet(tmp_path / "training/a.parquet")
    np.save(tmp_path / "samples/sheet.npy", make_grid(digits(6), 3, 0)[0][None])
    assert settled_model(tmp_path)["training_sizes"] == [[28, 28]]
    read = [read_items([item], Wanted(1, (28, 28), 16, "stretch"))[0].frames[0] for item in listed_samples(tmp_path)]
    assert np.array_equal(read, digits(6))


@pytest.mark.parametrize("factor", [1, 2, 3, 8])
def test_single_samples_stay_whole_at_a_multiple_of_the_training_size(tmp_path, factor):
    side = 28 * factor
    small = np.pad(digit(3), ((side // 2 - 14,) * 2,) * 2 + ((0, 0),))
    blocky = digit(8).repeat(factor, axis=0).repeat(factor, axis=1)
    images = [small, blocky, *digits(10, side), *(view(number, side, side) for number in range(8))]
    files = {f"samples/{number}/a.png": image for number, image in enumerate(images)}
    assert {item.read_as for item in listed(tmp_path, files)} == {()}
    assert "training_sizes" not in settled_model(tmp_path)


def test_several_objects_are_one_sample_if_the_training_images_have_that_size(tmp_path):
    image, _ = make_grid(digits(9), 3, 0)
    assert [item.read_as for item in listed(tmp_path, {"samples/a.png": image}, view(0, 84, 84))] == [()]


UNCONFIRMED = {
    "another size": lambda: make_grid(digits(6, 48), 3, 0)[0],
    "two halves": lambda: make_grid(digits(2), 2, 0)[0],
    "in a figure": lambda: np.pad(
        cv2.resize(make_grid(digits(24))[0], (331, 126)), ((30, 41), (52, 9), (0, 0)), constant_values=255
    ),
}


@pytest.mark.parametrize("kind", UNCONFIRMED)
def test_a_sheet_that_nothing_confirms_is_named(tmp_path, kind):
    (item,) = listed(tmp_path, {"samples/a.png": UNCONFIRMED[kind]()})
    assert item.read_as == ("unsplit_sheets", "batch_sheets")


def test_a_weak_sign_in_one_of_many_samples_is_chance(tmp_path):
    files = {f"samples/{name}.png": view(number, 96, 144) for number, name in enumerate("bcdefghi")}
    assert {item.read_as for item in listed(tmp_path, files | {"samples/a.png": UNCONFIRMED["another size"]()})} == {()}


def test_a_sheet_that_its_seams_part_gets_no_new_mark_or_key(tmp_path):
    image, _ = make_grid([*map(view, range(6))], 3)
    assert [item.read_as for item in listed(tmp_path, {"samples/a.png": image}, view(0))] == [("grids",)] * 6
    assert "training_sizes" not in settled_model(tmp_path)


def test_a_batch_with_black_cells_is_no_copy_of_a_dark_landscape(tmp_path):
    image, boxes = make_grid([view(number, 32, 32) // 2 + 120 for number in range(9)], padding=0)
    landscape = np.uint8([200, 0]).repeat(16 * 32 * 3).reshape(32, 32, 3)
    assert boxes_of(listed(tmp_path, {EVENTS: event(encoded(image))}, landscape), image) == boxes


def test_a_followed_audit_cuts_a_sheet_that_comes_after_single_samples(tmp_path, monkeypatch):
    monkeypatch.chdir(fill(tmp_path, {"training/a.png": digit(0), "samples/a.png": digit(7)}))
    parser = Parser("vidmem audit")
    add_options(parser)
    parser.set_defaults(weights=None, descriptor=None)
    given = parser.parse_args(["--training", "training", "--generated", "samples"])
    folder = run_of(given)
    folder.needs_lock = False
    followed = Configuration(given, folder)

    def samples():
        snapshot = Snapshot(dict.fromkeys(Path(followed.model[1]["path"]).iterdir(), (1,)))
        return [one.item for one in followed.samples_in(snapshot).values()]

    assert len(samples()) == 1
    image, boxes = make_grid(digits(4), 2, 0)
    fill(tmp_path, {"samples/b.png": image})
    assert boxes_of(samples(), image) == boxes
    assert followed.model[1]["training_sizes"] == [[28, 28]]


@pytest.mark.parametrize("side", [32, 96, 128])
def test_noise_has_no_lattice(side, stream):
    noise = (127.5 * (1 + stream.normal(size=(60, 1, side, side)).clip(-1, 1))).astype(np.uint8)
    assert not any(map(lattices_of, noise))
