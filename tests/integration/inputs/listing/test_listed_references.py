"""A sample that repeats a reference which a list names is left out. A copy of a target is not."""

import csv
import json
import shutil
from pathlib import Path

import av
import cv2
import numpy as np
import pandas as pd
import pytest
from PIL import Image

from vidmem._base.reasons import Code, code_of
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.listing.folders.references import given_in_training
from vidmem._inputs.listing.samples.listing import left_out_items, list_made
from vidmem._inputs.setup.duplicate_settings import settings_of_sides
from vidmem._inputs.setup.folder_audit import completed_config, with_source_keys
from vidmem._inputs.setup.sides import add_keys, settle


def scene(seed, n_frames=1):
    """A pan over coarse colours with fine detail: uint8 [T, 96, 128, 3]."""
    random = np.random.default_rng(seed)
    layers = (cv2.resize(random.random((side, side, 3)), (200, 96), interpolation=cv2.INTER_CUBIC) for side in (5, 48))
    wide = np.uint8(np.clip(200 * next(layers) + 55 * next(layers), 0, 255))
    return np.stack([wide[:, 3 * number : 3 * number + 128] for number in range(n_frames)])


def blurred(frames):
    return np.stack([cv2.GaussianBlur(frame, (0, 0), 1.5) for frame in frames])


def save(name, frames):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    if len(frames) == 1:
        Image.fromarray(frames[0]).save(name)
        return
    with av.open(name, "w") as file:
        stream = file.add_stream("libx264", rate=8, options={"crf": "20", "preset": "veryfast"})
        stream.codec_context.height, stream.codec_context.width = frames.shape[1:3]
        stream.codec_context.pix_fmt = "yuv420p"
        for frame in frames:
            file.mux(stream.encode(av.VideoFrame.from_ndarray(np.ascontiguousarray(frame), format="rgb24")))
        file.mux(stream.encode(None))


def save_list(name, rows):
    with open(name, "w", newline="") as file:
        if name.endswith(".csv"):
            writer = csv.DictWriter(file, rows[0])
            writer.writeheader()
            writer.writerows(rows)
        else:
            file.write("\n".join(map(json.dumps, rows)) if name.endswith(".jsonl") else json.dumps(rows))


def settled(training="data", **of_samples):
    """The source and the model of an audit of the samples in out/."""
    config = completed_config(with_source_keys("a", {"training": {"path": training}}, {"out": {"path": "out"} | of_samples}))
    add_keys(config, settle(config)[0])
    return config["corpora"]["training"]["sources"][0], config["models"]["out"]


def samples_of(model):
    return [one.file for one in list_made("out", model) if not one.item.problem]


def training_of(source):
    return [Path(item.path).name for item in list_source(source) if not item.problem]


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def deblurring_set(ending="png", n_frames=1, name="data/dataset.json"):
    """Two targets with blurred references, which at a small size look the same."""
    for number in range(2):
        save(f"data/{'ab'[number]}.{ending}", scene(number, n_frames))
        save(f"data/{'ab'[number]}_soft.{ending}", blurred(scene(number, n_frames)))
    save_list(name, [{"media_path": f"{one}.{ending}", "reference_path": f"{one}_soft.{ending}"} for one in "ab"])


@pytest.mark.parametrize(
    ("name", "row", "given"),
    [
        ("dataset.json", {"video": "a.png", "reference_video": "b.png"}, ["b.png"]),
        ("dataset.csv", {"media_path": "a.png", "ref_media_path": "b.png"}, ["b.png"]),
        ("set.jsonl", {"image_path": "/other/data/a.png", "control_path_0": "C:\\data\\b.png"}, ["b.png"]),
        ("metadata.jsonl", {"file_name": "a.png", "conditioning_image": "data/b.png"}, ["b.png"]),
        ("metadata.json", {"image": "a.png", "kontext_images": ["b.png", "c.png"]}, ["b.png", "c.png"]),
        ("metadata.jsonl", {"file_name": "b.png", "output": "a.png"}, ["b.png"]),
        ("prompt.jsonl", {"source": "b.png", "target": "a.png"}, ["b.png"]),
        ("metadata.csv", {"input_image": "b.png", "edited_image": "a.png"}, ["b.png"]),
        ("cuts.csv", {"video": "a.png", "source_video": "b.png"}, []),
        ("masks.csv", {"image": "a.png", "target": "b.png"}, []),
        ("masks.csv", {"file_name": "a.png", "output_mask": "b.png"}, []),
        ("pairs.csv", {"lq": "a.png", "reference": "b.png"}, []),
        ("validation.json", {"caption": "a cat", "control_video_path": "b.png"}, []),
    ],
)
def test_columns_of_trainers(name, row, given):
    for file in "abc":
        save(f"data/{file}.png", scene(0))
    save_list(f"data/{name}", [row])
    assert sorted(Path(path).name for path in given_in_training({f"data/{name}": "data"})) == given


