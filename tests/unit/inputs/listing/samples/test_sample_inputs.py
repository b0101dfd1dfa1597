"""Image-to-video samples in a folder, and the images that they start from."""

import json

import cv2
import numpy as np
import pytest
from PIL import Image

from long_videos import write
from vidmem._inputs.listing.folders.job_images import images_named_as_videos
from vidmem._inputs.listing.samples.inputs import may_have_inputs
from vidmem._inputs.listing.samples.listing import digest_made, list_made
from vidmem._inputs.setup.inventory import inventory
from vidmem.errors import VidmemError


def scene(seed):
    colours = np.random.default_rng(seed).integers(0, 256, (6, 8, 3), np.uint8)
    return cv2.resize(colours, (96, 64), interpolation=cv2.INTER_CUBIC)


def save(path, pixels):
    path.parent.mkdir(parents=True, exist_ok=True)
    if path.suffix == ".mp4":
        write(path, np.stack([pixels] * 2))
    else:
        Image.fromarray(pixels).save(path)


def model_of(folder, **keys):
    return {"kind": "files", "corpus": "own", "path": str(folder), "captions": "sidecar", "grid": "none"} | keys


def inputs_of(folder, **keys):
    return {one.file: one.noted.get("input", "").rpartition("/")[2] for one in list_made("m", model_of(folder, **keys))}


@pytest.fixture
def folder(tmp_path):
    save(tmp_path / "a.mp4", scene(0))
    save(tmp_path / "b.mp4", scene(1))
    save(tmp_path / "first/cat.jpg", scene(0))
    return tmp_path


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("metadata.csv", "file_name,text,input\na.mp4,a cat,first/cat.jpg\nb.mp4,a dog,\ngone.mp4,a cow,gone.jpg"),
        ("metadata.csv", "Video Path;Image\n/elsewhere/a.mp4;first\\cat.jpg"),
        ("metadata.jsonl", json.dumps({"video": "a.mp4", "input": "a cat", "first_frame": "first/cat.jpg"})),
    ],
)
def test_metadata_names_inputs_which_are_no_samples(folder, name, text):
    assert not may_have_inputs(model_of(folder))
    (folder / name).write_text(text)
    assert may_have_inputs(model_of(folder))
    assert inputs_of(folder) == {"a.mp4": "cat.jpg", "b.mp4": ""}


def test_columns_of_other_meanings_name_no_inputs(folder):
    (folder / "metadata.csv").write_text("file_name,input,start_frame,image_path\nfirst/cat.jpg,a cat,12,/old/cat.jpg")
    assert inputs_of(folder) == {"a.mp4": "", "b.mp4": "", "first/cat.jpg": ""}


def test_a_sample_may_be_the_input_of_the_next(folder):
    (folder / "metadata.csv").write_text("file_name,input\na.mp4,first/cat.jpg\nb.mp4,a.mp4")
    assert inputs_of(folder) == {"a.mp4": "cat.jpg", "b.mp4": "a.mp4"}


@pytest.mark.parametrize(
    ("rows", "words"),
    [("a.mp4,gone.png", "does not exist"), ("a.mp4,bad.png", "cannot be read"), ("a.mp4,x.png\na.mp4,y.png", "one input")],
)
def test_a_wrong_input_is_an_error(folder, rows, words):
    (folder / "bad.png").write_text("no image")
    (folder / "metadata.csv").write_text(f"file_name,input\n{rows}")
    with pytest.raises(VidmemError, match=words):
        inputs_of(folder)


def test_first_frames_are_matched_by_name_or_by_pixels_but_never_by_a_prefix(folder):
    save(folder / "first/500.png", scene(2))
    save(folder / "500_01.mp4", scene(0)[8:, 30:])
    for name in ("500_02.mp4", "cat.mp4", "cat_seed7.mp4"):
        save(folder / name, scene(3))
    expected = dict.fromkeys(["500_01.mp4", "a.mp4", "cat.mp4"], "cat.jpg")
    expected |= dict.fromkeys(["500_02.mp4", "b.mp4", "cat_seed7.mp4"], "")
    assert inputs_of(folder, first_frames=str(folder / "first")) == expected


@pytest.mark.parametrize(("name", "words"), [("gone", "does not exist"), ("empty", "images in"), ("other", "that start from")])
def test_a_wrong_folder_of_first_frames_is_an_error(folder, name, words):
    (folder / "empty").mkdir()
    save(folder / "other/cow.png", scene(5))
    with pytest.raises(VidmemError, match=words):
        inputs_of(folder, first_frames=str(folder / name))


def test_a_changed_input_changes_the_digest(folder):
    model = model_of(folder, first_frames=str(folder / "first"))
    before = digest_made("m", model)
    save(folder / "first/cat.jpg", scene(0)[:, 8:])
    assert digest_made("m", model) != before


