"""Samples that were saved as grids or as panels are split, and single images are not."""

import cv2
import numpy as np
import pytest
import skimage.data

from long_videos import write
from sweeps import slow_except
from trainer_folders import encoded, fill, grid, pan, view
from vidmem._inputs.datasets.reading import Wanted, read_items
from vidmem._inputs.listing.samples.listing import digest_made, list_made
from vidmem._inputs.video.sheets import all_layouts


def made(path, **keys):
    return list_made("m", {"path": str(path), "captions": "sidecar"} | keys)


def frames_of(one, size=(64, 64)):
    return read_items([one.item], Wanted(4, size, 16, "stretch"))[0].frames


@pytest.mark.parametrize("seed", slow_except(range(30), *range(4)))
def test_every_tile_of_a_grid_is_a_sample_with_its_pixels(tmp_path, seed):
    rng = np.random.default_rng(seed)
    rows, columns, gap = int(rng.integers(1, 5)), int(rng.integers(2, 6)), int(rng.choice([0, 0, 1, 2, 8]))
    size, margin, colour = [(64, 64), (48, 80), (96, 56)][seed % 3], int(rng.choice([0, gap])), rng.choice([0, 255])
    tiles = [[view(first + place, *size) for place in range(rows * columns)] for first in rng.integers(0, 999, 4)]
    found = made(fill(tmp_path, {f"{name}.png": grid(own, columns, gap, margin, colour) for name, own in zip("abcd", tiles)}))
    assert np.array_equal([frames_of(one, size)[0] for one in found], np.concatenate(tiles))
    assert len({one.item.clip_id for one in found}) == len(found)
    assert found[-1].file == (f"d.png (row {rows}, column {columns})" if rows > 1 else f"d.png (panel {columns} of {columns})")


def test_single_images_beside_a_grid_of_their_size_stay_whole_and_its_empty_cells_are_no_samples(tmp_path):
    files = {f"single {name}.png": view(number, 200, 200) for number, name in enumerate("abcdefg")}
    fill(tmp_path, files | {"grid.jpg": encoded(grid([*map(view, range(7))], 3, 2, 2), "jpeg", quality=75)})
    assert [one.file for one in made(tmp_path)][5:] == ["grid.jpg (row 2, column 3)", "grid.jpg (row 3, column 1)", *files]
    assert len({one.prompt_id for one in made(tmp_path)}) == 14


def test_a_grid_with_titles_and_panels_of_other_widths(tmp_path):
    titled = np.pad(grid([view(number) for number in range(6)], 3), ((30, 0), (50, 0), (0, 0)), constant_values=255)
    for place in ((60, 20), (124, 20), (188, 20), (4, 60), (4, 124)):
        cv2.putText(titled, "cfg 7", place, cv2.FONT_HERSHEY_SIMPLEX, 0.4, (0, 0, 0))
    fill(tmp_path, {"plot.png": titled, "strip.png": np.hstack([view(2, 96, 64), view(5, 96, 160), view(4, 96, 160)])})
    found = made(tmp_path)
    assert np.array_equal([frames_of(one)[0] for one in found[:6]], [view(number) for number in range(6)])
    assert [round(one.item.crop[2] * 384) for one in found[6:]] == [64, 160, 160]


def test_the_panels_of_a_video_are_samples_of_one_prompt(tmp_path):
    pose = np.zeros((16, 64, 64, 3), np.uint8)
    pose[:, 10:50, 30:33] = 255
    fade = np.linspace(0, 4, 16).clip(0, 1)[:, None, None, None]
    write(tmp_path / "a.mp4", (fade * np.concatenate([[view(4)] * 16, pose, pan(2, 16)], axis=2)).astype(np.uint8))
    found = made(tmp_path)
    assert [one.file for one in found] == [f"a.mp4 (panel {number} of 3)" for number in (1, 2, 3)]
    assert len({one.prompt_id for one in found}) == 1
    assert abs(frames_of(found[2]) - (fade * pan(2, 16))[:4]).mean() < 4


def test_a_pose_on_black_is_parted_from_a_dark_result(tmp_path):
    pose, result = np.zeros((64, 64, 3), np.uint8), (view(2) * np.linspace(0, 1, 64)[:, None]).astype(np.uint8)
    pose[10:50, 30:33] = 255
    assert np.array_equal(frames_of(made(fill(tmp_path, {"a.png": np.hstack([view(4), pose, result])}))[2])[0], result)


def test_the_key_grid_overrides_the_guess_also_in_a_list(tmp_path):
    rows = "path,prompt,sample\ngrid.png,a cat,1\none.png,a cat,4\n"
    fill(tmp_path, {"grid.png": grid([*map(view, range(4))], 2), "one.png": view(0), "list.csv": rows})
    found = {key: made(tmp_path / "list.csv", grid=key) for key in ("auto", "none", "1x2")}
    assert {key: len({one.item.clip_id for one in own}) for key, own in found.items()} == {"auto": 5, "none": 2, "1x2": 4}
    assert len({digest_made("m", {"path": str(tmp_path / "list.csv"), "grid": key}) for key in found}) == 3


def with_bars(image, width, fill_with):
    whole = fill_with(cv2.resize(image, (192, 108)))
    whole[:, (192 - width) // 2 :][:, :width] = cv2.resize(image, (width, 108))
    return whole


SINGLE = {
    "as it is": lambda number: view(number, *[(128, 128), (90, 160), (160, 90), (64, 192)][number % 4]),
    "enlarged pixels": lambda number: view(number, 24, 24).repeat(8, axis=0).repeat(8, axis=1),
    "between black bars": lambda number: with_bars(view(number, 128, 128), (64, 96, 108)[number % 3], np.zeros_like),
    "before its own blur": lambda number: with_bars(view(number, 128, 128), 60, lambda image: cv2.blur(image, (25, 25))),
    "in a white frame": lambda number: np.pad(view(number), ((32, 32), (32, 32), (0, 0)), constant_values=255),
    "with a horizon": lambda number: np.vstack([view(number, 54, 192), view(number + 1, 54, 192)]),
    "a chessboard": lambda number: np.dstack([skimage.data.checkerboard()] * 3),
}


@pytest.mark.parametrize("kind", SINGLE)
def test_an_ordinary_image_is_no_grid(kind):
    numbers = range(1 if kind == "a chessboard" else 45)  # there is only one
    assert [number for number in numbers if any(one.is_sure for one in all_layouts([SINGLE[kind](number)]))] == []
