"""One sample in two forms counts once, and separate draws count separately."""

import cv2
import numpy as np
import pytest

from long_videos import write
from trainer_folders import encoded, fill, grid, photograph, view
from vidmem._inputs.listing.samples import listing
from vidmem._inputs.listing.samples.listing import left_out_items, list_made

BATCH = [view(number, 96, 96) for number in range(4)]
IMAGES = {f"images/{number:05d}-{900 + number}.png": image for number, image in enumerate(BATCH)}


def model_of(folder, **keys):
    return {"kind": "files", "corpus": "own", "path": str(folder), "captions": "sidecar"} | keys


def files_in(folder, **keys):
    return [one.file for one in list_made("m", model_of(folder, **keys))]


def moving(number, places, side=64):
    """A pan over a photograph, with a frame at each of some offsets in pixels."""
    frames = [photograph(number)[40:168, place:][:, :128] for place in places]
    return np.stack([cv2.resize(frame, (side, side), interpolation=cv2.INTER_AREA) for frame in frames])


@pytest.mark.parametrize(
    ("name", "sheet"),
    [
        ("grids/grid-0000.png", grid(BATCH, 2)),
        ("grid-0000.png", grid(BATCH, 2, gap=2, margin=2)),
        ("grids/grid-0000.jpg", encoded(grid(BATCH, 2), "jpeg", quality=80)),
        ("overview.png", grid(BATCH[::-1], 4, gap=4, colour=255)),
    ],
    ids=["plain", "padded", "compressed", "reordered"],
)
def test_a_grid_of_the_images_is_left_out_and_named(tmp_path, name, sheet):
    fill(tmp_path, IMAGES | {name: sheet})
    assert files_in(tmp_path) == list(IMAGES)
    assert {item.name.partition(" (")[0] for item in left_out_items("m", model_of(tmp_path))} == {name}
    assert len(files_in(tmp_path, include=[name])) > len(IMAGES)


def test_a_grid_and_an_image_may_be_saved_again_as_jpeg(tmp_path):
    sheet, first = grid(BATCH, 2), next(iter(IMAGES))
    again = {"grid-0000.jpg": sheet, first.replace(".png", ".jpg"): BATCH[0]}
    fill(tmp_path, IMAGES | {"grid-0000.png": sheet} | {name: encoded(one, "jpeg", quality=80) for name, one in again.items()})
    assert files_in(tmp_path) == list(IMAGES)


def test_a_picture_that_is_drawn_many_times_counts_as_often(tmp_path):
    images = {f"{number}.png": BATCH[0] for number in range(8)}
    fill(tmp_path, images | {f"grid-{number}.png": grid([BATCH[0]] * 4, 2) for number in range(2)})
    assert files_in(tmp_path) == list(images)


def test_a_grid_of_other_draws_counts_although_it_shares_one_image(tmp_path):
    fill(tmp_path, IMAGES | {"grid.png": grid([BATCH[0], *(view(number, 96, 96) for number in (5, 6, 8))], 2, gap=2, margin=2)})
    assert len(files_in(tmp_path)) == 8


def test_equal_samples_of_two_checkpoints_both_count(tmp_path):
    fill(tmp_path, {f"step_500/{name}": image for name, image in IMAGES.items()})
    fill(tmp_path, {"step_1000/grid.png": grid(BATCH, 2, gap=2, margin=2)})
    assert len(files_in(tmp_path)) == 8


def test_the_other_samples_keep_their_ids(tmp_path, monkeypatch):
    files = IMAGES | {"grid.png": grid(BATCH, 2, gap=2, margin=2)}
    fill(tmp_path, files | {name.replace(".png", ".txt"): "one prompt" for name in files})
    now = {one.file: one.item.clip_id for one in list_made("m", model_of(tmp_path))}
    monkeypatch.setattr(listing, "second_forms", lambda *_: {})
    before = {one.file: one.item.clip_id for one in list_made("m", model_of(tmp_path))}
    assert (len(now), len(before)) == (4, 8)
    assert now.items() <= before.items()


@pytest.mark.parametrize(
    ("name", "places", "side"),
    [
        ("raw_00001_2x.mp4", range(0, 64, 8), 128),
        ("upscaled/raw_00001.mp4", range(0, 64, 8), 128),
        ("smooth_00001.mp4", range(0, 57, 4), 64),
        ("raw_00002.mp4", range(0, 57, 2), 128),
        ("raw_upscaled_00019.mp4", range(0, 64, 8), 128),
        ("100547_smooth_00001.mp4", range(0, 57, 4), 64),
        ("raw_00001_part.mp4", range(0, 32, 8), 64),
    ],
)
def test_a_rescaled_interpolated_or_shorter_video_gives_way_to_what_the_model_made(tmp_path, name, places, side):
    write(tmp_path / "raw_00001.mp4", moving(0, range(0, 64, 8)))
    write(tmp_path / name, moving(0, places, side))
    assert files_in(tmp_path) == ["raw_00001.mp4"]


@pytest.mark.parametrize("grows_backwards", [False, True])
def test_each_growing_video_counts_once_even_if_all_are_equal(tmp_path, grows_backwards):
    whole = moving(1, range(0, 96, 8))
    for job in ("260101_1015_77", "260101_1130_12"):
        for length in (4, 8, 12):
            write(tmp_path / f"{job}_{length}.mp4", whole[-length:] if grows_backwards else whole[:length])
    assert files_in(tmp_path) == ["260101_1015_77_12.mp4", "260101_1130_12_12.mp4"]


def test_draws_that_only_begin_alike_both_count(tmp_path):
    write(tmp_path / "cat_1.mp4", moving(2, range(64, 128, 8)))
    write(tmp_path / "cat_2.mp4", moving(2, range(64, 0, -6)))
    assert len(files_in(tmp_path)) == 2


def test_the_form_that_counts_takes_the_prompt_and_the_input(tmp_path):
    write(tmp_path / "a.mp4", moving(0, range(0, 64, 8)))
    write(tmp_path / "a_2x.mp4", moving(0, range(0, 64, 8), 128))
    fill(tmp_path, {"in/x.png": BATCH[0], "metadata.csv": "file_name,prompt,input_image\na_2x.mp4,a cat,in/x.png"})
    (made,) = list_made("m", model_of(tmp_path))
    assert (made.file, made.item.caption, made.inputs) == ("a.mp4", "a cat", [str(tmp_path / "in/x.png")])


def test_one_picture_for_two_prompts_counts_twice(tmp_path):
    fill(tmp_path, {"a_0.png": view(0, 96, 96), "b_0.png": view(0, 128, 128), "a_0.txt": "a cat", "b_0.txt": "a hill"})
    assert len(files_in(tmp_path)) == 2