def test_the_inventory_names_the_samples_without_an_input(folder):
    lines = inventory({"corpora": {}, "inversions": {}, "models": {"m": model_of(folder, first_frames=str(folder / "first"))}})
    assert "  inputs: 1 of 2 samples has an input, such as cat.jpg for a.mp4" in lines
    assert "  without an input, so every frame counts: b.mp4" in lines


@pytest.mark.parametrize("column", ["image", "Reference Image", "img_path"])
@pytest.mark.parametrize("rows", ["a.mp4,gone.png", "a.mp4,x.png\na.mp4,y.png"])
def test_an_ambiguous_column_counts_only_where_it_names_a_file(folder, column, rows):
    (folder / "metadata.csv").write_text(f"file_name,{column}\n{rows}\nb.mp4,first/cat.jpg")
    assert inputs_of(folder) == {"a.mp4": "", "b.mp4": "cat.jpg"}


@pytest.mark.parametrize(
    ("place", "listed", "expected"),
    [
        (".", "step500/c.mp4", ""),
        (".", "/elsewhere/step750/c.mp4", ""),
        ("step500", "c.mp4", ""),
        (".", "/elsewhere/step250/c.mp4", "cat.jpg"),
        (".", "c", "cat.jpg"),
    ],
)
def test_the_row_of_a_deleted_sample_does_not_pass_to_another_folder(folder, place, listed, expected):
    save(folder / "step250/c.mp4", scene(0))
    (folder / "step500").mkdir()
    (folder / place / "metadata.csv").write_text(f"file_name,input\n{listed},{folder}/first/cat.jpg")
    assert inputs_of(folder)["step250/c.mp4"] == expected


def ends_of(folder, **keys):
    made = list_made("m", model_of(folder, **keys))
    return {one.file: [path.rpartition("/")[2] for path in one.inputs] for one in made}


@pytest.mark.parametrize("column", ["last_frame", "End Image", "last_image_path"])
def test_metadata_and_lists_name_the_frame_to_end_on(folder, column):
    save(folder / "first/dog.png", scene(1))
    rows = "a.mp4,first/cat.jpg,first/dog.png\nb.mp4,,first/dog.png\n"
    (folder / "metadata.csv").write_text(f"file_name,input,{column}\n{rows}")
    expected = {"a.mp4": ["cat.jpg", "dog.png"], "b.mp4": ["dog.png"]}
    assert ends_of(folder) == ends_of(folder / "metadata.csv") == expected


def test_a_given_image_that_no_sample_starts_from_may_be_one_to_end_on(folder):
    write(folder / "a.mp4", np.stack([scene(0)] * 2 + [scene(2)] * 2))
    write(folder / "b.mp4", np.stack([scene(1)] * 2 + [scene(0)] * 2))
    save(folder / "first/end.png", scene(2))
    assert ends_of(folder, first_frames=str(folder / "first")) == {"a.mp4": ["cat.jpg", "end.png"], "b.mp4": []}


def test_an_image_whose_name_videos_continue_is_the_input_of_those_that_start_with_it(tmp_path):
    for name, seed in {"job_7.png": 0, "job_7_19.mp4": 0, "job_8.png": 2, "job_80.mp4": 3}.items():
        save(tmp_path / name, scene(seed))
    assert may_have_inputs(model_of(tmp_path))
    assert not images_named_as_videos(["step_100.png", "step_100_0.mp4"])
    assert inputs_of(tmp_path) == {"job_7_19.mp4": "job_7.png", "job_8.png": "", "job_80.mp4": ""}
    assert set(inputs_of(tmp_path, include=["job_7.png"]).values()) == {""}


@pytest.mark.parametrize("table", ["", "file_name,image\ncat_1.mp4,cat.png\n"])
def test_an_image_that_its_video_does_not_start_with_is_a_sample(tmp_path, table):
    save(tmp_path / "cat.png", scene(0))
    save(tmp_path / "cat_1.mp4", scene(1))
    if table:
        (tmp_path / "metadata.csv").write_text(table)
    assert inputs_of(tmp_path) == {"cat.png": "", "cat_1.mp4": ""}


def test_the_names_of_framepack_need_no_pixels(tmp_path):
    job = "260101_101502_317_4821"
    save(tmp_path / f"{job}.png", scene(0))
    save(tmp_path / f"{job}_9.mp4", scene(1))
    assert inputs_of(tmp_path) == {f"{job}_9.mp4": f"{job}.png"}


def test_a_last_frame_that_is_missing_is_told_in_its_row(folder):
    (folder / "metadata.csv").write_text("file_name,last_frame\na.mp4,/elsewhere/end.png\n")
    for path in (folder, folder / "metadata.csv"):
        made = list_made("m", model_of(path))[0]
        assert not made.inputs
        assert "end.png does not exist" in made.item.noticed
