"""Numbered images are one video if they continue each other, and stay images if they do not."""

import shutil

import cv2
import numpy as np
import pytest
from PIL import Image
from PIL.PngImagePlugin import PngInfo

from trainer_folders import animated, encoded, fill, folder_source, footage, pan, photograph, read_all, view
from vidmem._inputs.datasets.layouts import is_still
from vidmem._inputs.datasets.reading import Wanted
from vidmem._inputs.datasets.recording import Recording
from vidmem._inputs.listing.corpus import digest_shards, list_source
from vidmem._inputs.listing.folders.sequences import OF_CAMERAS

NAMES = ("{:05}.png", "{}.png", "frame_{:03}.jpg", "ComfyUI_{:05}_.png", "take2-{}_64x64.webp")


def numbered(images, name="clip/{:04}.png"):
    return {name.format(number): image for number, image in enumerate(images)}


@pytest.mark.parametrize("seed", range(12))
def test_frames_are_read_in_the_order_of_their_numbers(tmp_path, seed):
    rng = np.random.default_rng(seed)
    frames, first, step = pan(seed % 7, rng.integers(4, 17), rng.integers(1, 3)), rng.integers(0, 99), rng.choice([1, 2, 5])
    fill(tmp_path / "a.b", {NAMES[seed % 5].format(first + step * place): frame for place, frame in enumerate(frames)})
    ((name, (row, found)),) = read_all(tmp_path).items()
    assert (name, row["status"], row["fps"]) == ("a.b", "ok", 8)
    assert np.array_equal(found, frames)


def products(rng, count):
    """One thing in the middle of a white ground: such images correlate as frames do."""
    return [
        np.pad(view(number, 32, 32), ((16, 16), (16, 16), (0, 0)), constant_values=255)
        for number in rng.integers(0, 999, count)
    ]