@pytest.mark.parametrize(("ending", "n_frames"), [("png", 1), ("mp4", 12)])
@pytest.mark.parametrize("training", ["data", "data/dataset.json"])
def test_a_repeated_reference_is_left_out_and_a_copy_of_its_target_is_not(ending, n_frames, training):
    deblurring_set(ending, n_frames)
    target = scene(0, n_frames)[:8]  # a trainer shortens the reference
    save(f"out/left.{ending}", np.concatenate([blurred(target), target], axis=2))
    save(f"out/right.{ending}", np.concatenate([scene(5, n_frames)[:8], blurred(target)], axis=2))
    source, model = settled(training, grid="1x2")
    assert training_of(source) == [f"a.{ending}", f"b.{ending}"]
    assert samples_of(model) == [f"left.{ending} (panel 2 of 2)", f"right.{ending} (panel 1 of 2)"]
    assert [code_of(item.problem) for item in left_out_items("out", model)] == [Code.REFERENCE] * 2
    assert len(samples_of(model | {"include": ["left.*"]})) == 3


def test_a_reference_may_be_stretched_or_cropped_to_the_sample():
    deblurring_set()
    for name, (frame,) in {"given": blurred(scene(1)), "copy": scene(1)}.items():
        save(f"out/{name}-stretched.png", cv2.resize(frame, (80, 80), interpolation=cv2.INTER_AREA)[None])
        save(f"out/{name}-cropped.jpg", frame[None, :, 16:-16])
    assert samples_of(settled(grid="none")[1]) == ["copy-cropped.jpg", "copy-stretched.png"]


@pytest.mark.parametrize("axis", [1, 2])
def test_a_reference_locates_the_panels_of_a_file_without_a_seam(axis):
    deblurring_set()
    save("out/made.png", np.concatenate([np.flip(blurred(scene(0)), axis), blurred(scene(0))], axis))
    assert samples_of(settled()[1]) == ["made.png (panel 1 of 2)"]


def test_a_video_that_only_starts_from_a_reference_is_a_sample():
    save("data/a.mp4", scene(0, 8))
    save("data/start.png", scene(1))
    save_list("data/dataset.json", [{"video": "a.mp4", "reference_image": "start.png"}])
    save("out/made.mp4", scene(1, 8))
    assert samples_of(settled()[1]) == ["made.mp4"]


@pytest.mark.parametrize("stated_by", ["another row", "another list", "a caption"])
def test_a_reference_that_is_a_target_too_is_training_data(stated_by):
    save("data/a.png", scene(0))
    save("data/b.png", scene(1))
    save("out/copy.png", scene(1))
    rows = [{"image": "a.png", "control_image": "b.png"}, {"image": "b.png", "control_image": ""}]
    save_list("data/pairs.csv", rows if stated_by == "another row" else rows[:1])
    if stated_by == "another list":
        save_list("data/metadata.jsonl", [{"file_name": "b.png", "text": "a cat"}])
    if stated_by == "a caption":
        Path("data/b.txt").write_text("a cat")
    source, model = settled()
    assert (training_of(source), samples_of(model)) == (["a.png", "b.png"], ["copy.png"])


@pytest.mark.parametrize("training", ["data", "data/train.parquet"])
def test_a_column_of_references_in_a_table_is_no_training_data(training):
    deblurring_set(name="unused.json")
    cells = {"image": "a.png", "conditioning_image": "a_soft.png"}
    table = pd.DataFrame([{column: {"bytes": Path("data", name).read_bytes()} for column, name in cells.items()}])
    shutil.move("data", "out")
    Path("data").mkdir()
    table.to_parquet("data/train.parquet")
    items = list_source(settled(training)[0])
    assert {item.role: code_of(item.problem) for item in items} == {"image": None, "conditioning_image": Code.REFERENCE}


def test_the_list_may_lie_beside_the_folder():
    deblurring_set(name="dataset.json")
    save_list("dataset.json", [{"video": "data/a.png", "reference_video": "data/a_soft.png"}])
    save("out/made.png", scene(5))
    assert training_of(settled()[0]) == ["a.png", "b.png", "b_soft.png"]


@pytest.mark.parametrize("samples", ["out", "out/samples.csv"])
def test_a_list_of_samples_gives_a_reference_only_to_its_row(samples):
    save("data/a.png", scene(0))
    for name in ("given", "free"):
        save(f"out/{name}.png", np.concatenate([scene(0), scene(5)], axis=2))
    rows = [{"path": "given.png", "control_image": "../data/a.png"}, {"path": "free.png", "control_image": ""}]
    save_list("out/samples.csv", rows)
    source, model = settled(path=samples, grid="1x2")
    assert training_of(source) == ["a.png"]
    assert set(samples_of(model)) == {"given.png (panel 2 of 2)", "free.png (panel 1 of 2)", "free.png (panel 2 of 2)"}


def test_a_reference_among_the_samples_is_none():
    save("data/a.png", scene(0))
    save("out/first.png", scene(0))
    save("out/made.png", scene(5))
    save_list("out/samples.jsonl", [{"file_name": "made.png", "reference": "first.png"}])
    assert samples_of(settled()[1]) == ["made.png"]


def test_samples_that_all_repeat_a_reference_are_not_compared():
    deblurring_set()
    save("out/made.png", blurred(scene(0)))
    assert [one.item.status for one in list_made("out", settled()[1]) if one.item.problem] == ["failed"]


def test_a_search_for_duplicates_keeps_the_references():
    deblurring_set()
    config = completed_config(settings_of_sides("a", {"training": {"path": "data"}}))
    assert settle(config)[0] == {}
