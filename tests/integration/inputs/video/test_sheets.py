"""Sheets with labels are split, and a sample that only seems to be one is named."""

import json

import cv2
import numpy as np
import pandas as pd
import pytest

from labelled_sheets import KINDS, least_overlap, sheet, subplots
from long_videos import write
from trainer_folders import encoded, fill, view
from vidmem._inputs.listing.samples.listing import digest_made, list_made
from vidmem._inputs.listing.samples.reading import provenance_of
from vidmem._inputs.setup.inventory import folder_lines
from vidmem._report.coverage import unsplit_sheets


def model(path, **keys):
    return {"path": str(path), "captions": "sidecar"} | keys


def made(path, **keys):
    return list_made("m", model(path, **keys))


def crops(path, **keys):
    return [one.item.crop for one in made(path, **keys)]


def views(count, height=128, width=128):
    return [view(number, height, width) for number in range(count)]


def cut_outs(count):
    disc = cv2.circle(np.zeros((128, 128, 1), np.uint8), (64, 64), 48, 1, -1)
    return [np.where(disc, tile, np.uint8(255)) for tile in views(count)]


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize(("form", "rows", "columns", "size"), [("png", 3, 4, (128, 128)), ("jpeg", 2, 2, (150, 210))])
def test_the_tiles_of_a_sheet_are_found_without_its_labels(tmp_path, kind, form, rows, columns, size):
    image, boxes = sheet(views(rows * columns, *size), columns, **KINDS[kind])
    fill(tmp_path, {f"a.{form}": encoded(image, form)})
    for grid in ("auto", f"{rows}x{columns}"):
        assert least_overlap(crops(tmp_path, grid=grid), boxes, image) > 0.9


@pytest.mark.parametrize("axis", ["on", "off"])
@pytest.mark.parametrize("count", [3, 6])
def test_subplots_are_split(tmp_path, axis, count):
    image, boxes = subplots(views(count, 96), 3, axis)
    assert least_overlap(crops(fill(tmp_path, {"a.png": image})), boxes, image) > 0.9


def test_a_video_with_labels_is_split(tmp_path):
    image, boxes = sheet(views(6), 3, below=32, colour=48)
    write(tmp_path / "a.mp4", np.stack([np.zeros_like(image), *[image] * 15]))
    assert least_overlap(crops(tmp_path), boxes, image) > 0.9
    assert made(tmp_path)[0].item.read_as == ("grids", "sheets")


def test_a_drawing_in_thin_lines_is_not_dropped_as_a_label(tmp_path):
    drawing = cv2.circle(np.full((128, 128, 3), 255, np.uint8), (64, 64), 50, (0, 0, 0), 2)
    image, boxes = sheet([*views(3), drawing], 4, below=30, gap=12)
    assert least_overlap(crops(fill(tmp_path, {"a.png": image})), boxes, image) > 0.9


@pytest.mark.parametrize("kind", KINDS)
def test_one_image_with_a_label_is_neither_split_nor_doubted(tmp_path, kind):
    fill(tmp_path, {f"{name}.png": sheet([tile], 1, **KINDS[kind])[0] for name, tile in zip("abcdefgh", views(8, 160, 240))})
    assert [one.item.read_as for one in made(tmp_path)] == [()] * 8


@pytest.mark.parametrize("form", ["png", "jpeg"])
@pytest.mark.parametrize("strips", [{"footer": 47}, {"footer": 150}, {"header": 40, "footer": 30, "colour": 255}])
def test_the_lines_of_simpletuner_end_at_its_prompt(tmp_path, form, strips):
    for step in (2, 3):
        image, boxes = sheet([*views(2), view(step, 128, 128)], 3, gap=5, padding=200, **{"colour": 0} | strips)
        fill(tmp_path, {f"step_{step}_a_0_128x128.{form}": encoded(image, form, quality=90)})
    assert least_overlap(crops(tmp_path), boxes[2:] * 2, image) > 0.95


@pytest.mark.parametrize("kind", ["scaled", "cut-outs"])
def test_a_sheet_that_is_not_split_is_named_until_the_grid_is_stated(tmp_path, kind):
    image, boxes = sheet(views(12) if kind == "scaled" else cut_outs(12), 4, header=90, below=32)
    saved = cv2.resize(image, None, fx=1.37, fy=1.37) if kind == "scaled" else image
    fill(tmp_path, {"a.png": view(0), "b.png": saved})

    def doubt(**keys):
        provenances = [json.dumps(provenance_of(one)) for one in made(tmp_path, **keys)]
        return unsplit_sheets(pd.DataFrame({"provenance": provenances, "status": "ok"}))

    assert doubt() == {"unsplit_sheets": {"n": 1, "file": "b.png"}}
    assert doubt(grid="none") == doubt(grid="3x4") == doubt(unsplit=["b.png"]) == {}
    assert digest_made("m", model(tmp_path)) != digest_made("m", model(tmp_path, grid="none"))
    line = folder_lines("Samples", model(tmp_path), [one.item for one in made(tmp_path)], "prompt")[-1]
    assert "NOT SPLIT: 1 sample" in line
    assert "--grid" in line
    if kind == "cut-outs":
        boxes = [(left + 16, top + 16, 96, 96) for left, top, _, _ in boxes]
    assert least_overlap(crops(tmp_path, grid="3x4", exclude=["a.png"]), boxes, image) > 0.85


def test_a_file_without_seams_among_sheets_of_its_size_is_named(tmp_path):
    sheets = {f"{name}.png": np.vstack(views(3)) for name in "ab"}
    fill(tmp_path, sheets | {"c.png": cv2.resize(view(0), sheets["a.png"].shape[1::-1])})
    assert [one.file for one in made(tmp_path) if "unsplit_sheets" in one.item.read_as] == ["c.png"]


def test_a_file_in_the_shape_of_a_row_of_samples_is_named(tmp_path):
    assert [one.item.read_as for one in made(fill(tmp_path, {"a.png": view(0, 64, 192)}))] == [("unsplit_sheets",)]


def test_small_objects_in_the_corners_are_no_sheet(tmp_path):
    image = np.full((320, 320, 3), 255, np.uint8)
    for number, (top, left) in enumerate([(10, 30), (10, 230), (255, 30), (255, 230)]):
        image[top : top + 40 + 4 * number, left : left + 50] = cv2.resize(view(number), (50, 40 + 4 * number))
    assert [one.item.read_as for one in made(fill(tmp_path, {"a.png": image}))] == [()]