UNRELATED = {
    "photographs": lambda rng, count: [view(number) for number in rng.integers(0, 999) + np.arange(count)],
    "products": products,
    "each four times": lambda rng, count: [view(number // 4) for number in range(count)],
    "one image": lambda rng, count: [view(3)] * count,
    "bursts of four": lambda rng, count: [*np.concatenate([pan(number, 4) for number in range(2 + count // 4)])],
    "a video and then photographs": lambda rng, count: [*pan(0, 30), *map(view, range(8))],
}


@pytest.mark.parametrize("kind", UNRELATED)
@pytest.mark.parametrize("seed", range(4))
def test_unrelated_images_stay_images(tmp_path, kind, seed):
    rng = np.random.default_rng(seed)
    images = UNRELATED[kind](rng, int(rng.integers(6, 50)))
    assert len(footage(fill(tmp_path, numbered(images)))) == len(images)


@pytest.mark.parametrize(
    ("files", "keys"),
    [
        (lambda: numbered(pan(0, 8)), {"sequences": "never"}),
        (lambda: numbered(pan(0, 8)), {"kind": "images"}),
        (lambda: numbered(pan(0, 8)), {"split": "image"}),
        (lambda: numbered(pan(0, 8)) | numbered(["a face"] * 8, "clip/{:04}.txt"), {}),
        (lambda: numbered(pan(0, 8), "sample_{}00.png"), {}),
        (lambda: numbered(pan(0, 8), "cat_e{:06}.png"), {}),
        (lambda: numbered(pan(0, 8), "20_sks bear/IMG_{}.png"), {}),
        (lambda: numbered([animated(pan(0, 12)[first:], "webp") for first in range(8)], "{}.webp"), {}),
    ],
    ids=["never", "kind", "split", "own captions", "steps of a training", "epochs", "kohya", "animations"],
)
def test_frames_stay_apart(tmp_path, files, keys):
    source = folder_source(fill(tmp_path, files())) | keys
    assert sum(not item.problem for item in list_source(source)) == 8


def test_the_keys_override_the_guess_and_the_rate(tmp_path):
    fill(tmp_path, numbered(map(view, range(3))))
    ((row, frames),) = read_all(tmp_path, sequences="always", frame_rate=4).values()
    assert np.array_equal(frames, np.repeat([view(number) for number in range(3)], 2, axis=0))
    assert "a video of 4 Hz" in row["reason"]


def test_a_long_smooth_video_has_the_rate_of_film_and_may_have_a_cut(tmp_path):
    frames = np.concatenate([pan(0, 50), pan(1, 46)])
    (item,) = footage(fill(tmp_path, numbered(frames))).values()
    recording = Recording.of_item(item, Wanted(16, (64, 64), 8, "crop"))
    assert (is_still(item), recording.seconds()) == (False, pytest.approx((4, 4)))
    assert np.array_equal([picture for _, picture, _ in recording.pictures(range(99))], frames[::3])


def test_several_videos_of_a_folder_with_their_captions_also_in_an_archive(tmp_path):
    files = numbered(pan(0, 5), "both/a_{}.png") | numbered(pan(1, 6), "both/b_{}.png") | {"both/a.txt": "first"}
    files |= numbered(pan(2, 7), "c.1/{}.png") | {"c.1.txt": "beside"} | numbered(pan(3, 8), "d/{}.png")
    fill(tmp_path / "loose", files | {"d/caption.txt": "inside"})
    shutil.make_archive(tmp_path / "all", "zip", tmp_path / "loose")
    expected = {"both/a_0-4.png": ("first", 5), "both/b_0-5.png": ("", 6), "c.1": ("beside", 7), "d": ("inside", 8)}
    for path, start in ((tmp_path / "loose", ""), (tmp_path / "all.zip", "all.zip/")):
        found = {name.removeprefix(start): (row["caption"], row["count"]) for name, (row, _) in read_all(path).items()}
        assert found == expected


def test_a_few_photographs_within_a_long_video_are_not_lost(tmp_path):
    frames = [*pan(0, 190), *pan(0, 190)[::-1]]
    for place in (17, 140, 301):
        assert (
            len(footage(fill(tmp_path / str(place), numbered([*frames[:place], *map(view, range(1, 9)), *frames[place:]]))))
            == 388
        )


def test_the_runs_of_comfyui_are_told_apart_by_their_prompts(tmp_path):
    files = []
    for number in range(3):
        (info := PngInfo()).add_text("prompt", f"run {number}")
        files += [encoded(frame, pnginfo=info) for frame in pan(number, 5)]
    found = {
        name: (row["caption"], row["count"])
        for name, (row, _) in read_all(fill(tmp_path, numbered(files, "{:02}.png"))).items()
    }
    assert found == {"0-4.png": ("run 0", 5), "5-9.png": ("run 1", 5), "10-14.png": ("run 2", 5)}


def test_excluded_frames_are_left_out(tmp_path):
    ((_, frames),) = read_all(fill(tmp_path, numbered(pan(0, 12))), exclude=["000[45].png"]).values()
    assert np.array_equal(frames, np.delete(pan(0, 12), [4, 5], axis=0))


def test_any_changed_frame_changes_the_digest_and_a_damaged_one_is_told(tmp_path):
    fill(tmp_path, numbered(pan(0, 8)))
    before = digest_shards([folder_source(tmp_path, sequences="always")], 1)
    (tmp_path / "clip/0005.png").write_bytes(b"no image")
    assert digest_shards([folder_source(tmp_path, sequences="always")], 1) != before
    assert "1 of 8 frames are damaged" in read_all(tmp_path, sequences="always")["clip"][0]["reason"]


def sitting(rng, people=3):
    """Photographs of one room: some of each person, who sits elsewhere in each."""
    images = []
    for person in range(people):
        for top, left in rng.integers(0, 7, (4, 2)):
            images.append(view(1).copy())
            images[-1][20 + top : 48 + top, 8 + 12 * person + left :][:, :20] = view(2 + person, 28, 20)
    return images


@pytest.mark.parametrize("name", ["IMG_{:04}.jpg", "DSC{:05}.JPG", "{:03}.jpg"])
@pytest.mark.parametrize("seed", range(8))
def test_photographs_of_one_sitting_stay_photographs(tmp_path, name, seed):
    assert len(footage(fill(tmp_path, numbered(sitting(np.random.default_rng(seed)), name)))) == 12


def test_photographs_that_resemble_frames_are_marked_also_in_an_array(tmp_path):
    np.save(tmp_path / "all.npy", images := sitting(np.random.default_rng(0), 2))
    items = [*footage(tmp_path / "all.npy").values(), *footage(fill(tmp_path / "files", numbered(images))).values()]
    assert ["photographs" in item.read_as for item in items] == [True] * 16


@pytest.mark.parametrize(("seconds", "items"), [(1, 8), (0, 1)])
def test_the_times_of_a_camera_decide_against_the_pixels(tmp_path, seconds, items):
    files = []
    for number, frame in enumerate(pan(0, 8)):
        (exif := Image.Exif()).get_ifd(0x8769)[0x9003] = f"2024:05:01 12:00:{number * seconds:02}"
        files.append(encoded(frame, "jpeg", exif=exif))
    assert len(footage(fill(tmp_path, numbered(files, "{}.jpg")))) == items


@pytest.mark.parametrize("name", ["img_0001.jpg", "007_0001.png", "101_0001.png", "frame_0001.jpg"])
def test_the_names_of_extracted_frames_are_not_those_of_a_camera(name):
    assert not OF_CAMERAS.fullmatch(name)


@pytest.mark.parametrize("name", ["IMG_{:04}.jpg", "img_{:05}.jpg"])
@pytest.mark.parametrize("repeats", [1, 2, 3])
def test_smooth_frames_are_a_video_under_any_name_and_with_repeats(tmp_path, name, repeats):
    assert len(footage(fill(tmp_path, numbered(pan(0, 12).repeat(repeats, axis=0), name)))) == 1


def poses(count, swing, backdrop):
    """A figure that raises its arms by `swing` pixels from one image to the next."""
    images = []
    for number in range(count):
        image = backdrop.copy()
        for side in (-1, 1):
            cv2.line(image, (128 + 30 * side, 140), (128 + 90 * side, 220 - swing * number), (0, 90, 0), 18)
        images.append(cv2.rectangle(image, (90, 80), (166, 215), (0, 160, 0), -1))
    return images


WHITE = np.full((256, 256, 3), 255, np.uint8)


@pytest.mark.parametrize(("count", "swing"), [(4, 20), (4, 4), (6, 10), (8, 8)])
def test_a_handful_of_poses_on_a_plain_backdrop_are_images_unless_the_user_says_otherwise(tmp_path, count, swing):
    fill(tmp_path, numbered(poses(count, swing, WHITE), "{:02}.jpg"))
    assert [item.read_as for item in footage(tmp_path).values()] == [("few_numbered_images",)] * count
    assert len(footage(tmp_path, sequences="always")) == 1


@pytest.mark.parametrize(("swing", "items"), [(4, 1), (35, 4)])
def test_a_handful_in_a_scene_is_a_video_only_if_its_steps_are_small(tmp_path, swing, items):
    assert len(footage(fill(tmp_path, numbered(poses(4, swing, 127 + photograph(1) // 2))))) == items


def test_more_than_a_handful_of_frames_on_a_plain_backdrop_are_a_video(tmp_path):
    assert len(footage(fill(tmp_path, numbered(poses(12, 8, WHITE))))) == 1
