"""Animations are videos, cut-outs lie on a background, and a small range of levels is stretched."""

import json

import av
import cv2
import numpy as np
import pytest
from PIL import Image

from trainer_folders import POINTER, animated, encoded, fill, footage, pan, read_all, view
from vidmem._inputs.datasets.layouts import is_still
from vidmem._inputs.datasets.reading import Wanted
from vidmem._inputs.datasets.recording import Recording
from vidmem._inputs.video.images import Look


@pytest.mark.parametrize("seed", range(9))
def test_an_animation_is_sampled_by_the_durations_of_its_frames(tmp_path, seed):
    frames, lengths = pan(seed, 6), np.random.default_rng(seed).integers(1, 3, 6)
    name, form = (("a.webp", "webp"), ("a.png", "png"), ("a.apng", "png"))[seed % 3]
    fill(tmp_path, {name: animated(frames, form, duration=(125 * lengths).tolist(), lossless=True)})
    assert np.array_equal(read_all(tmp_path)[name][1], np.repeat(frames, lengths, axis=0))
    item = footage(tmp_path)[name]
    assert not is_still(item)
    assert Recording.of_item(item, Wanted(16, (64, 64), 8, "crop")).seconds()[0] == pytest.approx(lengths.sum() / 8)


def test_an_animation_that_breaks_off_keeps_its_first_frames(tmp_path):
    content = animated(pan(0, 8), "png", duration=125)
    row, frames = read_all(fill(tmp_path, {"a.png": content[: len(content) // 2]}))["a.png"]
    assert np.array_equal(frames, pan(0, 8)[: len(frames)])
    assert len(frames) >= 3
    assert f"{len(frames)} of 16 frames: image:" in row["reason"]


def write_with_alpha(path, rgba):
    with av.open(str(path), "w") as file:
        stream = file.add_stream("png", rate=8, width=64, height=64, pix_fmt="rgba")
        for _ in range(3):
            file.mux(stream.encode(av.VideoFrame.from_ndarray(rgba, format="rgba")))
        file.mux(stream.encode())


@pytest.mark.parametrize("behind", ["white", "black", "stored"])
def test_a_cut_out_is_composited_as_pillow_does_it(tmp_path, behind):
    rgba = np.dstack([view(0), np.random.default_rng(0).integers(0, 256, (64, 64), np.uint8)])
    write_with_alpha(
        fill(tmp_path, {"a.png": rgba, "b.webp": encoded(rgba, "webp", lossless=True, exact=True)}) / "c.mov", rgba
    )
    ground = Image.fromarray(view(0)).convert("RGBA") if behind == "stored" else Image.new("RGBA", (64, 64), behind)
    expected = np.asarray(Image.alpha_composite(ground, Image.fromarray(rgba)))[..., :3].astype(int)
    keys = {} if behind == "white" else {"transparency": behind}
    for row, frames in read_all(tmp_path, **keys).values():
        assert abs(frames - expected).max() <= 1
        assert (f"composited on {behind}" in row["reason"]) == (behind != "stored")


def test_a_whole_video_remembers_its_background(tmp_path):
    write_with_alpha(tmp_path / "a.mov", np.dstack([view(0), np.zeros((64, 64), np.uint8)]))
    stated = Recording.of_item(footage(tmp_path)["a.mov"], Wanted(4, (64, 64), 8, "crop", look=Look("black"))).stated()
    ((_, picture, _),) = Recording.of_provenance(json.dumps({"recording": stated})).pictures([1])
    assert picture.max() == 0


def stretched(colour):
    pixels = view(0) if colour else view(0)[..., :1]
    return np.round((pixels - pixels.min()) / np.ptp(pixels) * 255)


@pytest.mark.parametrize("seed", range(12))
def test_a_small_range_is_stretched(tmp_path, seed):
    rng, expected = np.random.default_rng(seed), stretched(seed % 2)
    low, span = int(rng.integers(0, 40000)), int(rng.choice([255, 1023, 4095, 16000]))
    levels, name = np.round(low + expected * span / 255).astype(np.uint16), ("a.png", "a.tif", "a.tiff")[seed % 3]
    if seed > 7:
        levels[0, 0], expected[0, 0] = 65535 * (low < 20000), 255 * (low < 20000)  # a hot pixel, or a dead one
    cv2.imwrite(str(tmp_path / name), levels[..., ::-1])
    row, frames = read_all(tmp_path)[name]
    assert abs(frames[0] - expected).max() <= 1
    assert row["reason"] == f"levels {low} to {low + span} scaled to 8 bits"
    assert np.array_equal(read_all(tmp_path, levels="full")[name][1][0], np.broadcast_to(levels >> 8, (64, 64, 3)))


@pytest.mark.parametrize(("dtype", "low", "high"), [(np.int32, -1000, 3000), (np.float32, 0, 1), (np.float32, -3, 900)])
def test_signed_and_floating_point_levels(tmp_path, dtype, low, high):
    Image.fromarray((low + stretched(False)[..., 0] * (high - low) / 255).astype(dtype)).save(tmp_path / "a.tif")
    assert abs(read_all(tmp_path)["a.tif"][1][0] - stretched(False)).max() <= 1
    assert abs(read_all(tmp_path, levels=[low, 2 * high - low])["a.tif"][1][0] - stretched(False) / 2).max() <= 1


def test_a_pointer_is_named_with_its_command(tmp_path):
    found = read_all(fill(tmp_path, {"a.mp4": POINTER, "b.png": POINTER, "c.png": view(0), "c.txt": POINTER}))
    assert [row["status"] for row, _ in found.values()] == ["missing", "missing", "ok"]
    assert all("git lfs pull" in row["reason"] and not row["caption"] for row, _ in found.values())
